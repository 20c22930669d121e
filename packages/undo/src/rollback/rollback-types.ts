import type { ObjectLocation } from '@etcd-ops/kubernetes/objects';
import type { LiveKey, UndeletePlan, UndeleteStep } from '../undelete/undelete-types.ts';

/** What a rollback deletes only after a confirmation of its own. `encrypted`: Secrets and ConfigMaps whose finalizers cannot be seen. */
export const GUARDED = ['claims', 'volumes', 'namespaces', 'definitions', 'encrypted'] as const;
export type Guarded = (typeof GUARDED)[number];

export interface RollbackStep extends Omit<UndeleteStep, 'action' | 'value'> {
  action: 'create' | 'revert' | 'delete';
  /** Undefined removes the key. A deletion with a value sets the object's deletionTimestamp. */
  value: Buffer | undefined;
  /** The live key when the plan was made, or undefined if it did not exist. */
  today: LiveKey | undefined;
  /** The status is part of the object's content; see `hasOwnStatus`. */
  withStatus?: boolean;
}

/** A key that is gone after a rollback. */
export interface Removal {
  key: Buffer;
  object: ObjectLocation | undefined;
  /** The live key when the plan was made. */
  today: LiveKey;
  guard?: Guarded | undefined;
  /** The removed namespace, definition or owner with which Kubernetes deletes it; the rollback does not write it. */
  goesWith?: Buffer | undefined;
  /** Its deletion has begun already. */
  isPending?: boolean;
  /** A controller that stays may create it again. */
  isGenerated?: boolean;
}

export interface RollbackSteps extends Omit<UndeletePlan, 'steps'> {
  /** In the order of writing. Objects are deleted last, when nothing refers to them any more. */
  steps: RollbackStep[];
  /** The keys of the steps that delete, and those that Kubernetes deletes. */
  removals: Removal[];
}

export type PlannedWrites = Omit<RollbackSteps, 'removals'>;
