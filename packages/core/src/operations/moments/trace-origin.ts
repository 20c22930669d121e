import type { BoltFile } from '../../formats/bolt/bolt-file.ts';
import type { Bucket } from '../../formats/bolt/bucket.ts';
import { digestFits } from '../../formats/encryption/sealed-digest.ts';
import { KeyHash, KeyTable } from '../../formats/mvcc/key-table.ts';
import { scanKeyValue } from '../../formats/mvcc/key-value.ts';
import { readStoreRevisions, ROW_BUCKET } from '../../formats/mvcc/store-info.ts';
import { decodeRevisionKey, EMPTY_REVISION, encodeRevisionKey, type Revision } from '../../formats/rows/revision.ts';
import { RevisionDigest } from '../../formats/rows/row-block.ts';
import { readDeltaEnd } from '../../repository/delta-source.ts';
import type { Origin } from '../../repository/full-manifest.ts';
import type { Inventory } from '../../repository/inventory.ts';
import { endOf, lineageOf, stretchAt, type Lineage } from '../../repository/planning/lineage.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { chainTo } from './history-plan.ts';
import { historyOfFile, keyHistory, type KeyHistoryOptions, type StoredHistoryEntry } from './key-history.ts';

/**
 * The most timelines to search for the restored backup, newest first. A cluster that was restored from a timeline beyond this limit counts
 * as a different cluster.
 */
const SOURCES_MAX = 3;
/**
 * The search for a row that both the snapshot and the backups contain goes backwards from the newest possible revision. These are the
 * numbers of revisions that its successive attempts cover. Usually the very first row that is checked matches.
 */
const SEARCHED_REVISIONS = [16, 1_024, 65_536];
/** The maximum number of digests to compare. Each digest of an encrypted backup costs one scrypt computation. */
const DIGESTS_MAX = 8;
/** The most revisions by which a surviving member, from which a cluster was restored, can plausibly be ahead of the backups. */
const UNSTORED_REVISIONS_MAX = 10_000;

export type TraceOptions = Pick<KeyHistoryOptions, 'identities' | 'scratchDir' | 'signal'>;

/** The first full snapshot of a cluster that may have been restored. */
export interface RestoredFile {
  file: BoltFile;
  timeline: number;
}

/**
 * Returns the revision to which a restore with `--bump-revision` raised the database. Such a restore is recognised by the empty placeholder
 * entry that it writes. Returns undefined if there was no bump, or if the database was compacted again afterwards.
 */
export function raisedTo(file: BoltFile): Revision | undefined {
  const { compactRevision } = readStoreRevisions(file);
  return compactRevision > 0 && rowBucket(file).get(encodeRevisionKey(compactRevision))?.length === 0
    ? compactRevision
    : undefined;
}

/**
 * Finds the timeline and the revision from which a cluster was restored. It compares the rows in the cluster's first snapshot with the
 * backups, so it works whichever tool did the restore.
 *
 * In this file, a row is `shared` if both the snapshot and the backups have it. A snapshot is `raised` if the restore used
 * `--bump-revision`.
 * @returns undefined if the snapshot begins a timeline and shares no history with the backups.
 * @throws EtcdOpsError IDENTITY_MISSING, DamagedObjectError, STORE_FAILED, CANCELLED.
 */
export async function traceOrigin(
  store: ObjectStore,
  inventory: Inventory,
  restored: RestoredFile,
  options: TraceOptions,
): Promise<Origin | undefined> {
  const { file } = restored;
  let best: { source: Lineage; shared: Revision } | undefined;
  // The last shared revision with the snapshot's own timeline. It is set only if the restore did not start a new timeline.
  let ownShared: Revision | undefined;
  for (const source of sourcesOf(inventory, restored)) {
    // Backups that end before the best match cannot share a later row.
    if (endOf(source.timeline) <= (best?.shared ?? -1)) continue;
    const shared = await lastSharedRow(store, source, file, options);
    if (source.timeline.timeline === restored.timeline) ownShared = shared ?? 0;
    if (shared !== undefined && shared > (best?.shared ?? -1)) best = { source, shared };
    // No other source can do better than sharing the snapshot's last row.
    if (shared === lastRowUpTo(file, raisedTo(file) ?? Infinity)) break;
  }
  if (best === undefined) return await traceOverwrittenKeys(store, inventory, restored, options);
  const origin = await originAfter(store, best, file, options);
  if (ownShared === undefined || origin.timeline === restored.timeline) return origin;
  return asRaise(origin, restored, ownShared);
}

