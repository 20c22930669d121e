import type { ErrorCode } from '../../base/error-codes.ts';
import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { responseTimeout } from '../../base/response-timer.ts';
import type { Inventory } from '../../repository/inventory.ts';
import { digits, REVISION_DIGITS } from '../../repository/keys/key-digits.ts';
import { clusterPrefix, parseObjectKey, timelinePrefix } from '../../repository/keys/object-key.ts';
import type { RestorePlan } from '../../repository/planning/plan-restore.ts';
import type { ObjectStore, StoreVersions } from '../../storage/common/object-store.ts';
import { currentVersion, versionAt, type KeyHistory } from '../../storage/common/object-versions.ts';
import type { ForeignChanges } from './find-foreign-changes.ts';
import { readVersionsView } from './read-versions-view.ts';
import { comparePositions, type HistoryPosition } from '../../repository/history-position/history-position.ts';

/**
 * The maximum number of pages of object versions to list. Three ranges of keys are searched: deltas, full snapshots, and newer timelines.
 * Each takes one page, and one more page is allowed in case the listing starts too early.
 */
const PAGES_MAX = 4;
/** The time limit for the listing. If a server keeps failing only this request, the retries must not delay the restore. */
const LISTING_MS_MAX = 30_000;
/** A character that sorts after every character that occurs in object keys. */
const LAST_CHAR = '~';

export type HiddenNewer =
  | { kind: 'none' }
  | { kind: 'unknown'; code: ErrorCode }
  /** The newest timeline and revision in the deleted backups. `changes` is absent if the object versions can be listed, but not read. */
  | ({ kind: 'hidden'; changes?: ForeignChanges } & HistoryPosition);

export interface HiddenNewerOptions {
  /** True if the user requested one timeline by its number, so that deleted backups of newer timelines do not matter. */
  only: boolean;
  signal?: AbortSignal | undefined;
}

interface Search extends HiddenNewerOptions {
  store: ObjectStore;
  inventory: Inventory;
  plan: RestorePlan;
}

/**
 * Checks a versioned bucket for deleted backups that are newer than the state that `plan` restores. Deleting the newest backups leaves no
 * gap, so an ordinary listing cannot show it. Merges and garbage collection delete only older objects, so checking an intact bucket takes
 * one listing of the versions after that state. All versions are read only if a deletion is found, to determine whether etcd-ops deleted
 * the objects itself.
 */
export async function findHiddenNewer(
  store: ObjectStore,
  inventory: Inventory,
  plan: RestorePlan,
  options: HiddenNewerOptions,
): Promise<HiddenNewer> {
  if (store.versions === undefined) return { kind: 'none' };
  const { signal } = options;
  const search = { ...options, store, inventory, plan };
  const listingSignal = AbortSignal.any([responseTimeout(LISTING_MS_MAX), ...(signal === undefined ? [] : [signal])]);
  let deletedKeys: string[];
  try {
    deletedKeys = await listDeleted(store.versions, search, listingSignal);
  } catch (error) {
    if (!isEtcdOpsError(error) || signal?.aborted === true) throw error;
    return await resultWithoutListing(store, error, listingSignal);
  }
  if (deletedKeys.length === 0) return { kind: 'none' };
  const view = await readVersionsView(store, { cluster: inventory.cluster, nowMs: Date.now(), signal });
  // If the versions can be read, count only the foreign changes, and not what etcd-ops itself has deleted.
  const keys = view.kind === 'read' ? view.changes.map(({ key }) => key) : deletedKeys;
  const furthest = keys
    .flatMap((key) => positionBeyond(key, search) ?? [])
    .toSorted(comparePositions)
    .at(-1);
  if (furthest === undefined) return { kind: 'none' };
  const { timeline, revision } = furthest;
  return { kind: 'hidden', timeline, revision, ...(view.kind === 'read' ? { changes: view } : {}) };
}

/**
 * Returns the result of the check if object versions cannot be listed. That can be normal: access policies that were written for earlier
 * releases do not permit the request, and some servers do not support it.
 */
async function resultWithoutListing(
  store: ObjectStore,
  { code }: EtcdOpsError,
  signal: AbortSignal,
): Promise<HiddenNewer> {
  // The listing has timed out.
  if (signal.aborted) return { kind: 'unknown', code: 'STORE_BUSY' };
  const { versioning } = (await store.bucketFacts?.({ signal }).catch(() => undefined)) ?? {};
  // A server that reports no versioning and refuses the request does not support versions.
  const isUnversioned = versioning === 'off' || (versioning === undefined && code === 'STORE_REFUSED');
  return isUnversioned ? { kind: 'none' } : { kind: 'unknown', code };
}

