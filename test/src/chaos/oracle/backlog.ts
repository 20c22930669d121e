import type { S3Bucket } from '../../fixture/index.ts';

const POLL_MS = 1_000;
/** The names of a full snapshot's manifest and of a delta have their last revision (docs/internals/FORMAT.md). */
const FULL = /\/full\/(\d+)-.*\.json$/;
const DELTA = /\/delta\/\d+-(\d+)-/;

/** Knows for how long a cluster's changes have been missing from its bucket. It asks only etcd and the bucket. */
export class Backlog implements Disposable {
  readonly cluster: string;
  readonly #bucket: S3Bucket['bucket'];
  readonly #seen: { revision: number; atMs: number }[] = [];
  readonly #timer: NodeJS.Timeout;

  constructor(cluster: string, bucket: S3Bucket['bucket'], readRevision: () => Promise<number>) {
    this.cluster = cluster;
    this.#bucket = bucket;
    const note = (revision: number): void => void this.#seen.push({ revision, atMs: Date.now() });
    // The drills stop etcd, which then has no new changes either.
    this.#timer = setInterval(() => void readRevision().then(note, () => undefined), POLL_MS);
  }

  get hasFull(): boolean {
    return this.#keys().some((key) => FULL.test(key));
  }

  /** The age of the oldest change that is not stored, or 0 if there is none. */
  get ageMs(): number {
    const stored = Math.max(0, ...this.#keys().map((key) => Number((FULL.exec(key) ?? DELTA.exec(key))?.[1] ?? 0)));
    const oldest = this.#seen.find(({ revision }) => revision > stored);
    return oldest === undefined ? 0 : Date.now() - oldest.atMs;
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }

  #keys(): string[] {
    return this.#bucket.keys().filter((key) => key.startsWith(`${this.cluster}/`));
  }
}
