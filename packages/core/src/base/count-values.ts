/** Counts the values in parsed data, including its lists and objects. It uses no recursion, because the data may be nested to any depth. */
export function countValues(data: unknown): number {
  const pending = [data];
  let count = 0;
  for (; pending.length > 0; count++) {
    const value = pending.pop();
    if (typeof value === 'object' && value !== null) for (const inner of Object.values(value)) pending.push(inner);
  }
  return count;
}
