import { cancelled, EtcdOpsError, retry, systemClock, type Clock } from '@etcd-ops/core';
import type { ObjectLocation } from '@etcd-ops/kubernetes/objects';
import { newOwnLease } from './own-leases.ts';
import type { ConditionalPut, TargetStore } from './target-store.ts';
import { nameOfKey, type LiveKey } from './undelete-types.ts';
import { namespaceOfInitialObject } from './write-order.ts';
import { WritePace } from './write-pace.ts';

/**
 * The size limits of one transaction. They are half of etcd's default limits of 128 operations and 1.5 MiB, so that other writers are not
 * blocked for long.
 */
const BATCH_KEYS_MAX = 64;
const BATCH_BYTES_MAX = 512 * 1024;
/**
 * The pause between two stages. It gives the API server's watches and Kubernetes' garbage collector time to see the owners before their
 * dependents are written.
 */
const STAGE_PAUSE_MS = 1_000;
const RETRY_DEADLINE_MS = 60_000;
/** Maximum retries of a step after conflicts. A controller that constantly writes a status could otherwise cause endless retries. */
const REBASES_MAX = 8;

export interface WriteStep extends ConditionalPut {
  /** Lower stages are written first. */
  stage: number;
  /** True if the write only sets a deletionTimestamp. The write is then unnecessary if the key has already been deleted. */
  isDeletion?: boolean;
  object?: ObjectLocation | undefined;
}

export interface WriteOptions {
  store: TargetStore;
  /** TTL that a lease was granted with, in seconds. */
  ttlOf: (lease: bigint) => number;
  /** The leases that still exist. A restored key that had one of these leases is attached to the same lease again. */
  liveLeases?: Iterable<bigint> | undefined;
  /**
   * Decides what to do with a key that another client has changed since the plan was made.
   * @returns a new write that preserves the other client's change, `done` if no write is needed any more, or undefined to skip the key.
   */
  rebase?: ((key: Buffer, current: LiveKey) => WriteStep | 'done' | undefined) | undefined;
  /**
   * Awaited before each stage except the first, when all earlier stages are written. It receives the keys that were skipped so far because
   * another client changed them.
   */
  beforeStage?: ((stage: number, changedMeanwhile: readonly Buffer[]) => Promise<'stop' | void>) | undefined;
  signal?: AbortSignal | undefined;
  onProgress?: ((written: number, bytes: number) => void) | undefined;
  clock?: Clock;
}

export interface WriteReport {
  written: number;
  /** Keys that another writer changed between the plan and the write. They were not touched. */
  changedMeanwhile: Buffer[];
  /** Maps each old lease id to its new lease id. */
  leases: Map<bigint, bigint>;
}

/**
 * Makes the planned writes of an undelete or rollback, in transactions of limited size. A key is written only if it has not changed since
 * planning, so a concurrent write is never overwritten. After an interruption, the caller can plan again. The new plan leaves out the keys
 * that were already written.
 */