/**
 * Finds the origin of a cluster that was restored from a surviving member's data. It handles the case in which that member had overwritten
 * every key since the last backup. The restore's revision bump has compacted all older rows, so the snapshot and the backups have no row in
 * common. Instead, each key's create revision is checked against the backups, if the backups cover that revision.
 *
 * If the restore did not start a new timeline, an origin is always returned. Callers need it to decide whether the revisions that the bump
 * skipped are a gap in the backups.
 */
async function traceOverwrittenKeys(
  store: ObjectStore,
  inventory: Inventory,
  restored: RestoredFile,
  options: TraceOptions,
): Promise<Origin | undefined> {
  const { file } = restored;
  const [source, raised] = [sourcesOf(inventory, restored)[0]?.timeline, raisedTo(file)];
  if (source === undefined || raised === undefined) return undefined;
  const [backupsEnd, lastRow] = [endOf(source), lastRowUpTo(file, raised)];
  const isOwnTimeline = source.timeline === restored.timeline;
  const ifForeign = isOwnTimeline ? foreignBump(source.timeline, raised) : undefined;
  const ifSurvivor: Origin = { timeline: source.timeline, revision: lastRow, startsAt: raised, isLowerBound: true };
  const isNearBackups = lastRow <= backupsEnd + UNSTORED_REVISIONS_MAX;
  // A snapshot with rows in the range of the backups would have shared one of them if it came from these backups.
  if (lastRowUpTo(file, backupsEnd) > 0 || !(isNearBackups || isOwnTimeline)) return ifForeign;
  const creationOf = ({ key, put }: StoredHistoryEntry): string => `${put?.createRevision} ${key.toString('latin1')}`;
  const forAllKeys = { ...options, range: {} };
  const unmatched = new Set<string>();
  for await (const entry of historyOfFile(file.path, { ...forAllKeys, to: lastRow })) {
    if (entry.put !== undefined && entry.put.createRevision <= backupsEnd) unmatched.add(creationOf(entry));
  }
  // Nothing is left to compare if the surviving member had also deleted and recreated every key. If that is plausible, assume that the
  // cluster was restored from such a member. The member's revisions that were never backed up then count as a gap.
  if (unmatched.size === 0) {
    return isOwnTimeline && isNearBackups && backupsEnd > EMPTY_REVISION ? ifSurvivor : ifForeign;
  }
  for await (const entry of keyHistory(store, chainTo(source, backupsEnd), forAllKeys)) {
    unmatched.delete(creationOf(entry));
    if (unmatched.size === 0) return ifSurvivor;
  }
  return ifForeign;
}

/**
 * Describes a restore that bumped the revision, and whose data did not come from these backups, but for example from another repository.
 * The revisions that the bump skipped never existed in this cluster.
 */
function foreignBump(timeline: number, startsAt: Revision): Origin {
  return { timeline, revision: 0, startsAt };
}

/**
 * Describes a restore that bumped the revision without starting a new timeline. This is the fallback for when the backups cannot be read to
 * find the restored revision. Any revisions in the snapshot that are newer than the backups then count as a gap.
 */
export function untracedBump({ file, timeline }: RestoredFile, startsAt: Revision): Origin {
  return { timeline, revision: lastRowUpTo(file, startsAt), startsAt, isLowerBound: true };
}

/**
 * Describes a restore that did not start a new timeline. The timeline and revision that were restored go into the nested field `source`. If
 * they went into the top-level fields, readers would wrongly conclude that the current timeline began with this restore.
 */
function asRaise(
  { timeline, revision, startsAt, isLowerBound }: Origin,
  restored: RestoredFile,
  shared: Revision,
): Origin {
  const source = { timeline, revision, ...(isLowerBound && { isLowerBound }) };
  return { timeline: restored.timeline, revision: shared, startsAt, source };
}

/**
 * Works like `traceOrigin`, for backups that cannot be decrypted on this host. Without the key, only the digest of each backup's last
 * revision is known. The revision in the result is therefore usually only a lower bound.
 *
 * Often no digest can be compared at all. A revision bump compacts the database, which removes every row that has since been overwritten,
 * usually including those of each backup's last revision. In that case, the snapshot counts as restored from these backups if two
 * conditions hold: the backups cover the snapshot's last change before the bump, and the bump went beyond the end of the backups. A process
 * that has the decryption key repeats the search later.
 * @throws EtcdOpsError STORE_FAILED, CANCELLED, and errors for a damaged delta.
 */
