import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { monotonicMs } from '../../base/clock.ts';
import { startWorkTimer } from '../../disk/disk-pace.ts';
import { describeError, EtcdOpsError } from '../../base/errors.ts';
import { firstFailure } from '../../base/first-failure.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { checkBoltFile } from '../../formats/bolt/check.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import { targetOfVersion } from '../../formats/datadir/store-buckets.ts';
import { isOfCluster } from '../../repository/full-of-cluster.ts';
import type { FullEntry, TimelineInventory } from '../../repository/inventory.ts';
import { planRestore, type RestorePlan } from '../../repository/planning/plan-restore.ts';
import type { ProofComparison, ProofRecord } from '../../repository/proofs/proof-record.ts';
import { DamagedObjectError } from '../../base/damaged-object.ts';
import { fetchFull, type UnpackedFull } from '../restore/fetch-full.ts';
import type { RestoreReport } from '../restore/restore-options.ts';
import { restore } from '../restore/restore.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { compareHash, hashOfFull, unusableReason, type ExpectedHash } from './hash-comparison.ts';
import { wasRemovedMeanwhile } from './removed-meanwhile.ts';
import { isUnreadableHere } from './unreadable.ts';
import { makeScratch } from '../../disk/scratch-directory.ts';

export interface ProveChainOptions {
  store: ObjectStore;
  timeline: TimelineInventory;
  /** Keys to decrypt objects; without them, encrypted objects are not read. */
  identities?: Identities | undefined;
  /** The full snapshot from which the test restore starts. */
  full: FullEntry;
  /** The last revision to restore: the revision of the full snapshot, or one that its deltas reach. */
  to: number;
  /**
   * Full snapshots that were taken from the cluster after `full`. The HashKV of each is compared with the restored database. A snapshot
   * that cannot be compared is reported as `unusable`.
   */
  fulls?: readonly FullEntry[];
  /**
   * The HashKV results for those snapshots in `fulls` that the caller has already read. Each must have been computed at the compact
   * revision that `comparedCompaction` returns.
   */
  hashesOfFulls?: readonly ExpectedHash[] | undefined;
  /** The database file of `full`, if it was already fetched. It is not changed, because changed pages go to a separate file. */
  unpacked?: UnpackedFull | undefined;
  /** Hashes from the running cluster. */
  witnesses?: readonly ExpectedHash[];
  /** The parent of the temporary directory, which is deleted afterwards. */
  scratchDir: string;
  /** The maximum size of the temporary files. The free disk space also limits them. */
  scratchBytesMax?: number | undefined;
  worker?: string | undefined;
  now?: () => number;
  signal?: AbortSignal | undefined;
  onProgress?: ((phase: string, bytesDone: number, bytesTotal: number) => void) | undefined;
}

/** The name of a placeholder member for the test restore. No etcd is started, because HashKV can be computed from the database file. */
const MEMBER = 'proof';
const CLUSTER = [{ name: MEMBER, peerUrls: ['http://localhost:2380'] }];

/**
 * Runs a test restore of a chain. It restores the chain into a temporary directory, and checks the structure of the result. It then
 * compares the result's HashKV with later full snapshots, and with witnesses.
 *
 * A mismatch or a failed restore gives the verdict `failed`, not an error. The verdict is `open` if there is no hash to compare, or no key
 * to decrypt an object. The test needs disk space for the database, or for the largest compared snapshot if that is larger.
 * @throws EtcdOpsError LIMIT_EXCEEDED and DISK_FAILED for the temporary directory, STORE_FAILED, CANCELLED.
 */
export async function proveChain(options: ProveChainOptions): Promise<ProofRecord> {
  const { full, to, scratchDir, now = Date.now } = options;
  const beganMs = monotonicMs();
  const plan = planOfChain(options);
  await using scratch = await makeScratch(scratchDir);
  // This throws if the disk has too little free space.
  scratch.require(extraScratchBytes(plan, options));
  let chainOutcome: ChainOutcome;
  try {
    chainOutcome = await rebuildAndCompare(plan, scratch.path, options);
  } catch (thrown) {
    const error = firstFailure(thrown);
    chainOutcome = await outcomeOfFailure(error, options);
  }
  const { report, restoreMs, ...outcome } = chainOutcome;
  return {
    version: 1,
    kind: 'proof',
    proof: 'chain',
    cluster: full.manifest.cluster,
    timeline: full.timeline,
    full: full.key,
    from: Math.max(1, full.manifest.compactRevision),
    to,
    ...outcome,
    provedAt: new Date(now()).toISOString(),
    durationMs: Math.round(monotonicMs() - beganMs),
    deltas: plan.deltas.length,
    rows: report?.rowsAppended ?? 0,
    rowBytes: report?.rowBytesAppended ?? 0,
    ...(restoreMs === undefined ? {} : { restoreMs }),
    ...(report === undefined ? {} : { bytesFetched: report.bytesFetched, databaseBytes: report.databaseBytes }),
    ...(options.worker === undefined ? {} : { worker: options.worker }),
  };
}

