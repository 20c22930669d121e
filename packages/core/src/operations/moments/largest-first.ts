/** Keeps only the largest items of a long sequence. */
export class LargestFirst<Item> {
  /** Number of added items. */
  count = 0;
  readonly #limit: number;
  readonly #sizeOf: (item: Item) => number;
  #items: Item[] = [];
  /** Size of the smallest kept item, once `limit` items are kept. Later items must be larger to be kept. */
  #least = -Infinity;

  /** @param limit The number of items to keep, or 0 to keep all. */
  constructor(limit: number, sizeOf: (item: Item) => number) {
    this.#limit = limit === 0 ? Infinity : limit;
    this.#sizeOf = sizeOf;
  }

  add(item: Item): void {
    this.count++;
    if (this.#sizeOf(item) <= this.#least) return;
    this.#items.push(item);
    // Sort and truncate the list whenever it has grown enough. That costs little more than maintaining a heap, and is simpler.
    if (this.#items.length >= this.#limit * 2 + 100) this.#cut();
  }

  /** Returns the items, largest first; among equals, the earlier one first. */
  list(): Item[] {
    this.#cut();
    return this.#items;
  }

  #cut(): void {
    this.#items = this.#items.toSorted((left, right) => this.#sizeOf(right) - this.#sizeOf(left)).slice(0, this.#limit);
    if (this.#items.length === this.#limit) this.#least = this.#sizeOf(this.#items.at(-1)!);
  }
}