export async function writeSteps(steps: readonly WriteStep[], options: WriteOptions): Promise<WriteReport> {
  const { clock = systemClock, signal } = options;
  const report: WriteReport = { written: 0, changedMeanwhile: [], leases: new Map() };
  const writer = new StepWriter(options, report);
  // `pace` adapts the size and number of concurrent transactions, and the pauses between them, to etcd's response times.
  const pace = new WritePace();
  // The transactions in progress. A failed transaction stays in this set, so that its error is thrown when the set is next awaited.
  const inFlight = new Set<Promise<void>>();
  // Collect failures as they happen. A transaction may fail during a pause, when nothing awaits it, and an unhandled rejection would end
  // the process.
  const failed: Promise<void>[] = [];
  let stage = steps[0]?.stage ?? 0;
  try {
    for (const batch of batchesOf(steps, pace)) {
      if (signal?.aborted === true) throw cancelled(signal.reason);
      const batchStage = batch[0]!.stage;
      if (batchStage > stage) {
        await Promise.all(inFlight);
        await clock.sleep(STAGE_PAUSE_MS, signal);
        if ((await options.beforeStage?.(batchStage, report.changedMeanwhile)) === 'stop') break;
      } else {
        while (inFlight.size >= pace.atOnce) await Promise.race(inFlight);
        if (pace.restMs > 0) await clock.sleep(pace.restMs, signal);
        // This throws if an earlier transaction has failed.
        await Promise.all(failed);
      }
      stage = batchStage;
      const beganMs = performance.now();
      const writing: Promise<void> = writer.write(batch).then(() => {
        pace.answered(performance.now() - beganMs);
        inFlight.delete(writing);
      });
      inFlight.add(writing);
      writing.catch(() => failed.push(writing));
    }
    await Promise.all(inFlight);
    return report;
  } finally {
    await Promise.allSettled(inFlight);
  }
}

/**
 * Groups the steps, in order, into transactions of the size that `WritePace` allows. No transaction spans two stages, and an oversized
 * value gets a transaction of its own.
 */
