import { setImmediate as nextTurn } from 'node:timers/promises';
import { ByteSlice, EtcdOpsError } from '@etcd-ops/core';
import { EtcdKeys } from '../etcd-keys.ts';
import type { WatchEnd } from '../watch-end.ts';
import type { Watch, WatchOptions } from '../watch.ts';
import type { KeyGuard, KeyWrite } from '../wire/key-requests.ts';
import { encodeRow, type KeyHistory } from './key-history.ts';

export interface MemoryKeysOptions {
  /** Like etcd's --max-txn-ops. */
  operationsMax?: number;
  /** Turns of the event loop that a transaction takes. */
  slowness?: number;
  onWritten?: () => void;
}

/** Pages are small, so that tests with a few keys cross their borders. */
const PAGE_KEYS = 2;
const textOf = (key: Uint8Array): string => Buffer.from(key).toString();

/** A client of a `KeyHistory`. `memory-etcd.quick.test.ts` checks that it answers as the client of a real etcd does. */
export class MemoryKeys extends EtcdKeys {
  readonly #etcd: KeyHistory;
  readonly #options: MemoryKeysOptions;
  #areWatchesDelayed = false;

  constructor(etcd: KeyHistory, options: MemoryKeysOptions = {}) {
    super({ endpoints: [] });
    this.#etcd = etcd;
    this.#options = options;
  }

  override async read(keys: readonly Uint8Array[], revision = 0): ReturnType<EtcdKeys['read']> {
    this.#etcd.requireUncompacted(revision);
    return keys.flatMap((key) => this.#etcd.get(textOf(key), revision) ?? []);
  }

  override async *readPages(keys: readonly Uint8Array[], revision = 0): ReturnType<EtcdKeys['readPages']> {
    if (keys.length > 0) yield await this.read(keys, revision);
  }

  override async readTogether(keys: readonly Uint8Array[]): ReturnType<EtcdKeys['readTogether']> {
    return { clusterId: this.#etcd.clusterId, revision: this.#etcd.revision, found: await this.read(keys) };
  }

  override async *scan(
    prefix: Uint8Array,
    { keysOnly = false, revision = 0, from = prefix } = {},
  ): ReturnType<EtcdKeys['scan']> {
    const pairs = this.#etcd
      .below(textOf(prefix), revision)
      .filter(({ key }) => key.compare(from) >= 0)
      .map((pair) => (keysOnly ? { ...pair, value: Buffer.of() } : pair));
    while (pairs.length > 0) yield pairs.splice(0, PAGE_KEYS);
  }

  override async write(guards: readonly KeyGuard[], writes: readonly KeyWrite[]): ReturnType<EtcdKeys['write']> {
    const etcd = this.#etcd;
    const { operationsMax = 128, slowness = 0, onWritten } = this.#options;
    for (let turn = 0; turn < slowness; turn++) await nextTurn();
    if (Math.max(guards.length, writes.length) > operationsMax) return { outcome: 'too-large', revision: 0 };
    const puts = writes.filter(({ value }) => value !== undefined);
    const byKey = Map.groupBy(writes, ({ key }) => textOf(key));
    if (puts.some(({ key }) => byKey.get(textOf(key))!.length > 1)) {
      throw new EtcdOpsError('ETCD_FAILED', { message: 'etcdserver: duplicate key given in txn request' });
    }
    if (guards.some(({ key, modRevision }) => (etcd.get(textOf(key))?.modRevision ?? 0) !== modRevision)) {
      return { outcome: 'conflict', revision: etcd.revision };
    }
    if (puts.some(({ lease }) => lease !== 0n && !etcd.leases.has(lease))) return { outcome: 'no-lease', revision: 0 };
    const revision = etcd.commit(writes);
    onWritten?.();
    return { outcome: 'done', revision };
  }

  override async alarms(): ReturnType<EtcdKeys['alarms']> {
    return [];
  }

  override async grantLease(ttlSeconds: number, id?: bigint): Promise<bigint> {
    return this.#etcd.grantLease(ttlSeconds, id);
  }

  override async grantedTtl(id: bigint): Promise<number> {
    return this.#etcd.leases.get(id) ?? 0;
  }

  override async renewLease(id: bigint): Promise<number> {
    return await this.grantedTtl(id);
  }

  override async revokeLease(id: bigint): Promise<void> {
    if (!this.#etcd.leases.has(id)) {
      throw new EtcdOpsError('ETCD_FAILED', { message: 'etcdserver: requested lease not found' });
    }
    this.#etcd.expireLeases([id]);
  }

  override async keysOfLease(id: bigint): Promise<Buffer[]> {
    return this.#etcd.pairs().flatMap(({ key, lease }) => (lease === id ? [key] : []));
  }

  override async countKeysOfLease(id: bigint): Promise<number> {
    return (await this.keysOfLease(id)).length;
  }

  /** Watches get nothing until the returned function is called. */
  delayWatches(): () => void {
    this.#areWatchesDelayed = true;
    return () => {
      this.#areWatchesDelayed = false;
      for (const send of this.#etcd.listeners) send();
    };
  }

  override watch({ sink, signal, startRevision, range }: WatchOptions): Watch {
    const etcd = this.#etcd;
    const closed = Promise.withResolvers<WatchEnd>();
    let [next, isPaused] = [startRevision, false];
    const isWatched = (key: Buffer): boolean =>
      range === undefined ||
      (key.compare(range.key) >= 0 && (range.rangeEnd[0] === 0 || key.compare(range.rangeEnd) < 0));
    const send = (): void => {
      if (this.#areWatchesDelayed || isPaused || !etcd.listeners.has(send)) return;
      const rows = etcd.rows.filter(({ revision, key }) => revision >= next && isWatched(Buffer.from(key)));
      next = Math.max(next, etcd.revision + 1);
      for (const row of rows) {
        sink.row(row.revision, row.put === undefined, ByteSlice.of(encodeRow(row)), row.put?.lease ?? 0n);
        // A large answer arrives in parts, which may end inside a revision.
        sink.batch(row === rows.at(-1), etcd.revision);
      }
    };
    const close = (end: WatchEnd): void => {
      etcd.listeners.delete(send);
      closed.resolve(end);
    };
    const cancel = (): void => close({ kind: 'aborted' });
    etcd.listeners.add(send);
    signal?.addEventListener('abort', cancel);
    queueMicrotask(() => {
      sink.created(etcd.revision, etcd.clusterId, 1n);
      if (startRevision >= etcd.compactRevision) send();
      else close({ kind: 'canceled', reason: '', compactRevision: etcd.compactRevision });
    });
    const watch: Pick<Watch, keyof Watch> = {
      closed: closed.promise,
      get paused() {
        return isPaused;
      },
      cancel,
      pause: () => void (isPaused = true),
      resume: () => {
        isPaused = false;
        send();
      },
      requestProgress: () => {
        send();
        if (next > etcd.revision) sink.progress(etcd.revision);
      },
    };
    // Only the private fields of the class are missing.
    return watch as Watch;
  }
}
