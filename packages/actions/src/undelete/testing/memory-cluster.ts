import type { KeyRange, Moment } from '@etcd-ops/core';
import { EtcdKeys, liveCluster, type FoundKey, type GuardedPut, type GuardedPutOutcome } from '@etcd-ops/etcd-client';
import type { HistorySegment, HistoryRow } from '@etcd-ops/undo/deletions';
import type { TargetStore } from '@etcd-ops/undo/undelete';
import { TargetCluster } from '../target-cluster.ts';
import type { MemoryEtcd } from './memory-etcd.ts';

const NO_ACCESS = { endpoints: [] };
const textOf = (key: Uint8Array): string => Buffer.from(key).toString();

/** Lets undelete and rollback reach a `MemoryEtcd` as they reach a real one. */
export class MemoryCluster extends TargetCluster {
  override readonly keys: EtcdKeys;
  override readonly store: TargetStore;
  readonly #etcd: MemoryEtcd;

  constructor(etcd: MemoryEtcd, afterWrite: () => void) {
    super(NO_ACCESS);
    this.#etcd = etcd;
    this.keys = new MemoryKeys(etcd, afterWrite);
    this.store = liveCluster(this.keys);
  }

  override async moment(revision: number, timeline: number): Promise<Moment> {
    return this.#etcd.moment(revision, timeline);
  }

  override async history(after: number, to: number, range: KeyRange): Promise<HistorySegment | undefined> {
    if (after < this.#etcd.compactRevision) return undefined;
    const isInRange = (key: Buffer): boolean =>
      (!range.from || key.compare(range.from) >= 0) && (!range.to || key.compare(range.to) < 0);
    const rows = this.#etcd.rows
      .filter(({ revision, key }) => revision <= to && isInRange(Buffer.from(key)))
      .map(({ revision, key, put }): HistoryRow => ({ revision, key, isTombstone: !put, put: () => put! }));
    return {
      after,
      to,
      changes: async (_range, visit) => rows.filter(({ revision }) => revision > after).forEach((row) => visit(row)),
      lives: async (_range, _keys, visit) => rows.forEach((row) => visit(row)),
    };
  }
}

class MemoryKeys extends EtcdKeys {
  readonly #etcd: MemoryEtcd;
  readonly #afterWrite: () => void;
  #nextLease = 1_000n;

  constructor(etcd: MemoryEtcd, afterWrite: () => void) {
    super(NO_ACCESS);
    this.#etcd = etcd;
    this.#afterWrite = afterWrite;
  }

  override async *readPages(keys: readonly Uint8Array[], revision = 0): AsyncGenerator<FoundKey[], void, undefined> {
    yield keys.flatMap((wanted) => this.#etcd.below(textOf(wanted), revision).filter(({ key }) => key.equals(wanted)));
  }

  override async readTogether(keys: readonly Uint8Array[]): ReturnType<EtcdKeys['readTogether']> {
    return { clusterId: this.#etcd.clusterId, revision: this.#etcd.revision, found: await this.read(keys) };
  }

  override async *scan(
    prefix: Uint8Array,
    { keysOnly = false, revision = 0 } = {},
  ): AsyncGenerator<FoundKey[], void, undefined> {
    for (const pair of this.#etcd.below(textOf(prefix), revision)) {
      yield [keysOnly ? { ...pair, value: Buffer.of() } : pair];
    }
  }

  override async putAll(puts: readonly GuardedPut[]): Promise<GuardedPutOutcome> {
    const etcd = this.#etcd;
    const writes = puts.map((put) => ({ ...put, key: textOf(put.key) }));
    if (writes.some(({ key, expectedModRevision }) => (etcd.get(key)?.modRevision ?? 0) !== expectedModRevision)) {
      return 'conflict';
    }
    if (writes.some(({ lease }) => lease !== 0n && !etcd.leases.has(lease))) return 'no-lease';
    etcd.write(...writes);
    this.#afterWrite();
    return 'done';
  }

  override async grantLease(ttlSeconds: number): Promise<bigint> {
    this.#etcd.leases.set(++this.#nextLease, ttlSeconds);
    return this.#nextLease;
  }

  override async grantedTtl(lease: bigint): Promise<number> {
    return this.#etcd.leases.get(lease) ?? 0;
  }
}
