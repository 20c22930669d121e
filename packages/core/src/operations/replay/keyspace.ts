import { firstIndex } from '../../base/first-index.ts';
import { latin1 } from '../../base/key-text.ts';
import { Yielder } from '../../base/yielding.ts';
import type { BoltFile } from '../../formats/bolt/bolt-file.ts';
import type { LeafView } from '../../formats/bolt/page.ts';
import { KeyHash } from '../../formats/mvcc/key-table.ts';
import { scanKeyValue } from '../../formats/mvcc/key-value.ts';
import { decodeRevisionKey, encodeRevisionKey } from '../../formats/rows/revision.ts';
import { isTombstoneRow } from '../../formats/mvcc/row-key.ts';
import { hashUserKey, leaseOfRow } from '../../formats/mvcc/row-value.ts';
import { ROW_BUCKET } from '../../formats/mvcc/store-info.ts';
import type { KeySpan } from '../../formats/mvcc/key-span.ts';
import type { WantedKeys } from './wanted-keys.ts';

/** The newest state of an existing key. */
export interface LiveKey {
  createRevision: number;
  modRevision: number;
  version: number;
  lease: bigint;
  /** The value, or undefined if it has not been loaded from the file. Few requests need values. */
  value: Uint8Array | undefined;
  /** The sub-revision. Together with `modRevision`, it identifies this row in the database file. */
  sub: number;
}

/** An in-memory model of the keys that a replay of the raft log touches. It is loaded from the database, and requests then change it. */
export class Keyspace {
  readonly #file: BoltFile;
  readonly #live: Map<string, LiveKey>;
  /** Every key that exists or may be created, in order. Computed once, so that range queries are cheap. */
  readonly #order: string[];
  readonly #keysOfLease = new Map<bigint, Set<string>>();

  private constructor(file: BoltFile, live: Map<string, LiveKey>, written: ReadonlySet<string>) {
    this.#file = file;
    this.#live = live;
    this.#order = [...new Set([...live.keys(), ...written])].sort(byBytes);
    for (const [key, { lease }] of live) this.#attach(key, lease);
  }

  /** Loads the state of the wanted keys, by reading all rows in the database file once. */
  static async load(file: BoltFile, wanted: WantedKeys, signal?: AbortSignal): Promise<Keyspace> {
    const live = new Map<string, LiveKey>();
    const yielder = new Yielder({ signal });
    const hash = new KeyHash();
    for (const leaf of file.bucket(ROW_BUCKET)!.leaves()) {
      for (let entry = 0; entry < leaf.count; entry++) {
        if (isWanted(leaf, entry, hash, wanted)) applyRow(leaf, entry, live);
      }
      if (yielder.due(leaf.byteLength)) await yielder.turn();
    }
    return new Keyspace(file, live, wanted.written);
  }

  get(key: string): LiveKey | undefined {
    return this.#live.get(key);
  }

  /** Existing keys of a span, in order. */
  inSpan({ from, to }: KeySpan): string[] {
    const first = firstIndex(this.#order.length, (index) => this.#order[index]! >= from);
    const found: string[] = [];
    for (let at = first; at < this.#order.length; at++) {
      const key = this.#order[at]!;
      if (to !== undefined && key >= to) break;
      if (this.#live.has(key)) found.push(key);
    }
    return found;
  }

  /** Returns the keys of a lease in the order in which etcd deletes them. */
  keysOfLease(lease: bigint): string[] {
    return [...(this.#keysOfLease.get(lease) ?? [])].sort(byBytes);
  }

  /** Returns a key's value. If no request has set it, it is read from the key's row in the database file. */
  valueOf({ value, modRevision, sub }: LiveKey): Uint8Array {
    if (value !== undefined) return value;
    const cursor = this.#file.bucket(ROW_BUCKET)!.cursor();
    const wanted = encodeRevisionKey(modRevision, sub);
    if (!cursor.seek(wanted) || cursor.key.compare(wanted) !== 0) return new Uint8Array(0);
    return Buffer.from(scanKeyValue(cursor.value).value);
  }

  put(key: string, state: LiveKey): void {
    this.#detach(key);
    this.#live.set(key, state);
    this.#attach(key, state.lease);
  }

  delete(key: string): void {
    this.#detach(key);
    this.#live.delete(key);
  }

  #attach(key: string, lease: bigint): void {
    if (lease === 0n) return;
    const keys = this.#keysOfLease.get(lease);
    if (keys === undefined) this.#keysOfLease.set(lease, new Set([key]));
    else keys.add(key);
  }

  #detach(key: string): void {
    this.#keysOfLease.get(this.#live.get(key)?.lease ?? 0n)?.delete(key);
  }
}

function isWanted(leaf: LeafView, entry: number, hash: KeyHash, wanted: WantedKeys): boolean {
  hashUserKey(leaf, entry, hash);
  if (wanted.hasPoint(hash)) return true;
  const isOfLease =
    wanted.leases.size > 0 && !isTombstoneRow(leaf, entry) && wanted.leases.has(leaseOfRow(leaf, entry));
  // Remember the key, so that its later rows are loaded too, even if they detach it from the lease.
  if (isOfLease) wanted.remember(hash);
  return isOfLease || (wanted.hasSpans && wanted.inSpan(userKeyIn(leaf.value(entry))));
}

function applyRow(leaf: LeafView, entry: number, live: Map<string, LiveKey>): void {
  const row = scanKeyValue(leaf.value(entry));
  const key = latin1(row.key);
  if (isTombstoneRow(leaf, entry)) {
    live.delete(key);
    return;
  }
  const { createRevision, version, lease } = row;
  const { main, sub } = decodeRevisionKey(leaf.key(entry));
  live.set(key, { createRevision, modRevision: main, version, lease, value: undefined, sub });
}

function userKeyIn(value: Uint8Array): string {
  return latin1(scanKeyValue(value).key);
}

function byBytes(left: string, right: string): number {
  return left < right ? -1 : left > right ? 1 : 0;
}
