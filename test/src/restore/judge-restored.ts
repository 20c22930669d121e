import { statSync } from 'node:fs';
import { join } from 'node:path';
import { BoltFile, hashKV, LocalStore, readInventory, restoreAround } from '@etcd-ops/core';
import { EtcdMember, openEtcd3 } from '@etcd-ops/etcd-client';
import { initialClusterOf, planMembers, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect } from 'vitest';
import { runCli } from '../fixture/index.ts';
import type { Checkpoint } from './busy-load.ts';

export interface LostCluster {
  bucket: string;
  cluster: string;
  version: string;
  quotaBytes: number;
}

export interface Judged {
  databaseBytes: number;
  compactRevision: number;
  warnings: string[];
}

/** Restores a revision with the default history, starts it with the old quota, compares its HashKV with the cluster's, and writes to it. */
export async function judgeRestored(lost: LostCluster, at: Checkpoint): Promise<Judged> {
  await using scratch = tempDir();
  const members = await planMembers(1, scratch.path);
  const [{ name, dataDir }] = members as [(typeof members)[number]];
  const memberFlags = ['--name', name, '--initial-cluster', initialClusterOf(members), '--data-dir', dataDir];
  const { compactRevision, warnings } = await restore(lost, at, memberFlags);
  const databaseBytes = statSync(databaseIn(dataDir)).size;

  const extraFlags = [`--quota-backend-bytes=${lost.quotaBytes}`];
  await using etcd = await startEtcd({ version: lost.version, members, extraFlags, readyTimeoutMs: 120_000 });
  using member = new EtcdMember(etcd.endpoint, { endpoints: etcd.endpoints });
  expect((await member.linearizableRead()).revision).toBe(at.revision);
  if (compactRevision < at.compactRevision) await member.compact(at.compactRevision, { physical: true });
  const common = Math.max(compactRevision, at.compactRevision);
  const hash = common === at.compactRevision ? at.hash : await hashCompactedFurther(lost, at, common);
  expect(await member.hashKV()).toMatchObject({ hash, compactRevision: common });

  const client = await openEtcd3({ endpoints: [etcd.endpoint] });
  try {
    const { kvs } = await client.kv.range({ key: Buffer.from([0]), range_end: Buffer.from([0]), keys_only: true });
    const leases = new Set(['0', ...(await member.leases()).map(String)]);
    expect(kvs.filter(({ lease }) => !leases.has(lease))).toEqual([]);
    const { header } = await client.kv.put({ key: Buffer.from('first'), value: Buffer.alloc(100_000) });
    expect(Number(header.revision)).toBe(at.revision + 1);
  } finally {
    client.close();
  }
  return { databaseBytes, compactRevision, warnings };
}

/**
 * Returns the hash that the lost cluster would have after a later compaction. That cluster cannot be compacted any more, so this uses a
 * restore of its whole history, verified against the cluster's own hash.
 */
async function hashCompactedFurther(lost: LostCluster, at: Checkpoint, compactRevision: number): Promise<number> {
  await using scratch = tempDir();
  const dataDir = scratch.file('all');
  const store = new LocalStore(lost.bucket);
  const all = await restoreAround({
    store,
    inventory: await readInventory(store, lost.cluster),
    restoreTo: { kind: 'revision', revision: at.revision },
    keepHistory: { kind: 'all' },
    dataDirs: [{ member: 'all', dataDir }],
    initialCluster: [{ name: 'all', peerUrls: ['http://localhost:2380'] }],
    token: 'all',
    isDurable: false,
  });
  using file = BoltFile.open(databaseIn(dataDir));
  if (all.compactRevision <= at.compactRevision) {
    expect((await hashKV(file, { compactRevision: at.compactRevision })).hash).toBe(at.hash);
  }
  return (await hashKV(file, { compactRevision })).hash;
}

async function restore(
  { bucket, cluster }: LostCluster,
  { revision }: Checkpoint,
  flags: readonly string[],
): Promise<Omit<Judged, 'databaseBytes'>> {
  const { exitCode, stdout, stderr } = await runCli([
    'restore',
    `--bucket=${bucket}`,
    `--cluster-name=${cluster}`,
    '--no-bump',
    ...flags,
    `--revision=${revision}`,
    '--output=json',
  ]);
  expect(exitCode, stderr).toBe(0);
  return JSON.parse(stdout) as Judged;
}

function databaseIn(dataDir: string): string {
  return join(dataDir, 'member', 'snap', 'db');
}