export async function originByDigests(
  store: ObjectStore,
  inventory: Inventory,
  restored: RestoredFile,
  { signal }: TraceOptions,
): Promise<Origin | undefined> {
  const { file } = restored;
  const lastRow = lastRowUpTo(file, raisedTo(file) ?? Infinity);
  // The result for the snapshot's own timeline, which `sourcesOf` lists first if it has backups from before the bump.
  let ownMatch: DigestMatch | undefined;
  for (const source of sourcesOf(inventory, restored)) {
    // An earlier timeline is not worth comparing if the own one matches completely, or if it ends before the snapshot's last row.
    if (ownMatch !== undefined && (ownMatch.shared === lastRow || endOf(source.timeline) < lastRow)) continue;
    const match = await compareDigests(store, source, file, signal);
    if (source.timeline.timeline === restored.timeline) ownMatch = match;
    else if (!match.fits) continue;
    else if (ownMatch === undefined) return match.origin;
    // Unless there is clear evidence of another source, assume that the cluster was restored from the timeline to which the snapshot
    // belongs. With this assumption, revisions that were never captured are still reported as a gap. The evidence is that the earlier
    // timeline has the snapshot's last row, or shares a revision after the end of the own timeline, or fits where the own one does not
    // and goes beyond what the own one inherited.
    else if (
      match.shared === lastRow ||
      (match.shared ?? 0) > ownMatch.end ||
      (!ownMatch.fits && (match.shared ?? lastRow) > ownMatch.inheritedTo)
    ) {
      return asRaise(match.origin, restored, ownMatch.shared ?? 0);
    }
  }
  if (ownMatch?.isForeign === true) return foreignBump(restored.timeline, ownMatch.origin.startsAt);
  // Assume that the cluster was restored from the timeline to which the snapshot belongs. The watcher service made the same assumption when
  // it saw a bumped revision with an unchanged cluster ID.
  return ownMatch?.origin;
}

interface DigestMatch {
  /** Whether the snapshot's cluster may have been restored from the compared backups. If so, `origin` says from which revision. */
  fits: boolean;
  /** Whether the snapshot is known to share no history with the compared backups. */
  isForeign: boolean;
  origin: Origin;
  /** The newest revision in the compared backups. */
  end: Revision;
  /** The newest revision whose digest is the same in the snapshot and in the compared backups. */
  shared: Revision | undefined;
  /** If the compared timeline itself began with a restore, this is the last revision that it took over from earlier timelines. */
  inheritedTo: Revision;
}

/** Compares the snapshot with the digests that the backups of one timeline record, newest first, until one matches. */
async function compareDigests(
  store: ObjectStore,
  source: Lineage,
  file: BoltFile,
  signal: AbortSignal | undefined,
): Promise<DigestMatch> {
  const { timeline, fulls, deltas } = source.timeline;
  const [backupsEnd, raised] = [endOf(source.timeline), raisedTo(file)];
  const lastRow = lastRowUpTo(file, raised ?? Infinity);
  const recordedDigests = [
    ...fulls.map(({ revision, manifest }) => ({
      revision,
      rowCount: manifest.lastRevisionRows,
      read: () => Promise.resolve(manifest.lastRevisionDigest),
    })),
    ...deltas.map((delta) => ({
      revision: delta.last,
      // The number of changes in the delta's last revision is unknown, because an encrypted delta does not reveal it.
      rowCount: Infinity,
      read: async () => (await readDeltaEnd(store, delta, signal)).lastRevisionDigest,
    })),
  ];
  const candidates = recordedDigests
    .filter(({ revision }) => revision <= lastRow)
    .toSorted((left, right) => right.revision - left.revision);
  let shared: Revision | undefined;
  let mismatches = 0;
  let isContradicted = false;
  for (const { revision, rowCount, read } of candidates) {
    const inSnapshot = digestOfRows(file, revision);
    if (inSnapshot === undefined) continue;
    const stored = await read();
    if (stored === null) continue;
    if (digestFits(stored, inSnapshot.hex())) shared = revision;
    // Different digests prove a different history only if the snapshot still has all changes of that revision. A compaction may have
    // removed the last changes of a transaction, which also changes the digest.
    else isContradicted ||= inSnapshot.rowCount >= rowCount;
    if (shared !== undefined || ++mismatches === DIGESTS_MAX) break;
  }
  // No digest could be compared, so the two conditions from the comment on `originByDigests` decide.
  const fitsUncompared =
    mismatches === 0 &&
    candidates.length > 0 &&
    lastRow <= backupsEnd + UNSTORED_REVISIONS_MAX &&
    (raised ?? 0) > backupsEnd;
  const isForeign = lastRow > backupsEnd && (backupsEnd <= EMPTY_REVISION || isContradicted);
  const revision = raised === undefined ? (shared ?? 0) : lastRow;
  const certainty =
    revision === backupsEnd && shared === backupsEnd
      ? ({ isLossless: true } as const)
      : ({ isLowerBound: true } as const);
  return {
    fits: shared !== undefined || (fitsUncompared && !isForeign),
    isForeign,
    end: backupsEnd,
    origin: { timeline, revision, startsAt: raised ?? revision, ...certainty },
    shared,
    inheritedTo: source.stretches.at(-1)!.after,
  };
}

