import type { KeyRange, Moment } from '@etcd-ops/core';
import type { TreePage } from '../schemas/moments.ts';
import { NO_COUNTS } from './key-tree.ts';

/** Maximum number of keys to count. Reading this many takes about 50 ms, while counting a million takes seconds. */
const READS_MAX = 30_000;

/** Reads a page of the tree from one state, and from an optional later state to compare with. */
export type ReadPage = (then: Moment, now: Moment | undefined) => Promise<TreePage>;

interface QuickTreeOptions {
  /** Returns the first key after the folder that contains a key. Returns undefined for a key that is listed directly on the page. */
  endOfFolder: (key: Buffer) => Uint8Array | undefined;
}

/** Returns a page of the key tree. If counting takes too many reads, only one key of each folder is read, and folders have no counts. */
export async function quickTree(
  [then, now]: readonly [Moment, Moment | undefined],
  read: ReadPage,
  { endOfFolder }: QuickTreeOptions,
): Promise<TreePage> {
  const readPageWith = async (scan: Scan): Promise<TreePage> =>
    await read(withScan(then, scan), now && withScan(now, scan));
  let reads = 0;
  // The first pass counts every key, and gives up after `READS_MAX` reads.
  const counted = await readPageWith(async function* (entries, range) {
    for await (const entry of entries(range)) {
      if (++reads > READS_MAX) return;
      yield entry;
    }
  });
  if (reads <= READS_MAX) return counted;
  // The second pass reads the first key of each folder, and then seeks past that folder.
  const page = await readPageWith(async function* (entries, range) {
    let unreadRange: KeyRange | undefined = range;
    while (unreadRange !== undefined) {
      const unreadEntries = entries(unreadRange);
      // The scan ends with this read, unless the read stops at a folder that has keys after it.
      unreadRange = undefined;
      for await (const entry of unreadEntries) {
        yield entry;
        const folderEnd = endOfFolder(Buffer.from(entry.key));
        if (folderEnd === undefined) continue;
        if (range.to === undefined || Buffer.compare(folderEnd, range.to) < 0) {
          unreadRange = { ...range, from: folderEnd };
        }
        break;
      }
    }
  });
  // An item with a `node` is a folder. Its counts cover only the one key that was read, so they are reset.
  const items = page.items.map((item) => (item.node === undefined ? item : { ...item, ...NO_COUNTS }));
  return { ...page, items, isUncounted: true };
}

/** A filter that decides which entries of a key range are returned to the reader. `entries` performs the real range read. */
type Scan = <Entry extends { key: Uint8Array }>(
  entries: (range: KeyRange) => AsyncIterable<Entry>,
  range: KeyRange,
) => AsyncIterable<Entry>;

/** Wraps a `Moment` so that its range reads go through `scan`. The wrapper has only the methods that a tree uses. */
function withScan(moment: Moment, scan: Scan): Moment {
  const lists: Pick<Moment, 'facts' | 'get' | 'keys' | 'range'> = {
    facts: moment.facts,
    get: async (key) => await moment.get(key),
    keys: (range = {}) => scan((part) => moment.keys(part), range),
    range: (range = {}) => scan((part) => moment.range(part), range),
  };
  return lists as Moment;
}
