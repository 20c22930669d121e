import {
  describeError,
  encodeFacts,
  FACT_SAMPLES_MAX,
  monotonicMs,
  nextBackoffMs,
  responseTimeout,
  type FactSample,
  type FactsRecord,
  type ObjectStore,
} from '@etcd-ops/core';
import type { Clock, Logger } from '@etcd-ops/service-kit';

const MIB = 1024 * 1024;
/**
 * After this many captured bytes, the member's database size is sampled ahead of schedule. A restore uses the samples to decide how much
 * history to keep. With samples this frequent, a restored database is less than 4 MB larger than the member's database.
 */
const SAMPLE_BYTES = MIB;
/** The minimum interval between two samples of the database size, however fast changes arrive. */
const SAMPLE_MS_MIN = 50;
/** The limits for the interval between two samples while changes arrive, and for the interval between two uploads. */
const PERIOD_MS_MIN = 1_000;
const PERIOD_MS_MAX = 10_000;
/** Maximum sampling interval for an idle cluster. Sampling continues, because compaction and defragmentation need no write. */
const IDLE_MS_MAX = 300_000;
/** In an idle cluster, the first sample is delayed by one to two times this value, because a starting capture has more urgent requests. */
const FIRST_SAMPLE_MS = 5_000;
/**
 * A sample is uploaded when the database file has grown by this fraction plus 1 MiB. That keeps the size of a restored database within 25 %
 * of the member's.
 */
const GROWTH_SHARE = 0.1;
/** The timeout for taking and for uploading the final sample. It is short, because an outage of etcd or the store may end the watch. */
const END_TIMEOUT_MS = 1_500;

export interface FactsRecorderOptions {
  cluster: string;
  timeline: number;
  /** The last captured revision at the time when the watcher connected to this member. */
  revision: number;
  deltaPeriodMs: number;
  /** Takes a sample from the watched member. `compactRevision` is the compact revision of the previous sample. */
  sample: (compactRevision: number, signal: AbortSignal) => Promise<Omit<FactSample, 'at'>>;
  /** Reads the member's id and quota. It is called only once, because a quota changes only if the member restarts, which ends the watch. */
  describeMember: () => Promise<Pick<FactsRecord, 'memberId' | 'quotaBytes'>>;
  /** Opens the store, or returns undefined while this daemon or fleet is not allowed to write to the repository. */
  openStore: () => Promise<ObjectStore | undefined>;
  clock: Clock;
  logger: Logger;
}

/**
 * Samples the compact revision and database size of the watched member, and uploads the samples to the repository. A restore uses the
 * samples to omit the history that the cluster had already compacted. When the values change, the new sample and the sample before it are
 * both uploaded. An idle cluster therefore causes no uploads. The recorder never throws, and never delays capture.
 */
export class FactsRecorder {
  readonly #options: FactsRecorderOptions;
  readonly #periodMs: number;
  readonly #stop = new AbortController();
  readonly #running: Promise<void>;
  /** Interrupts the wait for the next sample. */
  #wake = new AbortController();
  #isIdle = true;
  #bytesSinceSample = 0;
  #latest: FactSample | undefined;
  /** The newest sample that has been uploaded or is waiting for upload. */
  #lastKept: FactSample | undefined;
  #pending: FactSample[] = [];
  #storedAtMs = -Infinity;
  #member: Pick<FactsRecord, 'memberId' | 'quotaBytes'> | undefined;

  constructor(options: FactsRecorderOptions) {
    this.#options = options;
    this.#periodMs = Math.min(Math.max(options.deltaPeriodMs, PERIOD_MS_MIN), PERIOD_MS_MAX);
    this.#running = this.#run();
  }

