import { EtcdOpsError, isEtcdOpsError } from '../../../base/errors.ts';
import type { Revision } from '../../../formats/rows/revision.ts';
import { describeQuota, readClusterFacts, type ClusterFacts } from '../../../repository/cluster-facts.ts';
import type { Inventory } from '../../../repository/inventory.ts';
import { resolveTime } from '../../../repository/planning/resolve-time.ts';
import type { RestoreOptions } from '../restore-options.ts';
import { fileBytesMax } from './file-size.ts';
import { DEFAULT_QUOTA_BYTES, type KeepHistory, type KeptBy, type Quota } from './keep-history.ts';

/** The factor by which a restored database may exceed the original one, so that a restore can simply append a few deltas. */
const GROWTH_MAX = 1.25;
/** Added to the tolerated size, and the least size to which history is reduced. It lets a small database keep its history. */
const SLACK_BYTES = 4_000_000;
/**
 * The uncertainty of a recorded database size. The size is sampled after about every MiB of changes. If the database was defragmented just
 * before a sample, it may have been this much smaller than the sample shows.
 */
const SAMPLE_ERROR_BYTES = 2_000_000;
/**
 * The share of the quota that a restored file may use. The rest is headroom: a restored file has no free pages, so every write enlarges it
 * until the first compaction.
 */
const QUOTA_SHARE = 0.9;
/**
 * The size below which a full snapshot counts as small. This matters only if the backups record no quota. The cluster may then have a small
 * quota, and only the snapshot's size is known to fit into it. So a database restored from a small snapshot is compacted to at most the
 * snapshot's size, which is cheap for a small file. For a larger snapshot, etcd's default quota is assumed.
 */
const SMALL_FILE_BYTES = DEFAULT_QUOTA_BYTES / 8;
/**
 * An exception to `SMALL_FILE_BYTES`: deltas are appended without a compaction if they enlarge the snapshot by at most this fraction. Such
 * a small growth can exceed the quota only if the original cluster was about to exceed it anyway.
 */
const SMALL_GROWTH_SHARE = 0.01;
/** Maximum headroom for new writes when a small full snapshot is compacted. etcd's largest request has 1.5 MiB by default. */
const SMALL_HEADROOM_BYTES = 2_000_000;
/**
 * A restored file can hold this fraction more history than etcd's own file of the same size. etcd fills bbolt leaves to at most 90%, but a
 * restore packs them densely.
 */
const DENSE_GAIN_SHARE = 1 / 16;

export type HistoryOptions = Pick<
  RestoreOptions,
  | 'store'
  | 'plan'
  | 'inventory'
  | 'identities'
  | 'keepHistory'
  | 'onlyPrefix'
  | 'quotaBackendBytes'
  | 'bumpRevision'
  | 'isLayered'
  | 'unpacked'
  | 'signal'
>;

/** The bounds within which the compaction of a restored database is chosen. */
export interface HistoryLimits extends Quota {
  /** The deltas are appended to the full snapshot, and nothing is dropped, if the file stays within this size. */
  appendedBytesMax: number;
  /** The lowest allowed compact revision if the deltas are not appended. It is never below the full snapshot's own compact revision. */
  lowest: Revision;
  /**
   * What determined `lowest`: the options (`request`), the original cluster's last compaction (`cluster`), or the full snapshot's compact
   * revision (`all`).
   */
  lowestBy: KeptBy;
  /**
   * The highest compact revision that the original cluster can have had, or Infinity if it is unknown. History after this revision is
   * dropped only if the database would otherwise exceed the quota.
   */
  highest: Revision;
  /** The best known size of the original cluster's database file. */
  clusterBytes: number;
  /** The largest acceptable size of the restored file when it is compacted at `lowest`. */
  toleratedBytes: number;
  /** The number of bytes of the quota that the file may use. */
  usableQuotaBytes: number;
  /** True if the backups record neither the cluster's quota nor the size of its database at the restored revision. */
  isGuessed?: boolean;
}

/** Returns the largest size that a restored file may have, given the size of the original cluster's database. */
function toleratedBytes(clusterBytes: number): number {
  return clusterBytes * GROWTH_MAX + SLACK_BYTES;
}

