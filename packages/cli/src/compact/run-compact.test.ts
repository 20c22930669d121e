import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { encodeManifest, fullKey, LocalStore, manifestKey, writeProof, type FullManifest } from '@etcd-ops/core';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { forkedBackups } from '../command-line/testing/forked-backups.ts';
import { typeCommand } from '../command-line/testing/type-command.ts';
import { compactCommand } from './compact-command.ts';
import { runCompact } from './run-compact.ts';
import type { CompactOptions } from './compact-flags.ts';

const BEGAN_MS = Date.UTC(2026, 10, 20);
const SHA256 = 'ab'.repeat(32);
let directory: string;
let store: LocalStore;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'etcd-ops-compact-'));
  store = new LocalStore(directory);
});
afterEach(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));

async function putFull(createdAtMs: number, more: Pick<FullManifest, 'compactRevision' | 'cause' | 'proof'>) {
  const facts = { cluster: 'prod', timeline: 1, revision: 10, codec: 'none' } as const;
  const key = fullKey({ ...facts, createdAtMs });
  await store.put(key, Buffer.from('a database'));
  const at = new Date(createdAtMs).toISOString();
  const manifest = encodeManifest({
    version: 1,
    kind: 'full',
    ...facts,
    lastRevisionDigest: SHA256,
    lastRevisionRows: 1,
    clusterId: '1',
    memberId: '1',
    etcdVersion: '3.5.16',
    createdAt: at,
    finishedAt: at,
    plainBytes: 10,
    plainSha256: SHA256,
    storedBytes: 10,
    storedSha256: SHA256,
    ...more,
  });
  await store.put(manifestKey(key), manifest);
  return key;
}

const filesOf = (full: string, host: string): string => full.replace(/\.db$/, `.host-${host}.tar.gz.age`);

test('copies the files of hosts that an earlier run did not copy, also when nothing else is to be done', async () => {
  const base = await putFull(BEGAN_MS, { compactRevision: -1, cause: 'schedule' });
  for (const host of ['cp1', 'cp2']) await store.put(filesOf(base, host), Buffer.from(`old files of ${host}`));
  const proof = { kind: 'hashkv', base };
  const compacted = await putFull(BEGAN_MS + 1_000, { compactRevision: 10, cause: 'compact', proof });
  await store.put(filesOf(compacted, 'cp1'), Buffer.from('new files of cp1'));
  const options = {
    storageProvider: 'Local',
    bucket: directory,
    clusterName: 'prod',
    output: 'json',
  } as CompactOptions;
  await expect(runCompact(options)).rejects.toMatchObject({ code: 'NOTHING_TO_DO' });
  const read = async (host: string): Promise<string> => String(await store.get(filesOf(compacted, host)));
  expect([await read('cp1'), await read('cp2')]).toEqual(['new files of cp1', 'old files of cp2']);
});

test('makes no new full from one that a proof has put in doubt', async () => {
  await using backups = await forkedBackups();
  const full = (await backups.repository.inventory()).timelines[1]!.fulls[0]!;
  const difference = {
    revision: 22,
    rule: 'row 0 has another value',
    fullDigest: SHA256,
    deltaDigest: SHA256,
    delta: 'a',
  };
  const counts = { from: 20, to: 22, durationMs: 1, deltas: 1, rows: 3, rowBytes: 30 };
  const proof = { version: 1, kind: 'proof', proof: 'edge', verdict: 'failed', cluster: 'test', timeline: 2 } as const;
  const failed = {
    ...proof,
    ...counts,
    full: full.key,
    provedAt: new Date().toISOString(),
    problem: 'differs',
    difference,
  };
  await writeProof(backups.repository.store, failed, { revision: full.revision, createdAtMs: full.createdAtMs });
  await expect(typeCommand(compactCommand, '--allow-older', ...backups.flags)).rejects.toMatchObject({
    code: 'PROOF_FAILED',
  });
});
