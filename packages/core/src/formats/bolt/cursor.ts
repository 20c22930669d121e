import type { PageSource } from './block-cache.ts';
import { boltDamaged, TREE_DEPTH_MAX } from './format.ts';
import { Page } from './page.ts';

/** Moves through a bucket in key order. A move returns whether it found an entry. `key` and `value` are valid until the next move. */
export class Cursor {
  readonly #source: PageSource;
  readonly #rootPage: number;
  /** The current page at each level of the tree, from the root down to the leaf. The page objects are reused. */
  readonly #pages: Page[] = [];
  /** The index of the selected child or entry in each of `#pages`. */
  readonly #positions: number[] = [];
  #depth = 0;
  #isAtEntry = false;

  /** For an inline bucket, pass the bucket's embedded page as `inline`. The cursor then reads nothing from the file. */
  constructor(source: PageSource, rootPage: number, inline?: Page) {
    this.#source = source;
    this.#rootPage = rootPage;
    if (inline !== undefined) this.#pages.push(inline);
  }

  /** The key of the current entry. It throws if the last move returned false. */
  get key(): Buffer {
    return this.#leaf().key(this.#position());
  }

  get value(): Buffer {
    return this.#leaf().value(this.#position());
  }

  /** True when the value is a nested bucket. */
  get isBucket(): boolean {
    return this.#leaf().isBucket(this.#position());
  }

  first(): boolean {
    this.#loadRoot();
    this.#descend(() => 0);
    return this.#updateValidity();
  }

  last(): boolean {
    this.#loadRoot();
    this.#descend((page) => page.count - 1);
    return this.#updateValidity();
  }

  /** Moves to the first key that is >= `key`. */
  seek(key: Uint8Array): boolean {
    this.#loadRoot();
    this.#descend((page) => (page.isLeaf ? page.lowerBound(key) : page.childIndexFor(key)));
    const leaf = this.#pages[this.#depth]!;
    if (this.#positions[this.#depth]! < leaf.count) return this.#updateValidity();
    // All keys of this leaf are smaller, so the result is the first key of the next leaf.
    this.#positions[this.#depth] = leaf.count - 1;
    if (leaf.count === 0) return this.#updateValidity();
    this.#isAtEntry = true;
    return this.next();
  }

  next(): boolean {
    return this.#move(1);
  }

  previous(): boolean {
    return this.#move(-1);
  }

  #move(step: 1 | -1): boolean {
    if (!this.#isAtEntry) return false;
    const leaf = this.#pages[this.#depth]!;
    const position = this.#positions[this.#depth]! + step;
    if (position >= 0 && position < leaf.count) {
      this.#positions[this.#depth] = position;
      return true;
    }
    // This leaf is exhausted, so move to the neighbouring one.
    const previousKey = Buffer.from(this.key);
    if (!this.#ascend(step)) return (this.#isAtEntry = false);
    this.#descend((page) => (step === 1 ? 0 : page.count - 1));
    // Check that the keys keep advancing. This also stops an endless walk through a damaged file whose pages refer to each other in a
    // circle.
    const order = this.#pages[this.#depth]!.compareKey(this.#positions[this.#depth]!, previousKey) * step;
    if (order <= 0) {
      throw boltDamaged(
        this.#source.path,
        this.#pages[this.#depth]!.id,
        'its keys do not follow those of the leaf before it',
      );
    }
    return true;
  }

  /** Moves up the tree until a branch page has another child in the direction of `step`, and selects that child. */
  #ascend(step: 1 | -1): boolean {
    for (let level = this.#depth - 1; level >= 0; level--) {
      const position = this.#positions[level]! + step;
      if (position < 0 || position >= this.#pages[level]!.count) continue;
      this.#positions[level] = position;
      this.#load(level + 1, this.#pages[level]!.child(position));
      this.#depth = level + 1;
      return true;
    }
    return false;
  }

  #loadRoot(): void {
    this.#depth = 0;
    this.#isAtEntry = false;
    // An inline bucket has the root page 0, and its only page is already in `#pages`.
    if (this.#rootPage !== 0) this.#load(0, this.#rootPage);
  }

  /** Descends from the current level to a leaf. On each page, `choose` returns the position to select. */
  #descend(choose: (page: Page) => number): void {
    for (;;) {
      const page = this.#pages[this.#depth]!;
      const position = choose(page);
      this.#positions[this.#depth] = position;
      if (page.isLeaf) {
        if (page.count === 0 && this.#depth > 0) {
          throw boltDamaged(this.#source.path, page.id, 'a leaf below a branch is empty');
        }
        return;
      }
      if (this.#depth >= TREE_DEPTH_MAX) {
        throw boltDamaged(this.#source.path, page.id, `the tree is deeper than ${TREE_DEPTH_MAX} levels`);
      }
      this.#load(++this.#depth, page.child(position));
    }
  }

  #load(level: number, id: number): void {
    this.#pages[level] ??= new Page();
    // Copy the page, because the cursor keeps it while it loads others.
    this.#source.load(id, this.#pages[level], true);
  }

  #updateValidity(): boolean {
    const position = this.#positions[this.#depth]!;
    return (this.#isAtEntry = position >= 0 && position < this.#pages[this.#depth]!.count);
  }

  #leaf(): Page {
    if (!this.#isAtEntry) throw new Error('The cursor is not at an entry');
    return this.#pages[this.#depth]!;
  }

  #position(): number {
    return this.#positions[this.#depth]!;
  }
}
