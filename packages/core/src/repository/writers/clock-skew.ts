import type { ObjectStore } from '../../storage/common/object-store.ts';
import type { Inventory } from '../inventory.ts';
import { readWriters, type WriterEntry } from './read-writers.ts';
import type { WriterRecord } from './writer-record.ts';

/** If the host's and the store's clocks differ by this much or more, the recorded times of backups are considered unreliable. */
export const CLOCK_SKEW_LIMIT_MS = 60_000;
/** The precision of a store's timestamps, which may be truncated or rounded to whole seconds. */
const ROUNDING_MS = 1_000;
/** The interval between comparisons while the clocks agree. Each comparison costs a request. */
const PERIOD_MS = 10 * 60_000;
/** If the wall clock jumps this far relative to the monotonic clock, the clock was set or the machine was suspended. */
const STEP_MS = 5_000;

/** How far the clock of a host is ahead of the store's. It does not say which of the two is wrong. */
export type ClockSkew = { host: string; aheadSeconds: number };

export type ClockReading = { wallMs: number; monotonicMs: number };

/** Measures clock skew by comparing a daemon's clock with the timestamps that the store assigns to the writer record. */
export class SkewMeter {
  /** The period of clock skew to save in the writer record. */
  period: WriterRecord['skew'];
  readonly #readClocks: () => ClockReading;
  #lastMeasured: ClockReading | undefined;
  #lastStoredMs: number | undefined;

  constructor(read: () => ClockReading) {
    this.#readClocks = read;
  }

  /** A measurement is due at first, during a skew, after the clock has jumped, and otherwise every `PERIOD_MS`. */
  get isDue(): boolean {
    const now = this.#readClocks();
    const last = this.#lastMeasured;
    if (last === undefined || this.period?.isOver === false) return true;
    return hasClockJumped(last, now) || now.monotonicMs - last.monotonicMs >= PERIOD_MS;
  }

  /** The clock difference that this process has measured. It is undefined if the host's clock has been adjusted since. */
  get aheadSeconds(): number | undefined {
    const isCurrent = this.#lastMeasured !== undefined && !hasClockJumped(this.#lastMeasured, this.#readClocks());
    return isCurrent && this.period?.isOver === false ? this.period.aheadSeconds : undefined;
  }

  /**
   * Compares this host's clock with the store's timestamp of an object that was written between `began` and now. A slow response or a
   * stalled process makes that interval longer and the measurement less precise, but never makes it report a skew that does not exist. If
   * the interval is too long to show whether the clocks differ, the measurement is ignored.
   * @returns whether a period of clock skew has begun or ended.
   */
  note(began: ClockReading, storedMs: number): boolean {
    const ended = this.#readClocks();
    // Ignore the measurement if the host's clock jumped, or if the timestamp is unchanged. A cache in front of the store may return the
    // timestamp of the previous write.
    if (hasClockJumped(began, ended) || storedMs === this.#lastStoredMs) return false;
    // The host's clock is ahead of the store's by between `leastMs` and `mostMs`. Negative values mean that it is behind.
    const leastMs = began.wallMs - storedMs - ROUNDING_MS;
    const mostMs = ended.wallMs - storedMs + ROUNDING_MS;
    const differs = leastMs >= CLOCK_SKEW_LIMIT_MS || mostMs <= -CLOCK_SKEW_LIMIT_MS;
    const agrees = leastMs > -CLOCK_SKEW_LIMIT_MS && mostMs < CLOCK_SKEW_LIMIT_MS;
    if (!differs && !agrees) return false;
    const ongoing = this.period?.isOver === false ? this.period : undefined;
    const to = new Date(storedMs).toISOString();
    if (differs) {
      // Report the end of the interval that is nearer to zero. The skew may have begun right after the previous measurement.
      const certainMs = leastMs > 0 ? leastMs + ROUNDING_MS : mostMs - ROUNDING_MS;
      const from = ongoing?.from ?? new Date(this.#lastStoredMs ?? storedMs).toISOString();
      this.period = { aheadSeconds: Math.round(certainMs / 1_000), from, to, isOver: false };
    } else if (ongoing !== undefined) this.period = { ...ongoing, to, isOver: true };
    this.#lastMeasured = ended;
    this.#lastStoredMs = storedMs;
    return differs !== (ongoing !== undefined);
  }
}

function hasClockJumped(earlier: ClockReading, later: ClockReading): boolean {
  return Math.abs(later.wallMs - earlier.wallMs - (later.monotonicMs - earlier.monotonicMs)) > STEP_MS;
}

/**
 * Returns the clock skew that may have given wrong timestamps to the changes around `timeMs`. `timeMs` is checked against both the host's
 * and the store's clock. A skew that was never corrected may have begun before it was first measured, so it applies to all earlier times.
 */
export function skewAt(writers: readonly Pick<WriterEntry, 'record'>[], timeMs: number): ClockSkew | undefined {
  for (const { record } of writers) {
    if (record.skew === undefined) continue;
    const { aheadSeconds, from, to, isOver } = record.skew;
    const marginMs = Math.abs(aheadSeconds) * 1_000;
    const fromMs = isOver ? Date.parse(from) - marginMs : -Infinity;
    // An ongoing skew lasts for as long as the record is valid.
    const toMs = Date.parse(to) + marginMs + (isOver ? 0 : record.ttlMs);
    if (fromMs <= timeMs && timeMs <= toMs) return { host: record.host, aheadSeconds };
  }
  return undefined;
}

/** Reads the clock skew that the most recent daemon has recorded, unless it was corrected or that daemon has stopped. */
export async function readClockSkew(
  store: ObjectStore,
  { cluster, writers = [] }: Inventory,
  signal?: AbortSignal,
): Promise<ClockSkew | undefined> {
  const newest = writers.toSorted((left, right) => left.modifiedAtMs - right.modifiedAtMs).slice(-1);
  const record = (await readWriters(store, cluster, newest, { signal }))[0]?.record;
  if (record?.state !== 'writes' || record.skew?.isOver !== false) return undefined;
  return { host: record.host, aheadSeconds: record.skew.aheadSeconds };
}
