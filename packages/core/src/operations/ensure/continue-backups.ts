import { createHash } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { Yielder } from '../../base/yielding.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { EntryReader, type LogEntry } from '../../formats/datadir/salvage-wal.ts';
import { readLeases } from '../../formats/mvcc/leases.ts';
import { readStoreRevisions } from '../../formats/mvcc/store-info.ts';
import type { Revision } from '../../formats/rows/revision.ts';
import { addDoubts, type Doubts } from '../replay/doubts.ts';
import { matchLog, readRows, writesOf, type Row } from '../replay/match-log.ts';
import { decodeRaftRequest, type RaftRequest } from '../replay/raft-request.ts';
import { replayInto } from '../replay/replay-into.ts';

/** The backups of a cluster up to their newest delta. */
export interface StoredHistory {
  revision: Revision;
  /** Restores the database at a revision, with `history` earlier revisions and without alarms. Returns false if that is impossible. */
  restore(path: string, wanted: { revision: Revision; history?: number }): Promise<boolean>;
}

export interface ContinueOptions {
  stored: StoredHistory;
  /** The raft index of the newest full snapshot. The backups have the users and roles as of this index, since deltas record neither. */
  fullIndex: number;
  /** The path to which the resulting database is written. */
  path: string;
  signal: AbortSignal | undefined;
}

/** A link between the backups and the raft log: a revision, and the position of the log entry that appears to have written it. */
interface Anchor {
  revision: Revision;
  position: number;
}

/** The digests of the rows in each revision, oldest revision first. */
type RowDigests = Map<Revision, string[]>;

const OVERLAP_REVISIONS_MAX = 1_000;
/**
 * To continue the backups with a raft log, at least this many revisions must be equal in both. A smaller overlap could be a coincidence: a
 * client may have repeated one or two writes, while revisions are actually missing between the backups and the log.
 */
const OVERLAP_REVISIONS_MIN = 3;
/** How many anchors are tried in each contiguous sequence of log entries. Each attempt costs a restore. */
const ANCHORS_MAX = 3;
/** The TTL assumed for a lease whose grant is unknown, as in a restore. */
const UNKNOWN_TTL_SECONDS = 60;

/**
 * Rebuilds a damaged member's database by restoring the backups and applying the rest of the member's raft log on top. `runs` are the
 * contiguous sequences of intact log entries.
 *
 * A delta does not record its raft index, so its position in the log must be found by comparing content. This function looks for an
 * "anchor": a put that occurs exactly once in the newest revisions of the backups, and exactly once in the log. It applies the log from
 * that put on, and checks that this reproduces every later revision of the backups.
 * @returns the applied entries, or undefined if no position in the log could be confirmed.
 */
export async function continueBackups(
  runs: readonly (readonly LogEntry[])[],
  options: ContinueOptions,
): Promise<{ entries: LogEntry[]; doubts: Doubts } | undefined> {
  const { stored, path, signal } = options;
  if (!(await stored.restore(path, { revision: stored.revision, history: OVERLAP_REVISIONS_MAX }))) return undefined;
  // That restore was needed only for the digests of its newest revisions.
  const expected = digestRows(path, stored.revision - OVERLAP_REVISIONS_MAX, stored.revision);
  await rm(path);
  for (const run of runs.toReversed()) {
    for (const anchor of await findAnchors(run, expected, signal)) {
      const continued = await continueAt(anchor, run, expected, options);
      if (continued !== undefined) return continued;
      await rm(path, { force: true });
    }
  }
  return undefined;
}

/** Restores the backups at the anchor, and replays the rest of the log. Returns undefined unless that reproduces the later backups. */
async function continueAt(
  { revision, position }: Anchor,
  run: readonly LogEntry[],
  expected: RowDigests,
  { stored, fullIndex, path, signal }: ContinueOptions,
): ReturnType<typeof continueBackups> {
  if (!(await stored.restore(path, { revision }))) return undefined;
  const { index } = run[position]!;
  using file = BoltFile.open(path);
  if (matchLog(file, [run], index).kind === 'contradicts') return undefined;
  const afterFull = run.filter((entry) => entry.index > Math.min(fullIndex, index));
  const { earlier, assumed } = requestsWithoutRows(afterFull, index, new Set(readLeases(file).keys()));
  const entries = run.slice(position + 1);
  const doubts = await replayInto(path, entries, { before: [...assumed, ...earlier], signal });
  // Count the assumed leases as uncertainties of the replay.
  addDoubts(doubts, { unknownLease: assumed.length });
  const replayedDigests = digestRows(path, revision, stored.revision);
  const agrees = [...replayedDigests].every(
    ([replayedRevision, rows]) => rows.join() === expected.get(replayedRevision)?.join(),
  );
  return agrees && replayedDigests.size >= OVERLAP_REVISIONS_MIN ? { entries, doubts } : undefined;
}

