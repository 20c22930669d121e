import { EtcdOpsError, readRetentionRecords, type Inventory, type Moment, type PinRecord } from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import type { MemoryEtcd } from '@etcd-ops/etcd-client/testing';
import type { BackupRepository } from '../../reads/index.ts';
import type { UndeleteBackups } from '../undelete-backups.ts';

/** The backups of a `MemoryEtcd`. Deletions are searched and pins are stored in a real repository, but no state is restored from it. */
export class MemoryBackups implements UndeleteBackups {
  readonly directory: string;
  isFile = false;
  readonly #etcd: MemoryEtcd;
  readonly #repository: TestRepository;
  #listed: Promise<Inventory> | undefined;
  readonly #ends: { revision: number; ms: number }[] = [];

  /** @param directory It must not exist yet, and a file is written beside it. */
  constructor(etcd: MemoryEtcd, directory: string) {
    this.directory = directory;
    this.#etcd = etcd;
    this.#repository = new TestRepository(directory);
    // The product lists the backups many times in each run, which would take most of the time of a test.
    const { store } = this.#repository;
    const [put, remove] = [store.put.bind(store), store.delete.bind(store)];
    const forget = (): void => void (this.#listed = undefined);
    store.put = (...words) => put(...words).finally(forget);
    store.delete = (...words) => remove(...words).finally(forget);
  }

  get newest(): number {
    return this.#ends.at(-1)?.revision ?? 0;
  }

  /** Stores a full snapshot on the first call, and a delta on later calls. Returns the revision. */
  async catchUp(): Promise<number> {
    const { revision, operations } = this.#etcd;
    if (revision === this.newest) return revision;
    const rows = rowsOfHistory(operations).filter(({ main }) => main > this.newest);
    if (this.newest > 0) await this.#repository.addDelta(rows, { lastObservedMs: Date.now() });
    else {
      writeModelStore(`${this.directory}.db`, rows, { pageSize: 4_096 });
      await this.#repository.addFull(`${this.directory}.db`, { createdAtMs: Date.now() });
    }
    this.#ends.push({ revision, ms: Date.now() });
    return revision;
  }

  async open({ revision, time }: Parameters<UndeleteBackups['open']>[0]): Promise<Moment> {
    const ends = this.#ends.filter(({ ms }) => time === undefined || ms <= Date.parse(time));
    const wanted = revision ?? ends.at(-1)?.revision ?? Infinity;
    if (wanted <= this.newest) return this.#etcd.moment(wanted);
    throw new EtcdOpsError('REVISION_NOT_RESTORABLE', { message: `No backup has the revision ${wanted}` });
  }

  async repository(): Promise<BackupRepository> {
    return {
      store: this.#repository.store,
      inventory: await (this.#listed ??= this.#repository.inventory()),
      identities: undefined,
    };
  }

  async pins(): Promise<PinRecord[]> {
    return (await readRetentionRecords(this.#repository.store, 'test')).pins.map(({ record }) => record);
  }
}