/** Returns the largest accepted file size if the cluster's size can be estimated only from its live keys. */
export function toleratedForLiveKeys(liveEntryBytes: number, { isGuessed }: HistoryLimits): number {
  if (isGuessed !== true || liveEntryBytes >= SMALL_FILE_BYTES) return toleratedBytes(liveEntryBytes);
  return Math.max(fileBytesMax(liveEntryBytes * (1 + DENSE_GAIN_SHARE)), SLACK_BYTES);
}

/** Returns the file size to which the history is reduced if the file would exceed the tolerated size. */
export function targetBytes(clusterBytes: number): number {
  return Math.max(clusterBytes, SLACK_BYTES);
}

/** Returns how many bytes of the quota a restored database may take. */
function usableQuota({ quotaBytes = Infinity }: Quota): number {
  return quotaBytes * QUOTA_SHARE;
}

/**
 * Computes the limits for the size and history of a restored database, from the restore options and from what the backups recorded about
 * the cluster. The limits depend on neither the clock nor the host, so members that are restored separately get the same compact revision.
 * @throws EtcdOpsError USAGE, STORE_FAILED, CANCELLED.
 */
export async function readHistoryLimits(options: HistoryOptions): Promise<HistoryLimits> {
  const { store, plan, inventory, signal, onlyPrefix } = options;
  // A restore of only some prefixes keeps no history.
  const keepHistory: KeepHistory =
    onlyPrefix === undefined ? (options.keepHistory ?? { kind: 'cluster' }) : { kind: 'none' };
  const facts =
    inventory === undefined
      ? describeQuota(plan.full.manifest.member?.quotaBytes)
      : await readClusterFacts(store, inventory, plan, { signal });
  const quota = quotaOf(options, facts);
  if (keepHistory.kind === 'cluster') return limitsOfCluster(options, facts, quota);
  const { compactRevision, plainBytes } = plan.full.manifest;
  const lowest = Math.min(await requestedRevision(keepHistory, options), plan.revision);
  // Compacting at revision 1 drops nothing, because that is the revision of an empty etcd.
  const dropsNothing = onlyPrefix === undefined && lowest <= Math.max(compactRevision, 1);
  // 0 rules out appending, so that the requested compaction takes place. `needed` accepts more history if the file stays small.
  const appendedBytesMax = keepHistory.kind === 'needed' ? toleratedBytes(plainBytes) : 0;
  return {
    ...quota,
    appendedBytesMax: dropsNothing ? Infinity : appendedBytesMax,
    lowest,
    lowestBy: 'request',
    highest: lowest,
    // The caller has chosen the history, so no size limit shortens it.
    clusterBytes: Infinity,
    toleratedBytes: Infinity,
    usableQuotaBytes: Infinity,
  };
}

function limitsOfCluster(options: HistoryOptions, facts: ClusterFacts, quota: Quota): HistoryLimits {
  const { plan, bumpRevision } = options;
  const { compactRevision } = plan.full.manifest;
  const sizes = sizesOfCluster(options, facts, quota);
  // Keep no history if the revision is bumped, because etcd then compacts all history when it starts.
  if (bumpRevision !== undefined) {
    return { ...quota, ...sizes, lowest: plan.revision, lowestBy: 'request', highest: plan.revision };
  }
  const lowest = Math.max(compactRevision, facts.compactRevision ?? -1);
  // Without deltas, the manifest has the cluster's last compaction. Otherwise, a later one may have gone unrecorded.
  const unrecordedMax = plan.deltas.length === 0 ? lowest : Infinity;
  const highest = Math.max(lowest, facts.compactRevisionMax ?? unrecordedMax);
  return { ...quota, ...sizes, lowest, lowestBy: lowest > compactRevision ? 'cluster' : 'all', highest };
}

type SizeLimits = Omit<HistoryLimits, keyof Quota | 'lowest' | 'lowestBy' | 'highest'>;

