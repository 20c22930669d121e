import type { LastDone } from '@etcd-ops/bus';
import type { ClusterScheduleOptions } from './cluster-schedule-options.ts';
import { pauseAfterFailure } from './decisions.ts';
import type { Duty } from './duties.ts';
import { jitterOf } from './kind-ticks.ts';

/** Interval of the reviews of an unsettled duty. It grows with the fleet, because an outage unsettles all clusters at once. */
const REVIEW_MS = { min: 5_000, perCluster: 30, max: 30_000 };

/** Reviews the duties of one cluster one after the other, with one timer: a fleet has thousands of them. */
export class MakeUps {
  readonly #options: ClusterScheduleOptions;
  readonly #all: MakeUp[] = [];

  constructor(options: ClusterScheduleOptions) {
    this.#options = options;
  }

  add(duty: Duty): Pick<MakeUp, 'noteSetback'> {
    const makeUp = new MakeUp(duty, this.#options);
    this.#all.push(makeUp);
    return makeUp;
  }

  /** @throws EtcdOpsError CANCELLED when the signal is aborted, which is the only end. */
  async run(): Promise<never> {
    const { clock, signal, fleetSize } = this.#options;
    for (;;) {
      for (const makeUp of this.#all) if (!signal.aborted) await makeUp.settle();
      await clock.sleep(Math.min(Math.max(REVIEW_MS.min, fleetSize() * REVIEW_MS.perCluster), REVIEW_MS.max), signal);
    }
  }
}

/** Compares the last task of a duty with its schedule after each setback, and orders what is missing. */
class MakeUp {
  readonly #duty: Duty;
  readonly #options: ClusterScheduleOptions;
  readonly #startMs: number;
  #ownSetbacks = 0;
  /** The number of setbacks at the last review that found nothing missing. */
  #settledAt: number | undefined;
  /** The tasks that were given up in a row. A restart or a changed spec forgets them, because either may be the cure. */
  #failures: { count: number; lastId: string } | undefined;

  constructor(duty: Duty, options: ClusterScheduleOptions) {
    this.#duty = duty;
    this.#options = options;
    this.#startMs = options.clock.now();
  }

  noteSetback(): void {
    this.#ownSetbacks++;
  }

  async settle(): Promise<void> {
    const { signal, setbacks } = this.#options;
    const count = setbacks() + this.#ownSetbacks;
    try {
      if (count !== this.#settledAt && (await this.#review()) === 'settled') this.#settledAt = count;
    } catch (error) {
      if (!signal.aborted) this.#duty.onUnknown?.(error);
    }
  }

  async #review(): Promise<'settled' | 'open'> {
    const { kind, destination, schedule, settledMs, hasWork, isOutdated } = this.#duty;
    const { spec, port, clock, managedUntilMs = 0 } = this.#options;
    // A task leaves the queue only after its record is written, and may still fail until then.
    if (await port.isQueued(kind, spec.name, destination)) return 'open';
    const last = await port.lastDone(kind, spec.name, destination);
    if (last?.ok === false) {
      await this.#repeat(last);
      return 'open';
    }
    this.#failures = undefined;
    if (last !== undefined && isOutdated?.(last) === true) {
      await this.#order({ tickMs: tickAfter(last) });
      return 'open';
    }
    if (settledMs === undefined) return 'settled';
    const untilMs = await settledMs(last);
    if (untilMs === undefined) return 'open';
    const tickMs = schedule.last(Math.max(this.#startMs, clock.now() - jitterOf(kind, schedule, this.#options)()));
    // The past ticks of a changed schedule were never due.
    const isMissed = tickMs !== undefined && tickMs > Math.max(untilMs, last === undefined ? 0 : managedUntilMs);
    if (!isMissed || (await hasWork?.()) === false) return 'settled';
    await this.#order({ tickMs });
    return 'open';
  }

  async #repeat(failed: LastDone): Promise<void> {
    if (this.#failures?.lastId !== failed.taskId) {
      this.#failures = { count: (this.#failures?.count ?? 0) + 1, lastId: failed.taskId };
    }
    const failedMs = Date.parse(failed.finishedAt);
    if (this.#options.clock.now() < failedMs + pauseAfterFailure(failed, this.#failures.count)) return;
    await this.#order({ tickMs: tickAfter(failed), isRepeated: true });
  }

  async #order(occasion: { tickMs: number; isRepeated?: boolean }): Promise<void> {
    const { kind, destination } = this.#duty;
    const { spec, port, dispatcher, signal } = this.#options;
    const own =
      kind === 'delta'
        ? { cause: 'period' as const, cutSequence: Math.max(1, (await port.streamState(spec.name)).headSequence) }
        : { cause: 'schedule' as const };
    await dispatcher.dispatch({ kind, cluster: spec.name, destination, deadlineMs: 0, ...own, ...occasion }, signal);
  }
}

/** All schedulers derive the same tick. A worker skips one that is not above the last that was done. */
function tickAfter({ finishedAt, tick }: LastDone): number {
  return Math.max(Date.parse(finishedAt), tick === undefined ? 0 : Date.parse(tick) + 1);
}
