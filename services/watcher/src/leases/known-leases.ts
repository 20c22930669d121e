export interface KnownLease {
  /** The recorded TTL, or -1 until etcd has answered. */
  grantedTtlSeconds: number;
  /** How many listings of all leases the tracker had made when it last requested this TTL. After a further one, a recheck is due. */
  epoch: number;
  /**
   * How many key deletions the watch had delivered when this TTL was last requested. Any later deletion may have been the lease's end,
   * after which a client can grant the same id with another TTL.
   */
  deletions: number;
  /** Answers in a row that repeated the recorded TTL. */
  confirmations: number;
}

/**
 * A bounded cache of the leases whose TTLs were requested from etcd. It has two generations: the older one is dropped as a whole, and
 * leases that are seen again move to the younger one.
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
