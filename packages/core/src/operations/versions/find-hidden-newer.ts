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

/** Maximum pages to list: one each for deltas, fulls and newer timelines, and one for a start that was too early. */
const PAGES_MAX = 4;
/** A server that keeps failing only this request must not hold up a restore for all of its retries. */
const LISTING_MS_MAX = 30_000;
/** Sorts after every character of a key. */
const LAST = '~';

interface HistoryPosition {
  timeline: number;
  revision: number;
}

export type HiddenNewer =
  | { kind: 'none' }
  | { kind: 'unknown'; code: ErrorCode }
  /** The place that the deleted backups reach. `changes` is absent when the versions can be listed, but not read. */
  | ({ kind: 'hidden'; changes?: ForeignChanges } & HistoryPosition);

export interface HiddenNewerOptions {
  /** The timeline was asked for by its number, so newer ones do not matter. */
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
 * gap, so an ordinary listing cannot show it. Merges and retention delete only older objects, so an intact bucket costs one version listing
 * from that state on. All versions are read only after a hit, to tell whether etcd-ops made the deletion.
 * @throws EtcdOpsError CANCELLED.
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
  let deleted: string[];
  try {
    deleted = await listDeleted(store.versions, search, listingSignal);
  } catch (error) {
    if (!isEtcdOpsError(error) || signal?.aborted === true) throw error;
    return await withoutListing(store, error, listingSignal);
  }
  if (deleted.length === 0) return { kind: 'none' };
  const view = await readVersionsView(store, { cluster: inventory.cluster, nowMs: Date.now(), signal });
  const keys = view.kind === 'read' ? view.changes.map(({ key }) => key) : deleted;
  const furthest = keys
    .flatMap((key) => placeBeyond(key, search) ?? [])
    .toSorted(byPlace)
    .at(-1);
  if (furthest === undefined) return { kind: 'none' };
  const { timeline, revision } = furthest;
  return { kind: 'hidden', timeline, revision, ...(view.kind === 'read' ? { changes: view } : {}) };
}

/** Policies written for earlier releases do not allow the listing, and some servers do not have it. */
async function withoutListing(store: ObjectStore, { code }: EtcdOpsError, signal: AbortSignal): Promise<HiddenNewer> {
  if (signal.aborted) return { kind: 'unknown', code: 'STORE_BUSY' };
  const { versioning } = (await store.bucketFacts?.({ signal }).catch(() => undefined)) ?? {};
  const hasNone = versioning === 'off' || (versioning === undefined && code === 'STORE_REFUSED');
  return hasNone ? { kind: 'none' } : { kind: 'unknown', code };
}

/** Returns the first deleted backups beyond the plan. A page that ends among keys that cannot matter skips the rest of them. */
async function listDeleted(versions: StoreVersions, search: Search, signal: AbortSignal): Promise<string[]> {
  const { inventory, plan, only } = search;
  const folder = timelinePrefix(inventory.cluster, plan.timeline);
  const prefix = only ? folder : `${clusterPrefix(inventory.cluster)}t`;
  const above = (kind: string, revision: number): string => `${folder}${kind}/${digits(revision + 1, REVISION_DIGITS)}`;
  const stretches = [
    ...['delta', 'full'].map((kind) => ({ from: above(kind, plan.revision), to: `${folder}${kind}/${LAST}` })),
    { from: folder + LAST, to: prefix + LAST },
  ];
  // Names begin with the first revision, and a delta that began before the newest full may end beyond it.
  const { deltas } = inventory.timelines.find(({ timeline }) => timeline === plan.timeline)!;
  const reached = deltas.reduce((highest, { last }) => Math.max(highest, last), 0);
  const isDeleted = deletionTest(search);
  let after = above('delta', Math.min(reached, plan.revision));
  for (let pages = 0; pages < PAGES_MAX; pages++) {
    const { histories, isLast } = await versions.page(prefix, { after, signal });
    const deleted = histories.filter(isDeleted).map(({ key }) => key);
    if (deleted.length > 0 || isLast) return deleted;
    const last = histories.at(-1)?.key ?? after;
    const { from } = stretches.find(({ to }) => to > last) ?? { from: last };
    after = from > last ? from : last;
  }
  throw new EtcdOpsError('LIMIT_EXCEEDED', { message: `The newest versions fill more than ${PAGES_MAX} pages` });
}

/** A folder that was emptied and used again keeps the higher revisions of its earlier cluster. They are older by both clocks. */
function deletionTest(search: Search): (history: KeyHistory) => boolean {
  const { store, plan } = search;
  const { asOfMs } = store;
  return ({ key, versions }) => {
    const place = placeBeyond(key, search);
    const stored = versions.findLast((one) => !one.isDeleteMarker && one.createdAtMs <= (asOfMs ?? Infinity));
    if (place === undefined || stored === undefined) return false;
    if (stored.createdAtMs < plan.full.modifiedAtMs && place.timeMs < (plan.latestObservedMs ?? 0)) return false;
    return (asOfMs === undefined ? currentVersion(versions) : versionAt(versions, asOfMs)) === undefined;
  };
}

/** A full counts by its manifest: without one it was never finished. */
function placeBeyond(key: string, { plan, only }: Search): (HistoryPosition & { timeMs: number }) | undefined {
  const parsed = parseObjectKey(key);
  if (parsed?.kind !== 'delta' && parsed?.kind !== 'manifest') return undefined;
  const { timeline } = parsed;
  const place =
    parsed.kind === 'delta'
      ? { timeline, revision: parsed.last, timeMs: parsed.lastObservedMs }
      : { timeline, revision: parsed.revision, timeMs: parsed.createdAtMs };
  return byPlace(place, plan) > 0 && (!only || timeline === plan.timeline) ? place : undefined;
}

function byPlace(left: HistoryPosition, right: HistoryPosition): number {
  return left.timeline - right.timeline || left.revision - right.revision;
}
