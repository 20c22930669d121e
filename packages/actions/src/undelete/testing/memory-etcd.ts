import { EtcdOpsError, type KeyRange, type KeyValue, type Moment } from '@etcd-ops/core';
import type { Operation } from '@etcd-ops/core/testing';

export type Pair = KeyValue & { key: Buffer; value: Buffer };
export interface Write {
  key: string;
  /** Undefined deletes the key. */
  value: string | Uint8Array | undefined;
  lease?: bigint;
}
interface Row {
  revision: number;
  key: string;
  /** Undefined for a deletion. */
  put: Pair | undefined;
}

/** The keys of an etcd, with their history and their leases. */
export class MemoryEtcd {
  readonly rows: Row[] = [];
  /** The same history in the form from which backups are made. */
  readonly operations: Operation[][] = [];
  /** The TTL of each lease that exists. */
  readonly leases = new Map<bigint, number>();
  clusterId = 1n;
  compactRevision = 1;
  readonly #now = new Map<string, Pair>();

  get revision(): number {
    return this.operations.length + 1;
  }

  get(key: string): Pair | undefined {
    return this.#now.get(key);
  }

  /** Makes the writes in one revision, and returns it. */
  write(...wanted: Write[]): number {
    const writes = wanted.filter(({ key, value }) => value !== undefined || this.#now.has(key));
    if (writes.length === 0) return this.revision;
    const [revision, operations]: [number, Operation[]] = [this.revision + 1, []];
    for (const { key, value, lease = 0n } of writes) {
      const { createRevision = revision, version = 0 } = this.#now.get(key) ?? {};
      const facts = { key: Buffer.from(key), createRevision, modRevision: revision, version: version + 1, lease };
      const put = value === undefined ? undefined : { ...facts, value: Buffer.from(value) };
      if (put === undefined) this.#now.delete(key);
      else this.#now.set(key, put);
      this.rows.push({ revision, key, put });
      operations.push(put === undefined ? { key, deleted: true } : { key, value: put.value, lease });
    }
    this.operations.push(operations);
    return revision;
  }

  /** Writes values by their keys in one revision, and returns it. */
  set(values: Readonly<Record<string, string | undefined>>): number {
    return this.write(...Object.entries(values).map(([key, value]) => ({ key, value })));
  }

  /** Returns the present values below a prefix by their keys. */
  values(prefix: string): Record<string, string> {
    return Object.fromEntries(this.below(prefix).map(({ key, value }) => [String(key), String(value)]));
  }

  /** Returns the keys below a prefix in their order, as a client gets them. The revision 0 is now. */
  below(prefix: string, revision = 0): Pair[] {
    if (revision !== 0 && revision < this.compactRevision) {
      throw new EtcdOpsError('ETCD_COMPACTED', { message: `Revision ${revision} is compacted` });
    }
    return this.#pairsAt(revision || this.revision, prefix);
  }

  /** Returns a revision as the backups have it, which no compaction of the cluster changes. */
  moment(revision: number, timeline = 1): Moment {
    const pairs = this.#pairsAt(revision, '');
    const within = ({ from, to }: KeyRange = {}): Pair[] =>
      pairs.filter(({ key }) => (!from || key.compare(from) >= 0) && (!to || key.compare(to) < 0));
    const rows = this.rows.filter((row) => row.revision <= revision).toReversed();
    return {
      facts: { source: 'memory', timeline, revision, compactRevision: 1, leasesUnknown: [], warnings: [] },
      get: async (wanted) => pairs.find(({ key }) => key.equals(wanted)),
      async *keys(range) {
        for (const { key, modRevision } of within(range)) yield { key, modRevision, storedBytes: 0 };
      },
      async *range(range) {
        yield* within(range);
      },
      async *versions(key) {
        for (const row of rows) if (Buffer.from(row.key).equals(key)) yield { ...row, sub: 0 };
      },
      leaseTtlSeconds: (lease) => this.leases.get(lease),
      at: (other) => this.moment(other, timeline),
      [Symbol.asyncDispose]: () => Promise.resolve(),
    };
  }

  #pairsAt(revision: number, prefix: string): Pair[] {
    const rows = this.rows.filter((row) => row.revision <= revision && row.key.startsWith(prefix));
    const newest = [...new Map(rows.map(({ key, put }) => [key, put])).values()];
    return newest.filter((put) => put !== undefined).sort((left, right) => left.key.compare(right.key));
  }
}
