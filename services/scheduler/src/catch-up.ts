import type { LastDone } from '@etcd-ops/bus';
import { cancelled, repeatEvery } from '@etcd-ops/core';
import type { ClusterScheduleOptions } from './cluster-schedule-options.ts';
import { retryTimeOf } from './decisions.ts';
import type { RecurringJob } from './recurring-jobs.ts';
import { createJitter } from './kind-ticks.ts';

/** How often a job is checked while it is behind. The interval grows with the fleet, because an outage puts all clusters behind at once. */
const RECONCILE_MS = { min: 5_000, perCluster: 30, max: 30_000 };

/** Catches up on one cluster's missed and failed tasks. Its recurring jobs share one timer, because a fleet has thousands of jobs. */
export class CatchUpLoop {
  readonly #options: ClusterScheduleOptions;
  readonly #catchUps: CatchUp[] = [];

  constructor(options: ClusterScheduleOptions) {
    this.#options = options;
  }

  add(job: RecurringJob): Pick<CatchUp, 'noteDisruption'> {
    const catchUp = new CatchUp(job, this.#options);
    this.#catchUps.push(catchUp);
    return catchUp;
  }

  /** Runs until the signal is aborted. */
  async run(): Promise<never> {
    const { clock, signal, fleetSize } = this.#options;
    const reconcile = async (): Promise<void> => {
      for (const catchUp of this.#catchUps) if (!signal.aborted) await catchUp.reconcile();
    };
    const everyMs = () => Math.min(Math.max(RECONCILE_MS.min, fleetSize() * RECONCILE_MS.perCluster), RECONCILE_MS.max);
    await repeatEvery(reconcile, { everyMs, atOnce: true, signal, clock });
    throw cancelled(signal.reason);
  }
}

/**
 * Catches up on one recurring job. A disruption is any event that may have caused a task to be lost, such as a lost connection to NATS or a
 * failed task. After each disruption, this class compares the job's most recent task with the schedule, and requests the missing task.
 */
class CatchUp {
  readonly #job: RecurringJob;
  readonly #options: ClusterScheduleOptions;
  readonly #startMs: number;
  #ownDisruptions = 0;
  /** The count of disruptions when the job was last found up to date. It is undefined at first, which forces one check. */
  #reconciledDisruptions: number | undefined;
  /** The consecutive failures, for the backoff. A restart or a changed spec resets the count, because either may have fixed the cause. */
  #failures: { count: number; lastId: string } | undefined;

  constructor(job: RecurringJob, options: ClusterScheduleOptions) {
    this.#job = job;
    this.#options = options;
    this.#startMs = options.clock.now();
  }

  noteDisruption(): void {
    this.#ownDisruptions++;
  }

  async reconcile(): Promise<void> {
    const { signal, disruptions } = this.#options;
    const count = disruptions() + this.#ownDisruptions;
    try {
      if (count !== this.#reconciledDisruptions && (await this.#dispatchMissing()) === 'up-to-date') {
        this.#reconciledDisruptions = count;
      }
    } catch (error) {
      if (!signal.aborted) this.#job.onReadError?.(error);
    }
  }

  async #dispatchMissing(): Promise<'up-to-date' | 'behind'> {
    const { kind, destination, schedule, coveredUntilMs, hasWork, isOutdated } = this.#job;
    const { spec, port, clock, managedUntilMs = 0 } = this.#options;
    // Check again later while a task is queued. A task leaves the queue only after its result is recorded, and may still fail until then.
    if (await port.isQueued(kind, spec.name, destination)) return 'behind';
    const last = await port.lastDone(kind, spec.name, destination);
    if (last?.ok === false) {
      await this.#retry(last);
      return 'behind';
    }
    // The last task succeeded, if there was one. It is repeated if its result is outdated, or if a later tick was missed.
    this.#failures = undefined;
    if (last !== undefined && isOutdated?.(last) === true) {
      await this.#dispatch({ tickMs: tickAfter(last) });
      return 'behind';
    }
    if (coveredUntilMs === undefined) return 'up-to-date';
    const coveredMs = await coveredUntilMs(last);
    if (coveredMs === undefined) return 'behind';
    // Find the newest tick that should have been served by now. A tick is served only after its jitter has passed.
    const tickMs = schedule.last(Math.max(this.#startMs, clock.now() - createJitter(kind, schedule, this.#options)()));
    // `managedUntilMs` is when the spec last changed. Ticks before that change do not count as missed.
    const isMissed = tickMs !== undefined && tickMs > Math.max(coveredMs, last === undefined ? 0 : managedUntilMs);
    if (!isMissed || (await hasWork?.()) === false) return 'up-to-date';
    await this.#dispatch({ tickMs });
    return 'behind';
  }

  async #retry(failed: LastDone): Promise<void> {
    if (this.#failures?.lastId !== failed.taskId) {
      this.#failures = { count: (this.#failures?.count ?? 0) + 1, lastId: failed.taskId };
    }
    if (this.#options.clock.now() < retryTimeOf(failed, this.#failures.count, this.#startMs)) return;
    await this.#dispatch({ tickMs: tickAfter(failed), isRepeated: true });
  }

  async #dispatch(occasion: { tickMs: number; isRepeated?: boolean }): Promise<void> {
    const { kind, destination } = this.#job;
    const { spec, port, dispatcher, signal } = this.#options;
    const kindFields =
      kind === 'delta'
        ? // A delta task uploads everything that is in the stream now. A sequence number must be at least 1.
          { cause: 'period' as const, cutSequence: Math.max(1, (await port.streamState(spec.name)).headSequence) }
        : { cause: 'schedule' as const };
    await dispatcher.dispatch(
      // There are no retries (`deadlineMs: 0`), because this loop checks again anyway.
      { kind, cluster: spec.name, destination, deadlineMs: 0, ...kindFields, ...occasion },
      signal,
    );
  }
}

/**
 * Returns the tick for a task that is requested again. All schedulers compute the same value. The result is later than the tick of the most
 * recently finished task, because workers skip a task with an earlier tick.
 */
function tickAfter({ finishedAt, tick }: LastDone): number {
  return Math.max(Date.parse(finishedAt), tick === undefined ? 0 : Date.parse(tick) + 1);
}
