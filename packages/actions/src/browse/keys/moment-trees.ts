import type { Moment } from '@etcd-ops/core';
import type { TreePage, TreeQuery } from '../schemas/moments.ts';
import { KeptAnswers } from './kept-answers.ts';
import { endOfFolder, keyTree } from './key-tree.ts';
import {
  endOfKind,
  isListOfObjects,
  objectTree,
  outlineObjects,
  registriesOf,
  type ObjectOutline,
} from './object-tree.ts';
import { quickTree, type ReadPage } from './quick-tree.ts';

/** Number of outlines to cache. An outline has the number of Kubernetes objects of each kind in each namespace. */
const OUTLINES_KEPT = 8;
/** Number of pages to cache. A page has at most 10,000 items, and usually only a few. */
const PAGES_KEPT = 16;

/** Serves pages of the console's key tree and object tree. Results are cached, because counting reads every key below a folder. */
export class MomentTrees {
  readonly #outlines = new KeptAnswers<ObjectOutline>(OUTLINES_KEPT);
  readonly #pages = new KeptAnswers<TreePage>(PAGES_KEPT);

  /**
   * Returns one page of the key tree or object tree. `moments` holds the state to show and, optionally, a later state to compare with.
   * `name` identifies these states in the cache. With `counts: 'if-quick'`, folder counts are omitted if the page is not cached and
   * counting would be slow.
   */
  async page(name: string, moments: readonly [Moment, Moment | undefined], query: TreeQuery): Promise<TreePage> {
    const { counts, ...pageQuery } = query;
    const { by, node, separator, limit } = pageQuery;
    const after = pageQuery.after === undefined ? undefined : Buffer.from(pageQuery.after, 'base64url');
    if (by === 'object') {
      return await this.#objects(name, moments, { node, limit, after, isQuick: counts === 'if-quick' });
    }
    const prefix = Buffer.from(node, 'base64url');
    const read: ReadPage = async (then, now) => await keyTree(then, { now, limit, after, separator, prefix });
    const cacheKey = JSON.stringify([name, node, separator, limit, pageQuery.after]);
    // `to` returns the cached page, or else reads and caches it. A quick page is never cached.
    if (counts !== 'if-quick' || this.#pages.has(cacheKey)) {
      return await this.#pages.to(cacheKey, async () => await read(...moments));
    }
    return await quickTree(moments, read, { endOfFolder: (key) => endOfFolder(key, prefix.length, separator) });
  }

  async #objects(
    name: string,
    moments: readonly [Moment, Moment | undefined],
    { isQuick, ...options }: { node: string; limit: number; after: Buffer | undefined; isQuick: boolean },
  ): Promise<TreePage> {
    const [then, now] = moments;
    // The objects of one kind are listed without an outline, so an empty one is passed.
    if (isListOfObjects(options.node)) return await objectTree(then, new Map(), { ...options, now });
    const registries = await registriesOf(then);
    if (!isQuick || this.#outlines.has(name)) {
      const outline = await this.#outlines.to(name, async () => await outlineObjects(then, now, registries));
      return await objectTree(then, outline, { ...options, now });
    }
    const read: ReadPage = async (quickThen, quickNow) =>
      await objectTree(quickThen, await outlineObjects(quickThen, quickNow, registries), { ...options, now: quickNow });
    return await quickTree(moments, read, { endOfFolder: (key) => endOfKind(key, registries) });
  }
}
