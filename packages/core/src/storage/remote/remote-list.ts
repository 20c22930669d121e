import { END_OF_FOLDER, isKey } from '../common/key-rules.ts';
import { listingCuts } from './listing-cuts.ts';
import type { ListOptions, ObjectInfo } from '../common/object-store.ts';
import type { RemoteBucket } from './remote-bucket.ts';

/** Maximum number of stretches of one listing that are fetched in parallel. */
const STRETCHES_MAX = 8;
/**
 * Limits on the number of pages that have been fetched but not yet read by the caller. One limit applies to the key range that is being
 * read, and the other to all ranges together. They bound the memory of a listing.
 */
const PAGES_AHEAD_MAX = 4;
const PAGES_UNREAD_MAX = 64;
/** A listing is split only after this many pages. For a shorter one, guessing the ranges would cost as many requests as it saves. */
const PAGES_BEFORE_CUTS = 2;

type Page = Awaited<ReturnType<RemoteBucket['listPage']>>;

/** Thrown if the server does not list keys in byte order, or does not start the listing after the requested key. */
export class OutOfOrder extends Error {}

export interface ListKeysOptions extends Omit<ListOptions, 'after' | 'signal'> {
  after: string | undefined;
  signal: AbortSignal | undefined;
}

/** The keys below `prefix` that are above `after` and up to `until`. */
interface KeyRange {
  prefix: string;
  after: string | undefined;
  until: string | undefined;
}

/** A range that is listed page by page. It is unrelated to the stretches of a lineage. */
interface Stretch extends KeyRange {
  /** Pages not yet read. */
  pages: ObjectInfo[][];
  done: boolean;
}

/**
 * Lists all objects below a prefix in order. Each page takes one round trip, and a large repository has hundreds of pages. The keys after
 * the first pages are therefore split into stretches that are listed in parallel. Names that are not valid keys were not written by
 * etcd-ops, and are skipped.
 * @throws OutOfOrder
 */
export async function* listKeys(
  bucket: RemoteBucket,
  prefix: string,
  options: ListKeysOptions,
): AsyncGenerator<ObjectInfo> {
  const listing = new Listing(bucket, options);
  try {
    for await (const page of listing.pages(prefix, options.after)) yield* page;
  } finally {
    listing.stop();
  }
}

class Listing {
  readonly #bucket: RemoteBucket;
  readonly #isIgnored: ListOptions['isIgnored'];
  readonly #pageKeysMax: number | undefined;
  readonly #stopped = new AbortController();
  readonly #signal: AbortSignal;
  /** The key ranges that are being listed, in key order. The caller is reading the first range. */
  readonly #stretches: Stretch[] = [];
  #pagesSeen = 0;
  /** No second page is requested while the caller is still reading the first, because many callers need only the first keys. */
  #isOnFirstPage = false;
  #failure: { error: unknown } | undefined;
  #changed = Promise.withResolvers<void>();

  constructor(bucket: RemoteBucket, { isIgnored, pageKeysMax, signal }: ListKeysOptions) {
    this.#bucket = bucket;
    this.#isIgnored = isIgnored;
    this.#pageKeysMax = pageKeysMax;
    this.#signal = signal === undefined ? this.#stopped.signal : AbortSignal.any([signal, this.#stopped.signal]);
  }

  /** Yields the pages in key order, always from the first stretch, while the stretches fetch in the background. */
  async *pages(prefix: string, after: string | undefined): AsyncGenerator<ObjectInfo[]> {
    this.#startStretch({ prefix, after, until: undefined }, 0);
    for (let first = this.#stretches[0]; first !== undefined; first = this.#stretches[0]) {
      if (this.#failure !== undefined) throw this.#failure.error;
      const page = first.pages.shift();
      if (page !== undefined) {
        yield page;
        this.#isOnFirstPage = false;
        this.#wake();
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

  /** Wakes everything that waits for a change: the reader of the pages, and the paused stretches. */
  #wake(): void {
    this.#changed.resolve();
    this.#changed = Promise.withResolvers();
  }

  /** Inserts a stretch at `index`, and starts fetching it. The reader throws the first failure. */
  #startStretch(range: KeyRange, index: number): void {
    const stretch = { ...range, pages: [], done: false };
    this.#stretches.splice(index, 0, stretch);
    void this.#fetchPages(stretch).catch((error: unknown) => {
      this.#failure ??= { error };
      this.#wake();
    });
  }

