import { EtcdOpsError, isEtcdOpsError, keyAfter, prefixRange } from '@etcd-ops/core';
import type { EtcdAccess } from './access.ts';
import { EtcdConnection, openTlsFiles, REQUIRE_LEADER, type CallOptions, type RpcMethod } from './grpc/connection.ts';
import { PageScope } from './page-scope.ts';
import { Watch, type WatchOptions } from './watch.ts';
import {
  encodeGuardedWrites,
  encodeLeaseGrant,
  encodeRanges,
  type GuardedPut,
  type KeyGuard,
  type KeyWrite,
} from './wire/key-requests.ts';
import {
  decodeKeepAlive,
  decodeLeaseGrant,
  decodeRange,
  decodeTransaction,
  type FoundKey,
  type RangeAnswer,
} from './wire/key-responses.ts';
import {
  ALARM_LIST_REQUEST,
  encodeLeaseRevoke,
  encodeLeaseTimeToLive,
  encodeRange,
  LOWEST_KEY,
  type RangeQuestion,
} from './wire/requests.ts';
import { decodeAlarms, decodeKeysOfLease, decodeLeaseTimeToLive, type EtcdAlarm } from './wire/responses.ts';

/** Keys per request, below etcd's default `--max-txn-ops` of 128. Halved while an answer is too large. */
const KEYS_PER_REQUEST = 100;
/** Approximate size of a page, derived from the one before: values further on can be much larger. The limits below apply to `scan`. */
const PAGE_BYTES = 1024 * 1024;
const PAGE_KEYS_MAX = 1_000;
const PAGE_NAMES_MAX = 10_000;
/** When etcd counted more keys for a page, the next pages ask for a smaller range. */
const COUNTED_KEYS_MAX = 50_000;
/** etcd's error texts (api/v3rpc/rpctypes/error.go) after which the same request can succeed in smaller parts. */
const TOO_LARGE = /too many operations|request is too large/;
const LEASE_GONE = /requested lease not found/;
const NO_SPACE = /database space exceeded/;

/**
 * `conflict`: a key is no longer at its expected revision; `too-large`: above a limit of the server; `no-lease`: a lease expired. In all
 * three cases nothing was written.
 */
export type GuardedPutOutcome = 'done' | 'conflict' | 'too-large' | 'no-lease';

/**
 * Reads and writes single keys of a running cluster. Every read is linearizable. After a failed call, the next call uses the next endpoint.
 */
export class EtcdKeys implements Disposable {
  readonly #connections: readonly EtcdConnection[];
  readonly #options: CallOptions;
  #current = 0;

  /** Uses the credential `auth` of `access`, which needs read and write access to these keys. */
  constructor(access: EtcdAccess, options: CallOptions = {}) {
    const files = openTlsFiles(access.endpoints, access);
    this.#connections = access.endpoints.map((endpoint) => new EtcdConnection(endpoint, access, files));
    this.#options = options;
  }

