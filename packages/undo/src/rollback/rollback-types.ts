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
  /** Undefined removes the key. A deletion with a value sets the object's deletionTimestamp. */
  value: Buffer | undefined;
  /** The live key when the plan was made, or undefined if it did not exist. */
  today: LiveKey | undefined;
  /** The status is part of the object's content; see `hasOwnStatus`. */
  withStatus?: boolean;
}

/** A key that a rollback deletes, directly or through a cascade. */
export interface Removal {
  key: Buffer;
  object: ObjectLocation | undefined;
  /** The live key when the plan was made. */
  today: LiveKey;
  guard?: Guarded | undefined;
  /** The namespace, CRD or owner whose deletion makes Kubernetes delete this key. The rollback does not delete the key itself. */
  goesWith?: Buffer | undefined;
  /** Its deletion has begun already. */
  isPending?: boolean;
  /** Whether a controller that remains may recreate the object. */
  isGenerated?: boolean;
}

export interface RollbackSteps extends Omit<UndeletePlan, 'steps'> {
  /** In the order of writing. Objects are deleted last, when nothing refers to them any more. */
  steps: RollbackStep[];
  /** The keys of the steps that delete, and those that Kubernetes deletes. */
  removals: Removal[];
}

export type PlannedWrites = Omit<RollbackSteps, 'removals'>;
