import { dirname } from 'node:path';
import {
  defineSummary,
  encryptionDigest,
  failureOf,
  failureSchema,
  fleetId,
  TaskOutcome,
  type Bus,
  type FullTask,
  type TaskSummary,
} from '@etcd-ops/bus';
import {
  BoltFile,
  encodeManifest,
  encryptionOfPacking,
  firstFailure,
  fullKey,
  isEtcdOpsError,
  keepStateBeforeRaise,
  manifestKey,
  monotonicMs,
  repositoryHead,
  type Identities,
  type ObjectStore,
} from '@etcd-ops/core';
import { keepSpec, orCancelled, type Logger } from '@etcd-ops/service-kit';
import { guardFull, refusalOfForeignCluster, UploadGuard } from '@etcd-ops/writer';
import { findAnchor, type HistoryAnchor } from './anchor.ts';
import { checkFullAgain, forked, type CheckedFull } from './check-full.ts';
import { findEmptiedStore } from './emptied-store.ts';
import { buildManifest } from './manifest-of-full.ts';
import type { UploaderMetrics } from './metrics.ts';
import { findOrigins } from './origins-of-full.ts';
import { proveEdgeOfFull } from './edge-proof.ts';
import { storeFileDeltas, type StoredFileDeltas } from './file-deltas.ts';
import { findFullOfTask, type FullOfTask } from './full-of-task.ts';
import { tryEndRestoredAlarms, type GuardedReview } from './guarded-review.ts';
import { recordCluster, recordTimeline, type RepositoryOptions } from './repository-records.ts';
import { reportPin } from './durable-step.ts';
import { findLoss, readFullBefore, type FoundLoss } from './lost-keys.ts';
import type { SpooledSnapshot } from './spool-snapshot.ts';
import { spoolFull, uploadFull, type SpooledFull, type SpoolFullOptions } from './spooled-full.ts';

/** How long after the check of the lease an upload begins to look for a writer that has taken over. */
const FULL_LATE_MS = 10_000;

export interface FullTaskOptions extends SpoolFullOptions, RepositoryOptions {
  bus: Bus;
  deltaObjectBytesMax: number;
  metrics: UploaderMetrics;
  /** Loads the decryption keys that are needed to compare the snapshot with earlier backups. It must not reject. */
  identities?: (() => Promise<Identities | undefined>) | undefined;
  /** True for a one-off backup into a repository that another host writes to. This host's configuration is then not uploaded. */
  isGuest?: boolean | undefined;
  /** True if the process runs only for this backup, and not on a schedule. */
  isOneOff?: boolean | undefined;
  /** Looks for accidental deletions in the revisions that the watcher missed, which are extracted from the snapshot. */
  review?: GuardedReview | undefined;
}

/**
 * Takes a full snapshot: downloads it to the local spool directory, verifies it, and then uploads it. The manifest is written last, because
 * a snapshot without a manifest is not treated as a backup.
 *
 * The snapshot must contain the anchor. If it does not, the cluster's history has diverged, as after a restore, and the backups must begin
 * a new timeline. Two uploaders that run at the same time create two snapshots.
 */
export async function runFullTask(task: FullTask, options: FullTaskOptions): Promise<TaskOutcome<'full'>> {
  const { spec, bus, store, logger } = options;
  // If deltas are disabled for a cluster, the watcher service does not watch it.
  const isWatched = spec.snapshots.deltaPeriodMs > 0;
  const { signal } = options.context;
  // Read the last captured revision before taking the snapshot. The snapshot must then contain everything up to that revision.
  const anchor = await orCancelled(findAnchor(bus, store, spec.name, { isWatched }), signal);
  const existingFull = await findFullOfTask(task, { store, timeline: anchor?.timeline ?? 1, signal });
  if (existingFull !== undefined) {
    logger.info('full-repeated', { cluster: spec.name, key: existingFull.key, task: task.id });
    // A snapshot that an earlier attempt has kept in the spool is no longer needed.
    await options.kept.take(spec.name)?.[Symbol.asyncDispose]();
    return TaskOutcome.of('full', summaryOf(existingFull));
  }
  try {
    return await takeFull(task, options, { isWatched, anchor });
  } catch (thrown) {
    const error = firstFailure(thrown);
    if (!isEtcdOpsError(error, 'CLUSTER_FORKED')) throw error;
    // The snapshot does not continue the backups. First make sure that the repository does not belong to another cluster.
    const refusal = await refusalOfForeignCluster({ ...options, clusterId: options.etcd.clusterId, signal });
    if (refusal !== undefined) throw refusal;
    // For a watched cluster, the watcher begins the new timeline. Otherwise this task must do so, with a new snapshot.
    if (isWatched || anchor === undefined) throw error;
    logger.warn('full-forked', { cluster: spec.name, error });
    return await takeFull(task, options, { isWatched, forkedFrom: anchor });
  }
}

