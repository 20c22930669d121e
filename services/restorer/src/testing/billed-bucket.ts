import { readFile } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { EtcdOpsError, type ObjectInfo, type ObjectStore } from '@etcd-ops/core';

type Range = Parameters<ObjectStore['stream']>[1];

const PAGE_OBJECTS = 1_000;
/** The size of a delta's entry in the XML of a listing. */
const ENTRY_BYTES = 275;

/** A store in memory that counts what S3 would bill. */
export class BilledBucket implements ObjectStore {
  readonly description = 'a billed bucket';
  readonly capabilities = { conditionalPut: true, multipart: false, objectLock: false };
  readonly objects = new Map<string, { body: Buffer; modifiedAtMs: number }>();
  #counts = { writes: 0, listings: 0, reads: 0, bytes: 0 };

  /** Returns the counts since the last call, and their price. */
  bill() {
    const { writes, listings, reads, bytes } = this.#counts;
    this.#counts = { writes: 0, listings: 0, reads: 0, bytes: 0 };
    return { listings, reads, bytes, dollars: (writes + listings) * 5e-6 + reads * 4e-7 + bytes * 9e-11 };
  }

  async put(key: string, body: Uint8Array, { ifAbsent }: { ifAbsent?: boolean } = {}): Promise<'created' | 'exists'> {
    this.#counts.writes++;
    if (ifAbsent === true && this.objects.has(key)) return 'exists';
    this.objects.set(key, { body: Buffer.from(body), modifiedAtMs: Date.now() });
    return 'created';
  }

  async putFile(key: string, path: string): Promise<void> {
    await this.put(key, await readFile(path));
  }

  async putStream(key: string, source: AsyncIterable<Uint8Array>): Promise<number> {
    const body = await buffer(source);
    await this.put(key, body);
    return body.length;
  }

  async get(key: string, { offset, length }: Range = {}): Promise<Buffer> {
    this.#counts.reads++;
    const range = this.objects.get(key)?.body.subarray(offset).subarray(0, length);
    if (range === undefined) throw new EtcdOpsError('STORE_NOT_FOUND', { message: `${key} does not exist` });
    this.#counts.bytes += range.length;
    return Buffer.from(range);
  }

  async *stream(key: string, range?: Range): AsyncGenerator<Buffer> {
    yield await this.get(key, range);
  }

  async stat(key: string): Promise<ObjectInfo | undefined> {
    this.#counts.reads++;
    return this.#infoOf(key);
  }

  async *list(prefix: string, { after = '' }: { after?: string } = {}): AsyncGenerator<ObjectInfo> {
    const keys = [...this.objects.keys()].filter((key) => key > after && key.startsWith(prefix)).sort();
    this.#counts.listings += Math.max(1, Math.ceil(keys.length / PAGE_OBJECTS));
    this.#counts.bytes += keys.length * ENTRY_BYTES;
    yield* keys.map((key) => this.#infoOf(key)!);
  }

  async delete(keys: readonly string[]): Promise<void> {
    for (const key of keys) this.objects.delete(key);
  }

  #infoOf(key: string): ObjectInfo | undefined {
    const found = this.objects.get(key);
    return found && { key, bytes: found.body.length, modifiedAtMs: found.modifiedAtMs };
  }
}
