import { KeyHash, KeyTable } from '../../formats/mvcc/key-table.ts';
import { lastAtOrBelow, mergeSpans, spanOf, type KeySpan } from '../../formats/mvcc/key-span.ts';
import type { RaftRequest, RequestOp } from './raft-request.ts';

/** Collects the keys that the requests of a raft log refer to, so that a replay loads only those keys from the database, in one pass. */
export class WantedKeys {
  /** The keys that a request may create. They must be tracked even if they do not exist in the database yet. */
  readonly written = new Set<string>();
  /** Leases whose keys are needed: revoking a lease deletes its keys. */
  readonly leases = new Set<bigint>();
  readonly #singleKeys = new KeyTable();
  readonly #hash = new KeyHash();
  readonly #spans: KeySpan[] = [];
  #merged: KeySpan[] | undefined;

  /**
   * Adds the keys of a request. Set `withLeases` if authentication is enabled, because a user may then use a lease only with permission for
   * all keys that are attached to it.
   */
  add(request: RaftRequest | RequestOp, withLeases: boolean): void {
    switch (request.kind) {
      case 'put':
        this.written.add(request.key);
        this.#want(request.key, '');
        if (withLeases && request.lease !== 0n) this.leases.add(request.lease);
        return;
      case 'delete':
        return this.#want(request.key, request.rangeEnd);
      case 'txn':
        for (const { key, rangeEnd } of request.compares) this.#want(key, rangeEnd);
        for (const op of [...request.success, ...request.failure]) this.add(op, withLeases);
        return;
      case 'revoke':
        this.leases.add(request.lease);
        return;
      default:
    }
  }

  get hasSpans(): boolean {
    return this.#spans.length > 0;
  }

  /** Returns whether the key with this hash was added as a single key, by a request or by `remember`. Key ranges are not considered. */
  hasPoint(hash: KeyHash): boolean {
    return this.#singleKeys.find(hash) !== -1;
  }

  /** Adds a key that no request names, but that is needed because it is attached to one of the wanted leases. */
  remember(hash: KeyHash): void {
    // The table is used as a set, so the value does not matter.
    if (this.#singleKeys.find(hash) === -1) this.#singleKeys.insert(hash, 0);
  }

  inSpan(key: string): boolean {
    this.#merged ??= mergeSpans(this.#spans);
    const span = this.#merged[lastAtOrBelow(this.#merged, key)];
    return span !== undefined && (span.to === undefined || key < span.to);
  }

  #want(key: string, rangeEnd: string): void {
    if (rangeEnd !== '') {
      this.#spans.push(spanOf(key, rangeEnd));
      return;
    }
    const bytes = Buffer.from(key, 'latin1');
    this.#hash.update(bytes, 0, bytes.length);
    this.remember(this.#hash);
  }
}
