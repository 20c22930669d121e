import { EtcdOpsError } from '../../base/errors.ts';
import { isKey } from '../common/key-rules.ts';
import { listingCuts } from './listing-cuts.ts';
import type { ObjectInfo } from '../common/object-store.ts';
import type { RemoteBucket } from './remote-bucket.ts';

/** Maximum number of key ranges (stretches) of one listing that are fetched in parallel. */
const STRETCHES_MAX = 8;
/** Maximum numbers of pages waiting for the reader, of the current stretch and of all stretches: they limit memory. */
const PAGES_AHEAD_MAX = 4;
const PAGES_UNREAD_MAX = 64;
/** A list that ends with its second page is not cut, because a guess would cost as many requests as it saves. */
const PAGES_BEFORE_CUTS = 2;

type Page = Awaited<ReturnType<RemoteBucket['listPage']>>;

/** Keys above `after` and up to `until`, listed page by page. */
interface Stretch {
  after: string | undefined;
  until: string | undefined;
  /** Pages not yet read. */
  pages: ObjectInfo[][];
  done: boolean;
}

/**
 * Lists all objects below a prefix in order. Each page takes one round trip, and a large repository has hundreds of pages. The keys after
 * the first pages are therefore cut into stretches that are listed in parallel. Names that are no valid keys belong to foreign objects and
 * are skipped.
 * @throws EtcdOpsError STORE_REFUSED when the server does not list in byte order, on which plans rely.
 */
export async function* listKeys(
  bucket: RemoteBucket,
  prefix: string,
  options: { after: string | undefined; signal: AbortSignal | undefined },
): AsyncGenerator<ObjectInfo> {
  const listing = new Listing(bucket, prefix, options.signal);
  try {
    for await (const page of listing.pages(options.after)) yield* page;
  } finally {
    listing.stop();
  }
}

class Listing {
  readonly #bucket: RemoteBucket;
  readonly #prefix: string;
  readonly #stopped = new AbortController();
  readonly #signal: AbortSignal;
  /** In key order; the first one is being read. */
  readonly #stretches: Stretch[] = [];
  #pagesSeen = 0;
  #failure: { error: unknown } | undefined;
  #changed = Promise.withResolvers<void>();

  constructor(bucket: RemoteBucket, prefix: string, signal: AbortSignal | undefined) {
    this.#bucket = bucket;
    this.#prefix = prefix;
    this.#signal = signal === undefined ? this.#stopped.signal : AbortSignal.any([signal, this.#stopped.signal]);
  }

  async *pages(after: string | undefined): AsyncGenerator<ObjectInfo[]> {
    this.#begin({ after, until: undefined, pages: [], done: false }, 0);
    for (let first = this.#stretches[0]; first !== undefined; first = this.#stretches[0]) {
      if (this.#failure !== undefined) throw this.#failure.error;
      const page = first.pages.shift();
      if (page !== undefined) {
        this.#wake();
        yield page;
      } else if (first.done) {
        this.#stretches.shift();
        this.#wake();
      } else await this.#changed.promise;
    }
  }

  /** Stops listing: requests in flight are aborted, and no new ones start. */
  stop(): void {
    this.#stopped.abort();
    this.#wake();
  }

  /** Wakes the waiting stretches. */
  #wake(): void {
    this.#changed.resolve();
    this.#changed = Promise.withResolvers();
  }

  #begin(stretch: Stretch, index: number): void {
    this.#stretches.splice(index, 0, stretch);
    void this.#list(stretch).catch((error: unknown) => {
      this.#failure ??= { error };
      this.#wake();
    });
  }

  async #list(stretch: Stretch): Promise<void> {
    let next: string | undefined;
    let last = '';
    let page: Page = { objects: [] };
    while (!stretch.done) {
      while (this.#isFull(stretch) && !this.#stopped.signal.aborted) await this.#changed.promise;
      if (this.#stopped.signal.aborted) return;
      // Stretches finished in the meantime may have made room for new ones.
      this.#cut(stretch, page);
      page = await this.#bucket.listPage(this.#prefix, { signal: this.#signal, next, after: stretch.after });
      this.#pagesSeen++;
      for (const { key } of page.objects) {
        if (key <= last) throw outOfOrder(this.#bucket, key, last);
        last = key;
      }
      next = page.next;
      const wanted = page.objects.filter(({ key }) => isWithin(stretch, key) && isKey(key));
      if (wanted.length > 0) stretch.pages.push(wanted);
      stretch.done = next === undefined || (stretch.until !== undefined && last > stretch.until);
      this.#wake();
    }
  }

  #isFull(stretch: Stretch): boolean {
    if (stretch === this.#stretches[0]) return stretch.pages.length >= PAGES_AHEAD_MAX;
    return this.#stretches.reduce((unread, { pages }) => unread + pages.length, 0) >= PAGES_UNREAD_MAX;
  }

  /** Cuts the keys after a page into further stretches, if there is capacity for them. */
  #cut(stretch: Stretch, { objects }: Page): void {
    const pieces = STRETCHES_MAX - this.#stretches.filter(({ done }) => !done).length + 1;
    const [middle, last] = [objects[objects.length >>> 1], objects.at(-1)];
    if (this.#pagesSeen < PAGES_BEFORE_CUTS || middle === undefined || last === undefined) return;
    // A server that ignores `after` returns earlier keys: cutting would only list them again.
    if (stretch.after !== undefined && last.key <= stretch.after) return;
    if (stretch.until !== undefined && last.key >= stretch.until) return;
    // The first half of a page may belong to another folder and say nothing about this one, so the cuts are based on the second half.
    const cuts = listingCuts({ first: middle.key, last: last.key }, { until: stretch.until, pieces });
    const index = this.#stretches.indexOf(stretch);
    const ends = [...cuts.slice(1), stretch.until];
    for (const [place, after] of cuts.entries()) {
      this.#begin({ after, until: ends[place], pages: [], done: false }, index + 1 + place);
    }
    stretch.until = cuts[0] ?? stretch.until;
  }
}

function isWithin({ after, until }: Stretch, key: string): boolean {
  return (after === undefined || key > after) && (until === undefined || key <= until);
}

function outOfOrder(bucket: RemoteBucket, key: string, last: string): EtcdOpsError {
  return new EtcdOpsError('STORE_REFUSED', {
    message: `${bucket.description} lists ${JSON.stringify(key)} after ${JSON.stringify(last)}, not in the order of bytes`,
    remedy: {
      en: 'Use a bucket that lists in order (on S3 no directory bucket; on Azure no hierarchical namespace), or name the folder of one cluster.',
      zh: '请使用按顺序列出对象的 bucket（S3 上不是目录 bucket，Azure 上没有分层命名空间），或指定单个集群的目录。',
    },
  });
}
