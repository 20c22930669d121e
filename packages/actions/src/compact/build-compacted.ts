import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  BoltFile,
  checkAndHashRows,
  checkBoltFile,
  compactStore,
  EtcdOpsError,
  hashKV,
  layeredIfSound,
  restoreAround,
  type CompactStoreReport,
  type HashKVOptions,
  type HashKVResult,
  type Identities,
  type Inventory,
  type KeepHistory,
  type ObjectStore,
  type RestoreAroundReport,
  type RestorePlan,
} from '@etcd-ops/core';

export interface BuildOptions {
  store: ObjectStore;
  inventory: Inventory;
  plan: RestorePlan;
  /** Revision to compact at: it and all later revisions stay restorable. */
  compactAt: number;
  identities: Identities | undefined;
  /** An empty directory for this call only. */
  scratch: string;
  signal: AbortSignal;
  onProgress: (phase: string, bytesDone: number, bytesTotal: number) => void;
}

export interface BuiltStore {
  /** The database file, compacted, without etcd's trailing hash. */
  path: string;
  /** What the file was made from: the given plan, or another one that avoids a damaged object. */
  plan: RestorePlan;
  report: CompactStoreReport;
  /** The hash of the restored rows, which equals that of the new file. */
  hash: HashKVResult;
}

/** The member that the scratch restore is made for. It never runs: only its database is used, and every restore writes a new membership. */
const SCRATCH_CLUSTER = [{ name: 'compact', peerUrls: ['http://localhost:2380'] }];

/**
 * Restores a plan in scratch space, and writes a compacted copy of its database, from which a new full is made.
 * @throws EtcdOpsError of restore and compaction; PROOF_FAILED when the new file does not hash as the restored rows do.
 */
export async function buildCompacted(options: BuildOptions): Promise<BuiltStore> {
  return await layeredIfSound((isLayered) => build(options, isLayered));
}

/**
 * Builds the database of an interim full. The restore itself compacts, which spares the disk a second copy.
 * @throws EtcdOpsError of restore; BOLT_DAMAGED.
 */
export async function buildInterim(options: BuildOptions): Promise<Omit<BuiltStore, 'report'>> {
  const { signal } = options;
  const count = options.plan.revision - options.compactAt;
  const { path, plan } = await restoreInScratch(options, { keepHistory: { kind: 'revisions', count } });
  using file = BoltFile.open(path);
  await checkBoltFile(file, { signal });
  return { path, plan, hash: await hashKV(file, { signal }) };
}

async function restoreInScratch(
  { store, inventory, plan, identities, scratch, signal, onProgress }: BuildOptions,
  how: { keepHistory: KeepHistory; isLayered?: boolean },
): Promise<RestoreAroundReport & { path: string }> {
  const dataDir = join(scratch, 'restored');
  // An earlier attempt that met a damaged object may have left its files.
  await rm(dataDir, { recursive: true, force: true });
  const report = await restoreAround({
    ...how,
    store,
    inventory,
    restoreTo: { kind: 'revision', revision: plan.revision, timeline: plan.timeline },
    dataDirs: [{ member: 'compact', dataDir }],
    initialCluster: SCRATCH_CLUSTER,
    token: 'etcd-ops-compact',
    identities,
    isDurable: false,
    signal,
    onProgress,
  });
  return { ...report, path: join(dataDir, 'member', 'snap', 'db') };
}

/** With `isLayered`, the restore does not copy a local full snapshot. The pages that its database lacks are read from `lower`. */
async function build(options: BuildOptions, isLayered: boolean): Promise<BuiltStore> {
  const { compactAt, scratch, signal, onProgress } = options;
  const path = join(scratch, 'compacted.db');
  await rm(path, { force: true });
  const keepHistory: KeepHistory = { kind: 'needed', from: compactAt };
  const { path: restored, plan: used, lower } = await restoreInScratch(options, { keepHistory, isLayered });
  const report = await compactStore(restored, path, { revision: compactAt, lower, signal, onProgress });
  const { revision } = report;
  const range = { revision, compactRevision: compactAt, signal };
  // A database that is compacted at its newest revision holds exactly the rows that HashKV covers. In that case, the copy and the integrity
  // check compute the two hashes as they go, which saves two more reads.
  const isAtHead = compactAt === revision;
  const expected = isAtHead ? report.hash : await computeHash(restored, range, lower);
  using file = BoltFile.open(path);
  const found = isAtHead ? await checkAndHashRows(file, { signal }) : await computeHash(path, range);
  if (found !== expected) {
    throw new EtcdOpsError('PROOF_FAILED', {
      message: `The compacted database hashes to ${found} at revision ${revision}, the restored rows to ${expected}; nothing was stored`,
      remedy: { en: 'This is a defect of etcd-ops: please report it.', zh: '这是 etcd-ops 的缺陷，请报告。' },
    });
  }
  if (!isAtHead) await checkBoltFile(file, { signal });
  return { path, plan: used, report, hash: { hash: found, revision, compactRevision: compactAt } };
}

async function computeHash(
  path: string,
  options: HashKVOptions,
  lower?: RestoreAroundReport['lower'],
): Promise<number> {
  using file = BoltFile.open(path, { lower });
  return (await hashKV(file, options)).hash;
}
