/** One key of two sorted sequences, with the entry from each. */
export interface Pairing<Left, Right> {
  key: Buffer;
  left: Left | undefined;
  right: Right | undefined;
}

/** Merges two sequences that are sorted by key, both in the same direction. */
export async function* sideBySide<Left extends { key: Buffer }, Right extends { key: Buffer }>(
  lefts: AsyncIterable<Left> | Iterable<Left>,
  rights: AsyncIterable<Right> | Iterable<Right>,
  { descending = false }: { descending?: boolean | undefined } = {},
): AsyncGenerator<Pairing<Left, Right>, void, undefined> {
  const leftIterator = Symbol.asyncIterator in lefts ? lefts[Symbol.asyncIterator]() : lefts[Symbol.iterator]();
  const rightIterator = Symbol.asyncIterator in rights ? rights[Symbol.asyncIterator]() : rights[Symbol.iterator]();
  const sign = descending ? -1 : 1;
  let left = await next(leftIterator);
  let right = await next(rightIterator);
  while (left !== undefined || right !== undefined) {
    // A negative order means that the left key comes first, and 0 that both have the same key.
    const order = left === undefined ? 1 : right === undefined ? -1 : left.key.compare(right.key) * sign;
    const key = order <= 0 ? left!.key : right!.key;
    yield { key, left: order <= 0 ? left : undefined, right: order >= 0 ? right : undefined };
    if (order <= 0) left = await next(leftIterator);
    if (order >= 0) right = await next(rightIterator);
  }
}

async function next<Item>(items: AsyncIterator<Item> | Iterator<Item>): Promise<Item | undefined> {
  const step = await items.next();
  return step.done === true ? undefined : step.value;
}
