import { writeFileSync } from 'node:fs';
import { encodeLeaseObject, EtcdOpsError, Warning } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/local-servers';
import { expect, test } from 'vitest';
import { renderTable } from '@etcd-ops/texts';
import { inspectFile } from './inspect-file.ts';
import type { Inspection } from './inspection.ts';
import { inspectionDocument, inspectionRows } from './render-inspection.ts';
import { checkHashRange } from './run-hash.ts';

const inspection: Inspection = {
  kind: 'full',
  facts: {
    bytes: 4096,
    revision: 1234,
    hashKv: { hash: 1234567, revision: 1234 },
    members: [{ id: 'a1', name: 'm1', peerUrls: ['http://a:1', 'http://a:2'] }],
    authEnabled: false,
    term: undefined,
    alarms: [],
    voters: ['a1', 'b2'],
    raftSnapshot: { v2Keys: 2 },
  },
  warnings: [new Warning('metaPageInvalid', {})],
  damages: [],
};

test('the table begins with the soundness, and formats all numbers except hashes', () => {
  expect(inspectionRows('/x/db', inspection)).toEqual([
    ['path', '/x/db'],
    ['sound', 'yes'],
    ['bytes', '4.1 kB'],
    ['revision', '1,234'],
    ['HashKV hash', '1234567'],
    ['HashKV revision', '1,234'],
    ['member', 'a1 m1 http://a:1 http://a:2'],
    ['auth enabled', 'no'],
    ['voters', 'a1, b2'],
    ['raft snapshot v2 keys', '2'],
    ['note', expect.stringContaining('meta pages') as string],
  ]);
  expect(renderTable(['what', 'full'], inspectionRows('/x/db', inspection))).toContain('sound');
});

test('damage appears in the JSON document and in the table', () => {
  const damages = [new EtcdOpsError('BOLT_DAMAGED', { message: 'page 3' })];
  expect(inspectionRows('p', { ...inspection, damages }).slice(1, 3)).toEqual([
    ['sound', 'no'],
    ['damage', 'page 3'],
  ]);
  expect(inspectionDocument('p', { kind: 'wal', facts: { entries: 1 }, warnings: [], damages })).toEqual({
    path: 'p',
    kind: 'wal',
    sound: false,
    entries: 1,
    warnings: [],
    damages: [{ code: 'BOLT_DAMAGED', message: 'page 3' }],
  });
});

test.each([
  { revision: undefined, compactRevision: undefined },
  { revision: 0, compactRevision: undefined },
  { revision: 10, compactRevision: 10 },
  { revision: 20, compactRevision: 15 },
])('a hash at $revision, compacted at $compactRevision, is possible', (wanted) => {
  expect(() => checkHashRange('f', { revision: 20, compactRevision: 10 }, wanted)).not.toThrow();
});

test.each([
  { revision: 9, compactRevision: undefined, says: 'contains revisions 10 to 20, but not revision 9' },
  { revision: 21, compactRevision: undefined, says: 'not revision 21' },
  { revision: 20, compactRevision: 9, says: '--compact-revision 9 is not between 10' },
  { revision: 15, compactRevision: 16, says: '--compact-revision 16 is not between 10' },
])('a hash at $revision, compacted at $compactRevision, is refused', ({ says, ...wanted }) => {
  expect(() => checkHashRange('f', { revision: 20, compactRevision: 10 }, wanted)).toThrow(says);
});

test('recognises the documents next to the snapshots of a repository', async () => {
  await using dir = tempDir();
  const context = { signal: new AbortController().signal, identities: undefined, onProgress: () => undefined };
  const records = [{ id: 7n, grantedTtlSeconds: 60, askedAtRevision: 5, source: 'ttl' as const }];
  const leases = encodeLeaseObject({
    clusterId: 171n,
    timeline: 1,
    revision: 5,
    observedMs: 1_790_000_000_000,
    records,
  });
  writeFileSync(dir.file('renamed'), leases);
  expect(await inspectFile(dir.file('renamed'), context)).toMatchObject({
    kind: 'lease object',
    damages: [],
    facts: { revision: 5, clusterId: 'ab', leases: 1, gone: 0 },
  });
  // Without its checksum. The damage concerns the pin, and is no reason to look for another full.
  writeFileSync(dir.file('pin.json'), JSON.stringify({ version: 1, kind: 'pin' }));
  const { damages } = await inspectFile(dir.file('pin.json'), context);
  expect(damages.map(({ message }) => message)).toEqual([expect.stringContaining('The pin is damaged')]);
});
