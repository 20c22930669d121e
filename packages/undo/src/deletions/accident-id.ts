const ACCIDENT_SUFFIX = '-all';

/**
 * Returns the id of the accident (a quick series of deletions) that a deletion belongs to. The id can be used even before the accident's
 * later deletions have happened.
 */
export function accidentId(deletionId: string): string {
  return deletionId + ACCIDENT_SUFFIX;
}

/** Extracts a deletion's id from the id of an accident (a quick series of deletions). Returns undefined if `id` is not an accident's id. */
export function partOfAccidentId(id: string): string | undefined {
  return id.endsWith(ACCIDENT_SUFFIX) ? id.slice(0, -ACCIDENT_SUFFIX.length) : undefined;
}
