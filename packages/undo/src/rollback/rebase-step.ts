import { isDeepStrictEqual } from 'node:util';
import { factsOf, replaceContent, type OldPart } from '@etcd-ops/kubernetes/objects';
import { openValue, plainValue } from '../undelete/decode-key.ts';
import type { LiveKey, UndeleteOptions } from '../undelete/undelete-types.ts';
import { hasSameContent } from './object-content.ts';
import { deletionValue } from './plan-removals.ts';
import type { RollbackStep } from './rollback-types.ts';

/**
 * Adapts a planned write of a rollback when the object has changed since planning. `step.today` is the object at planning time, and `today`
 * is the current object. If only the status or the finalizers changed, the returned write keeps those changes. This case is common, because
 * controllers update an object's status many times a second while a rollout is failing.
 * @returns `done` if the object is to be deleted and is already terminating. Returns undefined if any other field has changed, in which
 * case the rollback leaves the object unchanged.
 */
export function rebaseStep(
  step: RollbackStep,
  today: LiveKey,
  { encryption, nowMs }: Pick<UndeleteOptions, 'encryption'> & { nowMs: number },
): RollbackStep | 'done' | undefined {
  const { key, object, withStatus = false } = step;
  // Only a change of an existing, readable Kubernetes object can be adapted.
  if (object === undefined || step.today === undefined) return undefined;
  const open = (value: Buffer) => ({ value, ...openValue(key, value, encryption) });
  const [planned, live] = [open(step.today.value), open(today.value)];
  if (!('object' in planned.stored && 'object' in live.stored)) return undefined;
  const [atPlanning, now] = [factsOf(planned.stored.object), factsOf(live.stored.object)];
  if (atPlanning.uid !== now.uid) return undefined;
  if (now.isBeingDeleted) return step.action === 'delete' ? 'done' : undefined;
  const isSameContent = hasSameContent(planned.stored.object, live.stored.object, withStatus);
  if (
    !isSameContent ||
    !isDeepStrictEqual(atPlanning.owners, now.owners) ||
    !hasSameSpec(planned.stored.object, live.stored.object)
  ) {
    return undefined;
  }
  const rebased = { ...step, expectedModRevision: today.modRevision };
  if (step.action === 'delete') return { ...rebased, value: deletionValue({ key, object, today }, encryption, nowMs) };
  // Applies the planned content to the current object, and encrypts the result with the key that the plan chose.
  const wanted = open(step.value!);
  const parts: OldPart[] = ['managedFields', 'ownerReferences', ...(withStatus ? (['status'] as const) : [])];
  const plain = replaceContent(plainValue(live), plainValue(wanted), parts);
  if (plain === undefined) return undefined;
  return {
    ...rebased,
    value: wanted.decrypted === undefined ? plain : encryption!.encrypt(wanted.decrypted.key, key, plain),
  };
}

/** Compares complete specs. Unlike `hasSameContent`, this includes values that Kubernetes assigns, such as a pod's node. */
function hasSameSpec(left: { spec?: unknown }, right: { spec?: unknown }): boolean {
  return isDeepStrictEqual(left.spec, right.spec);
}
