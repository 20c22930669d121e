import { mkdtemp, rm, utimes } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { LocalStore } from '../../index.ts';
import { readInventory } from '../read-inventory.ts';
import { listWriters } from './read-writers.ts';
import { findStandbys, renewStandby, retireStandby } from './standbys.ts';
import { encodeWriter, writerKey } from './writer-record.ts';

const AT = '2026-11-20T06:00:00.000Z';
const OWN = { cluster: 'prod', writer: '1'.repeat(16), endpoints: [], clusterId: '1', timeline: 1 };
const DEAD = { minutes: 11, host: 'cp1', id: 'b', isRetired: false };

test.for<[string, Partial<typeof DEAD>, string[]]>([
  ['has stopped', {}, ['cp2']],
  ['reboots', { minutes: 9 }, []],
  ['is the writer now', { host: 'cp2' }, []],
  ['has left with its member', { id: 'c' }, []],
  ['was retired', { isRetired: true }, []],
])('a standby that %s', async ([, change, dead], { signal, onTestFinished }) => {
  const { minutes, host, id, isRetired } = { ...DEAD, ...change };
  const dir = await mkdtemp(join(tmpdir(), 'standbys-'));
  onTestFinished(() => rm(dir, { recursive: true }));
  const store = new LocalStore(dir);
  await renewStandby(store, 'prod', { version: 1, kind: 'standby', host: 'cp2', member: 'b', ttlMs: 600_000 }, signal);
  const renewed = new Date((await readInventory(store, 'prod')).standbys![0]!.modifiedAtMs + minutes * 60_000);
  const seen = { host, members: [{ id, name: 'm', peerUrls: [] }], since: AT, seenAt: AT, ttlMs: 180_000 };
  await store.put(writerKey(OWN), encodeWriter({ version: 1, kind: 'writer', state: 'writes', ...OWN, ...seen }));
  await utimes(store.localPath(writerKey(OWN))!, renewed, renewed);
  if (isRetired) await retireStandby(store, 'prod', 'cp2');
  expect(await findStandbys(store, await readInventory(store, 'prod'))).toMatchObject({ dead });
  expect(await listWriters(store, 'prod')).toHaveLength(1);
});
