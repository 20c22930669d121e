import type { KeyRange, Moment } from '@etcd-ops/core';
import type { Operation } from '@etcd-ops/core/testing';
import { KeyHistory, type Pair } from './key-history.ts';
import { MemoryKeys, type MemoryKeysOptions } from './memory-keys.ts';

/** The model of etcd's keys for tests without a server: a history, a client of it, and the views that backups would give. */
export class MemoryEtcd extends KeyHistory {
  readonly keys: MemoryKeys;

  constructor({ clusterId = 1n, ...options }: MemoryKeysOptions & { clusterId?: bigint } = {}) {
    super();
    this.clusterId = clusterId;
    this.keys = new MemoryKeys(this, options);
  }

  /** The history in the form from which tests make backups. */
  get operations(): Operation[][] {
    return [...Map.groupBy(this.rows, ({ revision }) => revision).values()].map((rows) =>
      rows.map(({ key, put }) =>
        put === undefined ? { key, deleted: true } : { key, value: put.value, lease: put.lease },
      ),
    );
  }

  /** Returns a revision as the backups have it, which no compaction of the cluster changes. */
  moment(revision: number, timeline = 1): Moment {
    const pairs = this.pairs(revision);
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
}
