export interface StoredVersion {
  key: string;
  body: Buffer;
  /** The creation time in microseconds since the epoch. It is unique for each version. */
  createdAtUs: number;
  /** When this version stopped being the current version. */
  endedAtMs?: number;
  lock?: { untilMs: number; isLocked: boolean };
  /** The MD5 or CRC-32C that the service keeps, in base64. */
  checksum?: string | undefined;
}

const DAY_MS = 86_400_000;

/** The objects of a bucket of Azure or Google, which both keep versions without delete markers. */
export class VersionedObjects {
  keepsVersions = false;
  /** The lock that each new version gets. */
  defaultLock: { days: number; isLocked: boolean } | undefined;
  /** Returns the string by which a key is sorted in listings. */
  sortKey = (key: string): string => key;
  readonly #versions = new Map<string, StoredVersion[]>();
  #lastUs = 0;

  /** Returns the version that was created at `createdAtUs`, or the current version if no time is given. */
  find(key: string, createdAtUs?: number): StoredVersion | undefined {
    return this.#versions
      .get(key)
      ?.find((one) => (createdAtUs === undefined ? one.endedAtMs === undefined : one.createdAtUs === createdAtUs));
  }

  isLocked(key: string, nowMs: number): boolean {
    return (this.find(key)?.lock?.untilMs ?? 0) > nowMs;
  }

  /** Returns true if a lock prevents overwriting the key. With versioning, a new version can be written on top of a locked version. */
  isIrreplaceable(key: string, nowMs: number): boolean {
    return !this.keepsVersions && this.isLocked(key, nowMs);
  }

  write(object: Pick<StoredVersion, 'key' | 'body' | 'checksum'>, nowMs: number): StoredVersion {
    this.delete(object.key, nowMs);
    this.#lastUs = Math.max(this.#lastUs + 1, nowMs * 1000);
    const lock = this.defaultLock && {
      untilMs: nowMs + this.defaultLock.days * DAY_MS,
      isLocked: this.defaultLock.isLocked,
    };
    const version = { ...object, createdAtUs: this.#lastUs, ...(lock && { lock }) };
    this.#versions.set(object.key, [...(this.#versions.get(object.key) ?? []), version]);
    return version;
  }

  delete(key: string, nowMs: number): void {
    const current = this.find(key);
    if (!this.keepsVersions) this.#versions.delete(key);
    else if (current !== undefined) current.endedAtMs = nowMs;
  }

  /** Lists one page, sorted by key and then from the oldest to the newest version. `token` is the `next` of the previous page. */
  page(query: { prefix: string; from: string; withVersions: boolean; size: number; token: string | null }): {
    versions: StoredVersion[];
    next: string | undefined;
  } {
    const [from, fromUs] = query.token === null ? [query.from, 0] : (JSON.parse(atob(query.token)) as [string, number]);
    const { sortKey } = this;
    const all = [...this.#versions.keys()]
      .filter((key) => key.startsWith(query.prefix) && sortKey(key) >= sortKey(from))
      .toSorted((left, right) => (sortKey(left) < sortKey(right) ? -1 : 1))
      .flatMap((key) => this.#versions.get(key)!)
      .filter(({ key, createdAtUs }) => key !== from || createdAtUs >= fromUs)
      .filter(({ endedAtMs }) => query.withVersions || endedAtMs === undefined);
    const following = all[query.size];
    return {
      versions: all.slice(0, query.size),
      next: following && btoa(JSON.stringify([following.key, following.createdAtUs])),
    };
  }
}

/** Returns the part of an object that a Range header requests, or undefined if the range is completely outside the object. */
export function rangeOf(
  body: Buffer,
  header: string | undefined,
): { status: number; headers: Record<string, string>; body: Buffer } | undefined {
  const [, first, last] = /^bytes=(\d*)-(\d*)$/.exec(header ?? '') ?? [];
  if (first === undefined) return { status: 200, headers: {}, body };
  const start = first === '' ? Math.max(0, body.length - Number(last)) : Number(first);
  const end = first === '' || last === '' ? body.length : Math.min(body.length, Number(last) + 1);
  if (start >= body.length) return undefined;
  const headers = { 'content-range': `bytes ${start}-${end - 1}/${body.length}` };
  return { status: 206, headers, body: body.subarray(start, end) };
}
