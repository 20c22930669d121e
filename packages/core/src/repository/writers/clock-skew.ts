import type { ObjectStore } from '../../storage/common/object-store.ts';
import type { Inventory } from '../inventory.ts';
import { readWriters, type WriterEntry } from './read-writers.ts';
import type { WriterRecord } from './writer-record.ts';

/** From this difference on, two clocks make the times of restore points unreliable. */
export const CLOCK_SKEW_LIMIT_MS = 60_000;
/** A store may cut or round its times to whole seconds. */
const ROUNDING_MS = 1_000;
/** Interval of the comparison while the clocks agree. Each one costs a request. */
const PERIOD_MS = 10 * 60_000;
/** The wall clock was set, or the machine suspended, if it has moved this far against the monotonic one. */
const STEP_MS = 5_000;

/** How far the clock of a host is ahead of the store's. It does not say which of the two is wrong. */
export type ClockSkew = { host: string; aheadSeconds: number };

export type ClockReading = { wallMs: number; monotonicMs: number };

/** Compares the clock of a writer with the dates that the store gives to its record. */
export class SkewMeter {
  /** What the writer record shall say. */
  period: WriterRecord['skew'];
  readonly #read: () => ClockReading;
  #measured: ClockReading | undefined;
  #storedMs: number | undefined;

  constructor(read: () => ClockReading) {
    this.#read = read;
  }

  get isDue(): boolean {
    const now = this.#read();
    const last = this.#measured;
    if (last === undefined || this.period?.isOver === false) return true;
    return hasStepped(last, now) || now.monotonicMs - last.monotonicMs >= PERIOD_MS;
  }

  /** The difference that this process has measured, unless the clock was set since. */
  get aheadSeconds(): number | undefined {
    const isCurrent = this.#measured !== undefined && !hasStepped(this.#measured, this.#read());
    return isCurrent && this.period?.isOver === false ? this.period.aheadSeconds : undefined;
  }

  /**
   * Takes the date of an object that was written between `began` and now. A slow answer or a stalled process only
   * widens that span, and a span that allows both verdicts changes nothing.
   * @returns whether a difference has begun or ended.
   */
  note(began: ClockReading, storedMs: number): boolean {
    const ended = this.#read();
    // A cache in front of the store may answer with the date of the write before.
    if (hasStepped(began, ended) || storedMs === this.#storedMs) return false;
    const leastMs = began.wallMs - storedMs - ROUNDING_MS;
    const mostMs = ended.wallMs - storedMs + ROUNDING_MS;
    const differs = leastMs >= CLOCK_SKEW_LIMIT_MS || mostMs <= -CLOCK_SKEW_LIMIT_MS;
    const agrees = leastMs > -CLOCK_SKEW_LIMIT_MS && mostMs < CLOCK_SKEW_LIMIT_MS;
    if (!differs && !agrees) return false;
    const open = this.period?.isOver === false ? this.period : undefined;
    const to = new Date(storedMs).toISOString();
    if (differs) {
      const certainMs = leastMs > 0 ? leastMs + ROUNDING_MS : mostMs - ROUNDING_MS;
      const from = open?.from ?? new Date(this.#storedMs ?? storedMs).toISOString();
      this.period = { aheadSeconds: Math.round(certainMs / 1_000), from, to, isOver: false };
    } else if (open !== undefined) this.period = { ...open, to, isOver: true };
    this.#measured = ended;
    this.#storedMs = storedMs;
    return differs !== (open !== undefined);
  }
}

function hasStepped(earlier: ClockReading, later: ClockReading): boolean {
  return Math.abs(later.wallMs - earlier.wallMs - (later.monotonicMs - earlier.monotonicMs)) > STEP_MS;
}

/**
 * Returns a difference of clocks that may have misdated the changes around a time, by either clock. One that was never
 * corrected may be older than its first measurement, so it counts for all earlier times.
 */
export function skewAt(writers: readonly Pick<WriterEntry, 'record'>[], timeMs: number): ClockSkew | undefined {
  for (const { record } of writers) {
    if (record.skew === undefined) continue;
    const { aheadSeconds, from, to, isOver } = record.skew;
    const marginMs = Math.abs(aheadSeconds) * 1_000;
    const fromMs = isOver ? Date.parse(from) - marginMs : -Infinity;
    const toMs = Date.parse(to) + marginMs + (isOver ? 0 : record.ttlMs);
    if (fromMs <= timeMs && timeMs <= toMs) return { host: record.host, aheadSeconds };
  }
  return undefined;
}

/** Reads the difference that the newest writer has recorded, unless it was corrected or that writer has stopped. */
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
