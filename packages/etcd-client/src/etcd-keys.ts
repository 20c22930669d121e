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

/** The initial number of keys per request, below etcd's default `--max-txn-ops` of 128. It is halved if a response is too large. */
const KEYS_PER_REQUEST = 100;
/** The target size of a page. Value sizes vary widely, so each page is used to estimate how many keys to request for the next. */
const PAGE_BYTES = 1024 * 1024;
const PAGE_KEYS_MAX = 1_000;
const PAGE_NAMES_MAX = 10_000;
/**
 * For each page of a scan, etcd counts all keys up to the end of the requested range, which is slow for a large range. If that count
 * exceeds this limit, the scan requests smaller ranges for its next pages.
 */
const COUNTED_KEYS_MAX = 50_000;
/** Matches etcd's errors for a request that is too large, and that can succeed if it is split up. Source: api/v3rpc/rpctypes/error.go. */
const TOO_LARGE = /too many operations|request is too large/;
const LEASE_GONE = /requested lease not found/;
const NO_SPACE = /database space exceeded/;

/**
 * The result of a conditional write. Nothing was written unless it is `done`:
 * - `conflict`: a key is not at its expected revision.
 * - `too-large`: the request exceeds a limit of the server.
 * - `no-lease`: a lease has expired.
 */
export type GuardedPutOutcome = 'done' | 'conflict' | 'too-large' | 'no-lease';

/** Reads and writes single keys of a running cluster. Every read is linearizable. After a failed call, the next endpoint is used. */
export class EtcdKeys implements Disposable {
  readonly #connections: readonly EtcdConnection[];
  readonly #options: CallOptions;
  #current = 0;

  /** Logs in as the user in `access.auth`, which needs read and write permission on the keys that this client accesses. */
  constructor(access: EtcdAccess, options: CallOptions = {}) {
    const files = openTlsFiles(access.endpoints, access);
    this.#connections = access.endpoints.map((endpoint) => new EtcdConnection(endpoint, access, files));
    this.#options = options;
  }

