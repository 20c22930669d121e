import { readFile } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { EtcdOpsError, type ObjectInfo, type ObjectStore } from '@etcd-ops/core';

type Range = Parameters<ObjectStore['stream']>[1];

/** A store in memory that can break off at any request, or refuse writes like a bucket at its quota. */
export class FaultyStore implements ObjectStore {
  readonly description = 'the store of the model';
  readonly capabilities = { conditionalPut: true, multipart: false, objectLock: false };
  readonly objects = new Map<string, { body: Buffer; modifiedAtMs: number }>();
  requestsLeft = Infinity;
  isFull = false;

  keys(pattern: RegExp): string[] {
    return [...this.objects.keys()].filter((key) => pattern.test(key)).sort();
  }

  async put(key: string, body: Uint8Array, options?: { ifAbsent?: boolean }): Promise<'created' | 'exists'> {
    this.#request();
    if (this.isFull) throw new EtcdOpsError('STORE_REFUSED', { message: `Writing ${key}: QuotaExceeded` });
    if (options?.ifAbsent === true && this.objects.has(key)) return 'exists';
    this.objects.set(key, { body: Buffer.from(body), modifiedAtMs: Date.now() });
    return 'created';
  }

  async putStream(key: string, chunks: AsyncIterable<Uint8Array>): Promise<number> {
    await this.put(key, await buffer(chunks));
    return this.#describe(key).bytes;
  }

  async putFile(key: string, path: string): Promise<void> {
    await this.put(key, await readFile(path));
  }

  async get(key: string, range?: Range): Promise<Buffer> {
    if (!(await this.stat(key))) throw new EtcdOpsError('STORE_NOT_FOUND', { message: `${key} does not exist` });
    return Buffer.from(this.objects.get(key)!.body.subarray(range?.offset).subarray(0, range?.length));
  }

  async stat(key: string): Promise<ObjectInfo | undefined> {
    this.#request();
    return this.objects.has(key) ? this.#describe(key) : undefined;
  }

  async *stream(key: string, range?: Range): AsyncGenerator<Buffer> {
    yield await this.get(key, range);
  }

  async *list(prefix: string, options?: { after?: string }): AsyncGenerator<ObjectInfo> {
    this.#request();
    const keys = this.keys(/./).filter((key) => key.startsWith(prefix) && key > (options?.after ?? ''));
    yield* keys.map((key) => this.#describe(key));
  }

  async delete(keys: readonly string[]): Promise<void> {
    this.#request();
    for (const key of keys) this.objects.delete(key);
  }

  #describe(key: string): ObjectInfo {
    const { body, modifiedAtMs } = this.objects.get(key)!;
    return { key, bytes: body.length, modifiedAtMs };
  }

  #request(): void {
    if (this.requestsLeft-- <= 0) throw new EtcdOpsError('STORE_UNREACHABLE', { message: 'The link is cut' });
  }
}