/**
 * Returns the timelines from which a snapshot's cluster may have been restored, newest first. The list begins with the snapshot's own
 * timeline, cut off before the revision bump. The earlier timelines follow.
 */
function sourcesOf(inventory: Inventory, { file, timeline }: RestoredFile): Lineage[] {
  const raised = raisedTo(file) ?? 0;
  const timelines = inventory.timelines.flatMap((one) => {
    if (one.timeline !== timeline) return one.timeline < timeline ? [one] : [];
    const fulls = one.fulls.filter(({ revision }) => revision < raised);
    return [{ ...one, fulls, deltas: one.deltas.filter(({ last }) => last < raised) }];
  });
  const usable = timelines.filter(({ fulls }) => fulls.length > 0).toReversed();
  // The own timeline does not count towards the limit.
  const sources = usable.slice(0, SOURCES_MAX + Number(usable[0]?.timeline === timeline));
  return sources.map((one) => lineageOf({ ...inventory, timelines }, one.timeline));
}

/**
 * Returns the last revision up to which the snapshot has the same rows as the backups in `source`. If the snapshot's revision was bumped
 * and it has no keys at all, the result is the initial revision of an empty etcd.
 */
async function lastSharedRow(
  store: ObjectStore,
  source: Lineage,
  file: BoltFile,
  options: TraceOptions,
): Promise<Revision | undefined> {
  const to = lastRowUpTo(file, endOf(source.timeline));
  // The snapshot has no row that the backups could have too.
  if (to === 0) return raisedTo(file) !== undefined && lastRowUpTo(file, raisedTo(file)!) === 0 ? 0 : undefined;
  const rows = rowBucket(file);
  for (const count of SEARCHED_REVISIONS) {
    let shared: Revision | undefined;
    for await (const entry of keyHistory(store, source, {
      ...options,
      range: {},
      after: Math.max(0, to - count),
      to,
    })) {
      const { revision, sub, put } = entry;
      const inSnapshot = rows.get(encodeRevisionKey(revision, sub, put === undefined));
      // A compaction may have removed the row from the snapshot.
      if (inSnapshot === undefined) continue;
      if (!isSameRow(inSnapshot, entry)) break;
      shared = revision;
    }
    if (shared !== undefined || count >= to) return shared;
  }
  return undefined;
}

/**
 * Determines which revision was restored. The search starts at the last row that both the snapshot and the backups contain. The restored
 * revision may be later than that, because a compaction has removed the snapshot's tombstones, so deletions leave no trace in it.
 *
 * The search therefore reads on in the backups. It accepts a later revision if every key that was put after the starting point had been
 * deleted again by that revision. It stops at the first change to a key that the snapshot still has.
 */
async function originAfter(
  store: ObjectStore,
  { source, shared }: { source: Lineage; shared: Revision },
  file: BoltFile,
  options: TraceOptions,
): Promise<Origin> {
  const [backupsEnd, raised] = [endOf(source.timeline), raisedTo(file)];
  const { compactRevision } = readStoreRevisions(file);
  // The restored revision is in the backups, was compacted in the snapshot if it is after `shared`, and is before the snapshot's next row.
  const latestPossible = Math.min(backupsEnd, Math.max(compactRevision, shared), nextRowAfter(file, shared) - 1);
  const forAllKeys = { ...options, range: {} };
  const keysInSnapshot =
    compactRevision < shared
      ? new LiveKeys()
      : await LiveKeys.of(historyOfFile(file.path, { ...forAllKeys, to: shared }));
  const putKeysNotDeleted = new Set<string>();
  let [revision, lastReadRevision, isContradicted] = [shared, shared, false];
  for await (const entry of keyHistory(store, source, { ...forAllKeys, after: shared, to: latestPossible })) {
    // At each new revision, the previous one is accepted if it left no extra keys.
    if (entry.revision > lastReadRevision && putKeysNotDeleted.size === 0) revision = entry.revision - 1;
    lastReadRevision = entry.revision;
    if ((isContradicted = keysInSnapshot.has(entry.key))) break;
    putKeysNotDeleted[entry.put === undefined ? 'delete' : 'add'](entry.key.toString('latin1'));
  }
  const { timeline } = source.timeline;
  // The origin for a restored revision.
  const originAt = (restored: Revision): Origin => ({ timeline, revision: restored, startsAt: raised ?? restored });
  if (isContradicted) return originAt(revision);
  const lastRow = lastRowUpTo(file, raised ?? Infinity);
  // The snapshot has revisions that are newer than the backups. A row in the backups may therefore be missing from the snapshot simply
  // because one of those newer revisions overwrote the key.
  if (latestPossible === backupsEnd && lastRow > backupsEnd && compactRevision > backupsEnd) {
    return { ...originAt(raised === undefined ? backupsEnd : lastRow), isLowerBound: true };
  }
  if (putKeysNotDeleted.size > 0) return originAt(revision);
  if (latestPossible < backupsEnd) return originAt(latestPossible);
  const chain = chainTo(stretchAt(source, backupsEnd).timeline, backupsEnd);
  const keysInBackups =
    compactRevision < backupsEnd
      ? 0
      : (await LiveKeys.of(keyHistory(store, chain, { ...forAllKeys, to: backupsEnd }))).count;
  // Compare the number of keys in the snapshot with the number in the backups. This is the only way to notice a deletion after the last
  // backup, because neither the backups nor the compacted snapshot has its tombstone.
  return keysInSnapshot.count < keysInBackups
    ? { ...originAt(raised === undefined ? backupsEnd : backupsEnd + 1), isLowerBound: true }
    : { ...originAt(backupsEnd), isLossless: true };
}

