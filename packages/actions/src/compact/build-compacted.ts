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
  targetOfPlan,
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
  /** The revision to compact at. This revision and all later ones stay restorable. */
  compactAt: number;
  identities: Identities | undefined;
  /** An empty temporary directory that no other build uses. */
  scratch: string;
  signal: AbortSignal;
  onProgress: (phase: string, bytesDone: number, bytesTotal: number) => void;
}

export interface BuiltStore {
  /** The database file, compacted, without etcd's trailing hash. */
  path: string;
  /** The backup files that the database was built from. They differ from the given plan if a damaged file had to be avoided. */
  plan: RestorePlan;
  report: CompactStoreReport;
  /** The HashKV of the restored database. The compacted file has the same hash. */
  hash: HashKVResult;
}

/**
 * The placeholder member for the temporary restore. This member is never started, and only its database is used. Its name and URL do not
 * matter, because every later restore writes a new membership.
 */
const SCRATCH_CLUSTER = [{ name: 'compact', peerUrls: ['http://localhost:2380'] }];

/**
 * Restores the planned backups in a temporary directory, and writes a compacted copy of the database. The copy becomes the new full
 * snapshot.
 * @throws EtcdOpsError of restore and compaction; PROOF_FAILED if the copy and the restored database have different hashes.
 */
export async function buildCompacted(options: BuildOptions): Promise<BuiltStore> {
  return await layeredIfSound((isLayered) => build(options, isLayered));
}

/**
 * Builds the database for an interim full snapshot. It is compacted during the restore, so no second copy is written to disk.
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
  // If an earlier attempt failed on a damaged backup file, its files may still be in this directory.
  await rm(dataDir, { recursive: true, force: true });
  const report = await restoreAround({
    ...how,
    store,
    inventory,
    restoreTo: targetOfPlan(plan),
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

/**
 * Restores and compacts the database. With `isLayered`, a full snapshot on the local disk is not copied. The restored file then contains
 * only some of the database pages. The remaining pages are read from the snapshot file (`lower`).
 */
async function build(options: BuildOptions, isLayered: boolean): Promise<BuiltStore> {
  const { compactAt, scratch, signal, onProgress } = options;
  const path = join(scratch, 'compacted.db');
  await rm(path, { force: true });
  const keepHistory: KeepHistory = { kind: 'needed', from: compactAt };
  const { path: restored, plan: used, lower } = await restoreInScratch(options, { keepHistory, isLayered });
  const report = await compactStore(restored, path, { revision: compactAt, lower, signal, onProgress });
  const { revision } = report;
  const range = { revision, compactRevision: compactAt, signal };
  // A database that is compacted at its newest revision holds exactly the rows that HashKV covers. In that case, the restored database is
  // hashed while it is copied, and the copy is hashed during its integrity check. This saves reading both files again.
  const isAtHead = compactAt === revision;
  const expected = isAtHead ? report.hash : await computeHash(restored, range, lower);
  using file = BoltFile.open(path);
  const found = isAtHead ? await checkAndHashRows(file, { signal }) : await computeHash(path, range);
  if (found !== expected) {
    throw new EtcdOpsError('PROOF_FAILED', {
      message: `At revision ${revision}, the compacted database has the hash ${found}, but the restored data has ${expected}; nothing was stored`,
      remedy: { en: 'This is a bug in etcd-ops. Please report it.', zh: '这是 etcd-ops 的缺陷，请报告。' },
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
