export interface KnownLease {
  /** The recorded TTL, or -1 until etcd has answered. */
  grantedTtlSeconds: number;
  /**
   * The tracker periodically lists all leases, and numbers these listings. This field is the number that was current when this lease's TTL
   * was last requested. After the next listing, the TTL is due for a recheck.
   */
  epoch: number;
  /**
   * The tracker counts the key deletions that the watch delivers. This field is that count at the most recent request for this lease's TTL.
   * A later deletion may mean that the lease has ended. A client can then grant the same id with a different TTL.
   */
  deletions: number;
  /** The number of consecutive responses that confirmed the recorded TTL. */
  confirmations: number;
}

/**
 * A bounded cache of the leases whose TTLs were requested from etcd. The cache has two generations. Leases that are seen again move to the
 * younger generation, and the older generation is evicted as a whole.
 */
export class KnownLeases {
  readonly #generationMax: number;
  #young = new Map<bigint, KnownLease>();
  #old = new Map<bigint, KnownLease>();

  constructor(max: number) {
    this.#generationMax = Math.max(1, Math.floor(max / 2));
  }

  get size(): number {
    return this.#young.size + this.#old.size;
  }

  get(id: bigint): KnownLease | undefined {
    const young = this.#young.get(id);
    if (young !== undefined) return young;
    const old = this.#old.get(id);
    if (old === undefined) return undefined;
    this.#old.delete(id);
    this.set(id, old);
    return old;
  }

  set(id: bigint, lease: KnownLease): void {
    if (this.#young.size >= this.#generationMax && !this.#young.has(id)) {
      this.#old = this.#young;
      this.#young = new Map();
    }
    this.#young.set(id, lease);
  }

  delete(id: bigint): void {
    this.#young.delete(id);
    this.#old.delete(id);
  }

  ids(): bigint[] {
    return [...this.#old.keys(), ...this.#young.keys()];
  }
}
