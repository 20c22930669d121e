import { EntryReader, type SalvagedWal } from '../../formats/datadir/salvage-wal.ts';
import { writesOf } from '../replay/match-log.ts';
import { decodeRaftRequest } from '../replay/raft-request.ts';

/** The writes that could not be salvaged from a damaged data directory. Indexes are those of the raft log. */
export interface MissingWrites {
  /** The salvaged state includes all entries up to this index. */
  appliedIndex: number;
  /** The highest raft index that any file of the directory mentions. */
  lastIndex: number;
  /** The number of unreadable raft entries after `appliedIndex`, up to `lastIndex`. */
  unreadableEntries: number;
  /**
   * The number of puts, deletions and transactions after `appliedIndex` that are readable, but cannot be applied because earlier raft
   * entries are missing.
   */
  unappliedWrites: number;
  /** The first few keys that the unapplied writes would have changed. */
  keys: string[];
  /** Whether the log ends cleanly at `lastIndex`. If not, the member may have acknowledged later writes. */
  isEndKnown: boolean;
}

const KEYS_MAX = 100;

/** Counts the raft entries after `appliedIndex`, which the salvaged state is missing, and collects the keys that they would write. */
export function findMissingWrites(log: SalvagedWal, appliedIndex: number, knownIndex: number): MissingWrites {
  const logEnd = log.runs.at(-1)?.at(-1)?.index ?? 0;
  const lastIndex = Math.max(appliedIndex, knownIndex);
  const unappliedEntries = log.runs.flatMap((run) => run.filter(({ index }) => index > appliedIndex));
  const keys = new Set<string>();
  let unappliedWrites = 0;
  using reader = new EntryReader();
  for (const entry of unappliedEntries.filter(({ isRequest }) => isRequest)) {
    const writes = writesOf(decodeRaftRequest(reader.read(entry)));
    if (writes.length > 0) unappliedWrites++;
    for (const { key } of writes) if (keys.size < KEYS_MAX) keys.add(Buffer.from(key, 'latin1').toString());
  }
  return {
    appliedIndex,
    lastIndex,
    unreadableEntries: lastIndex - appliedIndex - unappliedEntries.length,
    unappliedWrites,
    keys: [...keys],
    isEndKnown: log.hasCleanEnd && logEnd >= lastIndex,
  };
}
