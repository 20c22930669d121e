export { loadRollback } from './load-rollback.ts';
export {
  GUARDED,
  type Guarded,
  type Removal as RollbackRemoval,
  type RollbackStep,
  type RollbackSteps,
} from './rollback-types.ts';
