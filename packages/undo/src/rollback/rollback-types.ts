import type { ObjectLocation } from '@etcd-ops/kubernetes/objects';
import type { LiveKey, UndeletePlan, UndeleteStep } from '../undelete/undelete-types.ts';

/**
 * The kinds of object that a rollback deletes only after a separate confirmation. `encrypted` stands for Secrets and ConfigMaps whose
 * finalizers cannot be read.
 */
export const GUARDED = ['claims', 'volumes', 'namespaces', 'definitions', 'encrypted'] as const;
export type Guarded = (typeof GUARDED)[number];

export interface RollbackStep extends Omit<UndeleteStep, 'action' | 'value'> {
  action: 'create' | 'revert' | 'delete';
  /** The value to write, or undefined to delete the key. If a deletion step has a value, that value sets the object's deletionTimestamp. */
  value: Buffer | undefined;
  /** The state of the key in the running cluster when the plan was made, or undefined if the key did not exist. */
  today: LiveKey | undefined;
  /** True if the object's status is reverted too. See `hasOwnStatus`. */
  withStatus?: boolean;
}

/** A key that a rollback deletes, either directly or by deleting its owner, namespace or CRD. */
export interface Removal {
  key: Buffer;
  object: ObjectLocation | undefined;
  /** The state of the key in the running cluster when the plan was made. */
  today: LiveKey;
  guard?: Guarded | undefined;
  /** The namespace, CRD or owner whose deletion makes Kubernetes delete this key. The rollback does not delete the key itself. */
  goesWith?: Buffer | undefined;
  /** True if the object was already being deleted when the plan was made. */
  isPending?: boolean;
  /** True if the object's controller survives the rollback, and may therefore recreate the object. */
  isGenerated?: boolean;
}

export interface RollbackSteps extends Omit<UndeletePlan, 'steps'> {
  /** The steps in the order in which they are written. Objects are deleted last, when nothing refers to them any more. */
  steps: RollbackStep[];
  /** All keys that will be deleted, either by the rollback's own steps or by Kubernetes as a result of them. */
  removals: Removal[];
}

export type PlannedWrites = Omit<RollbackSteps, 'removals'>;
