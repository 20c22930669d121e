import { EtcdOpsError, isEtcdOpsError, monotonicMs, stretched } from '@etcd-ops/core';
import type { Clock } from './clock.ts';

export interface BreakerOptions {
  /** Names the store in messages. */
  store: string;
  /** Sends one request, without retries. */
  probe: () => Promise<unknown>;
  onChange: (outage: EtcdOpsError | undefined) => void;
  clock: Clock;
  signal: AbortSignal;
}

/** Silence is counted in ticks, not read from the clock, so that a process without CPU does not take its own delay for an outage. */
const TICK_MS = 1_000;
/** The store is probed when requests have got no answer for this long. */
const PROBE_AFTER_TICKS = 2;
/** A probe without an answer opens the breaker after this many ticks, or later for a store that is always slow. */
const SILENT_TICKS_MIN = 8;
const FAILED_PROBES_MIN = 2;
const PROBE_PAUSE_MS_MAX = 4_000;
/** The probes end when no task has asked for this long, as after the last cluster has left the store. */
const UNUSED_MS = 120_000;

/** Whether an error is one of the whole store. A refusal, as of wrong credentials, is an answer. */
export function isOutage(error: unknown): error is EtcdOpsError {
  return isEtcdOpsError(error, 'STORE_UNREACHABLE') || isEtcdOpsError(error, 'STORE_BUSY');
}

/** The circuit breaker of one store. Only its own probe opens it, and any answer closes it. A store that answers is never probed. */
export class StoreBreaker {
  readonly #options: BreakerOptions;
  #outage: EtcdOpsError | undefined;
  #inFlight = 0;
  #answers = 0;
  #hasLastFailed = false;
  #askedMs: number;
  #isWatching = false;
  /** How long the last probe took. A store that is always slow is given three times that. */
  #latencyTicks = 0;
  #verdict: PromiseWithResolvers<void> | undefined;

  constructor(options: BreakerOptions) {
    this.#options = options;
    this.#askedMs = monotonicMs(options.clock);
  }

  /** Returns why the breaker is open, or undefined while it is closed. */
  outage(): EtcdOpsError | undefined {
    this.#askedMs = monotonicMs(this.#options.clock);
    return this.#outage;
  }

  /** Returns whether the store is away. After a failed request, it waits for the probes to decide that. */
  async confirmOutage(): Promise<boolean> {
    if (this.outage() === undefined && this.#hasLastFailed && this.#isWatching) {
      await (this.#verdict ??= Promise.withResolvers()).promise;
    }
    return this.#outage !== undefined;
  }

  /** Notes a request to the store, and returns the function that notes its end. */
  noteRequest(): (error?: unknown) => void {
    this.#inFlight++;
    if (!this.#isWatching) void this.#watch();
    return (error) => {
      this.#inFlight--;
      if (isOutage(error)) this.#hasLastFailed = true;
      else if (!isEtcdOpsError(error, 'CANCELLED')) this.#noteAnswer();
    };
  }

  async #watch(): Promise<void> {
    const { clock, signal } = this.#options;
    this.#isWatching = true;
    try {
      while (this.#inFlight > 0 || this.#hasLastFailed) {
        const answers = this.#answers;
        for (let tick = 0; tick < PROBE_AFTER_TICKS; tick++) await clock.sleep(TICK_MS, signal);
        if (answers === this.#answers && (this.#inFlight > 0 || this.#hasLastFailed)) await this.#probeUntilAnswered();
      }
    } catch {
      // The sleeps and the probes throw only when the process ends.
    } finally {
      this.#isWatching = false;
      this.#verdict?.resolve();
    }
  }

  async #probeUntilAnswered(): Promise<void> {
    const { clock, signal } = this.#options;
    const answers = this.#answers;
    const beganMs = monotonicMs(clock);
    for (let probes = 1; answers === this.#answers; probes++) {
      if (monotonicMs(clock) - Math.max(beganMs, this.#askedMs) > UNUSED_MS) {
        this.#hasLastFailed = false;
        this.#outage = undefined;
        return;
      }
      const failure = await this.#probe();
      if (failure === undefined || answers !== this.#answers) break;
      if (probes >= FAILED_PROBES_MIN) this.#decide(failure);
      await clock.sleep(Math.min(probes * TICK_MS, PROBE_PAUSE_MS_MAX), signal);
    }
    // A late answer may be the end of a hang, so a second probe measures the usual latency.
    if (this.#latencyTicks >= PROBE_AFTER_TICKS) await this.#probe();
  }

  /** Returns the probe's failure. Silence opens the breaker before that, while the probe waits for as long as the store's timeout allows. */
  async #probe(): Promise<EtcdOpsError | undefined> {
    const { store, probe, clock, signal } = this.#options;
    const answers = this.#answers;
    const silentTicks = Math.max(stretched(SILENT_TICKS_MIN), 3 * this.#latencyTicks);
    const ended = probe().then(
      () => undefined,
      (error: unknown) => {
        if (isEtcdOpsError(error, 'CANCELLED')) throw error;
        return isOutage(error) ? error : undefined;
      },
    );
    for (let ticks = 0; ; ticks++) {
      if (ticks === silentTicks && answers === this.#answers) {
        this.#decide(new EtcdOpsError('STORE_UNREACHABLE', { message: `${store} does not answer` }));
      }
      const end = await Promise.race([ended, clock.sleep(TICK_MS, signal).then(() => 'silent' as const)]);
      if (end === 'silent') continue;
      if (end !== undefined) return end;
      this.#latencyTicks = ticks;
      this.#noteAnswer();
      return undefined;
    }
  }

  #noteAnswer(): void {
    this.#answers++;
    this.#hasLastFailed = false;
    this.#decide(undefined);
  }

  #decide(outage: EtcdOpsError | undefined): void {
    const isChange = (outage === undefined) !== (this.#outage === undefined);
    this.#outage = outage;
    this.#verdict?.resolve();
    this.#verdict = undefined;
    if (isChange) this.#options.onChange(outage);
  }
}
