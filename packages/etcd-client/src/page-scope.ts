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
  /** Each request is limited to the keys that share this many bytes with `#lastKey`. 0 means that the whole range is requested. */
  #prefixLength = 0;
  /** The number of bytes by which the next `widen` shortens the prefix. */
  #step = 1;

  constructor(to: Uint8Array | undefined) {
    this.to = to;
    this.#rangeEnd = to;
  }

  /** Narrows the range after a page from `first` to `last`, to the shortest prefix of `last` that `first` does not have. */
  narrow(first: Uint8Array, last: Uint8Array): void {
    this.#lastKey = last;
    this.#step = 1;
    this.#limitToPrefix(commonLength(first, last) + 1);
  }

  /** Moves on to the keys after the prefix to which the requests were limited. Returns false at the end of the whole range. */
  widen({ wasEmpty }: { wasEmpty: boolean }): boolean {
    if (this.#prefixLength === 0) return false;
    // Double the step while no keys are found. Long keys share many bytes, so steps of one byte would take many requests.
    if (!wasEmpty) this.#step = 1;
    this.#limitToPrefix(this.#prefixLength - this.#step);
    this.#step *= 2;
    return true;
  }

  #limitToPrefix(length: number): void {
    const end = length <= 0 ? undefined : prefixRange(this.#lastKey.subarray(0, length)).to;
    const isWhole = end === undefined || (this.#rangeEnd !== undefined && Buffer.compare(end, this.#rangeEnd) >= 0);
    this.to = isWhole ? this.#rangeEnd : end;
    this.#prefixLength = isWhole ? 0 : length;
  }
}

function commonLength(left: Uint8Array, right: Uint8Array): number {
  let length = 0;
  while (length < left.length && length < right.length && left[length] === right[length]) length++;
  return length;
}
