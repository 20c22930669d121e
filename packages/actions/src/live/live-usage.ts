// Measures the space that the keys of a running cluster use. etcd reports the size of a value only by sending it, so all values are read:
// at one revision, in small pages, and with pauses. The sizes are kept, so that all levels of the usage map come from that one read.
import { cancelled, endsWithin, isEtcdOpsError, keyAfter, monotonicMs, systemClock } from '@etcd-ops/core';
import type { LiveUsageQuery, Usage } from '../browse/schemas/usage.ts';
import { sumUpUsage } from '../browse/keys/measure-usage.ts';
import { usageLevel } from '../browse/keys/usage-level.ts';
import { KeySizes } from './key-sizes.ts';
import type { LiveEtcd } from './live-etcd.ts';

/** etcd cannot limit a response by its size, and large values may follow small ones. kubectl lists 500 objects at a time. */
const PAGE_KEYS_MAX = 200;
/** The pause after a page is this multiple of the time that the page took, so a slow etcd is read more slowly. */
const PAUSE_FACTOR = 2;
const BYTES_PER_MS_MAX = 32_000;
const BRIEF_WAIT_MS = 1_000;
/** A measurement stops if no request has waited for it for this long. */
const ABANDONED_MS = 10_000;
/** How long the sizes are kept after their last use. */
const KEPT_MS = 10 * 60_000;

/** Answers the usage map of a running cluster. At most one measurement runs at a time, and concurrent requests share it. */
export class LiveUsage {
  readonly #etcd: LiveEtcd;
  #newest: Measurement | undefined;
  #expiry: NodeJS.Timeout | undefined;

  constructor(etcd: LiveEtcd) {
    this.#etcd = etcd;
  }

  async measure({ notBefore, wait, ...query }: LiveUsageQuery): Promise<Usage> {
    if (this.#newest?.serves(notBefore) !== true) this.#newest = new Measurement(this.#etcd);
    const measurement = this.#newest;
    const { sizes, asOf } = measurement;
    try {
      if (!(await measurement.wait(wait === undefined ? undefined : BRIEF_WAIT_MS))) {
        const nothing = { path: [], total: { keys: 0, bytes: 0 }, parts: [], more: 0, isEstimated: false };
        return { ...nothing, asOf, progress: { ...sizes.total } };
      }
    } finally {
      this.#keep();
    }
    const level = await usageLevel(sizes, query);
    const usage = await sumUpUsage({ level, limit: query.limit, compares: false }, async (count) => {
      for await (const { key, bytes } of sizes.keys(level.range)) {
        count({ key, keys: 1, liveBytes: bytes, keysBefore: 0, liveBytesBefore: 0 });
      }
    });
    const { revision } = measurement;
    return { ...usage, asOf, ...(revision !== undefined && { revision }) };
  }

  #keep(): void {
    clearTimeout(this.#expiry);
    this.#expiry = setTimeout(() => {
      if (this.#newest?.isRunning !== true) this.#newest = undefined;
    }, KEPT_MS).unref();
  }
}

/** One read of all keys and values. */
class Measurement {
  readonly asOf = new Date().toISOString();
  readonly sizes = new KeySizes();
  /** The revision of all sizes. It is undefined if a compaction has forced the read to continue at a later revision. */
  revision: number | undefined;
  #state: 'running' | 'done' | 'failed' = 'running';
  readonly #finished: Promise<void>;
  /** A failure that happened between two requests. The next request for this measurement reports it, instead of reading again. */
  #isFailureUnreported = false;
  #waiting = 0;
  #waitedMs = monotonicMs();

  constructor(etcd: LiveEtcd) {
    this.#finished = this.#read(etcd);
    this.#finished.then(
      () => (this.#state = 'done'),
      (error: unknown) => {
        this.#state = 'failed';
        this.#isFailureUnreported = this.#waiting === 0 && !isEtcdOpsError(error, 'CANCELLED');
      },
    );
  }

  get isRunning(): boolean {
    return this.#state === 'running';
  }

  serves(notBefore: string | undefined): boolean {
    if (this.isRunning) return true;
    const isRecent = notBefore !== undefined && Date.parse(this.asOf) >= Date.parse(notBefore);
    return isRecent && (this.#state === 'done' || this.#isFailureUnreported);
  }

  /** Returns whether the measurement has finished in time. */
  async wait(timeoutMs: number | undefined): Promise<boolean> {
    this.#waiting++;
    this.#isFailureUnreported = false;
    try {
      return await (timeoutMs === undefined ? this.#finished.then(() => true) : endsWithin(this.#finished, timeoutMs));
    } finally {
      this.#waiting--;
      this.#waitedMs = monotonicMs();
    }
  }

  async #read(etcd: LiveEtcd): Promise<void> {
    let revision = await etcd.revision();
    this.revision = revision;
    let lastKey: Uint8Array | undefined;
    const pacing = { pageKeysMax: PAGE_KEYS_MAX, betweenPages: this.#pause };
    for (;;) {
      try {
        const moment = await etcd.moment(revision, pacing);
        for await (const { key, value } of moment.range({ from: lastKey && keyAfter(lastKey) })) {
          this.sizes.add(key, value.length);
          lastKey = key;
        }
        return;
      } catch (error) {
        const newest = isEtcdOpsError(error, 'ETCD_COMPACTED') ? await etcd.revision() : revision;
        if (newest <= revision) throw error;
        // Starting again would never finish if etcd compacts more often than it can be read.
        revision = newest;
        this.revision = undefined;
      }
    }
  }

  readonly #pause = async ({ bytes, tookMs }: { bytes: number; tookMs: number }): Promise<void> => {
    await systemClock.sleep(Math.max(tookMs * PAUSE_FACTOR, bytes / BYTES_PER_MS_MAX));
    if (this.#waiting === 0 && monotonicMs() - this.#waitedMs > ABANDONED_MS) throw cancelled();
  };
}