/**
 * Lists the object versions until it finds deleted backups that are newer than the revision to restore, and returns those backups. Between
 * pages, the listing skips ranges of keys that cannot contain newer backups.
 */
async function listDeleted(versions: StoreVersions, search: Search, signal: AbortSignal): Promise<string[]> {
  const { inventory, plan, only } = search;
  const folder = timelinePrefix(inventory.cluster, plan.timeline);
  // The folders of all timelines begin with `t`.
  const prefix = only ? folder : `${clusterPrefix(inventory.cluster)}t`;
  const keyAbove = (kind: string, revision: number): string =>
    `${folder}${kind}/${digits(revision + 1, REVISION_DIGITS)}`;
  // The ranges to search: later deltas, later full snapshots, and later timelines.
  const keyRanges = [
    ...['delta', 'full'].map((kind) => ({ from: keyAbove(kind, plan.revision), to: `${folder}${kind}/${LAST_CHAR}` })),
    { from: folder + LAST_CHAR, to: prefix + LAST_CHAR },
  ];
  // Start the listing after the last existing delta, even if the revision to restore is higher. Deltas are sorted by their first revision,
  // and a deleted delta may begin before the newest full snapshot but end after it.
  const { deltas } = inventory.timelines.find(({ timeline }) => timeline === plan.timeline)!;
  const deltasEnd = deltas.reduce((highest, { last }) => Math.max(highest, last), 0);
  const isDeleted = deletionTest(search);
  let after = keyAbove('delta', Math.min(deltasEnd, plan.revision));
  for (let pages = 0; pages < PAGES_MAX; pages++) {
    const { histories, isLast } = await versions.page(prefix, { after, signal });
    const deletedKeys = histories.filter(isDeleted).map(({ key }) => key);
    if (deletedKeys.length > 0 || isLast) return deletedKeys;
    const last = histories.at(-1)?.key ?? after;
    // Continue after the last listed key, or skip to the next range if that begins later.
    const { from } = keyRanges.find(({ to }) => to > last) ?? { from: last };
    after = from > last ? from : last;
  }
  throw new EtcdOpsError('LIMIT_EXCEEDED', {
    message: `The listing of the newest object versions has more than ${PAGES_MAX} pages`,
  });
}

/**
 * Returns a function that tests whether an object is a deleted backup of the current cluster. A folder that was emptied and reused still
 * has object versions from an earlier cluster, possibly with higher revisions. Those versions are ignored. They are recognised by the time
 * in their names and by their upload time, which are both too old for the current cluster.
 */
function deletionTest(search: Search): (history: KeyHistory) => boolean {
  const { store, plan } = search;
  // `asOfMs` is set if the store shows the bucket as it was at an earlier time.
  const { asOfMs } = store;
  return ({ key, versions }) => {
    const position = positionBeyond(key, search);
    const stored = versions.findLast((one) => !one.isDeleteMarker && one.createdAtMs <= (asOfMs ?? Infinity));
    if (position === undefined || stored === undefined) return false;
    if (stored.createdAtMs < plan.full.modifiedAtMs && position.timeMs < (plan.latestObservedMs ?? 0)) return false;
    return (asOfMs === undefined ? currentVersion(versions) : versionAt(versions, asOfMs)) === undefined;
  };
}

/**
 * If the backup with this key is newer than the state to restore, returns its revision and its timeline. For a full snapshot, only the
 * manifest counts, because a snapshot without a manifest was never completed.
 */
function positionBeyond(key: string, { plan, only }: Search): (HistoryPosition & { timeMs: number }) | undefined {
  const parsed = parseObjectKey(key);
  if (parsed?.kind !== 'delta' && parsed?.kind !== 'manifest') return undefined;
  const { timeline } = parsed;
  const position =
    parsed.kind === 'delta'
      ? { timeline, revision: parsed.last, timeMs: parsed.lastObservedMs }
      : { timeline, revision: parsed.revision, timeMs: parsed.createdAtMs };
  return comparePositions(position, plan) > 0 && (!only || timeline === plan.timeline) ? position : undefined;
}