interface FullHistory {
  isWatched: boolean;
  /** The snapshot must contain this revision. */
  anchor?: HistoryAnchor | undefined;
  /** The last backed-up revision of the old timeline. It is set if the history has diverged, so that a new timeline begins. */
  forkedFrom?: HistoryAnchor;
}

async function takeFull(task: FullTask, options: FullTaskOptions, history: FullHistory): Promise<TaskOutcome<'full'>> {
  const { spec, kept, clock, context } = options;
  const startedMs = monotonicMs(clock);
  await using owned = new AsyncDisposableStack();
  let full: SpooledFull | undefined;
  try {
    full = owned.use(await spoolFull(task, history.anchor, options));
    return await storeFull(task, full, options, { ...history, startedMs });
  } catch (thrown) {
    const error = firstFailure(thrown);
    // Delete all cached snapshots to free disk space.
    if (isEtcdOpsError(error, 'SPOOL_FULL')) await kept.trim(0);
    // Use the signal's reason if it is a failure. An outage of the store aborts the task with the store's error as the reason.
    const { code } = failureSchema.safeParse(context.signal.reason).data ?? failureOf(error);
    if (full !== undefined && code.startsWith('STORE_')) {
      // Keep the snapshot's files, so that the next attempt can upload them without a new download.
      owned.move();
      await kept.keep(spec.name, full);
    }
    throw error;
  }
}

