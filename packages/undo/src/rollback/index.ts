/**
 * The rules for rolling selected keys back to a point in time.
 *
 * 1. Keys that existed at that time are created or reverted by the planner of undelete, which compares versions with `compareVersions`.
 * 2. Keys that exist only in the running cluster are planned for deletion (`plan-removals.ts`).
 * 3. The plan also lists what Kubernetes would delete as a result: dependents (`follow-cascades.ts`), and the claims of replicas that are
 *    scaled away (`scaled-claims.ts`).
 * 4. During the writes, `rebaseStep` retries a step if only the object's status has changed since the plan.
 *
 * Guarantees:
 * - A revert looks like an update through the API server: the generation increases, and the uid, status and finalizers stay the same.
 * - Objects are deleted in the last stage. An object with finalizers only gets a deletionTimestamp.
 * - A deletion that may destroy data has a *guard*, which means that it needs its own confirmation. If the user keeps the object instead,
 *   the writes that would cause its deletion are dropped.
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