function* batchesOf(
  steps: readonly WriteStep[],
  pace: Pick<WritePace, 'share'>,
): Generator<WriteStep[], void, undefined> {
  let batch: WriteStep[] = [];
  let bytes = 0;
  for (const step of steps) {
    const size = step.key.length + (step.value?.length ?? 0);
    const isFull = batch.length >= BATCH_KEYS_MAX * pace.share || bytes + size > BATCH_BYTES_MAX * pace.share;
    // Write a Namespace in the same transaction as its default ServiceAccount and CA ConfigMap. Otherwise controllers would create new ones
    // first.
    const namespace = namespaceOfInitialObject(step.object);
    const belongsWithPrevious = namespace !== undefined && namespace === namespaceOfInitialObject(batch.at(-1)?.object);
    if (batch.length > 0 && ((isFull && !belongsWithPrevious) || step.stage !== batch[0]!.stage)) {
      yield batch;
      batch = [];
      bytes = 0;
    }
    batch.push(step);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}

class StepWriter {
  readonly #options: WriteOptions;
  readonly #report: WriteReport;
  /** The lease grants, by old lease id, because several transactions may need the same lease at once. */
  readonly #grants = new Map<bigint, Promise<bigint>>();
  /** How often each key has been found changed by another client. */
  readonly #rebases = new Map<string, number>();

  constructor(options: WriteOptions, report: WriteReport) {
    this.#options = options;
    this.#report = report;
    for (const lease of options.liveLeases ?? []) this.#grants.set(lease, Promise.resolve(lease));
  }

  async write(batch: readonly WriteStep[]): Promise<void> {
    const { signal, clock = systemClock } = this.#options;
    const outcome = await retry(() => this.#put(batch), { signal, clock, deadlineMs: RETRY_DEADLINE_MS });
    if (outcome === 'done') return this.#countWritten(batch);
    if (outcome === 'conflict') return await this.#writeRest(batch);
    // The transaction is too large for etcd, so it is split in half.
    if (batch.length === 1) throw tooLarge(batch[0]!);
    const half = Math.ceil(batch.length / 2);
    await this.write(batch.slice(0, half));
    await this.write(batch.slice(half));
  }

  async #put(batch: readonly WriteStep[]): Promise<'done' | 'conflict' | 'too-large'> {
    const puts = await this.#withNewLeases(batch);
    const outcome = await this.#options.store.putAll(puts);
    if (outcome !== 'no-lease') return outcome;
    // A lease has expired. Forget the batch's leases, unless another transaction has replaced them already. The retry grants new ones.
    for (const [index, { lease }] of batch.entries()) {
      if (this.#report.leases.get(lease) === puts[index]!.lease) this.#forgetLease(lease);
    }
    throw new EtcdOpsError('ETCD_FAILED', { message: 'A lease expired before its keys were written' });
  }

  async #withNewLeases(batch: readonly WriteStep[]): Promise<ConditionalPut[]> {
    const puts: ConditionalPut[] = [];
    for (const { key, value, expectedModRevision, lease } of batch) {
      puts.push({ key, value, expectedModRevision, lease: await this.#newLease(lease) });
    }
    return puts;
  }

  /** Returns the lease that replaces an old one, and grants it at first use. 0 means no lease. */
  async #newLease(old: bigint): Promise<bigint> {
    if (old === 0n) return 0n;
    let grant = this.#grants.get(old);
    if (grant === undefined) {
      grant = this.#options.store.grantLease(this.#options.ttlOf(old), newOwnLease());
      this.#grants.set(old, grant);
    }
    try {
      const granted = await grant;
      this.#report.leases.set(old, granted);
      return granted;
    } catch (error) {
      if (this.#grants.get(old) === grant) this.#forgetLease(old);
      throw error;
    }
  }

  #forgetLease(old: bigint): void {
    this.#grants.delete(old);
    this.#report.leases.delete(old);
  }

  /**
   * Handles a transaction whose conditions failed. Either another client changed a key, or an earlier attempt was applied and only its
   * response was lost. Keys that already have the wanted value count as written, and keys that another client changed are skipped. The
   * remaining keys are written again.
   */
  async #writeRest(batch: readonly WriteStep[]): Promise<void> {
    const { store, signal, clock = systemClock } = this.#options;
    const live = await retry(() => store.read(batch.map(({ key }) => key)), {
      signal,
      clock,
      deadlineMs: RETRY_DEADLINE_MS,
    });
    const rest: WriteStep[] = [];
    const done: WriteStep[] = [];
    for (const step of batch) {
      const next = this.#afterConflict(step, live.get(nameOfKey(step.key)));
      if (next === undefined) this.#report.changedMeanwhile.push(step.key);
      else if (next === 'done') done.push(step);
      else rest.push(next);
    }
    this.#countWritten(done);
    if (rest.length > 0) await this.write(rest);
  }

  /** Returns the step to write again, `done` if the key needs no write, or undefined if another client's change must stay. */
  #afterConflict(step: WriteStep, current: LiveKey | undefined): WriteStep | 'done' | undefined {
    // This key is unchanged, so another key has caused the conflict.
    if ((current?.modRevision ?? 0) === step.expectedModRevision) return step;
    // The key has been deleted, which is fine if the step was to delete it.
    if (current === undefined) return step.value === undefined || step.isDeletion === true ? 'done' : undefined;
    if (step.value?.equals(current.value) === true) return 'done';
    const name = nameOfKey(step.key);
    const count = this.#rebases.get(name) ?? 0;
    this.#rebases.set(name, count + 1);
    return count < REBASES_MAX ? this.#options.rebase?.(step.key, current) : undefined;
  }

  #countWritten(batch: readonly WriteStep[]): void {
    this.#report.written += batch.length;
    const bytes = batch.reduce((sum, { value }) => sum + (value?.length ?? 0), 0);
    this.#options.onProgress?.(this.#report.written, bytes);
  }
}

function tooLarge({ key, value }: WriteStep): EtcdOpsError {
  return new EtcdOpsError('LIMIT_EXCEEDED', {
    message: {
      en: `etcd refuses the value of ${nameOfKey(key)}: ${value?.length ?? 0} bytes are more than etcd's --max-request-bytes allows`,
      zh: `etcd 拒绝了 ${nameOfKey(key)} 的值：${value?.length ?? 0} 字节超过了其 --max-request-bytes`,
    },
    remedy: {
      en: 'Start etcd with a higher --max-request-bytes and run the same command again.',
      zh: '请用更大的 --max-request-bytes 启动 etcd，然后重新执行同一命令。',
    },
  });
}
