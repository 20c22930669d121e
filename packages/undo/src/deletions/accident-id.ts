const ACCIDENT_SUFFIX = '-all';

/** Returns the id of the accident that a deletion is a part of. It can be printed before the later parts have happened. */
export function accidentId(deletionId: string): string {
  return deletionId + ACCIDENT_SUFFIX;
}

/** Returns the id of the deletion that an accident's id was made from, or undefined for any other id. */
export function partOfAccidentId(id: string): string | undefined {
  return id.endsWith(ACCIDENT_SUFFIX) ? id.slice(0, -ACCIDENT_SUFFIX.length) : undefined;
}
