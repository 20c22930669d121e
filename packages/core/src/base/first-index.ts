/**
 * Uses a binary search to find the first index for which a condition holds. The condition must also hold for all later indexes. Returns
 * `count` if it holds for none.
 */
export function firstIndex(count: number, isMet: (index: number) => boolean): number {
  let [low, high] = [0, count];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isMet(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
