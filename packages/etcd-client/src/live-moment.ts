import {
  isEtcdOpsError,
  keyAfter,
  monotonicMs,
  stretched,
  type KeyRange,
  type KeyValue,
  type KeyVersion,
  type Moment,
  type MomentFacts,
  type MomentKey,
} from '@etcd-ops/core';
import type { CallOptions } from '@grpc/grpc-js';
import type { Etcd3, IKeyValue, IRangeRequest } from 'etcd3';
import { etcd3Failure } from './etcd3-failure.ts';
import { PageScope } from './page-scope.ts';

/** The approximate size of one page of keys. Pages are kept small, so that the cluster's other clients are not delayed. */
const PAGE_BYTES = 2 * 1024 * 1024;
const PAGE_KEYS_FIRST = 16;
const PAGE_KEYS_MAX = 5_000;
/**
 * For each page of keys, etcd counts all keys up to the end of the requested range, which is slow for a large range. If that count exceeds
 * this limit, smaller ranges are requested for the next pages.
 */
const COUNTED_KEYS_MAX = 50_000;
/** In etcd, this is the lowest key, and as a range end it means that the range has no end. */
const ZERO_BYTE = Buffer.alloc(1);

export interface LiveMomentOptions {
  /** Timeout of one call. By default there is none. */
  callTimeoutMs?: number;
  pageKeysMax?: number;
  /** Is awaited before each further page of a range, with the size and the duration of the previous page. */
  betweenPages?: (previous: { bytes: number; tookMs: number }) => Promise<void>;
}

/**
 * Implements `Moment` with paginated Range requests to a live cluster. Backups offer the same interface. Values that a Range response does
 * not contain are left empty: `storedBytes` and `sub` are 0, and lease TTLs are undefined.
 */
export class LiveMoment implements Moment {
  readonly facts: MomentFacts;
  readonly #client: Etcd3;
  readonly #options: LiveMomentOptions;

  /** The new object takes ownership of `client`, and closes it on disposal. */
  constructor(client: Etcd3, facts: MomentFacts, options: LiveMomentOptions = {}) {
    this.#client = client;
    this.facts = facts;
    this.#options = options;
  }

