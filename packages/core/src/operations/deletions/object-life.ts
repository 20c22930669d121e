import { isDeleteHook, isUninstalling, releaseNameOf } from '../../formats/kubernetes/helm-release.ts';
import { readLifecycle, type ObjectLifecycle } from '../../formats/kubernetes/object-lifecycle.ts';
import { readStoredObject } from '../../formats/kubernetes/read-stored-object.ts';

/** What decides to which deletion an object belongs. Helm's mark `uninstalling` counts as a deletionTimestamp. */
export interface ObjectLife extends ObjectLifecycle {
  /** Of the Helm release that installed it. */
  releaseName?: string | undefined;
  /** `helm uninstall` creates it. */
  isHook?: boolean | undefined;
}

/** Returns undefined for an encrypted or unreadable value. Decodes all of an object only if it mentions Helm. */
export function readObjectLife(value: Uint8Array): ObjectLife | undefined {
  const lifecycle = readLifecycle(value);
  if (lifecycle === undefined) return undefined;
  if (!Buffer.from(value.buffer, value.byteOffset, value.length).includes('helm.sh/')) return lifecycle;
  const stored = readStoredObject(value);
  const isBeingDeleted = lifecycle.isBeingDeleted || isUninstalling(stored);
  return { ...lifecycle, isBeingDeleted, releaseName: releaseNameOf(stored), isHook: isDeleteHook(stored) };
}
