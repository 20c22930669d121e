import { isEtcdOpsError } from '../../base/errors.ts';
import { fetchAll } from '../../base/prefetch.ts';
import { isEndedRecord } from '../../repository/end-record.ts';
import { clusterPrefix, manifestKey, parseObjectKey, type ParsedKey } from '../../repository/keys/object-key.ts';
import type { BucketFacts, ObjectStore, StoreVersions } from '../../storage/common/object-store.ts';
import {
  currentVersion,
  versionAt,
  type KeyHistory,
  type ObjectVersion,
} from '../../storage/common/object-versions.ts';
import { firstUnreadableRecord, isSameObject } from './compare-versions.ts';
import { readOwnDeletions, type OwnDeletions } from './own-deletions.ts';
import { newestStateBefore, type PastState, type ObjectHistory } from './past-states.ts';

/** A deletion or overwrite of an object that was not made by etcd-ops, and has not been undone. */
export interface ForeignChange {
  key: string;
  kind: 'deleted' | 'replaced';
  /** The time of the change, by the store's clock. It is absent if the provider does not record when an object was deleted. */
  atMs?: number;
}

export interface ForeignChanges {
  /** The changes, oldest first. */
  changes: ForeignChange[];
  /** True if the bucket has any version of a snapshot's manifest, current or not, which shows that backups were made here. */
  hadBackups: boolean;
  /** The state of the bucket just before the first change, when the repository was still intact. It is absent without changes. */
  whole?: PastState;
  /** A later state of the bucket from which more can be restored, because backups continued after the first change. */
  newest?: PastState;
}

export interface ForeignChangeOptions {
  cluster: string;
  nowMs: number;
  /** Changes before this time are ignored, because an operator has already accepted them. */
  sinceMs?: number | undefined;
  /** The bucket's settings, which show when its lifecycle rules delete old versions. */
  bucket?: BucketFacts | undefined;
  signal?: AbortSignal | undefined;
}

/**
 * The kinds of objects that etcd-ops deletes only after writing a mark. If such an object is deleted without a mark, something else
 * deleted it. Other records, such as pins, are always deleted without a mark, so there is no way to find out who deleted them.
 */
const DELETED_BY_MARK: ReadonlySet<ParsedKey['kind']> = new Set([
  'cluster',
  'timeline',
  'full',
  'manifest',
  'delta',
  'leases',
  'host-files',
]);
/** The kinds of records that etcd-ops overwrites regularly. All other objects are written only once. */
const REWRITTEN: ReadonlySet<ParsedKey['kind']> = new Set(['cluster', 'writer', 'hold', 'mark']);
/** The kinds of records that etcd-ops may cancel by overwriting them with `ENDED_RECORD`. That overwrite counts as a deletion. */
const ENDED_IN_PLACE: ReadonlySet<ParsedKey['kind']> = new Set(['pin', 'hold', 'mark', 'writer']);
const READS_PARALLEL = 16;

interface History extends KeyHistory {
  parsed: ParsedKey;
}

/**
 * Finds the objects in a versioned bucket that something other than etcd-ops deleted or overwrote. Garbage collection announces its
 * deletions in mark records, so a deleted backup without a mark was deleted by something else. This function lists all versions, and reads
 * content only where something changed.
 */
export async function findForeignChanges(
  store: ObjectStore & { versions: StoreVersions },
  options: ForeignChangeOptions,
): Promise<ForeignChanges> {
  const { cluster, nowMs, sinceMs = -Infinity, signal } = options;
  const { versions } = store;
  const histories = new Map<string, History>();
  for await (const history of versions.list(clusterPrefix(cluster), signal === undefined ? {} : { signal })) {
    const parsed = parseObjectKey(history.key);
    // If only a delete marker is left, there is nothing to check and nothing to recover.
    const hasContent = history.versions.some(({ isDeleteMarker }) => !isDeleteMarker);
    if (parsed !== undefined && hasContent) histories.set(history.key, { ...history, parsed });
  }
  const all = [...histories.values()];
  // An object with only its current version has never been overwritten or deleted.
  const changed = all.filter((history) => history.versions.length > 1 || !history.versions[0]!.isCurrent);
  const hasDeletions = changed.some(
    ({ parsed, versions: ofKey }) => DELETED_BY_MARK.has(parsed.kind) && isDeleted(ofKey),
  );
  // Reading the marks is needed only if a backup has been deleted.
  const ownDeletions = await readOwnDeletions(versions, hasDeletions ? all : [], options);
  const judge = (history: History, ahead: AbortSignal) =>
    judgeHistory(history, { versions, histories, own: ownDeletions, signal: ahead }).catch(unlessExpired);
  const judged = await fetchAll(changed, judge, { readsAhead: READS_PARALLEL, signal });
  const found = judged.filter((change) => change !== undefined);
  const changes = found
    .filter(({ atMs = Infinity }) => atMs >= sinceMs)
    .toSorted((left, right) => (left.atMs ?? nowMs) - (right.atMs ?? nowMs) || (left.key < right.key ? -1 : 1));
  const hadBackups = all.some(({ parsed }) => parsed.kind === 'manifest');
  if (changes.length === 0) return { changes, hadBackups };
  // Search the bucket's past for states from which the repository can be recovered.
  const replacedAtByKey = new Map(found.filter(({ kind }) => kind === 'replaced').map(({ key, atMs }) => [key, atMs]));
  const objects = all.map((history): ObjectHistory => ({ ...history, spoiledAtMs: replacedAtByKey.get(history.key) }));
  const times = changes.map(({ atMs = nowMs }) => atMs);
  return { changes, hadBackups, ...newestStateBefore(objects, times) };
}