/**
 * Finds the revisions whose put is unique, and can therefore be matched to one raft log entry. Returns the oldest of these revisions,
 * because an older match leaves more later revisions to confirm it.
 */
async function findAnchors(
  run: readonly LogEntry[],
  expected: RowDigests,
  signal: AbortSignal | undefined,
): Promise<Anchor[]> {
  // First find the rows that occur only once in the backups, then their positions in the log, and keep those with one position.
  const rows = [...expected].flatMap(([revision, digests]) => digests.map((digest) => ({ revision, digest })));
  const unique = [...Map.groupBy(rows, ({ digest }) => digest).values()].filter(({ length }) => length === 1).flat();
  const positions = new Map(unique.map(({ digest }) => [digest, new Set<number>()]));
  const yielder = new Yielder({ signal });
  using reader = new EntryReader();
  for (const [position, entry] of run.entries()) {
    for (const write of entry.isRequest ? writesOf(decodeRaftRequest(reader.read(entry))) : []) {
      if (write.kind === 'put') positions.get(rowDigest(write))?.add(position);
    }
    if (yielder.due(entry.bytes)) await yielder.turn();
  }
  const anchors = new Map<Revision, Anchor>();
  for (const { revision, digest } of unique) {
    const [position, secondPosition] = positions.get(digest)!;
    if (position !== undefined && secondPosition === undefined) anchors.set(revision, { revision, position });
  }
  return [...anchors.values()].slice(0, ANCHORS_MAX);
}

/**
 * Returns the requests that must be applied before the raft log is replayed, because deltas do not record them. `earlier` has the changes
 * to leases, users, alarms and compactions up to the log entry where the replay starts. `assumed` has a synthetic grant for each lease that
 * a later put uses, but whose real grant is unknown.
 */
function requestsWithoutRows(
  entries: readonly LogEntry[],
  anchorIndex: number,
  knownLeases: Set<bigint>,
): Record<'earlier' | 'assumed', RaftRequest[]> {
  const [earlier, assumed]: [RaftRequest[], RaftRequest[]] = [[], []];
  using reader = new EntryReader();
  for (const entry of entries.filter(({ isRequest }) => isRequest)) {
    const request = decodeRaftRequest(reader.read(entry));
    const writes = writesOf(request);
    if (request.kind === 'grant' || request.kind === 'revoke') knownLeases.add(request.lease);
    if (entry.index <= anchorIndex) {
      if (writes.length === 0) earlier.push(request);
      continue;
    }
    for (const write of writes) {
      if (write.kind !== 'put' || write.lease === 0n || knownLeases.has(write.lease)) continue;
      knownLeases.add(write.lease);
      assumed.push({
        caller: { user: '', authRevision: 0 },
        kind: 'grant',
        lease: write.lease,
        ttlSeconds: UNKNOWN_TTL_SECONDS,
      });
    }
  }
  return { earlier, assumed };
}

/** Returns the digests for the revisions [from, to], as far as the file has them. Compacted revisions are left out. */
function digestRows(path: string, from: Revision, to: Revision): RowDigests {
  using file = BoltFile.open(path);
  const { finishedCompact, revision: last } = readStoreRevisions(file);
  const digests: RowDigests = new Map();
  for (let revision = Math.max(from, finishedCompact + 1); revision <= Math.min(to, last); revision++) {
    digests.set(revision, readRows(file, revision).map(rowDigest));
  }
  return digests;
}

function rowDigest({ key, value }: Row): string {
  return createHash('sha256')
    .update(`${value?.length} ${key}`)
    .update(value ?? '')
    .digest('base64');
}
