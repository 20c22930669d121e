import { isDeleteHook, isUninstalling, releaseNameOf } from '../objects/helm-release.ts';
import { readLifecycle, type ObjectLifecycle } from '../objects/object-lifecycle.ts';
import { readStoredObject } from '../objects/read-stored-object.ts';

/** What decides to which deletion an object belongs. Helm's mark `uninstalling` counts as a deletionTimestamp. */
export interface ObjectLife extends ObjectLifecycle {
  /** Of the Helm release that installed it. */
  releaseName?: string | undefined;
  /** `helm uninstall` creates it. */
  isHook?: boolean | undefined;
}

const HELM = Buffer.from('helm.');
/** Parts of the annotations of a release's objects and hooks, and of the type of its records. Pods have only the label `helm.sh/chart`. */
const OF_HELM = ['helm.sh/release', 'helm.sh/hook', 'sh.helm.release.v1.'].map((text) => Buffer.from(text));

/** Returns undefined for an encrypted or unreadable value. Decodes all of an object only if it may be part of a release. */
export function readObjectLife(value: Uint8Array): ObjectLife | undefined {
  const lifecycle = readLifecycle(value);
  if (lifecycle === undefined) return undefined;
  const bytes = Buffer.from(value.buffer, value.byteOffset, value.length);
  if (!bytes.includes(HELM) || !OF_HELM.some((part) => bytes.includes(part))) return lifecycle;
  const stored = readStoredObject(value);
  const isBeingDeleted = lifecycle.isBeingDeleted || isUninstalling(stored);
  return { ...lifecycle, isBeingDeleted, releaseName: releaseNameOf(stored), isHook: isDeleteHook(stored) };
}