  /** Counts the bytes of captured changes. */
  published(bytes: number): void {
    this.#bytesSinceSample += bytes;
    if (this.#bytesSinceSample >= SAMPLE_BYTES || (this.#isIdle && bytes > 0)) this.#wake.abort();
  }

  /**
   * Uploads the remaining samples. `isWatched` is true if the watch was open until now. In that case the member cannot have been restored
   * in the meantime, so one final sample is taken.
   */
  async end({ isWatched }: { isWatched: boolean }): Promise<void> {
    this.#stop.abort();
    this.#wake.abort();
    await this.#running;
    if (isWatched) await this.#takeSample(responseTimeout(END_TIMEOUT_MS));
    // Keep the last sample too, so that the samples reach up to the end of the watch.
    if (this.#lastKept !== undefined && this.#latest!.revision > this.#lastKept.revision) this.#keep(this.#latest!);
    await this.#upload(responseTimeout(END_TIMEOUT_MS));
  }

  async #run(): Promise<void> {
    const { clock } = this.#options;
    const { signal } = this.#stop;
    let pauseMs = FIRST_SAMPLE_MS * (1 + Math.random());
    for (;;) {
      await clock.sleep(pauseMs, this.#wake.signal).catch(() => undefined);
      if (signal.aborted) return;
      const hadRows = this.#bytesSinceSample > 0;
      const isFirst = this.#latest === undefined;
      this.#bytesSinceSample = 0;
      this.#wake = new AbortController();
      this.#isIdle = !hadRows;
      await this.#takeSample(signal);
      if (monotonicMs(clock) - this.#storedAtMs >= this.#periodMs) await this.#upload(signal);
      pauseMs = hadRows || this.#pending.length > 0 ? this.#periodMs : nextBackoffMs(pauseMs, IDLE_MS_MAX);
      // If the cluster has had no writes since the watch began, use the longest sampling interval immediately. The jitter keeps many
      // clusters from being sampled at the same time.
      const isIdleFromStart = isFirst && !hadRows && this.#latest !== undefined && this.#pending.length === 0;
      if (isIdleFromStart) pauseMs = this.#periodMs + (IDLE_MS_MAX - this.#periodMs) * Math.random();
      if (hadRows) await clock.sleep(SAMPLE_MS_MIN, signal).catch(() => undefined);
    }
  }

  async #takeSample(signal: AbortSignal): Promise<void> {
    const { sample: readSample, clock, logger, revision } = this.#options;
    const before = this.#latest;
    try {
      // The compact revision -1 means that none is known yet.
      const found = await readSample(before?.compactRevision ?? -1, signal);
      // Discard the sample if the cluster's revision has decreased. The sample then describes a different history, as after a restore.
      if (found.revision < (before?.revision ?? revision)) return;
      const sample = { at: new Date(clock.now()).toISOString(), ...found };
      this.#latest = sample;
      const reference = this.#lastKept ?? before;
      // Keep the first sample after a write, and later only those that differ enough, each with the sample before it.
      const isFirstWithRows = this.#lastKept === undefined && sample.revision > revision;
      if (!isFirstWithRows && (reference === undefined || !hasChanged(reference, sample))) return;
      if (before !== undefined && before !== this.#lastKept) this.#keep(before);
      this.#keep(sample);
    } catch (error) {
      // Log at debug level only, because the code that watches the cluster already reports outages of etcd.
      logger.debug('facts-unseen', { reason: describeError(error) });
    }
  }

  #keep(sample: FactSample): void {
    this.#lastKept = sample;
    if (this.#pending.push(sample) > FACT_SAMPLES_MAX) this.#pending.shift();
  }

  async #upload(signal: AbortSignal): Promise<void> {
    if (this.#pending.length === 0) return;
    const { cluster, timeline, describeMember, openStore, clock, logger } = this.#options;
    try {
      const store = await openStore();
      if (store === undefined) return;
      this.#storedAtMs = monotonicMs(clock);
      this.#member ??= await describeMember();
      const samples = this.#pending;
      const { key, body } = encodeFacts({ version: 1, kind: 'facts', cluster, timeline, ...this.#member, samples });
      await store.put(key, body, { ifAbsent: true, signal });
      this.#pending = [];
    } catch (error) {
      // Log at debug level only, because the uploader service already reports outages of the store.
      logger.debug('facts-not-stored', { reason: describeError(error) });
    }
  }
}

function hasChanged(before: FactSample, now: FactSample): boolean {
  const growth = now.databaseBytes - before.databaseBytes;
  const hasGrown = growth >= before.databaseBytes * GROWTH_SHARE + MIB;
  return now.compactRevision !== before.compactRevision || growth < 0 || hasGrown;
}