type ChainOutcome = Pick<
  ProofRecord,
  'verdict' | 'problem' | 'comparisons' | 'provenTo' | 'isUnreadable' | 'damaged'
> & {
  report?: RestoreReport;
  restoreMs?: number;
};

/** Plans the restore from the given full snapshot, even if another one is nearer to the revision. */
function planOfChain({ timeline, full, to }: ProveChainOptions): RestorePlan {
  const { cluster } = full.manifest;
  const withOnlyThisFull = { ...timeline, fulls: [full] };
  const inventory = { cluster, timelines: [withOnlyThisFull], foreign: [], incomplete: [], damaged: [] };
  return planRestore(inventory, { kind: 'revision', revision: to, timeline: timeline.timeline });
}

async function rebuildAndCompare(
  plan: RestorePlan,
  scratchPath: string,
  options: ProveChainOptions,
): Promise<ChainOutcome> {
  const { store, full, to, identities, unpacked, signal, onProgress } = options;
  // Hash the later snapshots first, so that their temporary files are already deleted when the test restore needs the disk space.
  const { usable, unusable } = await expectedHashes(scratchPath, options);
  const dataDir = join(scratchPath, 'restored');
  const elapsedMs = startWorkTimer();
  const report = await restore({
    store,
    plan,
    identities,
    unpacked,
    isLayered: unpacked !== undefined,
    dataDirs: [{ member: MEMBER, dataDir }],
    initialCluster: CLUSTER,
    token: 'etcd-ops-proof',
    // Drop the history before this revision, because none of the compared hashes covers it. A day of history may be many times the size of
    // the database.
    keepHistory: { kind: 'needed', from: Math.min(to, ...usable.map(({ compactRevision }) => compactRevision)) },
    // No etcd is started, so any version will do if the snapshot's is unknown.
    target: targetOfVersion(full.manifest.etcdVersion) ?? '3.5',
    signal,
    onProgress: (phase, done, total) => onProgress?.(phase, done, total),
  });
  const restoreMs = elapsedMs() + (unpacked?.fetchMs ?? 0);
  using file = BoltFile.open(join(dataDir, 'member', 'snap', 'db'), { lower: report.lower });
  await checkBoltFile(file, { signal });
  const comparisons = [...unusable];
  for (const [index, expected] of usable.entries()) {
    onProgress?.('hash', index, usable.length);
    comparisons.push(await compareHash(file, expected, signal));
  }
  return { ...judge(comparisons, to), comparisons, report, restoreMs };
}

/** Returns the hashes with which the restored database is compared. Snapshots that cannot be compared with it are not read. */
async function expectedHashes(
  scratchPath: string,
  options: ProveChainOptions,
): Promise<{ usable: ExpectedHash[]; unusable: ProofComparison[] }> {
  const { full, to, fulls = [], witnesses = [] } = options;
  const chain = { compactRevision: full.manifest.compactRevision, to };
  const usable: ExpectedHash[] = [];
  const unusable: ProofComparison[] = [];
  for (const witness of witnesses) {
    const reason = unusableReason(witness, chain);
    if (reason === undefined) usable.push(witness);
    else unusable.push(unusableComparison(witness, reason));
  }
  for (const other of fulls) {
    const { revision } = other.manifest;
    const compactRevision = comparedCompaction(full, other);
    // The hash is 0 until the snapshot has been read.
    const comparison = { with: 'full' as const, key: other.key, revision, compactRevision, hash: 0 };
    const reason = isOfCluster(other)
      ? unusableReason(comparison, chain)
      : 'it does not come from a member of the cluster: it was computed from backups, perhaps from these';
    if (reason !== undefined) unusable.push(unusableComparison(comparison, reason));
    else {
      try {
        const known = options.hashesOfFulls?.find(({ key }) => key === other.key);
        usable.push(known ?? (await hashStoredFull(other, compactRevision, scratchPath, options)));
      } catch (error) {
        // A later snapshot that cannot be read says nothing about this chain, so it does not fail the test.
        if (!(error instanceof DamagedObjectError) && !isUnreadableHere(error)) throw error;
        unusable.push(unusableComparison(comparison, describeError(error)));
      }
    }
  }
  return { usable, unusable };
}

