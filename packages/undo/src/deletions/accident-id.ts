const ACCIDENT_SUFFIX = '-all';

/**
 * Returns the id of the accident (a quick series of deletions) that a deletion belongs to. The id can be used even before the accident's
 * later deletions have happened.
 */
export function accidentId(deletionId: string): string {
  return deletionId + ACCIDENT_SUFFIX;
}

/** Returns the id of the deletion that an accident's id was made from, or undefined for any other id. */
export function partOfAccidentId(id: string): string | undefined {
  return id.endsWith(ACCIDENT_SUFFIX) ? id.slice(0, -ACCIDENT_SUFFIX.length) : undefined;
}
