const ACCIDENT_SUFFIX = '-all';

/**
 * Returns the id of the accident that a deletion belongs to. The id is derived from the deletion's id, so it can be used while more
 * deletions are still being added to the accident.
 */
export function accidentId(deletionId: string): string {
  return deletionId + ACCIDENT_SUFFIX;
}

/** Extracts a deletion's id from the id of an accident. Returns undefined if `id` is not an accident's id. */
export function partOfAccidentId(id: string): string | undefined {
  return id.endsWith(ACCIDENT_SUFFIX) ? id.slice(0, -ACCIDENT_SUFFIX.length) : undefined;
}
