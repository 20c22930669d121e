import type { ComparedSide, HistoryEntry, KeyChange, Moment, MomentFacts, UsageReport } from '@etcd-ops/core';
import type { NotedEntry } from '@etcd-ops/kubernetes/objects';

/** What the results of `get`, `history`, `diff` and `usage` have in common. */
export interface ReadResult {
  /**
   * Gives a hint about a key, object or namespace that is found nowhere. Call it after reading. It may read the whole history.
   * @throws SelectionError for the wrong registry prefix.
   */
  explainMissing: (read: { isEmpty: boolean }) => Promise<void>;
}

/**
 * The selected keys at one revision (a moment). If they are streamed over NATS, they can be iterated only once, and not narrowed further.
 */
export interface KeysResult extends ReadResult {
  moment: Pick<Moment, 'facts' | 'keys' | 'range'>;
  count: () => Promise<number>;
}

export type EarlierWrite = Pick<HistoryEntry, 'key' | 'put'>;

export interface HistoryResult extends ReadResult {
  /** A file has neither a cluster nor a timeline. */
  origin: { cluster?: string; timeline?: number };
  /** The writes and deletions, oldest first. */
  entries: AsyncIterable<NotedEntry>;
  /** Yields the writes that lead to the state before the first entry. */
  earlier?: (() => AsyncIterable<EarlierWrite> | Iterable<EarlierWrite>) | undefined;
  /** The timeline before this one, if the request named none. */
  earlierTimeline?: number | undefined;
}

export interface ValuesOfChange {
  before: Uint8Array | undefined;
  after: Uint8Array | undefined;
}

export interface DiffResult extends ReadResult {
  before: ComparedSide;
  after: ComparedSide;
  changes: AsyncIterable<KeyChange> | Iterable<KeyChange>;
  /**
   * Call it after reading the changes.
   * @throws EtcdOpsError KUBERNETES_FAILED if an API server has refused to show some of the selected objects.
   */
  assertComplete?: (() => void) | undefined;
  /** This function exists only if the request asked for values. */
  readValues?: ((change: KeyChange) => Promise<ValuesOfChange>) | undefined;
}

export interface UsageResult extends ReadResult {
  report: UsageReport;
  facts: MomentFacts;
  /** The revision of the earlier moment. */
  since: number | undefined;
}
