import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { EtcdOpsError } from '../../base/errors.ts';
import type { BucketFacts, LockExtension, ObjectLock, ObjectStore, VersionChoice } from '../common/object-store.ts';
import type { VersionCursor } from '../common/version-page.ts';
import type { RemoteBucket, RemoteObject, RemoteRange, RemoteRead, RemoteVersion } from '../remote/remote-bucket.ts';
import { RemoteStore } from '../remote/remote-store.ts';

interface Kept extends RemoteVersion {
  body: Buffer;
  lock?: ObjectLock;
}

const unused = (): never => {
  throw new Error('Objects of these tests are small');
};

/** A versioned bucket in memory with a clock that the test sets. It records deletions in any of the providers' three ways. */
export class MemoryVersions implements RemoteBucket {
  readonly description = 'a bucket in memory';
  readonly limits = { partBytesMin: 1024, partBytesMax: 1024 ** 3, partsMax: 10, deleteKeysMax: 1000 };
  readonly conditionalPut = true;
  readonly store: ObjectStore;
  nowMs: number;
  facts: BucketFacts = { versioning: 'on', unreadable: [] };
  /** As with a key service: equal contents have different tags. */
  hasRandomTags = false;
  pageVersions = Infinity;
  readonly #deletions: 'marker' | 'time' | 'unrecorded';
  readonly #kept: Kept[] = [];
  #written = 0;

  constructor(deletions: 'marker' | 'time' | 'unrecorded', nowMs: number) {
    this.#deletions = deletions;
    this.nowMs = nowMs;
    this.store = new RemoteStore(this, { prefix: '', partBytes: 1024 ** 2, partsInFlightMax: 1 });
  }

  /** Removes old versions for good, as a lifecycle rule does. */
  expire(isMeant: (key: string) => boolean): void {
    const left = this.#kept.filter(({ key, isCurrent }) => isCurrent || !isMeant(key));
    this.#kept.splice(0, Infinity, ...left);
  }

  async put(key: string, bytes: Uint8Array, { ifAbsent }: { ifAbsent?: boolean }): Promise<'created' | 'exists'> {
    if (ifAbsent === true && this.#find(key) !== undefined) return 'exists';
    const body = Buffer.from(bytes);
    const contentTag = this.hasRandomTags ? String(this.#written) : createHash('md5').update(body).digest('hex');
    const { defaultDays, defaultMode: mode = 'compliance' } = this.facts.objectLock ?? {};
    const retainUntilMs = this.nowMs + (defaultDays ?? 0) * 86_400_000;
    const lock = defaultDays === undefined ? {} : { lock: { retainUntilMs, mode, legalHold: false } };
    this.#end(key);
    this.#add({ key, body, contentTag, isDeleteMarker: false, ...lock });
    return 'created';
  }

  async deleteBatch(keys: readonly string[]): Promise<[]> {
    for (const key of keys.filter((one) => this.#find(one) !== undefined)) {
      this.#end(key);
      if (this.#deletions === 'marker') this.#add({ key, body: Buffer.alloc(0), isDeleteMarker: true });
    }
    return [];
  }

  async read(key: string, range: RemoteRange, version: VersionChoice): Promise<RemoteRead> {
    const { body } = this.#existing(key, version);
    const start = 'last' in range ? Math.max(0, body.length - range.last) : Math.min(range.from, body.length);
    const end = 'last' in range ? body.length : Math.min(range.to ?? Infinity, body.length);
    const object = (await this.stat(key, version))!;
    return { object, start, end, body: Readable.from([body.subarray(start, end)]), discard: () => {} };
  }

  async stat(key: string, version: VersionChoice): Promise<RemoteObject | undefined> {
    const found = this.#find(key, version);
    return found && { key, bytes: found.bytes, modifiedAtMs: found.createdAtMs, etag: found.versionId };
  }

  async listPage(prefix: string, { after = '' }: { after?: string | undefined }): ReturnType<RemoteBucket['listPage']> {
    const objects = this.#kept
      .filter(({ key }) => key.startsWith(prefix))
      .filter(({ key, isCurrent, isDeleteMarker }) => isCurrent && !isDeleteMarker && key > after)
      .map(({ key, bytes, createdAtMs }) => ({ key, bytes, modifiedAtMs: createdAtMs }));
    return { objects: objects.toSorted((left, right) => (left.key < right.key ? -1 : 1)) };
  }

  async listVersionsPage(
    prefix: string,
    { after = '', next = '0' }: VersionCursor,
  ): Promise<{ versions: RemoteVersion[]; next?: string }> {
    const found = this.#kept
      .filter(({ key }) => key.startsWith(prefix) && key > after)
      .toReversed()
      .toSorted((left, right) => Number(left.key > right.key) - Number(left.key < right.key));
    const end = Number(next) + this.pageVersions;
    const versions = found.slice(Number(next), end).map((version) => ({ ...version }));
    return end < found.length ? { versions, next: String(end) } : { versions };
  }

  async objectLock(key: string, version: VersionChoice): Promise<ObjectLock | undefined> {
    return this.#find(key, version)?.lock;
  }

  async extendLock(key: string, lock: LockExtension, version: VersionChoice): Promise<void> {
    const found = this.#existing(key, version);
    if (lock.retainUntilMs < (found.lock?.retainUntilMs ?? 0)) {
      throw new EtcdOpsError('STORE_DENIED', { message: `The lock of ${key} cannot be shortened` });
    }
    found.lock = { ...lock, legalHold: false };
  }

  async bucketFacts(): Promise<BucketFacts> {
    return this.facts;
  }

  async listUploads(): Promise<{ uploads: [] }> {
    return { uploads: [] };
  }

  readonly startUpload = unused;
  readonly uploadPart = unused;
  readonly completeUpload = unused;
  readonly abortUpload = unused;
  readonly listPartTimes = unused;

  close(): void {}

  #add(version: Omit<Kept, 'versionId' | 'createdAtMs' | 'isCurrent' | 'bytes'>): void {
    const versionId = String(++this.#written);
    this.#kept.push({ ...version, versionId, createdAtMs: this.nowMs, isCurrent: true, bytes: version.body.length });
  }

  #end(key: string): void {
    const last = this.#kept.findLast((kept) => kept.key === key && kept.isCurrent);
    if (last === undefined) return;
    last.isCurrent = false;
    if (this.#deletions === 'time') last.endedAtMs = this.nowMs;
  }

  #find(key: string, { versionId }: VersionChoice = {}): Kept | undefined {
    const isMeant = (kept: Kept): boolean => (versionId === undefined ? kept.isCurrent : kept.versionId === versionId);
    return this.#kept.find((kept) => kept.key === key && !kept.isDeleteMarker && isMeant(kept));
  }

  #existing(key: string, version: VersionChoice): Kept {
    const found = this.#find(key, version);
    if (found === undefined) throw new EtcdOpsError('STORE_NOT_FOUND', { message: `${key} does not exist` });
    return found;
  }
}
