/**
 * Resolves a point in time (a time, a revision, a backup name or "the newest") to a state in the backups. All commands and services use
 * this code for that purpose.
 *
 * 1. `listBackups` asks the daemon to upload its backlog, and then lists the repository.
 * 2. `resolveMoment` chooses the timeline and the revision. It calls `listBackups` itself, unless several points in time of one request
 *    share a listing.
 * 3. `momentDoubts` returns warnings if the chosen state may not be the state that the user intended. `unstoredWarnings` compares the end
 *    of the backups with the writer records, and warns if recent changes are missing.
 * 4. A restore then calls `refuseUnknownState`, which turns the warning about a time without a known state into a refusal.
 */
export { unstoredWarnings } from './unstored-changes.ts';
export { isMomentDoubt } from './moment-doubts.ts';
export { refuseUnknownState } from './refuse-time.ts';
export {
  listBackups,
  READ_FLUSH_MS,
  resolveMoment,
  type GrowingBackups,
  type ResolvedMoment,
} from './resolve-moment.ts';
export type { ListedBackups, LocalBacklog } from './listed-backups.ts';
