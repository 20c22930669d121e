import { TaskOutcome, type ClusterSpec, type TaskContext } from '@etcd-ops/bus';
import {
  DamagedObjectError,
  describeError,
  firstFailure,
  holdObjects,
  isEtcdOpsError,
  listingCacheOf,
  mergeDeltas,
  planMerges,
  readInventory,
  recordDamage,
  type Identities,
  type Inventory,
  type ListingAges,
  type MergedDelta,
  type MergeJob,
  type ObjectStore,
  type Recipients,
} from '@etcd-ops/core';
import { mergeSummaries } from '@etcd-ops/undo/deletions';
import type { Clock, Logger } from '@etcd-ops/service-kit';
import type { FailedMerges } from './failed-merges.ts';
import type { ProofMetrics } from './proof-metrics.ts';

export interface MergeTaskOptions {
  spec: ClusterSpec;
  store: ObjectStore;
  scratchDir: string;
  /** The private keys. Merging encrypted deltas needs these and the `recipients`, because it decrypts and encrypts them again. */
  identities?: Identities | undefined;
  recipients?: Recipients | undefined;
  logger: Logger;
  metrics: ProofMetrics;
  /** The record of failed merges, which is kept from one task to the next. */
  failed: FailedMerges;
  clock: Clock;
  context: Pick<TaskContext, 'signal' | 'progress'>;
}

/** The errors that affect only the deltas of one time window. After such an error, the deltas of other windows can still be merged. */
const WINDOW_ERROR_CODES = [
  'DELTA_DAMAGED',
  'OBJECT_DAMAGED',
  'STORE_NOT_FOUND',
  'IDENTITY_MISSING',
  'CONFIG_INVALID',
  'PROOF_FAILED',
  // If the merged delta uses a different compression than its first input, it may exceed the size limit for deltas.
  'LIMIT_EXCEEDED',
] as const;
/** The maximum age of the cached list of timelines. The periodic repository inspections usually refresh the list sooner. */
const TIMELINE_AGE_MS = 15 * 60_000;
/** The maximum number of object keys in an entry of the task history. */
const KEYS_MAX = 8;

/**
 * Joins the many small deltas of each finished time window into one object, so that a restore needs fewer downloads. It does not contact
 * etcd. Retention deletes the small deltas later.
 */
export async function runMergeTask({
  spec,
  store,
  clock,
  context,
  ...rest
}: MergeTaskOptions): Promise<TaskOutcome<'merge'>> {
  const { signal, progress } = context;
  const { windowsMs, settleMs, bytesMax } = spec.merging;
  // Skip encrypted deltas if this restorer has no decryption keys, which is the recommended set-up. Otherwise every run would download
  // those deltas in vain.
  const hasKeys = rest.identities !== undefined && rest.recipients !== undefined;
  /** The number of merges that are skipped because their deltas cannot be decrypted. */
  let lockedMerges = 0;
  let inventory!: Inventory;
  const cache = listingCacheOf(store, spec.name);
  const nowMs = clock.now();
  // Each call also updates `inventory` and `lockedMerges`.
  const planJobs = async (ages: ListingAges): Promise<MergeJob[]> => {
    inventory = await readInventory(await cache.view(ages, signal), spec.name, { signal });
    const all = planMerges(inventory, { windowsMs, settleMs, bytesMax }, nowMs, rest.failed.of(spec.name));
    const mergeable = all.filter(({ inputs }) => hasKeys || inputs.every(({ encryption }) => encryption === undefined));
    lockedMerges = all.length - mergeable.length;
    return mergeable;
  };
  // The argument gives the maximum age of each part of the cached listing, so 0 lists the deltas again.
  const dueJobs = await planJobs({ delta: 0, timeline: TIMELINE_AGE_MS, others: Infinity });
  if (dueJobs.length === 0) {
    return TaskOutcome.of(
      'merge',
      { windows: 0, merged: 0, ...(lockedMerges === 0 ? {} : { locked: lockedMerges }) },
      { changed: false },
    );
  }
  // Take a hold, which prevents retention from deleting the deltas during the merge. A hold protects only objects that are listed after it
  // was taken.
  await using _hold = await holdObjects(store, { cluster: spec.name, purpose: 'merge' });
  for (const [timeline, [oldest]] of Map.groupBy(dueJobs, (job) => job.timeline)) {
    // The new listing also shows the deltas that another restorer has merged.
    await cache.listFrom({ timeline, first: oldest!.inputs[0]!.first }, signal);
  }
  // Plan again from that listing. `Infinity` accepts the rest of the cache as it is.
  const jobs = await planJobs({ others: Infinity });
  const bytesTotal = jobs.reduce((sum, { bytes }) => sum + bytes, 0);
  const merged: MergedDelta[] = [];
  let skipped = 0;
  let bytesDone = 0;
  for (const job of jobs) {
    const done = await mergeOne(job, store, { ...rest, context, inventory });
    if (done === undefined) skipped++;
    else merged.push(done);
    progress({ phase: 'merge', bytesDone: (bytesDone += job.bytes), bytesTotal });
  }
  const created = merged.filter(({ outcome }) => outcome === 'created');
  const summary = {
    windows: jobs.length,
    merged: created.length,
    inputs: created.reduce((sum, { inputs }) => sum + inputs, 0),
    bytes: created.reduce((sum, { bytes }) => sum + bytes, 0),
    ...(skipped === 0 ? {} : { skipped }),
    ...(lockedMerges === 0 ? {} : { locked: lockedMerges }),
    deltas: created.slice(-KEYS_MAX).map(({ key }) => key),
  };
  return TaskOutcome.of('merge', summary, { changed: created.length > 0 || skipped > 0 });
}

/** Merges one window. Returns undefined if that fails for a reason that affects only this window. */
async function mergeOne(
  job: MergeJob,
  store: ObjectStore,
  {
    scratchDir,
    identities,
    recipients,
    logger,
    metrics,
    failed,
    context,
    inventory,
  }: Omit<MergeTaskOptions, 'spec' | 'store' | 'clock'> & { inventory: Inventory },
): Promise<MergedDelta | undefined> {
  const { cluster, first, last } = job;
  try {
    // Merge the summaries of deleted keys first, and the deltas second. Once its deltas are merged, a time window is never processed again,
    // so summaries that were still unmerged would stay that way.
    const window = { ...job, identities, recipients, signal: context.signal };
    if (inventory.summaries !== undefined) await mergeSummaries(store, inventory.summaries, window);
    const merged = await mergeDeltas(job, { store, scratchDir, identities, recipients, signal: context.signal });
    failed.forget(job);
    if (merged.outcome === 'created') metrics.noteMerged(cluster, merged.bytes);
    const { key, inputs, inputBytes, bytes, rows, outcome } = merged;
    logger.info('merged', { cluster, key, inputs, inputBytes, bytes, rows, outcome });
    return merged;
  } catch (thrown) {
    const error = firstFailure(thrown);
    // Other windows can still be merged. This window keeps its small deltas, and remains restorable.
    if (!WINDOW_ERROR_CODES.some((code) => isEtcdOpsError(error, code))) throw error;
    failed.note(job, error);
    // A missing delta is not recorded as damaged.
    if (error instanceof DamagedObjectError && error.code !== 'STORE_NOT_FOUND') {
      await recordDamage(store, inventory, [{ key: error.objectKey, reason: error.rule }], context.signal);
    }
    logger.warn('merge-failed', { cluster, first, last, reason: describeError(error) });
    return undefined;
  }
}
