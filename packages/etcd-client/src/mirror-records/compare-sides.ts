import { prefixRange, systemClock } from '@etcd-ops/core';
import type { EtcdKeys } from '../etcd-keys.ts';
import type { FoundKey } from '../wire/key-responses.ts';
import type { KeyMapping } from './key-mapping.ts';
import { FOREGROUND_SHARE, paced } from './paced-pages.ts';
import type { ReadableState } from './source-state.ts';

/** A key that differs between the source and the target. */
export interface Difference {
  /** The key as it is named at the target. */
  key: Buffer;
  /** `missing`: only the source has the key. `extra`: only the target has it. `value`, `lease`: both have it, but that part differs. */
  kind: 'missing' | 'extra' | 'value' | 'lease';
  /** The value at the source; undefined for `extra`. */
  value: Buffer | undefined;
  /** The lease at the source. */
  lease: bigint;
}

export interface CompareOptions {
  /** The keys of the source etcd at one revision. */
  moment: Pick<ReadableState, 'range'>;
  /** The client of the target cluster. */
  keys: EtcdKeys;
  mapping: KeyMapping;
  /** Returns whether a lease at the target corresponds to a lease at the source. By default, leases are not compared. */
  isSameLease?: ((source: bigint, target: bigint) => boolean) | undefined;
  /** The revision of the target to compare with. By default, each page reads the target's current state. */
  targetRevision?: number | undefined;
  onKey?: (() => void) | undefined;
  signal: AbortSignal;
}

/** Reads the source and the target of a mirror in parallel, in key order, and yields the differences. */
export async function* compareSides(options: CompareOptions): AsyncGenerator<Difference, void, undefined> {
  for await (const differences of comparePages(options)) yield* differences;
}

/** Works like `compareSides`, but yields a page at a time. With millions of keys, a promise per key costs more than the comparison. */
export async function* comparePages(options: CompareOptions): AsyncGenerator<Difference[], void, undefined> {
  const { isSameLease = () => true, onKey } = options;
  const sourceCursor = new PageCursor(sourcePages(options));
  const targetCursor = new PageCursor(targetPages(options));
  while ((await Promise.all([sourceCursor.fill(), targetCursor.fill()])).some((hasMore) => hasMore)) {
    const differences: Difference[] = [];
    // Merge the two sorted sequences until one cursor needs its next page.
    while (sourceCursor.isKnown && targetCursor.isKnown) {
      const [sourceKey, targetKey] = [sourceCursor.current, targetCursor.current];
      if (sourceKey === undefined && targetKey === undefined) break;
      onKey?.();
      // `order` is negative if the next key is only at the source, positive if it is only at the target, and 0 if both have it.
      const order = sourceKey === undefined ? 1 : targetKey === undefined ? -1 : sourceKey.key.compare(targetKey.key);
      if (order > 0) differences.push({ key: targetKey!.key, kind: 'extra', value: undefined, lease: 0n });
      else if (order < 0) differences.push({ ...sourceKey!, kind: 'missing' });
      else if (!sourceKey!.value.equals(targetKey!.value)) differences.push({ ...sourceKey!, kind: 'value' });
      else if (!isSameLease(sourceKey!.lease, targetKey!.lease)) differences.push({ ...sourceKey!, kind: 'lease' });
      if (order <= 0) sourceCursor.advance();
      if (order >= 0) targetCursor.advance();
    }
    if (differences.length > 0) yield differences;
  }
}

/** Steps synchronously through the items of pages that arrive asynchronously. */
class PageCursor<Item> {
  readonly #pages: AsyncIterator<Item[]>;
  #page: Item[] = [];
  #at = 0;
  #hasEnded = false;

  constructor(pages: AsyncIterable<Item[]>) {
    this.#pages = pages[Symbol.asyncIterator]();
  }

  /** The current item, or undefined at the end of the page or of the sequence. */
  get current(): Item | undefined {
    return this.#page[this.#at];
  }

  /** Whether `current` is valid. It is false at the end of a page if more pages may follow. */
  get isKnown(): boolean {
    return this.#hasEnded || this.#at < this.#page.length;
  }

  advance(): void {
    this.#at++;
  }

  /** Reads the next page if the current page is used up. Returns false after the last page. */
  async fill(): Promise<boolean> {
    while (!this.isKnown) {
      const { done, value } = await this.#pages.next();
      this.#hasEnded = done === true;
      this.#page = done === true ? [] : value;
      this.#at = 0;
    }
    return !this.#hasEnded;
  }
}

type SourceKey = Pick<Difference, 'key' | 'lease'> & { value: Buffer };

/** A page is limited both in keys and in bytes, because a single value can be as large as a request. */
const PAGE_KEYS = 512;
const PAGE_BYTES = 1024 * 1024;

async function* sourcePages({ moment, mapping }: CompareOptions): AsyncGenerator<SourceKey[], void, undefined> {
  let page: SourceKey[] = [];
  let bytes = 0;
  for await (const { key, value, lease } of moment.range(prefixRange(mapping.prefix))) {
    const mapped = mapping.toTarget(key);
    if (mapped === undefined) continue;
    page.push({ key: mapped, value: Buffer.from(value.buffer, value.byteOffset, value.length), lease });
    bytes += value.length;
    if (page.length < PAGE_KEYS && bytes < PAGE_BYTES) continue;
    yield page;
    page = [];
    bytes = 0;
  }
  yield page;
}

async function* targetPages({
  keys,
  mapping,
  targetRevision = 0,
  signal,
}: CompareOptions): AsyncGenerator<FoundKey[], void, undefined> {
  const pages = keys.scan(mapping.toPrefix, { revision: targetRevision });
  for await (const page of paced(pages, { share: FOREGROUND_SHARE, clock: systemClock, signal })) {
    yield page.filter(({ key }) => mapping.contains(key));
  }
}
