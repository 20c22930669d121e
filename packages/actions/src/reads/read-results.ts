import type { ComparedSide, HistoryEntry, KeyChange, Moment, MomentFacts, UsageReport } from '@etcd-ops/core';
import type { NotedEntry } from '@etcd-ops/kubernetes/objects';

/** What the results of `get`, `history`, `diff` and `usage` have in common. */
export interface ReadResult {
  /**
   * Reports a hint if a selected key, object or namespace never existed. Call it after reading. It may read the whole history.
   * @throws SelectionError if the registry prefix is wrong.
   */
  explainMissing: (read: { isEmpty: boolean }) => Promise<void>;
}

/** The selected keys at one revision. If they are streamed over NATS, they can be iterated only once, and cannot be narrowed further. */
export interface KeysResult extends ReadResult {
  moment: Pick<Moment, 'facts' | 'keys' | 'range'>;
  count: () => Promise<number>;
}

export type EarlierWrite = Pick<HistoryEntry, 'key' | 'put'>;

export interface HistoryResult extends ReadResult {
  /** The cluster, and its timeline, that the changes come from. Both are absent for a file. */
  origin: { cluster?: string; timeline?: number };
  /** The writes and deletions, oldest first. */
  entries: AsyncIterable<NotedEntry>;
  /** Yields the writes that gave the keys the values that they had before the first of `entries`. */
  earlier?: (() => AsyncIterable<EarlierWrite> | Iterable<EarlierWrite>) | undefined;
  /** The number of the cluster's previous timeline. It is set only if the request did not specify a timeline. */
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
   * Checks that all selected keys were compared. Call it after reading the changes.
   * @throws EtcdOpsError KUBERNETES_FAILED if an API server has refused to return some of the selected objects.
   */
  assertComplete?: (() => void) | undefined;
  /** Reads the old and new values of a change. It is present only if the request asked for values. */
  readValues?: ((change: KeyChange) => Promise<ValuesOfChange>) | undefined;
}

export interface UsageResult extends ReadResult {
  report: UsageReport;
  facts: MomentFacts;
  /** The revision of the earlier state that the usage is compared with. */
  since: number | undefined;
}
