/** Returns the known name closest to a misspelt one; undefined when none is close. */
export function nearestName(name: string, known: Iterable<string>): string | undefined {
  let best: string | undefined;
  // If more than a third of the letters differ, treat the name as a different word and not as a typo.
  let bestDistance = Math.floor(name.length / 3) + 1;
  for (const candidate of known) {
    const distance = editDistance(name, candidate, bestDistance);
    if (distance < bestDistance) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}

/** Returns the edit distance, in which a swap of adjacent characters is one edit. Returns `limit` if the lengths alone differ that much. */
function editDistance(left: string, right: string, limit: number): number {
  if (Math.abs(left.length - right.length) >= limit) return limit;
  // Only the last three rows of the matrix are kept. A cell is the distance between `row` letters of `left` and `column` of `right`.
  let beforePrevious: number[] = [];
  let previous = Array.from({ length: right.length + 1 }, (_, column) => column);
  for (let row = 1; row <= left.length; row++) {
    const current = [row];
    for (let column = 1; column <= right.length; column++) {
      const substitution = previous[column - 1]! + (left[row - 1] === right[column - 1] ? 0 : 1);
      const swapped =
        row > 1 && column > 1 && left[row - 1] === right[column - 2] && left[row - 2] === right[column - 1]
          ? beforePrevious[column - 2]! + 1
          : Infinity;
      current.push(Math.min(substitution, previous[column]! + 1, current[column - 1]! + 1, swapped));
    }
    beforePrevious = previous;
    previous = current;
  }
  return previous[right.length]!;
}