/** Checks the history once more, records any restore or new timeline, uploads the snapshot and its manifest, and verifies it. */
async function storeFull(
  task: FullTask,
  full: SpooledFull,
  options: FullTaskOptions,
  { isWatched, forkedFrom, startedMs }: FullHistory & { startedMs: number },
): Promise<TaskOutcome<'full'>> {
  const { spec, bus, store, packing, identities, clock, logger } = options;
  const cluster = spec.name;
  const { signal, progress } = options.context;
  const { anchor, source, spooled, checked } = full;
  const { clusterId, stale } = source;
  progress({ phase: 'store', bytesDone: 0, bytesTotal: (full.packed ?? spooled).bytes });
  // If a new timeline began during the download, the snapshot could belong to either the old or the new timeline.
  const newAnchor = await orCancelled(findAnchor(bus, store, cluster, { isWatched }), signal);
  if (anchor !== undefined && newAnchor?.timeline !== anchor.timeline) {
    throw forked(cluster, anchor, 'A new backup history (timeline) began while the snapshot was being taken');
  }
  if (anchor !== undefined && newAnchor !== undefined) {
    checkFullAgain(spooled.path, checked, { cluster, before: anchor, now: newAnchor });
  }
  const timeline =
    forkedFrom === undefined ? (newAnchor?.timeline ?? 1) : await nextTimeline(store, forkedFrom, cluster);
  const guardFields = { timeline, isWatched, compared: checked.compared, revision: checked.info.revision };
  const guardInput = { ...guardFields, anchor: forkedFrom === undefined ? newAnchor : undefined };
  // `guardFull` throws if this process may not add the snapshot to the repository.
  const allowed = stale ? undefined : await guardFull(guardInput, { ...options, clusterId, signal });
  // A snapshot that was allowed beside another writer has no lease that it could lose.
  const due = { sinceMs: clock.now(), lateAfterMs: allowed?.isBesideOther === false ? FULL_LATE_MS : Infinity };
  const guard = new UploadGuard({ ...options, signal });
  const guarded = <Result>(upload: (cancellable: FullTaskOptions) => Promise<Result>): Promise<Result> =>
    guard.run(due, (takenOver) =>
      upload({ ...options, context: { ...options.context, signal: AbortSignal.any([signal, takenOver]) } }),
    );
  const previousFull = await readFullBefore(store, cluster, { lastDone: options.context.lastDone, signal });
  const emptiedStoreFields = await findEmptiedStore(store, cluster, options.context);
  const originOptions = { store, cluster, logger, identities, scratchDir: dirname(spooled.path), signal };
  const { origins, restored, raisedTo } = await findOrigins(
    { path: spooled.path, timeline },
    previousFull,
    originOptions,
  );
  const manifestInput = {
    task,
    spec,
    source,
    spooled,
    checked,
    timeline,
    origins,
    packing,
    finishedMs: full.finishedMs,
    isOneOff: !isWatched || (options.isOneOff === true && options.isGuest !== true),
  };
  const capturedBy = isWatched && !stale ? await orCancelled(fleetId(bus), signal) : undefined;
  const { revision } = checked.info;
  const key = fullKey({
    cluster,
    timeline,
    revision,
    createdAtMs: spooled.beganMs,
    codec: packing.codec,
    ...encryptionOfPacking(packing),
  });
  const clusterFacts = { cluster, clusterId, atMs: spooled.beganMs };
  await recordBeginning(options, {
    facts: clusterFacts,
    timeline,
    revision,
    forkedFrom,
    isFirst: newAnchor === undefined,
    logger,
  });
  // The cluster was restored with a revision bump. Unless nothing was lost by that, pin its last state before the restore.
  if (raisedTo !== undefined && restored?.isLossless !== true) {
    const pin = await keepStateBeforeRaise(store, { cluster, timeline, raisedTo, nowMs: clock.now(), signal });
    if (pin !== undefined) reportPin(logger, pin);
  }
  // Upload the deltas for the missed revisions first. Then the snapshot never appears in the store without the revisions before it.
  const caughtUp = await guarded((given) =>
    uploadMissedRevisions(task, { spooled, checked, timeline, clusterId }, given),
  );
  // This is the revision at which the last restore began, or 0 if there was none.
  const restoredAt = origins?.at(-1)?.startsAt ?? 0;
  if (timeline > 1 || restoredAt > 0) {
    await tryEndRestoredAlarms(
      { cluster, timeline, restoredAt, path: spooled.path, atMs: spooled.beganMs },
      { bus, store, logger, signal },
    );
  }
  // Open the file before the upload, because an open file stays readable even if the store moves or deletes it.
  using fileForEdgeProof = spec.proof.edge ? BoltFile.open(spooled.path) : undefined;
  await options.requireRepository?.();
  const stored = await guarded((given) => uploadFull(key, full, given));
  const manifest = await buildManifest({ ...manifestInput, capturedBy, stored });
  const loss = await findLoss(previousFull, manifest, { restored, store, signal });
  // Only a takeover cancels this upload, because that leaves the snapshot in the store without its manifest.
  await guard.run(due, (takenOver) => store.put(manifestKey(key), encodeManifest(manifest), { signal: takenOver }));
  reportStoredFull(
    { key, manifest, compared: checked.compared, loss, tookMs: monotonicMs(clock) - startedMs },
    options,
  );
  const { isGuest, isOneOff } = options;
  if (isGuest !== true) {
    const { recipients } = packing;
    await keepSpec(spec, { store, bus, isStale: stale, isOneOff, recipients, clock, logger, signal });
  }
  const edge =
    fileForEdgeProof === undefined
      ? undefined
      : await proveEdgeOfFull({ key, manifest, file: fileForEdgeProof }, options);
  return TaskOutcome.of('full', {
    ...summaryOf({ key, manifest }),
    encryptionDigest: encryptionDigest(spec),
    compared: checked.compared,
    ...loss,
    ...emptiedStoreFields,
    ...(edge === undefined ? {} : { edge }),
    ...(caughtUp === undefined ? {} : { caughtUpFrom: task.after, deltas: caughtUp.keys.length }),
  });
}

