import leven from 'leven';

/** Returns the known name closest to a misspelt one; undefined when none is close. */
export function nearestName(name: string, known: Iterable<string>): string | undefined {
  let best: string | undefined;
  // If more than a third of the letters differ, treat the name as a different word and not as a typo.
  let bestDistance = Math.floor(name.length / 3) + 1;
  for (const candidate of known) {
    const edits = leven(name, candidate, { maxDistance: bestDistance + 1 });
    // Two swapped letters are two edits, but only one typo. Otherwise `lsit` would be too far from `list`.
    const distance = edits === 2 && sortLetters(name) === sortLetters(candidate) ? 1 : edits;
    if (distance < bestDistance) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}

function sortLetters(word: string): string {
  return word.split('').toSorted().join('');
}