  async #fetchPages(stretch: Stretch): Promise<void> {
    let next: string | undefined;
    let lastKey = '';
    let page: Page = { objects: [] };
    while (!stretch.done) {
      while (this.#mustPause(stretch) && !this.#stopped.signal.aborted) await this.#changed.promise;
      if (this.#stopped.signal.aborted) return;
      // Try to split the rest of this range, because other ranges may have finished in the meantime and freed capacity.
      if (this.#split(stretch, page)) return;
      const { prefix, after } = stretch;
      page = await this.#bucket.listPage(prefix, { signal: this.#signal, next, after, pageKeysMax: this.#pageKeysMax });
      this.#pagesSeen++;
      for (const { key } of page.objects) {
        if (key <= lastKey || key < (after ?? '')) throw new OutOfOrder();
        lastKey = key;
      }
      next = page.next;
      const wanted = page.objects.filter(({ key }) => isWithin(stretch, key) && isKey(key));
      if (wanted.length > 0) stretch.pages.push(wanted);
      if (this.#pagesSeen === 1) this.#isOnFirstPage = wanted.length > 0;
      // The store does not know `until`, so a stretch ends once a page has gone past it.
      stretch.done = next === undefined || (stretch.until !== undefined && lastKey > stretch.until);
      this.#wake();
    }
  }

  #mustPause(stretch: Stretch): boolean {
    if (this.#isOnFirstPage) return true;
    if (stretch === this.#stretches[0]) return stretch.pages.length >= PAGES_AHEAD_MAX;
    return this.#stretches.reduce((unread, { pages }) => unread + pages.length, 0) >= PAGES_UNREAD_MAX;
  }

  /** Splits the keys after a page into further ranges that are listed in parallel, if there is capacity. Returns whether it did so. */
  #split(stretch: Stretch, { objects }: Page): boolean {
    const ranges = this.#rangesAfter(stretch, objects);
    if (ranges === undefined) return false;
    stretch.done = true;
    const index = this.#stretches.indexOf(stretch);
    for (const [offset, range] of ranges.entries()) this.#startStretch(range, index + 1 + offset);
    this.#wake();
    return true;
  }

  /**
   * Splits the keys that follow a page into ranges that can be listed in parallel. If a range lies in the same folder as the page's last
   * key, that folder is used as its listing prefix. The ranges are guesses, and may lie beyond the folder's last key. With the prefix, such
   * a range returns nothing. Without it, each such range would fetch the first page of the next folder.
   */
  #rangesAfter({ prefix, until }: Stretch, objects: readonly ObjectInfo[]): KeyRange[] | undefined {
    // The second half of the page is the sample from which `listingCuts` extrapolates.
    const [middle, last] = [objects[objects.length >>> 1]?.key, objects.at(-1)?.key];
    if (middle === undefined || last === undefined || !isKey(last)) return undefined;
    const folder = last.slice(0, last.lastIndexOf('/') + 1);
    const afterFolder = folder === prefix ? [] : [{ prefix, after: folder + END_OF_FOLDER, until }];
    // The rest of the folder of an ignored key is not listed.
    if (this.#isIgnored?.(last) === true) return afterFolder;
    // The free capacity for ranges in this folder. The `+ 1` is the stretch that is being replaced.
    const pieces = STRETCHES_MAX - this.#stretches.filter(({ done }) => !done).length + 1 - afterFolder.length;
    if (pieces < 1 || !middle.startsWith(folder)) return undefined;
    // Use longer ranges for a long listing, because each range ends with a page that is partly wasted.
    const pages = Math.max(2, this.#pagesSeen >>> 2);
    const cuts =
      this.#pagesSeen < PAGES_BEFORE_CUTS ? [] : listingCuts({ first: middle, last }, { until, pieces, pages });
    const inFolder = [last, ...cuts].map((after, index) => ({ prefix: folder, after, until: cuts[index] ?? until }));
    // A single range would be no split.
    return cuts.length + afterFolder.length === 0 ? undefined : [...inFolder, ...afterFolder];
  }
}

function isWithin({ after, until }: Stretch, key: string): boolean {
  return (after === undefined || key > after) && (until === undefined || key <= until);
}