function rowBucket(file: BoltFile): Bucket {
  return file.bucket(ROW_BUCKET)!;
}

/** Returns the revision of the last row in the file at or below `revision`, or 0 if there is none. Placeholder entries do not count. */
function lastRowUpTo(file: BoltFile, revision: Revision): Revision {
  const cursor = rowBucket(file).cursor();
  let isFound =
    revision !== Infinity && cursor.seek(encodeRevisionKey(revision + 1)) ? cursor.previous() : cursor.last();
  while (isFound && cursor.value.length === 0) isFound = cursor.previous();
  return isFound ? decodeRevisionKey(cursor.key).main : 0;
}

/** Returns the revision of the first row after `revision`, or Infinity if there is none. Placeholder entries do not count. */
function nextRowAfter(file: BoltFile, revision: Revision): Revision {
  const cursor = rowBucket(file).cursor();
  let isFound = cursor.seek(encodeRevisionKey(revision + 1));
  while (isFound && cursor.value.length === 0) isFound = cursor.next();
  return isFound ? decodeRevisionKey(cursor.key).main : Infinity;
}

/** Returns the digest of the rows in one revision. Returns undefined if a compaction has evidently removed some of them. */
function digestOfRows(file: BoltFile, revision: Revision): RevisionDigest | undefined {
  const [digest, cursor] = [new RevisionDigest(), rowBucket(file).cursor()];
  let isFound = cursor.seek(encodeRevisionKey(revision));
  for (; isFound && decodeRevisionKey(cursor.key).main === revision; isFound = cursor.next()) {
    if (decodeRevisionKey(cursor.key).sub !== digest.rowCount) return undefined;
    digest.update(cursor.key, cursor.value);
  }
  return digest.rowCount === 0 ? undefined : digest;
}

function isSameRow(stored: Buffer, { key, put }: StoredHistoryEntry): boolean {
  const decoded = scanKeyValue(stored);
  if (!key.equals(decoded.key)) return false;
  if (put === undefined) return true;
  return (
    decoded.createRevision === put.createRevision &&
    decoded.lease === put.lease &&
    Buffer.compare(decoded.value, put.value) === 0
  );
}

/** The set of keys that exist after a sequence of puts and deletes. Each key takes 30 bytes of memory. */
class LiveKeys {
  count = 0;
  readonly #table = new KeyTable();
  readonly #hash = new KeyHash();

  static async of(rows: AsyncIterable<StoredHistoryEntry>): Promise<LiveKeys> {
    const keys = new LiveKeys();
    for await (const { key, put } of rows) keys.#set(key, Number(put !== undefined));
    return keys;
  }

  has(key: Buffer): boolean {
    const slot = this.#find(key);
    return slot !== -1 && this.#table.value(slot) === 1;
  }

  /** `exists` is 1 after a put and 0 after a deletion. */
  #set(key: Buffer, exists: number): void {
    const slot = this.#find(key);
    this.count += exists - (slot === -1 ? 0 : this.#table.value(slot));
    if (slot === -1) this.#table.insert(this.#hash, exists);
    else this.#table.set(slot, exists);
  }

  #find(key: Buffer): number {
    this.#hash.update(key, 0, key.length);
    return this.#table.find(this.#hash);
  }
}
