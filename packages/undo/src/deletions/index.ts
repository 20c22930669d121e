/**
 * Finds what was deleted, and groups it as its user would.
 *
 * Terms, from small to large:
 * - A removal is the end of one key. That of an object begins with its mark, the write that sets its deletionTimestamp.
 * - Its root is the removal that caused it: that of its namespace, definition, owner or Helm release (`removal-causes.ts`).
 * - A deletion is the roots of one area that followed each other within `DELETION_GAP_MS`, with all that they caused. It is routine if
 *   leases or controllers are behind it.
 * - An accident is the deletions of one API server that followed each other within `ACCIDENT_GAP_MS` (`group-accidents.ts`).
 *
 * There are two ways in:
 * - `findDeletions` searches deltas and fulls backwards for the newest deletion of selected keys.
 * - `deletionsSince` lists all deletions from summaries. `ChangeScanner` makes one from the rows of each delta: tombstones, marks, writes
 *   of claims and volumes, and hashes of created keys. A tombstone shows neither lease nor owner, so the uploader adds these from etcd.
 *
 * What always holds: a summary has no values, and is only a cache, so deltas are read where one is missing or damaged. The id of a deletion
 * stays the same while it grows. Revisions that cannot be read are reported as a gap.
 */
export { accidentId, partOfAccidentId } from './accident-id.ts';
export { BackupHistory } from './backup-history.ts';
export { findBeforeDelete } from './before-delete.ts';
export { ChangeScanner, isObjectValue, writeOf } from './change-scanner.ts';
export { CREATION_BYTES, type ChangeSummary, type KeyEvent, type KeyWrite } from './change-summary.ts';
export { scopeOf } from './deletion-scope.ts';
export {
  DELETION_KINDS,
  type BeforeDelete,
  type DeletedKey,
  type Deletion,
  type DeletionScope,
  type HistoryRow,
  type HistorySegment,
  type RevisionTime,
  type TargetDeletions,
} from './deletion-types.ts';
export { findDeletions } from './find-deletions.ts';
export {
  ACCIDENT_GAP_MS,
  ACCIDENT_REACH_MS,
  joinParts,
  scopeOfDeletion,
  type AccidentParts,
} from './group-accidents.ts';
export { DEFINITION_ANSWER_BYTES, DEFINITION_MARK_BYTES } from './hidden-definitions.ts';
export { hiddenDependents } from './hidden-dependents.ts';
export { beforeHiddenUninstalls } from './hidden-uninstalls.ts';
export { createdAmong, hashOfKey } from './key-creations.ts';
export { KnownRegistries } from './known-registries.ts';
export {
  commonFolder,
  deletionId,
  FINALIZING_MS,
  isContainer,
  listDeletions,
  revisionOfId,
  type ListedDeletion,
} from './list-deletions.ts';
export { mergeSummaries } from './merge-summaries.ts';
export { nameDeletion } from './name-deletion.ts';
export { noDeletion } from './no-deletion.ts';
export { containerKeys, isRemovedAutomatically, isCleanedUp, isRoutineObject, isTransient } from './read-removals.ts';
export { deletionsSince, findDeletionAt, findDeletionById, type LocatedDeletion } from './recent-deletions.ts';
export { closeMs, DELETION_GAP_MS } from './revision-times.ts';
export { putSummary } from './stored-summaries.ts';
export { isForeign, removalsOf, type SummaryRemoval } from './summary-removals.ts';
export { stateInDatabase, stateInPlan } from './kubernetes-state.ts';
export type { KubernetesState } from './replay-objects.ts';