/** Ignores the error for a missing version, because a lifecycle rule may delete an old version between the listing and the read. */
function unlessExpired(error: unknown): undefined {
  if (isEtcdOpsError(error, 'STORE_NOT_FOUND')) return undefined;
  throw error;
}

interface Evidence {
  versions: StoreVersions;
  histories: ReadonlyMap<string, History>;
  own: OwnDeletions;
  signal: AbortSignal | undefined;
}

/** Returns the foreign change to one object, or undefined if etcd-ops made all its changes. */
async function judgeHistory(history: History, evidence: Evidence): Promise<ForeignChange | undefined> {
  const { key, parsed, versions } = history;
  if (ENDED_IN_PLACE.has(parsed.kind) && isEndedRecord(versions.at(-1)!)) return undefined;
  // Each move of a lease leaves a deleted key, and reading all of those would make the check slower every day.
  if (parsed.kind === 'writer' && isDeleted(versions)) return undefined;
  // A record that etcd-ops rewrites counts as replaced only if it has become unreadable. Any other object counts if its content changed.
  const replacedAtMs = await (REWRITTEN.has(parsed.kind) ? findCorruptionTime : findOverwriteTime)(history, evidence);
  const deletions = DELETED_BY_MARK.has(parsed.kind) ? deletionTimes(versions) : [];
  // If garbage collection deleted the object, do not report it, even if something else changed it earlier.
  if (isDeleted(versions) && evidence.own.has(key, deletions.at(-1))) return undefined;
  if (replacedAtMs !== undefined) {
    // If the object was first deleted by something else and then written anew, the change began with that deletion.
    const wasGone = versionAt(versions, replacedAtMs - 1) === undefined;
    const deletedAtMs = deletions.findLast((atMs) => atMs <= replacedAtMs);
    const beganMs =
      wasGone && deletedAtMs !== undefined && !evidence.own.has(key, deletedAtMs) ? deletedAtMs : replacedAtMs;
    return { key, kind: 'replaced', atMs: beganMs };
  }
  if (!DELETED_BY_MARK.has(parsed.kind) || !isDeleted(versions)) return undefined;
  const atMs = deletions.at(-1);
  return { key, kind: 'deleted', ...(atMs === undefined ? {} : { atMs }) };
}

function isDeleted(versions: readonly ObjectVersion[]): boolean {
  return currentVersion(versions) === undefined;
}

/** Returns the times at which an object was deleted rather than overwritten, as far as the provider records them. */
function deletionTimes(versions: readonly ObjectVersion[]): number[] {
  return versions.flatMap(({ isDeleteMarker, endedAtMs }, at) => {
    const next = versions[at + 1];
    if (isDeleteMarker) return [];
    // S3 records a deletion as a delete marker. Other providers record when a version ended, which is a deletion if no other began then.
    if (next?.isDeleteMarker === true) return [next.createdAtMs];
    return endedAtMs !== undefined && endedAtMs < (next?.createdAtMs ?? Infinity) ? [endedAtMs] : [];
  });
}

/** Returns the time since which a write-once object has had different content, or undefined if its latest content is the original. */
async function findOverwriteTime({ key, parsed, versions }: History, evidence: Evidence): Promise<number | undefined> {
  let contents = versions.filter(({ isDeleteMarker }) => !isDeleteMarker);
  if (parsed.kind === 'full') {
    // A snapshot's upload may be retried until its manifest is written, and the manifest describes the last attempt. So the snapshot's
    // versions from before the manifest do not count as overwritten.
    const committedMs = evidence.histories.get(manifestKey(key))?.versions[0]!.createdAtMs ?? Infinity;
    const committed = contents.findLast(({ createdAtMs }) => createdAtMs < committedMs);
    // If a version has the same time as the manifest, their order is unknown, so all versions are compared.
    const isTied = contents.some(({ createdAtMs }) => createdAtMs === committedMs);
    if (committed !== undefined && !isTied) contents = contents.slice(contents.indexOf(committed));
  }
  const [original, ...later] = contents;
  // Go back from the newest version until one has the original content.
  let sinceMs: number | undefined;
  for (const version of later.toReversed()) {
    if (await isSameObject(evidence.versions, key, [original!, version], evidence.signal)) break;
    sinceMs = version.createdAtMs;
  }
  return sinceMs;
}

/**
 * Returns the time since which a regularly overwritten record has been unreadable. Holds and marks are skipped once they are deleted,
 * because they are numerous and harmless.
 */
async function findCorruptionTime({ key, parsed, versions }: History, evidence: Evidence): Promise<number | undefined> {
  const contents = versions.filter(({ isDeleteMarker }) => !isDeleteMarker);
  if (contents.length < 2 || (parsed.kind !== 'cluster' && isDeleted(versions))) return undefined;
  const first = await firstUnreadableRecord(evidence.versions, { key, kind: parsed.kind, contents }, evidence.signal);
  return first?.createdAtMs;
}
