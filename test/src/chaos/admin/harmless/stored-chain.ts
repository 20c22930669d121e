/** The names of the objects have their revisions (docs/internals/FORMAT.md). */
const MANIFEST = /^[^/]+\/t\d+\/full\/(\d+)-\d+\.db.*\.json$/;
const DELTA = /^[^/]+\/t\d+\/delta\/(\d+)-(\d+)-/;

interface Bucket {
  /** Returns the keys in their order. */
  keys(): readonly string[];
  object(key: string): { body: Uint8Array } | undefined;
}

export interface Stored {
  /** The highest revision in the store, or 0 without a backup. */
  storedRevision: number;
  /** The newest full snapshot is missing or cut, or a delta after it is missing. */
  isChainBroken: boolean;
  /** The store still has a full snapshot that was cut, although a newer one may have repaired the chain. */
  hasCutFull: boolean;
}

/** Reads what a bucket holds of one cluster, without any code of the product. */
export class StoredChain {
  readonly #cluster: string;
  readonly #bucket: Bucket;
  /** The size of each full snapshot when it was first seen. */
  readonly #sizes = new Map<string, number>();

  constructor(cluster: string, bucket: Bucket) {
    this.#cluster = cluster;
    this.#bucket = bucket;
  }

  read(): Stored {
    const keys = this.#bucket.keys().filter((key) => key.startsWith(`${this.#cluster}/`));
    const hasCutFull = keys.some((key) => this.#sizes.has(key) && !this.#isIntact(key));
    const manifest = keys.findLast((key) => MANIFEST.test(key));
    if (manifest === undefined) return { storedRevision: 0, isChainBroken: this.#sizes.size > 0, hasCutFull };
    let storedRevision = Number(MANIFEST.exec(manifest)![1]);
    let isChainBroken = !this.#isIntact(manifest.replace(/\.json$/, ''));
    for (const [, first, last] of keys.map((key) => DELTA.exec(key)).filter((match) => match !== null)) {
      isChainBroken ||= Number(first) > storedRevision + 1;
      storedRevision = Math.max(storedRevision, Number(last));
    }
    return { storedRevision, isChainBroken, hasCutFull };
  }

  #isIntact(key: string): boolean {
    const size = this.#bucket.object(key)?.body.length;
    if (size === undefined) return false;
    if (!this.#sizes.has(key)) this.#sizes.set(key, size);
    return this.#sizes.get(key) === size;
  }
}
