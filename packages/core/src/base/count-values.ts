/**
 * Counts the values in parsed data, including its lists and objects, each with its weight. It uses no recursion, because the data may be
 * nested to any depth.
 */
export function countValues(data: unknown, weightOf: (value: unknown) => number = () => 1): number {
  let count = 0;
  for (const pending = [data]; pending.length > 0;) {
    const value = pending.pop();
    count += weightOf(value);
    if (typeof value === 'object' && value !== null) for (const inner of Object.values(value)) pending.push(inner);
  }
  return count;
}
