/**
 * The rules that make selected keys equal to a moment.
 *
 * 1. Keys that the moment has are created or reverted by the planner of undelete, with `compareVersions` as its comparison.
 * 2. Keys that only the cluster has become removals (`plan-removals.ts`).
 * 3. What Kubernetes would delete along with them (`follow-cascades.ts`), or with surplus replicas (`scaled-claims.ts`), is added.
 * 4. While writing, `rebaseStep` repeats a step on an object of which only the status has changed.
 *
 * What always holds:
 * - A revert looks like an update through the API server: the generation rises, and uid, status and finalizers stay.
 * - Objects are deleted in the last stage, and one with finalizers only gets a deletionTimestamp.
 * - A removal that may take data has a guard, which needs a confirmation of its own. Keeping it withdraws the writes that cause it.
 */
export { takesOldOwners } from './compare-versions.ts';
export { contentOf, hasOwnStatus, hasSameContent, ownerNamesOf } from './object-content.ts';
export { planRollback, type RollbackInput } from './plan-rollback.ts';
export { rebaseStep } from './rebase-step.ts';
export {
  GUARDED,
  type Guarded,
  type PlannedWrites,
  type Removal as RollbackRemoval,
  type RollbackStep,
  type RollbackSteps,
} from './rollback-types.ts';
export { isVolatile } from './untouched-keys.ts';
