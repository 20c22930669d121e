import { EtcdOpsError, isEtcdOpsError, isStoreOutage, monotonicMs, stretched } from '@etcd-ops/core';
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

/**
 * The interval of the timer that measures how long the store has not responded. That time is counted in timer ticks instead of clock time,
 * so that a process that is starved of CPU does not mistake its own delay for an outage.
 */
const TICK_MS = 1_000;
/** A probe request is sent to the store when other requests have had no response for this many timer intervals (`TICK_MS`). */
const PROBE_AFTER_TICKS = 2;
/** The circuit breaker opens if a probe has had no response for this many timer ticks. A store that is always slow gets more time. */
const SILENT_TICKS_MIN = 8;
/** The circuit breaker opens after this many failed probes in a row. */
const FAILED_PROBES_MIN = 2;
const PROBE_PAUSE_MS_MAX = 4_000;
/** Probing stops when no task has needed the store for this long, for example because no cluster uses the store any more. */
const UNUSED_MS = 120_000;

/**
 * The circuit breaker of one store. While it is open, tasks that need the store wait instead of failing.
 *
 * When requests fail or get no response, the breaker sends a probe request. Only a failed or unanswered probe opens the breaker, and any
 * response from the store closes it. A store that responds normally is never probed.
 */
export class StoreBreaker {
  readonly #options: BreakerOptions;
  #outage: EtcdOpsError | undefined;
  #inFlight = 0;
  #responses = 0;
  #lastRequestFailed = false;
  #lastUsedMs: number;
  #isWatching = false;
  /** How long the last probe took. A store that is always slow gets three times this latency to respond to the next probe. */
  #latencyTicks = 0;
  /** The callers of `confirmOutage` wait for this. It resolves when the state has been decided, or when the watch ends. */
  #verdict: PromiseWithResolvers<void> | undefined;

  constructor(options: BreakerOptions) {
    this.#options = options;
    this.#lastUsedMs = monotonicMs(options.clock);
  }

  /** Returns why the breaker is open, or undefined while it is closed. Each call keeps the probes going (see `UNUSED_MS`). */
  outage(): EtcdOpsError | undefined {
    this.#lastUsedMs = monotonicMs(this.#options.clock);
    return this.#outage;
  }

  /** Returns whether the store is unreachable. If a request has just failed, it first waits for the result of the probes. */
  async confirmOutage(): Promise<boolean> {
    if (this.outage() === undefined && this.#lastRequestFailed && this.#isWatching) {
      await (this.#verdict ??= Promise.withResolvers()).promise;
    }
    return this.#outage !== undefined;
  }

  /** Records the start of a request to the store, and returns a function that records its end. */
  noteRequest(): (error?: unknown) => void {
    this.#inFlight++;
    if (!this.#isWatching) void this.#watch();
    return (error) => {
      this.#inFlight--;
      if (isStoreOutage(error)) this.#lastRequestFailed = true;
      // Any other result, even an error, shows that the store responds.
      else if (!isEtcdOpsError(error, 'CANCELLED')) this.#noteAnswer();
    };
  }

  /** Runs while requests are open or the last one has failed, and starts probing if no response arrives. */
  async #watch(): Promise<void> {
    const { clock, signal } = this.#options;
    this.#isWatching = true;
    try {
      while (this.#inFlight > 0 || this.#lastRequestFailed) {
        const responsesBefore = this.#responses;
        for (let tick = 0; tick < PROBE_AFTER_TICKS; tick++) await clock.sleep(TICK_MS, signal);
        const isSilent = responsesBefore === this.#responses && (this.#inFlight > 0 || this.#lastRequestFailed);
        if (isSilent) await this.#probeUntilAnswered();
      }
    } catch {
      // The sleeps and the probes throw only when the process is shutting down.
    } finally {
      this.#isWatching = false;
      this.#verdict?.resolve();
    }
  }

  async #probeUntilAnswered(): Promise<void> {
    const { clock, signal } = this.#options;
    const responsesBefore = this.#responses;
    const beganMs = monotonicMs(clock);
    for (let probes = 1; responsesBefore === this.#responses; probes++) {
      // No task needs the store any more, so the outage is forgotten.
      if (monotonicMs(clock) - Math.max(beganMs, this.#lastUsedMs) > UNUSED_MS) {
        this.#lastRequestFailed = false;
        this.#outage = undefined;
        return;
      }
      const failure = await this.#probe();
      // The probe or another request has received a response.
      if (failure === undefined || responsesBefore !== this.#responses) break;
      if (probes >= FAILED_PROBES_MIN) this.#setOutage(failure);
      await clock.sleep(Math.min(probes * TICK_MS, PROBE_PAUSE_MS_MAX), signal);
    }
    // If the probe was slow, send a second probe to measure the usual latency. The first probe may have been delayed by an outage.
    if (this.#latencyTicks >= PROBE_AFTER_TICKS) await this.#probe();
  }

  /**
   * Sends a probe, and returns its error if it fails. If the store does not respond, the breaker opens without waiting for the store's
   * timeout. The probe itself keeps waiting until that timeout.
   */
  async #probe(): Promise<EtcdOpsError | undefined> {
    const { store, probe, clock, signal } = this.#options;
    const responsesBefore = this.#responses;
    const silentTicksMax = Math.max(stretched(SILENT_TICKS_MIN), 3 * this.#latencyTicks);
    // This resolves to the outage, or to undefined if the store has responded, even with an error.
    const ended = probe().then(
      () => undefined,
      (error: unknown) => {
        if (isEtcdOpsError(error, 'CANCELLED')) throw error;
        return isStoreOutage(error) ? error : undefined;
      },
    );
    for (let ticks = 0; ; ticks++) {
      if (ticks === silentTicksMax && responsesBefore === this.#responses) {
        this.#setOutage(new EtcdOpsError('STORE_UNREACHABLE', { message: `${store} does not respond` }));
      }
      const outcome = await Promise.race([ended, clock.sleep(TICK_MS, signal).then(() => 'silent' as const)]);
      if (outcome === 'silent') continue;
      if (outcome !== undefined) return outcome;
      this.#latencyTicks = ticks;
      this.#noteAnswer();
      return undefined;
    }
  }

  #noteAnswer(): void {
    this.#responses++;
    this.#lastRequestFailed = false;
    this.#setOutage(undefined);
  }

  #setOutage(outage: EtcdOpsError | undefined): void {
    const isChange = (outage === undefined) !== (this.#outage === undefined);
    this.#outage = outage;
    this.#verdict?.resolve();
    this.#verdict = undefined;
    if (isChange) this.#options.onChange(outage);
  }
}