  [Symbol.dispose](): void {
    for (const connection of this.#connections) connection[Symbol.dispose]();
  }

  /** Reads the given keys, and returns those that exist. The revision 0 means the current revision. */
  async read(keys: readonly Uint8Array[], revision = 0): Promise<FoundKey[]> {
    const found: FoundKey[] = [];
    for await (const page of this.readPages(keys, revision)) found.push(...page);
    return found;
  }

  /** Works like `read`, but yields the result of each request separately. */
  async *readPages(keys: readonly Uint8Array[], revision = 0): AsyncGenerator<FoundKey[], void, undefined> {
    let countMax = KEYS_PER_REQUEST;
    for (let start = 0, keyCount = countMax; start < keys.length;) {
      const questions = keys.slice(start, start + keyCount).map((key) => ({ key, revision }));
      const answer = await this.#unlessTooLarge(() => this.#call('KV', 'Txn', encodeRanges(questions)), keyCount);
      if (answer === undefined) {
        // The request was too large. Halve it, and never exceed that number again.
        keyCount = countMax = Math.ceil(keyCount / 2);
        continue;
      }
      yield decodeTransaction(answer).ranges.flatMap((range) => range.keys);
      start += keyCount;
      // Aim at `PAGE_BYTES`, but at most double the number of keys. The `+ 1` avoids a division by zero.
      keyCount = Math.max(
        1,
        Math.min(countMax, keyCount * 2, Math.floor((keyCount * PAGE_BYTES) / (answer.length + 1))),
      );
    }
  }

  /** Reads a few keys in one transaction. Returns those that exist, with the revision and the cluster id of the response. */
  async readTogether(keys: readonly Uint8Array[]): Promise<{ clusterId: bigint; revision: number; found: FoundKey[] }> {
    const answer = decodeTransaction(await this.#call('KV', 'Txn', encodeRanges(keys.map((key) => ({ key })))));
    const { clusterId, revision } = answer;
    return { clusterId, revision, found: answer.ranges.flatMap((range) => range.keys) };
  }

  /**
   * Yields all keys with a prefix in key order, page by page. Without a `revision`, later pages show changes that happen during the scan.
   * `from` is the first key to read, and `valuesMax` limits the number of values in a page.
   */
  async *scan(
    prefix: Uint8Array,
    { keysOnly = false, revision = 0, from = prefix, valuesMax = PAGE_KEYS_MAX } = {},
  ): AsyncGenerator<FoundKey[], void, undefined> {
    // `scope.to` is the end of the range to request. It is closer than the end of the prefix while the scope is narrowed.
    const scope = new PageScope(prefixRange(prefix).to);
    const limitMax = keysOnly ? PAGE_NAMES_MAX : valuesMax;
    let key = from.length === 0 ? LOWEST_KEY : Buffer.from(from);
    for (let limit = keysOnly ? PAGE_NAMES_MAX : KEYS_PER_REQUEST; ;) {
      // As `rangeEnd`, `LOWEST_KEY` means "to the last key". `page` is undefined if the response was too large.
      const page = await this.#range({ key, rangeEnd: scope.to ?? LOWEST_KEY, limit, keysOnly, revision });
      if (page === undefined) {
        limit = Math.ceil(limit / 2);
        continue;
      }
      const { keys, more, count } = page;
      if (keys.length > 0) yield keys;
      const last = keys.at(-1);
      if (!more || last === undefined) {
        // The requested range is finished. Continue behind it, unless it was the whole rest of the prefix.
        key = Buffer.from(scope.to ?? LOWEST_KEY);
        if (!scope.widen({ wasEmpty: last === undefined })) return;
        continue;
      }
      key = keyAfter(last.key);
      if (count > COUNTED_KEYS_MAX) scope.narrow(keys[0]!.key, last.key);
      // Aim at `PAGE_BYTES`, but at most double the limit. The sum starts at 1 to avoid a division by zero.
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
   * Makes all writes in one transaction, on the condition that every key in `guards` is still at its expected revision. Returns etcd's
   * revision after the transaction, which is the revision of the writes if there were any.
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
      throw explainNoSpace(error);
    }
  }

  /** Creates a lease, and returns its ID. Without `id`, etcd chooses the ID. */
  async grantLease(ttlSeconds: number, id?: bigint): Promise<bigint> {
    try {
      return decodeLeaseGrant(await this.#call('Lease', 'LeaseGrant', encodeLeaseGrant(ttlSeconds, id)));
    } catch (error) {
      throw explainNoSpace(error);
    }
  }

  /** Revokes a lease, which deletes its keys. `options` replace the options of this client. */
  async revokeLease(id: bigint, options?: CallOptions): Promise<void> {
    await this.#call('Lease', 'LeaseRevoke', encodeLeaseRevoke(id), options);
  }

  async alarms(): Promise<EtcdAlarm[]> {
    return decodeAlarms(await this.#call('Maintenance', 'Alarm', ALARM_LIST_REQUEST));
  }

  /**
   * Renews a lease. Returns its TTL in seconds, or 0 if the lease does not exist. LeaseKeepAlive is a streaming call, but etcd also answers
   * it when it is sent as a single request (api/v3rpc/lease.go).
   */
  async renewLease(id: bigint): Promise<number> {
    // Both requests consist of only the lease id, so they have the same encoding.
    return decodeKeepAlive(await this.#call('Lease', 'LeaseKeepAlive', encodeLeaseRevoke(id))).ttlSeconds;
  }

  /** Returns the number of keys attached to a lease. The user needs read permission on those keys. */
  async countKeysOfLease(id: bigint): Promise<number> {
    const request = encodeLeaseTimeToLive(id, { keys: true });
    return decodeLeaseTimeToLive(await this.#call('Lease', 'LeaseTimeToLive', request)).keyCount;
  }

  /** Returns the TTL in seconds with which a lease was granted, or 0 if the lease does not exist. */
  async grantedTtl(id: bigint): Promise<number> {
    const request = encodeLeaseTimeToLive(id);
    return decodeLeaseTimeToLive(await this.#call('Lease', 'LeaseTimeToLive', request)).grantedTtlSeconds;
  }

  /** Returns the keys attached to a lease. The user needs read permission on those keys. */
  async keysOfLease(id: bigint): Promise<Buffer[]> {
    const request = encodeLeaseTimeToLive(id, { keys: true });
    return decodeKeysOfLease(await this.#call('Lease', 'LeaseTimeToLive', request));
  }

  /** Opens a watch on the endpoint that this client currently uses. */
  watch(options: WatchOptions): Watch {
    const acceptAnyCluster = (): void => {};
    return new Watch(this.#connections[this.#current]!, options, acceptAnyCluster);
  }

  async #range(question: RangeQuestion): Promise<RangeAnswer | undefined> {
    const answer = await this.#unlessTooLarge(() => this.#call('KV', 'Range', encodeRange(question)), question.limit!);
    return answer === undefined ? undefined : decodeRange(answer);
  }

  /**
   * Sends a request. Returns undefined if it has several keys and it or its response was too large, so that the caller can request a
   * smaller part.
   */
  async #unlessTooLarge(ask: () => Promise<Buffer>, keyCount: number): Promise<Buffer | undefined> {
    try {
      return await ask();
    } catch (error) {
      const isTooLarge = isEtcdOpsError(error) && (error.code === 'LIMIT_EXCEEDED' || TOO_LARGE.test(error.message));
      if (isTooLarge && keyCount > 1) return undefined;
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

/** Converts a NOSPACE error to one that is not retried, because an operator must free space first. Other errors are unchanged. */
function explainNoSpace(error: unknown): unknown {
  if (!isEtcdOpsError(error) || !NO_SPACE.test(error.message)) return error;
  return new EtcdOpsError('LIMIT_EXCEEDED', {
    message: 'etcd rejects writes because its database is full (alarm NOSPACE)',
    remedy: (say) => ({
      en: `Free up space with ${say.command('recover', 'space')}, and then run the same command again.`,
      zh: `请用 ${say.command('recover', 'space')} 腾出空间，然后再次执行同一命令。`,
    }),
    cause: error,
  });
}
