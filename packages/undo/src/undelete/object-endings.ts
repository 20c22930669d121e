import {
  erasingPolicyOf,
  factsOf,
  fieldAt,
  isReleased,
  listIn,
  objectIn,
  textIn,
  type JsonObject,
  type StoredObject,
} from '@etcd-ops/kubernetes/objects';
import type { DecodedKey, Ending, SavedObject } from './decode-key.ts';

/** Returns whether a Job or Pod has finished. If it were restored without its status, it would run again. */
export function isFinished(kind: string | undefined, object: JsonObject): boolean {
  if (kind === 'Pod') return ['Succeeded', 'Failed'].includes(textIn(fieldAt(object, 'status', 'phase')));
  const finalConditions = ['Complete', 'Failed', 'SuccessCriteriaMet', 'FailureTarget'];
  const conditions = kind === 'Job' ? listIn(fieldAt(object, 'status', 'conditions')).map(objectIn) : [];
  return conditions.some(({ type, status }) => status === 'True' && finalConditions.includes(textIn(type)));
}

/**
 * Returns whether an undelete must also check what happened to an object after the revision being restored. This is necessary for a Job or
 * pod, which may have `finished`, and for a volume, whose disk may have been `erased`. A pod that is always restarted never finishes.
 */
export function hasEnding(one: DecodedKey): one is SavedObject {
  // An object with the role `context` is only read, and never restored.
  if (one.location === undefined || one.role === 'context' || !('object' in one.stored)) return false;
  const [{ kind }, { object }] = [one.location, one.stored];
  if (kind === 'PersistentVolume') return true;
  const mayFinish = kind === 'Job' || (kind === 'Pod' && fieldAt(object, 'spec', 'restartPolicy') !== 'Always');
  return mayFinish && !isFinished(kind, object);
}

/**
 * Checks a later version of an object, and returns whether it shows that a Job or pod has `finished`, or that a volume was `erased`.
 * @param before The result for the preceding versions.
 */
export function endingOf(
  { location: { kind } }: SavedObject,
  later: StoredObject,
  before: Ending | undefined,
): Ending | undefined {
  if (!('object' in later)) return before;
  const { object } = later;
  if (kind === 'PersistentVolume') {
    // For a volume, only the latest version counts, because it may have been bound again or switched to Retain.
    return isReleased(object) && erasingPolicyOf(object) === 'Delete' ? 'erased' : undefined;
  }
  // A pod that is being deleted does not count as finished, because the kubelet also sets the phase Succeeded or Failed when it stops such
  // a pod.
  return isFinished(kind, object) && !factsOf(object).isBeingDeleted ? 'finished' : before;
}

/** Returns true for a Job or pod that has finished, either before or after the restored revision. */
export function hasFinished({ location, stored, ending }: SavedObject): boolean {
  return ending === 'finished' || ('object' in stored && isFinished(location.kind, stored.object));
}

/**
 * Returns true for a Job or pod that must not be restored, because it finished after the revision being restored and would run again. A Job
 * or pod that had already finished at that revision is restored with its status, which keeps Helm and GitOps from recreating it. However, a
 * finished Job with `ttlSecondsAfterFinished` is not restored, because Kubernetes would remove it again.
 */
export function isOver({ location, stored, ending }: SavedObject): boolean {
  if (ending === 'finished') return true;
  if (location.kind !== 'Job' || !('object' in stored)) return false;
  return (
    isFinished('Job', stored.object) && typeof fieldAt(stored.object, 'spec', 'ttlSecondsAfterFinished') === 'number'
  );
}
