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
/** After this many captured bytes, a sample is taken early, so that a restored file exceeds the member's by less than 4 MB. */
const SAMPLE_BYTES = MIB;
/** Minimum interval between samples, however fast rows arrive. */
const SAMPLE_MS_MIN = 50;
/** Limits of the interval between samples while rows arrive, and between records. */
const PERIOD_MS_MIN = 1_000;
const PERIOD_MS_MAX = 10_000;
/** Without rows the interval doubles up to this one: a compaction or defragmentation needs no write. */
const IDLE_MS_MAX = 300_000;
/** Without rows, the first sample waits once to twice this long, because captures that begin have more urgent requests. */
const FIRST_SAMPLE_MS = 5_000;
/** A sample is stored when the file has grown by this share plus 1 MiB. That keeps a restored file within a quarter of the member's. */
const GROWTH_SHARE = 0.1;
/** Timeout for each of the last sample and the last record: etcd or the store may be the reason for the end. */
const END_TIMEOUT_MS = 1_500;

export interface FactsRecorderOptions {
  cluster: string;
  timeline: number;
  /** The last captured revision when the session began. */
  revision: number;
  deltaPeriodMs: number;
  /** Samples the watched member. `compactRevision`: that of the previous sample. */
  sample: (compactRevision: number, signal: AbortSignal) => Promise<Omit<FactSample, 'at'>>;
  /** Called once, for the first record: a member's quota changes only with a restart, which ends the capture. */
  describeMember: () => Promise<Pick<FactsRecord, 'memberId' | 'quotaBytes'>>;
  /** Returns undefined while this installation may not write to the repository. */
  openStore: () => Promise<ObjectStore | undefined>;
  clock: Clock;
  logger: Logger;
}

/**
 * Records the compact revision and file size of the watched member beside the deltas, so that a restore can leave out the history that the
 * cluster no longer had. Stores only changes, each with the last sample before it: an idle cluster causes no writes. Never fails and never
 * delays the capture.
 */
export class FactsRecorder {
  readonly #options: FactsRecorderOptions;
  readonly #periodMs: number;
  readonly #stop = new AbortController();
  readonly #running: Promise<void>;
  /** Ends the wait for the next sample. */
  #wake = new AbortController();
  #isIdle = true;
  #bytes = 0;
  #latest: FactSample | undefined;
  /** The newest sample that is stored or pending. */
  #kept: FactSample | undefined;
  #pending: FactSample[] = [];
  #storedAtMs = -Infinity;
  #member: Pick<FactsRecord, 'memberId' | 'quotaBytes'> | undefined;

  constructor(options: FactsRecorderOptions) {
    this.#options = options;
    this.#periodMs = Math.min(Math.max(options.deltaPeriodMs, PERIOD_MS_MIN), PERIOD_MS_MAX);
    this.#running = this.#run();
  }

  /** Counts captured rows. */
  published(bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytes >= SAMPLE_BYTES || (this.#isIdle && bytes > 0)) this.#wake.abort();
  }

  /** Stores the last facts. `isWatched`: the watch was alive until now, so the member still has this history and can be sampled again. */
  async end({ isWatched }: { isWatched: boolean }): Promise<void> {
    this.#stop.abort();
    this.#wake.abort();
    await this.#running;
    if (isWatched) await this.#sample(responseTimeout(END_TIMEOUT_MS));
    if (this.#kept !== undefined && this.#latest!.revision > this.#kept.revision) this.#keep(this.#latest!);
    await this.#store(responseTimeout(END_TIMEOUT_MS));
  }

  async #run(): Promise<void> {
    const { clock } = this.#options;
    const { signal } = this.#stop;
    let pauseMs = FIRST_SAMPLE_MS * (1 + Math.random());
    for (;;) {
      await clock.sleep(pauseMs, this.#wake.signal).catch(() => undefined);
      if (signal.aborted) return;
      const hadRows = this.#bytes > 0;
      const isFirst = this.#latest === undefined;
      this.#bytes = 0;
      this.#wake = new AbortController();
      this.#isIdle = !hadRows;
      await this.#sample(signal);
      if (monotonicMs(clock) - this.#storedAtMs >= this.#periodMs) await this.#store(signal);
      pauseMs = hadRows || this.#pending.length > 0 ? this.#periodMs : nextBackoffMs(pauseMs, IDLE_MS_MAX);
      // A cluster that is idle from the start goes to the longest interval at once. The random part spreads those of a fleet.
      const isIdleFromStart = isFirst && !hadRows && this.#latest !== undefined && this.#pending.length === 0;
      if (isIdleFromStart) pauseMs = this.#periodMs + (IDLE_MS_MAX - this.#periodMs) * Math.random();
      if (hadRows) await clock.sleep(SAMPLE_MS_MIN, signal).catch(() => undefined);
    }
  }

  async #sample(signal: AbortSignal): Promise<void> {
    const { sample: ask, clock, logger, revision } = this.#options;
    const before = this.#latest;
    try {
      const found = await ask(before?.compactRevision ?? -1, signal);
      // The cluster was set back: the sample belongs to another timeline.
      if (found.revision < (before?.revision ?? revision)) return;
      const sample = { at: new Date(clock.now()).toISOString(), ...found };
      this.#latest = sample;
      const reference = this.#kept ?? before;
      const isFirstWithRows = this.#kept === undefined && sample.revision > revision;
      if (!isFirstWithRows && (reference === undefined || !hasChanged(reference, sample))) return;
      if (before !== undefined && before !== this.#kept) this.#keep(before);
      this.#keep(sample);
    } catch (error) {
      // Outages are reported by the capture.
      logger.debug({ reason: describeError(error) }, 'Could not read the compact revision and size of the member');
    }
  }

  #keep(sample: FactSample): void {
    this.#kept = sample;
    if (this.#pending.push(sample) > FACT_SAMPLES_MAX) this.#pending.shift();
  }

  async #store(signal: AbortSignal): Promise<void> {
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
      // Outages of the store are reported by the uploader.
      logger.debug({ reason: describeError(error) }, 'Could not store the compact revision and size of the member');
    }
  }
}

function hasChanged(before: FactSample, now: FactSample): boolean {
  const growth = now.databaseBytes - before.databaseBytes;
  const hasGrown = growth >= before.databaseBytes * GROWTH_SHARE + MIB;
  return now.compactRevision !== before.compactRevision || growth < 0 || hasGrown;
}
