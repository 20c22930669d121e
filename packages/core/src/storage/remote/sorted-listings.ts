import { EtcdOpsError } from '../../base/errors.ts';
import { isKey } from '../common/key-rules.ts';
import type { ObjectInfo } from '../common/object-store.ts';
import type { RemoteBucket } from './remote-bucket.ts';
import { listKeys, OutOfOrder, type ListKeysOptions } from './remote-list.ts';

/**
 * Lists objects in byte order, even if the server does not. SeaweedFS 4.18 with versioning lists `a.json` before `a`, and rclone 1.73 lists
 * by time. On such a server, a listing that begins at a key, skips ahead or ends early may miss objects. So once a wrong order has been
 * seen, every listing reads all pages of its folder and sorts them.
 */
export class SortedListings {
  readonly #bucket: RemoteBucket;
  #trustsOrder = true;

  constructor(bucket: RemoteBucket) {
    this.#bucket = bucket;
  }

  get trustsOrder(): boolean {
    return this.#trustsOrder;
  }

  /**
   * Lists the objects below a prefix in byte order.
   * @throws EtcdOpsError STORE_FAILED if a later page has a key that sorts before one that was already returned. Repeating the call then
   * succeeds, because all further listings are sorted here.
   */
  async *list(prefix: string, options: ListKeysOptions): AsyncGenerator<ObjectInfo> {
    const yielded = { last: '', count: 0 };
    const isNeeded = ({ key }: ObjectInfo): boolean => options.isIgnored?.(key) !== true;
    if (this.#trustsOrder) {
      try {
        const listing = listKeys(this.#bucket, prefix, options);
        // A caller that reads everything gets nothing until the whole listing has proved to be in order.
        for await (const object of options.readsAll === true ? await Array.fromAsync(listing) : listing) {
          yielded.last = object.key;
          if (isNeeded(object)) yielded.count++;
          yield object;
        }
        return;
      } catch (error) {
        if (!(error instanceof OutOfOrder)) throw error;
        this.#trustsOrder = false;
      }
    }
    const sorted = await this.#readAndSort(prefix, options);
    // If the full listing has more keys up to the last yielded one than were yielded, some were skipped and cannot be added now.
    if (sorted.filter((object) => object.key <= yielded.last && isNeeded(object)).length > yielded.count) {
      const message = `Listing ${prefix} failed at ${this.#bucket.description}: the list is out of order, because a later page had earlier keys`;
      throw new EtcdOpsError('STORE_FAILED', { message });
    }
    yield* sorted.filter(({ key }) => key > yielded.last);
  }

  async #readAndSort(prefix: string, { after = '', pageKeysMax, signal }: ListKeysOptions): Promise<ObjectInfo[]> {
    const found = new Map<string, ObjectInfo>();
    const seenTokens = new Set<string | undefined>();
    let next: string | undefined;
    do {
      if (seenTokens.has(next)) {
        const message = `Listing ${prefix} failed at ${this.#bucket.description}: the list repeats a page`;
        throw new EtcdOpsError('STORE_REFUSED', { message });
      }
      seenTokens.add(next);
      const page = await this.#bucket.listPage(prefix, { next, pageKeysMax, signal });
      for (const object of page.objects) if (object.key > after && isKey(object.key)) found.set(object.key, object);
      ({ next } = page);
    } while (next !== undefined);
    return [...found.values()].sort((left, right) => (left.key < right.key ? -1 : 1));
  }
}
