import { undeleteReportShape, type rollbackReportShape } from '@etcd-ops/bus';
import { describeLocation, locateIn, REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import { z } from 'zod';

export const objectShape = {
  kind: z.string().optional().describe('the kind, if the key is a Kubernetes object'),
  namespace: z.string().optional(),
  name: z.string().optional(),
};

const { returns, leftOut, changedMeanwhile: _, ...rest } = undeleteReportShape;

/**
 * The result of an undelete: the planned changes and, after writing, the outcome. It has the fields of the restorer service's NATS
 * response, plus each object's kind, namespace and name.
 */
export const undeleteResultSchema = z.object({
  revision: z.int().describe('the revision that the keys are restored from; the newest one if there are several'),
  timeline: z.int().optional(),
  ...rest,
  present: rest.present.unwrap().describe('number of keys that exist unchanged'),
  returns: z.array(returns.element.extend(objectShape)).describe('keys to write, in this order'),
  leftOut: z.array(leftOut.element.extend(objectShape)),
  changedMeanwhile: z
    .array(z.string())
    .exactOptional()
    .describe('keys that were not written, because another client changed them after the plan was made'),
});
export type UndeleteResult = z.infer<typeof undeleteResultSchema>;
export type ReportedDeletion = NonNullable<UndeleteResult['deletions']>[number];
export type VanishedKey = NonNullable<UndeleteResult['vanished']>[number];

/** The progress of an undelete or a rollback. */
export type UndeleteProgress =
  /** The cluster has changes that are not backed up yet. */
  | { phase: 'await-backups' }
  | { phase: 'await-namespaces'; namespaces: readonly string[] }
  /** The finalizers that keep terminating namespaces from disappearing. This is sent when they are first found, and when they change. */
  | ({ phase: 'held-namespaces' } & Pick<UndeleteResult, 'heldNamespaces' | 'registryPrefixes'>)
  /** The undelete waits for terminating pods that still use the PersistentVolumeClaims to be restored. */
  | { phase: 'await-claims'; keys: number }
  /** A rollback has pinned the backup of the current state, so that it can be undone. It writes nothing before this phase. */
  | { phase: 'pinned'; undo: z.infer<typeof rollbackReportShape.undo> }
  /** The undelete waits until Kubernetes' garbage collector has discovered a restored kind. */
  | { phase: 'await-collector' }
  | { phase: 'write'; keysDone: number; keysTotal: number; bytesDone: number; bytesTotal: number }
  | { phase: 'read-back' }
  /** A rollback waits until Kubernetes has removed the objects that it deleted. */
  | { phase: 'await-deletions'; keys: number };

export type OnUndeleteProgress = (progress: UndeleteProgress) => void;

/** Returns a function that formats the key of a Kubernetes object as kubectl does (`deployments/web`), and leaves other keys unchanged. */
export function keyNamer({
  registryPrefixes = [REGISTRY_PREFIX],
}: Pick<UndeleteResult, 'registryPrefixes'>): (key: string) => string {
  return (key) => {
    const object = locateIn(key, registryPrefixes);
    return object === undefined ? key : describeLocation(object);
  };
}