function reportStoredFull(
  full: FullOfTask & { compared: boolean; loss: FoundLoss; tookMs: number },
  { spec: { name: cluster }, metrics, logger }: FullTaskOptions,
): void {
  const { key, compared, loss, tookMs } = full;
  const { revision, compactRevision, storedBytes: bytes } = full.manifest;
  metrics.fulls.add({ cluster });
  metrics.fullBytes.add({ cluster }, bytes);
  metrics.fullRevision.set({ cluster }, revision);
  metrics.fullSeconds.observe({}, tookMs / 1_000);
  logger.info('full-stored', { cluster, key, revision, compactRevision, bytes, compared });
  if (loss.lostKeys === undefined) return;
  const { before, now: keys } = loss.lostKeys;
  logger.error('keys-lost', { cluster, before, keys });
}

/** Writes `cluster.json`, and the record of a new timeline. A delta task usually writes the latter, but deltas may be disabled. */
async function recordBeginning(
  repository: RepositoryOptions,
  beginning: {
    facts: { cluster: string; clusterId: bigint; atMs: number };
    timeline: number;
    revision: number;
    forkedFrom: HistoryAnchor | undefined;
    isFirst: boolean;
    logger: Logger;
  },
): Promise<void> {
  const { facts, timeline, revision, forkedFrom, isFirst, logger } = beginning;
  if (forkedFrom !== undefined) {
    const previous = { timeline: forkedFrom.timeline, revision: forkedFrom.revision };
    const pin = await recordTimeline(repository, { ...facts, timeline, revision, previous });
    if (pin !== undefined) reportPin(logger, pin);
  } else if (isFirst) {
    await recordTimeline(repository, { ...facts, timeline, revision });
  } else {
    await recordCluster(repository.store, facts);
  }
}

export function summaryOf({ key, manifest }: FullOfTask): TaskSummary<'full'> {
  const { timeline, revision, compactRevision, storedBytes: bytes, plainBytes, authRevision } = manifest;
  const { clusterId, keys, leasedKeys, interim, authEnabled, origins = [] } = manifest;
  return defineSummary('full', {
    key,
    timeline,
    revision,
    compactRevision,
    bytes,
    plainBytes,
    authRevision,
    authEnabled,
    clusterId,
    keys,
    leasedKeys,
    ...(manifest.encryption && { recipients: manifest.encryption.recipients }),
    ...(interim && { interim }),
    ...(origins.length === 0 ? {} : { origins }),
  });
}

async function nextTimeline(store: ObjectStore, { timeline }: HistoryAnchor, cluster: string): Promise<number> {
  const head = await repositoryHead(store, cluster);
  return Math.max(timeline, head?.newestTimeline ?? 0) + 1;
}

/**
 * Extracts the revisions that the watcher service missed from the snapshot, and uploads them as deltas. This happens only if the task was
 * requested for a catch-up, and if the snapshot contains all of those revisions.
 */
async function uploadMissedRevisions(
  { after, pause }: FullTask,
  facts: { spooled: SpooledSnapshot; checked: CheckedFull; timeline: number; clusterId: bigint },
  { spec, store, packing, deltaObjectBytesMax, metrics, logger, review, context, isOneOff }: FullTaskOptions,
): Promise<StoredFileDeltas | undefined> {
  const { spooled, checked, timeline, clusterId } = facts;
  if (after === undefined || checked.info.compactRevision > after || checked.info.revision < after) return undefined;
  const cluster = spec.name;
  const stored = await storeFileDeltas({
    path: spooled.path,
    fileSha256: spooled.sha256,
    cluster,
    timeline,
    clusterId,
    after,
    beganMs: spooled.beganMs,
    capture: pause && {
      currentMs: pause.from === undefined ? 0 : Date.parse(pause.from),
      ...(isOneOff && { isOneOff }),
    },
    deltaObjectBytesMax,
    packing,
    store,
    review,
    signal: context.signal,
  });
  metrics.deltas.add({ cluster }, stored.keys.length);
  metrics.deltaBytes.add({ cluster }, stored.bytes);
  logger.info('full-filled', {
    cluster,
    after,
    revision: stored.revision,
    deltas: stored.keys.length,
    bytes: stored.bytes,
  });
  return stored;
}
