/**
 * Finds deleted keys in the backups, and groups them by the command or mistake that deleted them.
 *
 * Terms, from small to large:
 * - A *removal* is the deletion of one key. For a Kubernetes object, it begins with the *mark*: the write that sets its deletionTimestamp.
 * - The *root* of a removal is the removal that caused it, such as the removal of its namespace, CRD, owner or Helm release
 *   (`removal-causes.ts`).
 * - A *deletion* is a series of root removals in one namespace or folder, each within `DELETION_GAP_MS` of the previous one, together with
 *   all removals that they caused. A deletion is *routine* if expired leases or controllers caused it.
 * - An *accident* consists of the deletions in one Kubernetes cluster that followed each other within `ACCIDENT_GAP_MS`
 *   (`group-accidents.ts`).
 *
 * There are two entry points:
 * - `findDeletions` searches deltas and full snapshots backwards for the newest deletion of selected keys.
 * - `deletionsSince` lists all deletions from *summaries*. `ChangeScanner` builds one summary for each delta, with its tombstones, marks,
 *   writes of claims and volumes, and hashes of created keys. A tombstone contains neither the lease nor the owner of the deleted key, so
 *   the uploader reads both from etcd.
 *
 * Guarantees:
 * - A summary contains no values, and is only a cache. If a summary is missing or damaged, the deltas are read instead.
 * - The id of a deletion stays the same when more keys are added to the deletion.
 * - Revisions that cannot be read are reported as a gap.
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
  commonPrefix,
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