  [Symbol.dispose](): void {
    for (const connection of this.#connections) connection[Symbol.dispose]();
  }

  /** Returns those of the keys that exist, now or at a revision. */
  async read(keys: readonly Uint8Array[], revision = 0): Promise<FoundKey[]> {
    const found: FoundKey[] = [];
    for await (const page of this.readPages(keys, revision)) found.push(...page);
    return found;
  }

  /** As `read`, one request at a time. */
  async *readPages(keys: readonly Uint8Array[], revision = 0): AsyncGenerator<FoundKey[], void, undefined> {
    let sizeMax = KEYS_PER_REQUEST;
    for (let start = 0, size = sizeMax; start < keys.length;) {
      const questions = keys.slice(start, start + size).map((key) => ({ key, revision }));
      const answer = await this.#smaller(() => this.#call('KV', 'Txn', encodeRanges(questions)), size);
      if (answer === undefined) {
        size = sizeMax = Math.ceil(size / 2);
        continue;
      }
      yield decodeTransaction(answer).ranges.flatMap((range) => range.keys);
      start += size;
      size = Math.max(1, Math.min(sizeMax, size * 2, Math.floor((size * PAGE_BYTES) / (answer.length + 1))));
    }
  }

  /** Reads a few keys in one transaction. Returns those that exist, with the revision and the cluster id of the response. */
  async readTogether(keys: readonly Uint8Array[]): Promise<{ clusterId: bigint; revision: number; found: FoundKey[] }> {
    const answer = decodeTransaction(await this.#call('KV', 'Txn', encodeRanges(keys.map((key) => ({ key })))));
    const { clusterId, revision } = answer;
    return { clusterId, revision, found: answer.ranges.flatMap((range) => range.keys) };
  }

  /**
   * Returns all keys with a prefix in key order, page by page. Without a `revision`, a change between two pages is visible in the later
   * one. `from`: begins with this key. `valuesMax`: pages grow up to this many values.
   */
  async *scan(
    prefix: Uint8Array,
    { keysOnly = false, revision = 0, from = prefix, valuesMax = PAGE_KEYS_MAX } = {},
  ): AsyncGenerator<FoundKey[], void, undefined> {
    const scope = new PageScope(prefixRange(prefix).to);
    const limitMax = keysOnly ? PAGE_NAMES_MAX : valuesMax;
    let key = from.length === 0 ? LOWEST_KEY : Buffer.from(from);
    for (let limit = keysOnly ? PAGE_NAMES_MAX : KEYS_PER_REQUEST; ;) {
      const page = await this.#range({ key, rangeEnd: scope.to ?? LOWEST_KEY, limit, keysOnly, revision });
      if (page === undefined) {
        limit = Math.ceil(limit / 2);
        continue;
      }
      const { keys, more, count } = page;
      if (keys.length > 0) yield keys;
      const last = keys.at(-1);
      if (!more || last === undefined) {
        key = Buffer.from(scope.to ?? LOWEST_KEY);
        if (!scope.widen({ wasEmpty: last === undefined })) return;
        continue;
      }
      key = keyAfter(last.key);
      if (count > COUNTED_KEYS_MAX) scope.narrow(keys[0]!.key, last.key);
      const bytes = keys.reduce((sum, found) => sum + found.key.length + found.value.length, 1);
      limit = Math.max(1, Math.min(limitMax, limit * 2, Math.floor((keys.length * PAGE_BYTES) / bytes)));
    }
  }

  /** Puts all keys in one transaction, each on the condition that it is still at its expected revision. */
  async putAll(puts: readonly GuardedPut[]): Promise<GuardedPutOutcome> {
    const guards = puts.map(({ key, expectedModRevision }) => ({ key, modRevision: expectedModRevision }));
    return (await this.write(guards, puts)).outcome;
  }

  /**
   * Makes all writes in one transaction, on the condition that every guard holds. Returns the store's revision after it, which is that of
   * the writes if there were any.
   */
  async write(
    guards: readonly KeyGuard[],
    writes: readonly KeyWrite[],
  ): Promise<{ outcome: GuardedPutOutcome; revision: number }> {
    const request = encodeGuardedWrites(guards, writes);
    try {
      const { succeeded, revision } = decodeTransaction(await this.#call('KV', 'Txn', request));
      return { outcome: succeeded ? 'done' : 'conflict', revision };
    } catch (error) {
      if (!isEtcdOpsError(error)) throw error;
      if (error.code === 'LIMIT_EXCEEDED' || TOO_LARGE.test(error.message)) {
        return { outcome: 'too-large', revision: 0 };
      }
      if (LEASE_GONE.test(error.message)) return { outcome: 'no-lease', revision: 0 };
      throw explainFull(error);
    }
  }

  /** @returns the id of a new lease. */
  async grantLease(ttlSeconds: number, id?: bigint): Promise<bigint> {
    try {
      return decodeLeaseGrant(await this.#call('Lease', 'LeaseGrant', encodeLeaseGrant(ttlSeconds, id)));
    } catch (error) {
      throw explainFull(error);
    }
  }

  /** Ends a lease, and deletes its keys. `options` replace those of this client. */
  async revokeLease(id: bigint, options?: CallOptions): Promise<void> {
    await this.#call('Lease', 'LeaseRevoke', encodeLeaseRevoke(id), options);
  }

  async alarms(): Promise<EtcdAlarm[]> {
    return decodeAlarms(await this.#call('Maintenance', 'Alarm', ALARM_LIST_REQUEST));
  }

  /**
   * Renews a lease; returns its TTL in seconds, 0 when it does not exist (any more). LeaseKeepAlive is a stream, which etcd also serves for
   * a single message (api/v3rpc/lease.go).
   */
  async renewLease(id: bigint): Promise<number> {
    return decodeKeepAlive(await this.#call('Lease', 'LeaseKeepAlive', encodeLeaseRevoke(id))).ttlSeconds;
  }

  /** Number of keys attached to a lease: needs the right to read them. */
  async countKeysOfLease(id: bigint): Promise<number> {
    const request = encodeLeaseTimeToLive(id, { keys: true });
    return decodeLeaseTimeToLive(await this.#call('Lease', 'LeaseTimeToLive', request)).keyCount;
  }

  /** TTL that a lease was granted with, in seconds; 0 when it does not exist (any more). */
  async grantedTtl(id: bigint): Promise<number> {
    const request = encodeLeaseTimeToLive(id);
    return decodeLeaseTimeToLive(await this.#call('Lease', 'LeaseTimeToLive', request)).grantedTtlSeconds;
  }

  /** Returns the keys attached to a lease: needs the right to read them. */
  async keysOfLease(id: bigint): Promise<Buffer[]> {
    const request = encodeLeaseTimeToLive(id, { keys: true });
    return decodeKeysOfLease(await this.#call('Lease', 'LeaseTimeToLive', request));
  }

  /** Watches through the endpoint in use. */
  watch(options: WatchOptions): Watch {
    return new Watch(this.#connections[this.#current]!, options, () => {});
  }

  async #range(question: RangeQuestion): Promise<RangeAnswer | undefined> {
    const answer = await this.#smaller(() => this.#call('KV', 'Range', encodeRange(question)), question.limit!);
    return answer === undefined ? undefined : decodeRange(answer);
  }

  /** Returns undefined when the answer was too large and a smaller part can be requested. */
  async #smaller(ask: () => Promise<Buffer>, size: number): Promise<Buffer | undefined> {
    try {
      return await ask();
    } catch (error) {
      const isTooLarge = isEtcdOpsError(error) && (error.code === 'LIMIT_EXCEEDED' || TOO_LARGE.test(error.message));
      if (isTooLarge && size > 1) return undefined;
      throw error;
    }
  }

  async #call(service: RpcMethod['service'], name: string, request: Buffer, options = this.#options): Promise<Buffer> {
    const connection = this.#connections[this.#current]!;
    try {
      return await connection.unary({ service, name }, request, { ...options, ...REQUIRE_LEADER });
    } catch (error) {
      if (isEtcdOpsError(error) && error.retriable) this.#current = (this.#current + 1) % this.#connections.length;
      throw error;
    }
  }
}

/** A full database needs a person, so its failure must not be one that is retried. Returns others unchanged. */
function explainFull(error: unknown): unknown {
  if (!isEtcdOpsError(error) || !NO_SPACE.test(error.message)) return error;
  return new EtcdOpsError('LIMIT_EXCEEDED', {
    message: 'etcd takes no writes: its database is full (alarm NOSPACE)',
    remedy: (say) => ({
      en: `Make room with ${say.command('recover', 'space')}, and run the same command again.`,
      zh: `请用 ${say.command('recover', 'space')} 腾出空间，然后再次执行同一命令。`,
    }),
    cause: error,
  });
}
