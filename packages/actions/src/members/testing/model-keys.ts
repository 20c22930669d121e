import { EtcdOpsError } from '@etcd-ops/core';
import { EtcdKeys, EtcdMember } from '@etcd-ops/etcd-client';
import { vi } from 'vitest';
import type { ModelEtcd } from './model-etcd.ts';

/** Lets clients read and write the keys of a `ModelEtcd` until it is disposed of. Values are not kept. */
export class ModelKeys implements Disposable {
  /** `put` or `delete` for each write. */
  readonly writes: string[] = [];
  trouble: 'refuses writes' | 'loses writes' | undefined;
  readonly #keys = new Set<string>();
  readonly #undo = new DisposableStack();

  constructor(etcd: ModelEtcd) {
    const header = async () => ({ clusterId: etcd.clusterId, memberId: 1n, revision: etcd.revision, raftTerm: 1n });
    const read: EtcdKeys['read'] = async (keys) =>
      keys
        .map((key) => Buffer.from(key))
        .filter((key) => this.#keys.has(key.toString()))
        .map((key) => ({ key, value: Buffer.alloc(0), createRevision: 1, modRevision: 1, version: 1, lease: 0n }));
    const write: EtcdKeys['write'] = async (_, writes) => {
      if (this.trouble === 'refuses writes') throw new EtcdOpsError('ETCD_FAILED', { message: 'An alarm is raised' });
      for (const { key, value } of writes) {
        this.writes.push(value === undefined ? 'delete' : 'put');
        if (value === undefined) this.#keys.delete(Buffer.from(key).toString());
        else if (this.trouble !== 'loses writes') this.#keys.add(Buffer.from(key).toString());
      }
      return { outcome: 'done', revision: ++etcd.revision };
    };
    this.#undo.use(vi.spyOn(EtcdMember.prototype, 'linearizableRead').mockImplementation(header));
    this.#undo.use(vi.spyOn(EtcdKeys.prototype, 'read').mockImplementation(read));
    this.#undo.use(vi.spyOn(EtcdKeys.prototype, 'write').mockImplementation(write));
  }

  [Symbol.dispose](): void {
    this.#undo.dispose();
  }
}