/** Returns the compact revision at which to hash the full snapshot `later`, for comparison with a restore from `start`. */
export function comparedCompaction(start: FullEntry, later: FullEntry): number {
  return Math.max(start.manifest.compactRevision, later.manifest.compactRevision);
}

function unusableComparison(expected: ExpectedHash, reason: string): ProofComparison {
  const { with: other, key, revision, compactRevision, hash } = expected;
  const named = key === undefined ? {} : { key };
  return { with: other, ...named, revision, compactRevision, expected: hash, outcome: 'unusable', reason };
}

async function hashStoredFull(
  full: FullEntry,
  compactRevision: number,
  scratchPath: string,
  options: ProveChainOptions,
): Promise<ExpectedHash> {
  const { store, identities, signal, onProgress } = options;
  const path = join(scratchPath, 'compared.db');
  const onBytes = (bytes: number): void => onProgress?.('compare', bytes, full.manifest.storedBytes);
  try {
    await fetchFull({ store, full, path, verify: true, skipHashCheck: false, identities, signal, onBytes });
    return await hashOfFull(path, full.key, { compactRevision, signal });
  } finally {
    await rm(path, { force: true });
  }
}

/** Any difference fails the test. Otherwise, the chain is verified up to the highest revision with an equal hash. */
function judge(
  comparisons: readonly ProofComparison[],
  to: number,
): Pick<ProofRecord, 'verdict' | 'problem' | 'provenTo'> {
  const different = comparisons.filter(({ outcome }) => outcome === 'different');
  if (different.length > 0) {
    const descriptions = different.map(({ with: other, key, revision, reason }) => {
      return `${key ?? `the ${other}`} at revision ${revision}: ${reason ?? 'it differs'}`;
    });
    return { verdict: 'failed', problem: `What was rebuilt differs from ${descriptions.join('; ')}`.slice(0, 2_000) };
  }
  const equal = comparisons.filter(({ outcome }) => outcome === 'equal');
  if (equal.length > 0) return { verdict: 'ok', provenTo: Math.max(...equal.map(({ revision }) => revision)) };
  return {
    verdict: 'open',
    problem: `It was rebuilt up to revision ${to} and is sound, but there is no later full of the cluster and no witness to compare it with`,
  };
}

/** Turns an error into `open` if it says nothing about the backups, and into `failed` if they cannot be restored. Rethrows the rest. */
async function outcomeOfFailure(
  error: unknown,
  { store, timeline, full, signal }: ProveChainOptions,
): Promise<ChainOutcome> {
  if (isUnreadableHere(error)) {
    return { verdict: 'open', problem: `Not provable here: ${describeError(error)}`, isUnreadable: true };
  }
  if (await wasRemovedMeanwhile(error, { store, cluster: full.manifest.cluster, timeline, signal })) {
    return {
      verdict: 'open',
      problem: `Retention removed a part of it meanwhile: ${describeError(error)}`.slice(0, 2_000),
    };
  }
  // These two codes mean that the restore has produced a wrong database, although no object was found damaged.
  const isDefect = error instanceof EtcdOpsError && (error.code === 'PROOF_FAILED' || error.code === 'BOLT_DAMAGED');
  if (error instanceof DamagedObjectError || isDefect) {
    const problem = `It cannot be restored: ${describeError(error)}`.slice(0, 2_000);
    const blamed = [full, ...timeline.deltas].find(
      ({ key }) => error instanceof DamagedObjectError && key === error.objectKey,
    );
    return { verdict: 'failed', problem, ...(blamed && { damaged: { key: blamed.key, bytes: blamed.bytes } }) };
  }
  throw error;
}

/** Returns the temporary disk space that a test restore needs, in addition to a full snapshot that is already unpacked. */
function extraScratchBytes(plan: RestorePlan, options: ProveChainOptions): number {
  const largest = (options.fulls ?? []).reduce((most, { manifest }) => Math.max(most, manifest.plainBytes), 0);
  const needed = Math.max(plan.expectedDbBytes, largest);
  const { scratchBytesMax } = options;
  if (scratchBytesMax !== undefined && needed > scratchBytesMax) {
    throw new EtcdOpsError('LIMIT_EXCEEDED', {
      message: `The test restore needs ${needed} bytes of temporary disk space, but the limit is ${scratchBytesMax}`,
    });
  }
  return needed - (options.unpacked?.isCopy === true ? plan.full.manifest.plainBytes : 0);
}
