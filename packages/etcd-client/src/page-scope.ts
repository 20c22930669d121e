import { prefixRange } from '@etcd-ops/core';

/**
 * Chooses the range end for the Range requests of a paginated read. For each page, etcd counts all keys up to the range end. That is slow
 * for a large range, so the range is narrowed to a prefix of the last key read, and widened again when that prefix is exhausted.
 */
export class PageScope {
  /** The exclusive range end for the next request, or undefined for no end. */
  to: Uint8Array | undefined;
  readonly #rangeEnd: Uint8Array | undefined;
  #lastKey: Uint8Array = new Uint8Array(0);
  /**
   * Each request is limited to a prefix of the last key that was read. This is the length of that prefix in bytes. 0 means that the whole
   * range is requested.
   */
  #depth = 0;
  #step = 1;

  constructor(to: Uint8Array | undefined) {
    this.to = to;
    this.#rangeEnd = to;
  }

  narrow(first: Uint8Array, last: Uint8Array): void {
    this.#lastKey = last;
    this.#step = 1;
    this.#setDepth(commonLength(first, last) + 1);
  }

  /** Moves on to the keys after the prefix to which the requests were limited. Returns false at the end of the whole range. */
  widen({ wasEmpty }: { wasEmpty: boolean }): boolean {
    if (this.#depth === 0) return false;
    // Shorten the prefix in growing steps while no keys are found. Long keys share many bytes, so steps of one byte would take many
    // requests.
    if (!wasEmpty) this.#step = 1;
    this.#setDepth(this.#depth - this.#step);
    this.#step *= 2;
    return true;
  }

  #setDepth(depth: number): void {
    const end = depth <= 0 ? undefined : prefixRange(this.#lastKey.subarray(0, depth)).to;
    const isWhole = end === undefined || (this.#rangeEnd !== undefined && Buffer.compare(end, this.#rangeEnd) >= 0);
    this.to = isWhole ? this.#rangeEnd : end;
    this.#depth = isWhole ? 0 : depth;
  }
}

function commonLength(left: Uint8Array, right: Uint8Array): number {
  let length = 0;
  while (length < left.length && length < right.length && left[length] === right[length]) length++;
  return length;
}