  async get(key: Uint8Array): Promise<KeyValue | undefined> {
    return (await this.#page({ key: Buffer.from(key) })).pairs[0];
  }

  /** Returns the number of keys in the range, without reading them. */
  async count({ from, to }: KeyRange = {}): Promise<number> {
    return (await this.#page({ ...rangeRequest(from, to), count_only: true })).count;
  }

  async *keys(range: KeyRange = {}): AsyncGenerator<MomentKey, void, undefined> {
    const keysOnly = true;
    for await (const { key, modRevision } of this.#pages(range, keysOnly)) {
      yield { key: Buffer.from(key), modRevision, storedBytes: 0 };
    }
  }

  async *range(range: KeyRange = {}): AsyncGenerator<KeyValue, void, undefined> {
    const keysOnly = false;
    yield* this.#pages(range, keysOnly);
  }

  /** Returns the versions since the key was last created, newest first, as far back as etcd still has them. */
  async *versions(key: Uint8Array): AsyncGenerator<KeyVersion, void, undefined> {
    try {
      let put = await this.get(key);
      while (put !== undefined) {
        yield { revision: put.modRevision, sub: 0, put };
        put = put.version === 1 ? undefined : await this.at(put.modRevision - 1).get(key);
      }
    } catch (error) {
      if (!isEtcdOpsError(error) || error.code !== 'ETCD_COMPACTED') throw error;
    }
  }

  leaseTtlSeconds(): undefined {
    return undefined;
  }

  at(revision: number): LiveMoment {
    return new LiveMoment(this.#client, { ...this.facts, revision }, this.#options);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#client.close();
  }

  async *#pages(range: KeyRange, keysOnly: boolean): AsyncGenerator<KeyValue, void, undefined> {
    if (range.descending !== true) return yield* this.#ascending(range, keysOnly);
    // For a descending order, etcd would read the whole range for each page. So first read only the keys, in ascending order.
    const keys: Buffer[] = [];
    const keyOnlyPairs: KeyValue[] = [];
    for await (const pair of this.#ascending(range, true)) {
      if (keysOnly) keyOnlyPairs.push(pair);
      else keys.push(Buffer.from(pair.key));
    }
    if (keysOnly) return yield* keyOnlyPairs.toReversed();
    // Then read the values, a few keys at a time from the end.
    for (let end = keys.length; end > 0; end -= PAGE_KEYS_FIRST) {
      const part = keys.slice(Math.max(0, end - PAGE_KEYS_FIRST), end);
      const pairs: KeyValue[] = [];
      const to = keyAfter(part.at(-1)!);
      for await (const pair of this.#ascending({ from: part[0], to }, false)) pairs.push(pair);
      yield* pairs.toReversed();
    }
  }

  async *#ascending({ from, to }: KeyRange, keysOnly: boolean): AsyncGenerator<KeyValue, void, undefined> {
    const { pageKeysMax = PAGE_KEYS_MAX, betweenPages } = this.#options;
    let next = from;
    let limit = keysOnly ? pageKeysMax : PAGE_KEYS_FIRST;
    // `scope.to` is the end of the range to request. It is closer than `to` while the scope is narrowed.
    const scope = new PageScope(to);
    for (;;) {
      const startedMs = monotonicMs();
      const { pairs, more, count } = await this.#page({ ...rangeRequest(next, scope.to), limit, keys_only: keysOnly });
      const tookMs = monotonicMs() - startedMs;
      // The sum starts at 1 to avoid a division by zero.
      const bytes = pairs.reduce((sum, pair) => sum + pair.key.length + pair.value.length, 1);
      yield* pairs;
      const last = pairs.at(-1);
      if (!more || last === undefined) {
        // The requested range is finished. Continue behind it, unless it reached `to`.
        next = scope.to;
        if (!scope.widen({ wasEmpty: last === undefined })) return;
      } else {
        next = keyAfter(last.key);
        if (count > COUNTED_KEYS_MAX) scope.narrow(pairs[0]!.key, last.key);
        // Aim at `PAGE_BYTES`, but let the limit grow at most fourfold.
        limit = Math.max(1, Math.min(pageKeysMax, limit * 4, Math.floor((pairs.length * PAGE_BYTES) / bytes)));
      }
      await betweenPages?.({ bytes, tookMs });
    }
  }

  async #page(request: IRangeRequest): Promise<Page> {
    const { source, revision } = this.facts;
    const { callTimeoutMs } = this.#options;
    // oxlint-disable-next-line etcd-ops/no-wall-clock-deadline -- gRPC needs a wall-clock deadline, which it converts to a timer.
    const options: CallOptions = callTimeoutMs === undefined ? {} : { deadline: Date.now() + stretched(callTimeoutMs) };
    try {
      const { kvs, more, count } = await this.#client.kv.range({ ...request, revision }, options);
      return { more, count: Number(count), pairs: kvs.map(keyValueOf) };
    } catch (cause) {
      throw etcd3Failure({ endpoint: source, call: `Reading at revision ${revision}` }, cause);
    }
  }
}

interface Page {
  pairs: KeyValue[];
  more: boolean;
  /** The number of keys in the whole requested range, and not only on this page. */
  count: number;
}

function rangeRequest(from: Uint8Array | undefined, to: Uint8Array | undefined): { key: Buffer; range_end: Buffer } {
  return {
    key: from === undefined || from.length === 0 ? ZERO_BYTE : Buffer.from(from),
    range_end: to === undefined ? ZERO_BYTE : Buffer.from(to),
  };
}

export function keyValueOf(kv: IKeyValue): KeyValue {
  return {
    key: kv.key,
    createRevision: Number(kv.create_revision),
    modRevision: Number(kv.mod_revision),
    version: Number(kv.version),
    value: kv.value,
    lease: BigInt(kv.lease),
  };
}
