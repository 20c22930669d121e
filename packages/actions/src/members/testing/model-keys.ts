import { EtcdOpsError } from '@etcd-ops/core';
import { EtcdKeys, EtcdMember } from '@etcd-ops/etcd-client';
import { MemoryEtcd } from '@etcd-ops/etcd-client/testing';
import { vi } from 'vitest';
import type { ModelEtcd } from './model-etcd.ts';

/** Lets clients read and write the keys of a `ModelEtcd` until it is disposed of. */
export class ModelKeys implements Disposable {
  /** `put` or `delete` for each write. */
  readonly writes: string[] = [];
  trouble: 'refuses writes' | 'loses writes' | undefined;
  readonly #undo = new DisposableStack();

  constructor(etcd: ModelEtcd) {
    const header = async () => ({ clusterId: etcd.clusterId, memberId: 1n, revision: etcd.revision, raftTerm: 1n });
    const { keys } = new MemoryEtcd();
    const write: EtcdKeys['write'] = async (guards, writes) => {
      if (this.trouble === 'refuses writes') throw new EtcdOpsError('ETCD_FAILED', { message: 'An alarm is raised' });
      this.writes.push(...writes.map(({ value }) => (value === undefined ? 'delete' : 'put')));
      const { outcome } = await keys.write(guards, this.trouble === 'loses writes' ? [] : writes);
      return { outcome, revision: ++etcd.revision };
    };
    this.#undo.use(vi.spyOn(EtcdMember.prototype, 'linearizableRead').mockImplementation(header));
    this.#undo.use(vi.spyOn(EtcdKeys.prototype, 'read').mockImplementation((wanted) => keys.read(wanted)));
    this.#undo.use(vi.spyOn(EtcdKeys.prototype, 'write').mockImplementation(write));
  }

  [Symbol.dispose](): void {
    this.#undo.dispose();
  }
}
