import { createHash } from 'node:crypto';

export interface S3Object {
  body: Buffer;
  /** Includes the quotes. */
  etag: string;
  modifiedAtMs: number;
  lock?: { retainUntilMs: number; mode: 'GOVERNANCE' | 'COMPLIANCE'; legalHold: boolean };
  encryption?: string;
  customerKey?: string | undefined;
}

export interface S3Upload {
  uploadId: string;
  key: string;
  startedAtMs: number;
  encryption?: string | undefined;
  customerKey?: string | undefined;
  parts: Map<number, { body: Buffer; etag: string; checksums: Record<string, string>; modifiedAtMs: number }>;
}

export interface S3LifecycleRule {
  id: string;
  prefix: string;
  expireAfterDays?: number;
  abortUploadsAfterDays?: number;
}

/** A bucket in memory, which tests may read and change at any time. */
export class S3Bucket {
  readonly name: string;
  versioning: 'Enabled' | 'Suspended' | undefined;
  /** Default retention period of every object, counted from its upload. */
  defaultLock: { days: number; mode: 'GOVERNANCE' | 'COMPLIANCE' } | undefined;
  lifecycle: S3LifecycleRule[] = [];
  readonly uploads = new Map<string, S3Upload>();
  readonly #objects = new Map<string, S3Object>();
  #sortedKeys: string[] | undefined;

  constructor(name: string) {
    this.name = name;
  }

  object(key: string): S3Object | undefined {
    return this.#objects.get(key);
  }

  /** Returns the keys in byte order. */
  keys(): readonly string[] {
    this.#sortedKeys ??= [...this.#objects.keys()].sort((left, right) =>
      Buffer.compare(Buffer.from(left), Buffer.from(right)),
    );
    return this.#sortedKeys;
  }

  write(key: string, object: Omit<S3Object, 'etag'> & { etag?: string }): S3Object {
    if (!this.#objects.has(key)) this.#sortedKeys &&= inserted(this.#sortedKeys, key);
    const { defaultLock } = this;
    const written: S3Object = {
      ...object,
      etag: object.etag ?? `"${createHash('md5').update(object.body).digest('hex')}"`,
      ...(defaultLock === undefined
        ? {}
        : {
            lock: {
              retainUntilMs: object.modifiedAtMs + defaultLock.days * 86_400_000,
              mode: defaultLock.mode,
              legalHold: false,
            },
          }),
    };
    this.#objects.set(key, written);
    return written;
  }

  remove(key: string): void {
    if (this.#objects.delete(key)) this.#sortedKeys = undefined;
  }
}

/**
 * Inserts a key into a sorted list. A fleet lists the bucket after each write, and sorting thousands of keys each time would be too slow.
 */
function inserted(sorted: string[], key: string): string[] {
  const bytes = Buffer.from(key);
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (Buffer.compare(Buffer.from(sorted[middle]!), bytes) < 0) low = middle + 1;
    else high = middle;
  }
  return sorted.toSpliced(low, 0, key);
}
