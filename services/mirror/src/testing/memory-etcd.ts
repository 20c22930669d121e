import { setImmediate as nextTurn } from 'node:timers/promises';
import { ByteSlice } from '@etcd-ops/core';
import { rowsOfHistory } from '@etcd-ops/core/testing';
import type { EtcdKeys, KeyWrite, WatchOptions } from '@etcd-ops/etcd-client';

export interface MemoryRow {
  key: Buffer;
  value: Buffer;
  modRevision: number;
  lease: bigint;
}

export interface MemoryEtcdOptions {
  clusterId?: bigint;
  /** Like etcd's --max-txn-ops. */
  operationsMax?: number;
  /** Turns of the event loop that a transaction takes. */
  slowness?: number;
  onWritten?: () => void;
}

const PAGE_KEYS = 3;

/** The keys of an etcd, with their history, leases and watches, in memory. */
export class MemoryEtcd {
  revision = 1;
  /** A watch from before this revision is cancelled. */
  compactRevision = 0;
  /** The TTL of each lease. */
  readonly leases = new Map<bigint, number>();
  readonly #options: MemoryEtcdOptions;
  readonly #history: (MemoryRow & { isDeletion: boolean })[] = [];
  readonly #watches = new Set<() => void>();
  #isHeld = false;

  constructor(options: MemoryEtcdOptions = {}) {
    this.#options = options;
  }

  get keys(): EtcdKeys {
    return this as unknown as EtcdKeys;
  }

  rows(revision = this.revision): MemoryRow[] {
    const past = this.#history.filter(({ modRevision }) => modRevision <= revision);
    const newest = new Map(past.map((row) => [row.key.toString(), row]));
    return [...newest.values()].filter((row) => !row.isDeletion).sort((left, right) => left.key.compare(right.key));
  }

  /** Writes at once, and without limits. */
  commit(writes: readonly KeyWrite[]): void {
    this.revision++;
    for (const { key, value, lease } of writes) {
      this.#history.push({
        key: Buffer.from(key),
        value: Buffer.from(value ?? []),
        lease,
        modRevision: this.revision,
        isDeletion: value === undefined,
      });
    }
    for (const send of this.#watches) send();
  }

  /** Ends all leases, and deletes their keys. */
  expireLeases(): void {
    for (const id of this.leases.keys()) this.leases.set(id, 0);
    const leased = this.rows().filter(({ lease }) => lease !== 0n);
    this.commit(leased.map(({ key }) => ({ key, value: undefined, lease: 0n })));
  }

  /** Watches get nothing until the returned function is called. */
  holdWatches(): () => void {
    this.#isHeld = true;
    return () => {
      this.#isHeld = false;
      for (const send of this.#watches) send();
    };
  }

  async read(keys: readonly Buffer[]) {
    return (await this.readTogether(keys)).found;
  }

  async readTogether(keys: readonly Buffer[]) {
    const found = this.rows().filter((row) => keys.some((key) => row.key.equals(key)));
    return { clusterId: this.#clusterId, found, revision: this.revision };
  }

  async *scan(prefix: Buffer, { revision = 0 } = {}) {
    const rows = this.rows(revision || this.revision).filter(({ key }) => key.indexOf(prefix) === 0);
    while (rows.length > 0) yield rows.splice(0, PAGE_KEYS);
  }

  async write(guards: readonly { key: Uint8Array; modRevision: number }[], writes: readonly KeyWrite[]) {
    const { operationsMax = 128, slowness = 0, onWritten } = this.#options;
    for (let turn = 0; turn < slowness; turn++) await nextTurn();
    if (writes.length > operationsMax) return { outcome: 'too-large', revision: 0 };
    if (new Set(writes.map(({ key }) => String(key))).size < writes.length) {
      throw new Error('duplicate key given in txn request');
    }
    const rows = this.rows();
    if (
      guards.some(({ key, modRevision }) => (rows.find((row) => row.key.equals(key))?.modRevision ?? 0) !== modRevision)
    ) {
      return { outcome: 'conflict', revision: this.revision };
    }
    this.commit(writes);
    onWritten?.();
    return { outcome: 'done', revision: this.revision };
  }

  async alarms() {
    return [];
  }

  async grantLease(ttlSeconds: number) {
    const id = BigInt(1_000 + this.leases.size);
    this.leases.set(id, ttlSeconds);
    return id;
  }

  async grantedTtl(id: bigint) {
    return this.leases.get(id) ?? 0;
  }

  async renewLease(id: bigint) {
    return await this.grantedTtl(id);
  }

  async revokeLease(id: bigint) {
    this.leases.set(id, 0);
  }

  async countKeysOfLease(id: bigint) {
    return this.rows().filter(({ lease }) => lease === id).length;
  }

  watch({ sink, signal, startRevision, range }: WatchOptions) {
    const closed = Promise.withResolvers<object>();
    let [next, isPaused] = [startRevision, false];
    const isWatched = (key: Buffer): boolean =>
      range === undefined ||
      (key.compare(range.key) >= 0 && (range.rangeEnd[0] === 0 || key.compare(range.rangeEnd) < 0));
    const send = (): void => {
      if (this.#isHeld || isPaused || !this.#watches.has(send)) return;
      const events = this.#history.filter(({ modRevision, key }) => modRevision >= next && isWatched(key));
      next = Math.max(next, this.revision + 1);
      for (const [at, { modRevision, isDeletion, key, value, lease }] of events.entries()) {
        const [row] = rowsOfHistory([[{ key: key.toString(), value, lease }]]);
        sink.row(modRevision, isDeletion, ByteSlice.of(row!.value), lease);
        // A large answer arrives in parts, which may end inside a revision.
        sink.batch(at === events.length - 1, this.revision);
      }
    };
    const cancel = (): void => {
      this.#watches.delete(send);
      closed.resolve({ kind: 'aborted' });
    };
    this.#watches.add(send);
    signal?.addEventListener('abort', cancel);
    queueMicrotask(() => {
      sink.created(this.revision, this.#clusterId, 1n);
      if (startRevision >= this.compactRevision) return send();
      this.#watches.delete(send);
      closed.resolve({ kind: 'canceled', compactRevision: this.compactRevision });
    });
    return {
      closed: closed.promise,
      cancel,
      pause: () => void (isPaused = true),
      resume: () => {
        isPaused = false;
        send();
      },
      requestProgress: () => {
        send();
        if (next > this.revision) sink.progress(this.revision);
      },
    };
  }

  get #clusterId(): bigint {
    return this.#options.clusterId ?? 0xcdf8n;
  }
}
