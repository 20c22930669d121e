import { encodeKeyValue, EtcdOpsError, type KeyValue } from '@etcd-ops/core';
import type { KeyWrite } from '../wire/key-requests.ts';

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
  /** It is undefined for a tombstone. */
  put: Pair | undefined;
}

/** The revisions and leases of an etcd in memory. Keys must be valid UTF-8. Its writes check nothing, unlike those of `MemoryKeys`. */
export class KeyHistory {
  readonly rows: Row[] = [];
  /** The granted TTL of each lease that exists. */
  readonly leases = new Map<bigint, number>();
  /** Each is called after every new revision. */
  readonly listeners = new Set<() => void>();
  clusterId = 1n;
  /** Clients can neither read nor watch below it. The rows stay, so that tests can compare with them. */
  compactRevision = 1;
  readonly #rowsByKey = new Map<string, Row[]>();
  #lastLease = 1_000n;

  get revision(): number {
    return this.rows.at(-1)?.revision ?? 1;
  }

  /** The revision 0 is the newest, here and in the other reads. */
  get(key: string, revision = 0): Pair | undefined {
    return this.#rowsByKey.get(key)?.findLast((row) => revision === 0 || row.revision <= revision)?.put;
  }

  /** Returns the keys in their order, even at a compacted revision. */
  pairs(revision = 0, prefix = ''): Pair[] {
    return [...this.#rowsByKey.keys()]
      .filter((key) => key.startsWith(prefix))
      .flatMap((key) => this.get(key, revision) ?? [])
      .sort((left, right) => left.key.compare(right.key));
  }

  /** Returns the keys below a prefix as a client gets them. */
  below(prefix: string, revision = 0): Pair[] {
    this.requireUncompacted(revision);
    return this.pairs(revision, prefix);
  }

  /** Returns the present values below a prefix by their keys. */
  values(prefix: string): Record<string, string> {
    return Object.fromEntries(this.below(prefix).map(({ key, value }) => [String(key), String(value)]));
  }

  requireUncompacted(revision: number): void {
    if (revision !== 0 && revision < this.compactRevision) {
      throw new EtcdOpsError('ETCD_COMPACTED', { message: `Revision ${revision} is compacted` });
    }
  }

  /** Makes the writes in one revision, and returns it. As in etcd, deleting a missing key writes nothing. */
  write(...writes: Write[]): number {
    const revision = this.revision + 1;
    for (const { key, value, lease = 0n } of writes) {
      const before = this.get(key);
      if (value === undefined && before === undefined) continue;
      const { createRevision = revision, version = 0 } = before ?? {};
      const facts = { key: Buffer.from(key), createRevision, modRevision: revision, version: version + 1, lease };
      const row = { revision, key, put: value === undefined ? undefined : { ...facts, value: Buffer.from(value) } };
      this.rows.push(row);
      if (!this.#rowsByKey.has(key)) this.#rowsByKey.set(key, []);
      this.#rowsByKey.get(key)!.push(row);
    }
    if (this.revision < revision) return this.revision;
    for (const listener of this.listeners) listener();
    return revision;
  }

  /** Calls `write` with values by their keys. */
  set(values: Readonly<Record<string, string | undefined>>): number {
    return this.write(...Object.entries(values).map(([key, value]) => ({ key, value })));
  }

  /** Calls `write` with the writes of a client. */
  commit(writes: readonly KeyWrite[]): number {
    return this.write(...writes.map(({ key, value, lease }) => ({ key: Buffer.from(key).toString(), value, lease })));
  }

  grantLease(ttlSeconds: number, id = ++this.#lastLease): bigint {
    this.leases.set(id, ttlSeconds);
    return id;
  }

  /** Ends leases, by default all. The keys of each are deleted in one revision. */
  expireLeases(ids = [...this.leases.keys()]): void {
    for (const id of ids) {
      this.leases.delete(id);
      this.commit(this.pairs().flatMap(({ key, lease }) => (lease === id ? { key, value: undefined, lease } : [])));
    }
  }
}

/** Returns the bytes that etcd stores for a row. A tombstone has only its key. */
export function encodeRow({ key, put }: Row): Buffer {
  const empty = { createRevision: 0, modRevision: 0, version: 0, value: Buffer.of(), lease: 0n };
  return encodeKeyValue(put ?? { ...empty, key: Buffer.from(key) });
}
