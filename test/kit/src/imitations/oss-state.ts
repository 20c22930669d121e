import { createHash, randomBytes } from 'node:crypto';
import { ossCrc64 } from './oss-crc64.ts';

/** One version of an object, or a marker that it was deleted. */
export interface OssVersion {
  versionId: string;
  body: Buffer;
  etag: string;
  crc64: string;
  type: 'Normal' | 'Multipart';
  modifiedAtMs: number;
  deleted: boolean;
  retainUntilMs?: number;
}

export interface OssUpload {
  uploadId: string;
  key: string;
  startedAtMs: number;
  parts: Map<number, { body: Buffer; etag: string; crc64: string; modifiedAtMs: number }>;
}

export interface OssLifecycleRule {
  id: string;
  prefix: string;
  /** The rule applies to objects with this tag. */
  tag?: string;
  expireAfterDays?: number;
  moveAfterDays?: number;
  abortUploadsAfterDays?: number;
}

/** A bucket in memory, which tests may read and change at any time. */
export class OssBucket {
  readonly name: string;
  /** `cn-hangzhou`. If it differs from the server's region, the server refers clients to the other endpoint. */
  region: string;
  versioning: 'Enabled' | 'Suspended' | undefined;
  /** A retention policy of the whole bucket. */
  worm: { days: number; state: 'InProgress' | 'Locked' } | undefined;
  /** Enables locks on individual objects, and gives their default duration. */
  objectWorm: { days?: number } | undefined;
  pageVersionsMax = 1000;
  lifecycle: OssLifecycleRule[] = [];
  readonly uploads = new Map<string, OssUpload>();
  /** The versions of each key, with the newest version last. */
  readonly #objects = new Map<string, OssVersion[]>();
  #sortedKeys: string[] | undefined;

  constructor(name: string, region: string) {
    this.name = name;
    this.region = region;
  }

  current(key: string): OssVersion | undefined {
    const version = this.#objects.get(key)?.at(-1);
    return version === undefined || version.deleted ? undefined : version;
  }

  versions(key: string): readonly OssVersion[] {
    return this.#objects.get(key) ?? [];
  }

  /** Keys of existing objects, in byte order. */
  keys(): readonly string[] {
    this.#sortedKeys ??= [...this.#objects.keys()]
      .filter((key) => this.current(key) !== undefined)
      .sort((left, right) => Buffer.compare(Buffer.from(left), Buffer.from(right)));
    return this.#sortedKeys;
  }

  /** Returns all keys, including those of deleted objects, in byte order. */
  keysWithVersions(): string[] {
    return [...this.#objects.keys()].sort((left, right) => Buffer.compare(Buffer.from(left), Buffer.from(right)));
  }

  write(key: string, body: Buffer, { type = 'Normal', etag, nowMs }: OssWrite): OssVersion {
    const days = this.objectWorm?.days;
    return this.#push(key, {
      versionId: this.#newVersionId(),
      body,
      etag: etag ?? ossMd5(body).toString('hex').toUpperCase(),
      crc64: ossCrc64(body),
      type,
      modifiedAtMs: nowMs,
      deleted: false,
      ...(days === undefined ? {} : { retainUntilMs: nowMs + days * 86_400_000 }),
    });
  }

  /** Removes an object. With versioning, adds a delete marker and keeps the data. */
  remove(key: string, nowMs: number): void {
    if (!this.#objects.has(key)) return;
    this.#sortedKeys = undefined;
    if (this.versioning === undefined) {
      this.#objects.delete(key);
      return;
    }
    const nothing = { body: Buffer.alloc(0), etag: '', crc64: '0', type: 'Normal' as const };
    this.#push(key, { versionId: this.#newVersionId(), ...nothing, modifiedAtMs: nowMs, deleted: true });
  }

  #push(key: string, version: OssVersion): OssVersion {
    this.#sortedKeys = undefined;
    const kept = this.#objects.get(key) ?? [];
    const below = this.versioning === 'Enabled' ? kept : kept.filter(({ versionId }) => versionId !== 'null');
    this.#objects.set(key, this.versioning === undefined ? [version] : [...below, version]);
    return version;
  }

  #newVersionId(): string {
    return this.versioning === 'Enabled' ? `CAEQ${randomBytes(12).toString('hex')}` : 'null';
  }
}

interface OssWrite {
  type?: 'Normal' | 'Multipart';
  etag?: string;
  nowMs: number;
}

export function ossMd5(body: Uint8Array): Buffer {
  return createHash('md5').update(body).digest();
}
