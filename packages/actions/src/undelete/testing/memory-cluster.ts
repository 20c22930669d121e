import type { KeyRange, Moment } from '@etcd-ops/core';
import { liveCluster, type EtcdKeys } from '@etcd-ops/etcd-client';
import { MemoryKeys, type MemoryEtcd } from '@etcd-ops/etcd-client/testing';
import type { HistorySegment, HistoryRow } from '@etcd-ops/undo/deletions';
import type { TargetStore } from '@etcd-ops/undo/undelete';
import { TargetCluster } from '../target-cluster.ts';

const NO_ACCESS = { endpoints: [] };

/** Lets undelete and rollback reach a `MemoryEtcd` as they reach a real one. */
export class MemoryCluster extends TargetCluster {
  override readonly keys: EtcdKeys;
  override readonly store: TargetStore;
  readonly #etcd: MemoryEtcd;

  constructor(etcd: MemoryEtcd, afterWrite: () => void) {
    super(NO_ACCESS);
    this.#etcd = etcd;
    this.keys = new MemoryKeys(etcd, { onWritten: afterWrite });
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
