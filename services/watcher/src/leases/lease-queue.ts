/** Consumed entries at the front of the array are removed in batches of this size, because each removal moves the whole array. */
const CONSUMED_MAX = 1_024;

/** A bounded first-in, first-out queue. */
export class LeaseQueue {
  readonly #max: number;
  #ids: bigint[] = [];
  #head = 0;

  constructor(max: number) {
    this.#max = max;
  }

  get size(): number {
    return this.#ids.length - this.#head;
  }

  /** Returns false when the queue is full. */
  push(id: bigint): boolean {
    if (this.size >= this.#max) return false;
    this.#ids.push(id);
    return true;
  }

  shift(): bigint | undefined {
    if (this.#head === this.#ids.length) return undefined;
    const id = this.#ids[this.#head++];
    if (this.#head > CONSUMED_MAX && this.#head * 2 > this.#ids.length) {
      this.#ids = this.#ids.slice(this.#head);
      this.#head = 0;
    }
    return id;
  }

  /** Empties the queue. */
  takeAll(): bigint[] {
    const ids = this.#ids.slice(this.#head);
    this.#ids = [];
    this.#head = 0;
    return ids;
  }
}
