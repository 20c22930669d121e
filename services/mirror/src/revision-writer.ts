import { monotonicMs, type Clock } from '@etcd-ops/core';
import type { KeyWrite } from '@etcd-ops/etcd-client';
import { type KeyMapping, type MirrorTarget, type Skip, tooLarge } from '@etcd-ops/etcd-client/mirror-records';
import type { MirrorLeases } from './mirror-leases.ts';
import {
  LIMITS_DEFAULT,
  planTransaction,
  sizeOf,
  type PlannedTransaction,
  type TransactionLimits,
} from './plan-transaction.ts';
import { withLastChanges, withoutSkipped } from './applied-changes.ts';
import type { SourceRevision } from './source-revision.ts';

/** The memory limit for changes that are queued for a transaction. */
const QUEUE_BYTES_MAX = 16 * 1024 * 1024;
/** How often the checkpoint is advanced over revisions that change no mirrored key. */
const EMPTY_STEP_MS = 1_000;

export interface RevisionWriterOptions {
  target: MirrorTarget;
  leases: MirrorLeases;
  mapping: KeyMapping;
  /** The changes that the user told the mirror to leave out. */
  skips: readonly Skip[];
  clock: Clock;
  /** Returns the TTL of a lease of the source, in seconds. `arrivedMs` is the value that was passed to `add`. */
  ttlOf: (lease: bigint, arrivedMs: number | undefined) => Promise<number>;
  /** Called before each transaction. */
  onPlanned?: ((transaction: PlannedTransaction) => void) | undefined;
  onWritten?: ((transaction: PlannedTransaction) => void) | undefined;
}

/**
 * Applies revisions of the source to the target, in order, one transaction after the other. Each transaction also advances the mirror's
 * checkpoint. If a revision needs several transactions, the checkpoint's field `part` says how much of it is written. The outcome `changed`
 * means that another process changed the checkpoint or the user's commands, so the caller must reload them.
 */
export class RevisionWriter {
  readonly #options: RevisionWriterOptions;
  readonly #queue: (SourceRevision & { arrivedMs: number | undefined })[] = [];
  #bytes = 0;
  #limits: TransactionLimits = LIMITS_DEFAULT;
  #lastWriteAtMs = 0;
  #arrived = Promise.withResolvers<void>();

  constructor(options: RevisionWriterOptions) {
    this.#options = options;
  }

  get isFull(): boolean {
    return this.#bytes > QUEUE_BYTES_MAX;
  }

  /** The newest source revision whose changes have all been written to the target. */
  get position(): number {
    return this.#options.target.checkpoint!.revision;
  }

  /** Queues revisions. `arrivedMs` is the current monotonic time, if the revisions come from a live feed. */
  add(revisions: readonly SourceRevision[], arrivedMs?: number): void {
    if (revisions.length === 0) return;
    for (const original of revisions) {
      const revision = { ...withLastChanges(withoutSkipped(original, this.#options)), arrivedMs };
      // Of consecutive revisions that change no mirrored key, only the newest needs to stay in the queue.
      if (revision.changes.length === 0 && this.#queue.at(-1)?.changes.length === 0) this.#queue.pop();
      this.#queue.push(revision);
      this.#bytes += bytesOf(revision);
    }
    this.#arrived.resolve();
    this.#arrived = Promise.withResolvers();
  }

  /** Resolves when more revisions are added. */
  get arrival(): Promise<void> {
    return this.#arrived.promise;
  }

  /** Writes everything in the queue. `before` is called before each transaction. */
  async drain(before?: () => Promise<void>): Promise<'done' | 'changed'> {
    for (;;) {
      await before?.();
      const outcome = await this.step({ isLast: true });
      if (outcome === 'idle') return 'done';
      if (outcome === 'changed') return 'changed';
    }
  }

  /** Writes one transaction, or returns `idle`. With `isLast`, the checkpoint also passes revisions that change no mirrored key. */
  async step({ isLast = false } = {}): Promise<'done' | 'idle' | 'changed'> {
    const { target, leases, clock, ttlOf, onPlanned, onWritten } = this.#options;
    // Before writing, replace the leases whose TTL has changed. Once the checkpoint has advanced, the event with the new TTL is never read
    // again.
    while (leases.mustMove) if ((await leases.moveRegranted(target)) === 'changed') return 'changed';
    const checkpoint = target.checkpoint!;
    const { revision, part = 0 } = checkpoint;
    const plan = planTransaction(this.#queue, { revision, part }, this.#limits);
    if (plan === undefined) {
      this.#drop(this.#queue.length);
      return 'idle';
    }
    // Only the checkpoint would change, which is not worth a transaction for each revision.
    if (plan.changes.length === 0 && !isLast && monotonicMs(clock) - this.#lastWriteAtMs < EMPTY_STEP_MS) return 'idle';
    // If a lease has expired, etcd has deleted its keys, so request a resync by setting `mustCompare` in the checkpoint. Do that before
    // writing. The stored record of the lease is the only other sign that keys are missing, and the next use of the lease overwrites that
    // record.
    if (leases.hasLost && checkpoint.mustCompare !== true) {
      return (await target.advance([], { ...checkpoint, mustCompare: true })) === 'changed' ? 'changed' : 'done';
    }
    onPlanned?.(plan);
    // `taken` counts the queued revisions that the plan completes. It is 0 if the plan writes only a part of the first one.
    const { arrivedMs } = this.#queue[Math.max(0, plan.taken - 1)]!;
    const writes = await leases.writesOf(plan.changes, (lease) => ttlOf(lease, arrivedMs));
    // These two fields describe the old position, so they are not carried over. A value of 0 is stored as an absent field.
    const { part: _, observedMs: __, ...rest } = checkpoint;
    const outcome = await target.advance(writes, {
      ...rest,
      revision: plan.position.revision,
      ...(plan.position.part === 0 ? {} : { part: plan.position.part }),
      ...(plan.observedMs === 0 ? {} : { observedMs: plan.observedMs }),
    });
    if (outcome === 'changed') return 'changed';
    // After `no-lease` and `too-large`, the revisions stay in the queue, and the next step tries them again.
    if (outcome === 'no-lease') await leases.checkLost();
    else if (outcome === 'too-large') this.#lowerLimits(plan, writes);
    else {
      this.#lastWriteAtMs = monotonicMs(clock);
      this.#drop(plan.taken);
      onWritten?.(plan);
    }
    return 'done';
  }

  /**
   * Halves the transaction limits after etcd has refused a request. That happens if the server's `--max-txn-ops` or `--max-request-bytes`
   * is below etcd's default, or if a single value fills a request.
   */
  #lowerLimits({ changes }: PlannedTransaction, writes: readonly KeyWrite[]): void {
    if (changes.length <= 1) throw tooLarge(writes[0]!);
    const bytes = changes.reduce((sum, change) => sum + sizeOf(change), 0);
    this.#limits = { changes: Math.ceil(changes.length / 2), bytes: Math.ceil(bytes / 2) };
  }

  #drop(count: number): void {
    for (const revision of this.#queue.splice(0, count)) this.#bytes -= bytesOf(revision);
    if (this.#queue.length === 0) this.#bytes = 0;
  }
}

function bytesOf({ changes }: SourceRevision): number {
  return changes.reduce((sum, change) => sum + sizeOf(change), 0);
}