function sizesOfCluster({ plan, isLayered }: HistoryOptions, { dbSizeBytes }: ClusterFacts, quota: Quota): SizeLimits {
  // If no database size was recorded, use the size of the full snapshot. A snapshot that is later than the restored revision says nothing
  // about the size at that revision, so 0 is used instead. The exception is an overlay, for which the snapshot takes no extra disk space.
  const bytes = dbSizeBytes ?? (plan.cutFull && isLayered !== true ? 0 : plan.full.manifest.plainBytes);
  const usableQuotaBytes = usableQuota(quota);
  const isGuessed = dbSizeBytes === undefined && quota.quotaSource === 'default';
  // See `SMALL_FILE_BYTES`: only the snapshot's own size is known to fit into the quota.
  if (isGuessed && bytes < SMALL_FILE_BYTES) {
    return {
      isGuessed,
      usableQuotaBytes,
      clusterBytes: Math.max(bytes * QUOTA_SHARE, bytes - SMALL_HEADROOM_BYTES),
      toleratedBytes: bytes,
      appendedBytesMax: Math.max(bytes + fileBytesMax(bytes * SMALL_GROWTH_SHARE), SLACK_BYTES),
    };
  }
  const tolerated = toleratedBytes(bytes) - (dbSizeBytes === undefined ? 0 : SAMPLE_ERROR_BYTES);
  const appendedBytesMax = Math.min(tolerated, usableQuotaBytes);
  return { isGuessed, usableQuotaBytes, clusterBytes: bytes, toleratedBytes: tolerated, appendedBytesMax };
}

function quotaOf({ quotaBackendBytes: given }: HistoryOptions, facts: ClusterFacts): Quota {
  if (given !== undefined) {
    if (!(given > 0)) {
      throw new EtcdOpsError('USAGE', {
        message: {
          en: `quotaBackendBytes must be above 0, not ${given}`,
          zh: `quotaBackendBytes 必须大于 0，而不是 ${given}`,
        },
      });
    }
    return { quotaBytes: given === Infinity ? undefined : given, quotaSource: 'given' };
  }
  if (facts.isQuotaOff === true) return { quotaBytes: undefined, quotaSource: 'recorded' };
  if (facts.quotaBytes !== undefined) return { quotaBytes: facts.quotaBytes, quotaSource: 'recorded' };
  return { quotaBytes: DEFAULT_QUOTA_BYTES, quotaSource: 'default' };
}

/** Returns the compact revision that `keep` asks for. -1 keeps all history. */
async function requestedRevision(
  keep: Exclude<KeepHistory, { kind: 'cluster' }>,
  options: HistoryOptions,
): Promise<Revision> {
  const { revision } = options.plan;
  switch (keep.kind) {
    case 'all':
      return -1;
    case 'none':
      return revision;
    case 'needed':
      return keep.from;
    case 'revisions':
      return revision - roundUpNonNegative('The number of revisions to keep', keep.count);
    case 'duration':
      return keep.ms === 0
        ? revision
        : await revisionBefore(roundUpNonNegative('The duration of history to keep', keep.ms), options);
  }
}

/** Returns the revision that the cluster had `ms` before the restored revision, or -1 if the backups record no time that early. */
async function revisionBefore(ms: number, options: HistoryOptions): Promise<Revision> {
  const { store, plan, identities, signal } = options;
  const { cluster, timeline, full, deltas, latestObservedMs } = plan;
  if (latestObservedMs === undefined) return -1;
  const inventory: Inventory = options.inventory ?? {
    cluster,
    timelines: [{ timeline, fulls: [full], deltas }],
    foreign: [],
    incomplete: [],
    damaged: [],
  };
  try {
    return (await resolveTime(store, inventory, latestObservedMs - ms, { timeline, identities, signal })).revision;
  } catch (error) {
    if (isEtcdOpsError(error, 'TIME_NOT_RESTORABLE')) return -1;
    throw error;
  }
}

function roundUpNonNegative(name: string, value: number): number {
  if (Number.isFinite(value) && value >= 0) return Math.ceil(value);
  throw new EtcdOpsError('USAGE', {
    message: { en: `${name} must not be negative, but is ${value}`, zh: `${name} 不能为负数，当前为 ${value}` },
  });
}
