import type { StreamConnection } from '@etcd-ops/bus';
import { CaptureLag } from './capture-lag.ts';
import type { RevisionHole } from './revision-assembler.ts';
import { TtlBacklog } from '../leases/ttl-backlog.ts';

/** Minimum number of revisions before their mean size is used. */
const REVISIONS_SEEN_MIN = 1_000;

/** Totals of what a watch has delivered. */
export interface SeenRows {
  revisionCount: number;
  rowBytes: number;
}

/**
 * What one process remembers of a cluster between sessions. These are only hints: none has to be exact, and a new process starts without
 * them. A session is one attempt to watch the cluster, and ends when its watch does.
 */
export class CaptureMemory {
  readonly #raftIndexes = new Map<bigint, bigint>();
  #leases: readonly bigint[] = [];
  #rowBytes = 0;
  #revisionCount = 0;
  #revisionBytesHint: number | undefined;
  #hole: RevisionHole | undefined;
  /** The lag that `status` reports. */
  readonly lag = new CaptureLag();
  readonly ttls = new TtlBacklog();
  /** The last captured revision when the previous session ended, or 0 before the first session. */
  capturedRevision = 0;
  /** The stream as the last session found it. */
  stream: StreamConnection | undefined;
  /** The newest store revision that etcd reported, to any caller. */
  headRevision = 0;
  /** etcd ended the last watch because it could not send a response whole, so the next one asks for fragments. */
  needsFragments = false;
  /** True while the repository has writer records and this process has no claim on it. Beside a rival, capture must then not resume without the store. */
  awaitsAdmission = false;

  /** Leases that a session saw but did not query in time: the next session does. */
  keepLeases(ids: readonly bigint[]): void {
    this.#leases = ids;
  }

  takeLeases(): readonly bigint[] {
    const ids = this.#leases;
    this.#leases = [];
    return ids;
  }

  /** Compares this member's raft index with its previous one. It never decreases within one history. */
  compareRaftIndex(memberId: bigint, raftIndex: bigint): 'not-lower' | 'lower' {
    return raftIndex < (this.#raftIndexes.get(memberId) ?? 0n) ? 'lower' : 'not-lower';
  }

  rememberRaftIndex(memberId: bigint, raftIndex: bigint): void {
    this.#raftIndexes.set(memberId, raftIndex);
  }

  /** A new history begins: the indexes of the old one are no longer comparable. */
  forgetRaftIndexes(): void {
    this.#raftIndexes.clear();
    this.headRevision = 0;
  }

  rememberRows({ revisionCount, rowBytes }: SeenRows): void {
    this.#revisionCount += revisionCount;
    this.#rowBytes += rowBytes;
  }

  /** Sets the mean revision size recorded by other processes, for use until this process has seen enough rows itself. */
  hintRevisionBytes(mean: number | undefined): void {
    this.#revisionBytesHint = mean ?? this.#revisionBytesHint;
  }

  /** Mean row bytes per revision; undefined when unknown. */
  get revisionBytes(): number | undefined {
    if (this.#revisionCount < REVISIONS_SEEN_MIN) return this.#revisionBytesHint;
    return this.#rowBytes / this.#revisionCount;
  }

  /** Records a skipped revision. Returns true if the previous watch skipped it too, because then it will never arrive. */
  isHolePermanent(hole: RevisionHole): boolean {
    const again = this.#hole?.expected === hole.expected;
    this.#hole = hole;
    return again;
  }
}
