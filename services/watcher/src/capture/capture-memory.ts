import type { StreamConnection } from '@etcd-ops/bus';
import { CaptureLag } from './capture-lag.ts';
import { PauseDetector } from './pause-detector.ts';
import type { RevisionHole } from './revision-assembler.ts';
import { TtlBacklog } from '../leases/ttl-backlog.ts';

/** Minimum number of revisions that must be seen before their mean size is used as an estimate. */
const REVISIONS_SEEN_MIN = 1_000;

/** The total number and size of the revisions that a watch has delivered. */
export interface SeenRows {
  revisionCount: number;
  rowBytes: number;
}

/**
 * The information about a cluster that this process keeps from one capture session to the next. A session is one attempt to watch the
 * cluster, and ends when its watch ends. All values are only hints: they may be inexact, and a new process starts without them.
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
  readonly pauses = new PauseDetector();
  readonly ttls = new TtlBacklog();
  /** The last captured revision when the previous attempt to watch the cluster ended, or 0 before the first attempt. */
  capturedRevision = 0;
  /** The state of the NATS event stream, as recorded at the start of the previous attempt to watch the cluster. */
  stream: StreamConnection | undefined;
  /** The highest revision that etcd has reported in any response. */
  headRevision = 0;
  /** True if etcd ended the last watch because a response was too large to send. The next watch then requests fragmented responses. */
  needsFragments = false;
  /**
   * True while daemons are registered in the repository, but this process is not yet allowed to write to it. In this state, capture must
   * not resume while the store is unreachable, because another daemon may be using the repository.
   */
  awaitsAdmission = false;

  /** Remembers the leases whose TTLs were not fetched before the watch ended, so that they are fetched after reconnecting. */
  keepLeases(ids: readonly bigint[]): void {
    this.#leases = ids;
  }

  takeLeases(): readonly bigint[] {
    const ids = this.#leases;
    this.#leases = [];
    return ids;
  }

  /** Compares a member's raft index with the index that it last reported. The index never decreases within one history. */
  compareRaftIndex(memberId: bigint, raftIndex: bigint): 'not-lower' | 'lower' {
    return raftIndex < (this.#raftIndexes.get(memberId) ?? 0n) ? 'lower' : 'not-lower';
  }

  rememberRaftIndex(memberId: bigint, raftIndex: bigint): void {
    this.#raftIndexes.set(memberId, raftIndex);
  }

  /** Forgets the raft indexes when a new history begins, because indexes of different histories cannot be compared. */
  forgetRaftIndexes(): void {
    this.#raftIndexes.clear();
    this.headRevision = 0;
  }

  rememberRows({ revisionCount, rowBytes }: SeenRows): void {
    this.#revisionCount += revisionCount;
    this.#rowBytes += rowBytes;
  }

  /** Sets the mean revision size that other processes have recorded. It is used until this process has seen enough changes itself. */
  hintRevisionBytes(mean: number | undefined): void {
    this.#revisionBytesHint = mean ?? this.#revisionBytesHint;
  }

  /** The mean size of one revision's changes in bytes, or undefined if it is unknown. */
  get revisionBytes(): number | undefined {
    if (this.#revisionCount < REVISIONS_SEEN_MIN) return this.#revisionBytesHint;
    return this.#rowBytes / this.#revisionCount;
  }

  /**
   * Records a revision that the watch skipped. Returns true if the previous watch also skipped that revision, which means that it will
   * never arrive.
   */
  isHolePermanent(hole: RevisionHole): boolean {
    const again = this.#hole?.expected === hole.expected;
    this.#hole = hole;
    return again;
  }
}
