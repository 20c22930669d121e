import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  encodeManifest,
  fullKey,
  LocalStore,
  manifestKey,
  readInventory,
  readProofs,
  type FullManifest,
} from '@etcd-ops/core';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { readBackupFacts } from '@etcd-ops/health';
import { judgeBackups } from './judge-backups.ts';

const NOW_MS = Date.parse('2026-11-20T12:00:00Z');
const HOUR_MS = 3_600_000;
const SHA256 = '0'.repeat(64);

let directory: string;
let store: LocalStore;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'etcd-ops-look-'));
  store = new LocalStore(directory);
});
afterEach(async () => await rm(directory, { recursive: true, force: true }));

async function putFull(agoMs: number, changes: Partial<FullManifest> = {}): Promise<string> {
  const createdAtMs = NOW_MS - agoMs;
  const at = new Date(createdAtMs).toISOString();
  const name = { cluster: 'prod', timeline: 1, revision: 100, codec: 'none' } as const;
  const key = fullKey({ ...name, createdAtMs });
  const manifest: FullManifest = {
    version: 1,
    kind: 'full',
    ...name,
    compactRevision: 100,
    lastRevisionDigest: null,
    lastRevisionRows: 0,
    clusterId: '1',
    memberId: '1',
    etcdVersion: '3.5.16',
    createdAt: at,
    finishedAt: at,
    cause: 'schedule',
    plainBytes: 4,
    plainSha256: SHA256,
    storedBytes: 4,
    storedSha256: SHA256,
    ...changes,
  };
  await store.put(key, Buffer.from('data'));
  await store.put(manifestKey(key), encodeManifest(manifest));
  return key;
}

const CONTEXT = { nowMs: NOW_MS, limits: { maxAgeMs: HOUR_MS, maxDeltaAgeMs: HOUR_MS } };

async function read() {
  const [inventory, proofs] = [await readInventory(store, 'prod'), await readProofs(store, 'prod')];
  return await readBackupFacts(store, { inventory, proofs, nowMs: NOW_MS });
}

/** Returns the findings for the newest full snapshot and the newest change, with age limits of an hour. */
async function judged(): Promise<{ full: string; end: string; key: string | undefined }> {
  const facts = await read();
  const findings = judgeBackups(facts, CONTEXT);
  const of = (id: string): string => findings.find((found) => found.id === id)!.level;
  return { full: of('backup.full'), end: of('backup.end'), key: facts.newestFull?.key };
}

const ago = (ms: number): string => new Date(NOW_MS - ms).toISOString();

test('a recent full from a member counts as a recent state of the cluster', async () => {
  await putFull(6 * HOUR_MS);
  expect(await judged()).toMatchObject({ full: 'fail', end: 'fail' });
  const key = await putFull(1_000);
  expect(await judged()).toEqual({ full: 'ok', end: 'ok', key });
});

test.each([
  ['that compact made', { cause: 'compact', seenAt: ago(6 * HOUR_MS) }],
  ['that an older compact made', { cause: 'compact' }],
  ['of a member without a quorum', { stale: true as const }],
])('a recent full %s does not count as a recent state', async (_, changes) => {
  await putFull(6 * HOUR_MS);
  await putFull(1_000, changes);
  expect(await judged()).toMatchObject({ full: 'fail', end: 'fail' });
});

test('a compacted full is as old as the state that it was made from', async () => {
  await putFull(6 * HOUR_MS);
  const key = await putFull(1_000, { cause: 'compact', seenAt: ago(60_000) });
  expect(await judged()).toEqual({ full: 'ok', end: 'ok', key });
});

test('an unknown age exceeds every limit', async () => {
  await putFull(1_000, { stale: true });
  expect(await judged()).toMatchObject({ full: 'fail', end: 'fail' });
});

test('a full that is dated in the future is a finding, and hides no missing backup', async () => {
  const findings = async () => {
    const facts = await read();
    const found = judgeBackups(facts, CONTEXT);
    return Object.fromEntries(found.map(({ id, level }) => [id, level]));
  };
  const stale = { 'backup.full': 'fail', 'backup.end': 'fail', 'backup.clock': 'warn' };
  await putFull(-365 * 24 * HOUR_MS);
  expect(await findings()).toMatchObject(stale);
  await putFull(2 * HOUR_MS);
  expect(await findings()).toMatchObject(stale);
  // A clock that is a few seconds ahead is no finding.
  await putFull(-5_000);
  expect(await findings()).toMatchObject({ 'backup.full': 'ok', 'backup.end': 'ok', 'backup.clock': 'warn' });
});
