/**
 * The one way from a time, a revision, a name or "the newest" to a state of the backups.
 *
 * 1. `listBackups` has the waiting changes stored, and then lists the repository.
 * 2. `resolveMoment` chooses the timeline and the revision. It does the first step itself, unless several moments of
 *    one request share a listing.
 * 3. `momentDoubts` finds the reasons why that state may not be the intended one. They are warnings of the plan.
 *    `unstoredWarnings` has those about the end of the backups, which it compares with the records of the daemons.
 */
export { unstoredWarnings } from './unstored-changes.ts';
export { isMomentDoubt } from './moment-doubts.ts';
export {
  listBackups,
  READ_FLUSH_MS,
  resolveMoment,
  type GrowingBackups,
  type ResolvedMoment,
} from './resolve-moment.ts';
