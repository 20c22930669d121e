/** Keeps an evenly spaced sample of a sequence whose length is not known in advance. */
export class EvenSample<Item> {
  /** Number of added items. */
  count = 0;
  #max: number;
  #items: Item[] = [];
  #step = 1;

  constructor(max: number) {
    this.#max = max;
  }

  add(item: Item): void {
    if (this.count++ % this.#step !== 0) return;
    this.#items.push(item);
    this.shrink(this.#max);
  }

  /** Lowers the maximum size of the sample, and drops the items above it. */
  shrink(max: number): void {
    this.#max = max;
    while (this.#items.length > max) {
      this.#items = this.#items.filter((_, index) => index % 2 === 0);
      this.#step *= 2;
    }
  }

  /** Returns at most `wanted` items, evenly spaced. */
  list(wanted: number): Item[] {
    const { length } = this.#items;
    if (length <= wanted) return this.#items;
    return Array.from({ length: wanted }, (_, index) => this.#items[Math.floor((index * length) / wanted)]!);
  }
}
