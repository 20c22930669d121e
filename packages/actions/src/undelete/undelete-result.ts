import { undeleteReportShape, type rollbackReportShape } from '@etcd-ops/bus';
import { describeLocation, locateIn, REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import { z } from 'zod';

export const objectShape = {
  kind: z.string().optional().describe('of a Kubernetes object'),
  namespace: z.string().optional(),
  name: z.string().optional(),
};

const { returns, leftOut, changedMeanwhile: _, ...rest } = undeleteReportShape;

/**
 * The result of an undelete: its plan and, after writing, its outcome. It extends the restorer's NATS answer with the kind, namespace and
 * name of each object. The "moment" is the revision from which the keys are restored.
 */
export const undeleteResultSchema = z.object({
  revision: z.int().describe('the moment; the newest one if keys come from several'),
  timeline: z.int().optional(),
  ...rest,
  present: rest.present.unwrap().describe('number of keys that exist unchanged'),
  returns: z.array(returns.element.extend(objectShape)).describe('keys to write, in this order'),
  leftOut: z.array(leftOut.element.extend(objectShape)),
  changedMeanwhile: z
    .array(z.string())
    .exactOptional()
    .describe('changed by another writer after the plan, and left alone'),
});
export type UndeleteResult = z.infer<typeof undeleteResultSchema>;
export type ReportedDeletion = NonNullable<UndeleteResult['deletions']>[number];
export type VanishedKey = NonNullable<UndeleteResult['vanished']>[number];

/** The progress of an undelete or a rollback. */
export type UndeleteProgress =
  /** The cluster has changes that the backups do not show yet. */
  | { phase: 'await-backups' }
  | { phase: 'await-namespaces'; namespaces: readonly string[] }
  /** The finalizers that hold these namespaces have become known, or have changed. */
  | ({ phase: 'held-namespaces' } & Pick<UndeleteResult, 'heldNamespaces' | 'registryPrefixes'>)
  /** Stopping pods still hold claims that are to return. */
  | { phase: 'await-claims'; keys: number }
  /** A rollback has pinned the present. It writes nothing before this. */
  | { phase: 'pinned'; undo: z.infer<typeof rollbackReportShape.undo> }
  /** Kubernetes' garbage collector has to learn of a restored kind. */
  | { phase: 'await-collector' }
  | { phase: 'write'; keysDone: number; keysTotal: number; bytesDone: number; bytesTotal: number }
  | { phase: 'read-back' }
  /** A rollback waits until Kubernetes has removed the objects that it deleted. */
  | { phase: 'await-deletions'; keys: number };

export type OnUndeleteProgress = (progress: UndeleteProgress) => void;

/** Returns a function that names a key as kubectl names its object, `deployments/web`, or else by itself. */
export function keyNamer({
  registryPrefixes = [REGISTRY_PREFIX],
}: Pick<UndeleteResult, 'registryPrefixes'>): (key: string) => string {
  return (key) => {
    const object = locateIn(key, registryPrefixes);
    return object === undefined ? key : describeLocation(object);
  };
}
