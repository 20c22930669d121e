/** Returns `revisions 35 to 39`, or `revision 35`. */
export function revisionsText(first: number, last: number): string {
  return first === last ? `revision ${first}` : `revisions ${first} to ${last}`;
}

/** Returns `revisions 35 to 39 are missing`, or `revision 35 is missing`. */
export function missingRevisionsText(first: number, last: number): string {
  return `${revisionsText(first, last)} ${first === last ? 'is' : 'are'} missing`;
}
