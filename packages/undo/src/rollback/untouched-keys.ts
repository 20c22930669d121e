import type { ObjectLocation } from '@etcd-ops/kubernetes/objects';
import { internalReason } from '../undelete/generated-objects.ts';
import { isProtectedKey } from '../undelete/protected-keys.ts';
import type { LeftOutReason } from '../undelete/undelete-types.ts';

/** Resources that kubelets and storage drivers write. They describe machines and disks, which a rollback cannot change. */
const INFRASTRUCTURE = new Set<string | undefined>([
  'Node',
  'CSINode',
  'CSIStorageCapacity',
  'VolumeAttachment',
  'ResourceSlice',
  'CertificateSigningRequest',
]);

/**
 * Returns why a rollback must leave a key alone, or undefined if it may change the key.
 * @param isAsked True if the user specified this key or its kind explicitly, which allows changes to `INFRASTRUCTURE` kinds.
 */
export function untouchedReason(
  key: string,
  location: ObjectLocation | undefined,
  isAsked: boolean,
): LeftOutReason | undefined {
  if (isProtectedKey(key)) return 'protected';
  if (location === undefined) return undefined;
  return !isAsked && INFRASTRUCTURE.has(location.kind) ? 'infrastructure' : internalReason(location);
}

/** Returns true for objects that running processes update constantly. A rollback changes them only if the user selects them explicitly. */
export function isVolatile(location: ObjectLocation): boolean {
  const { kind } = location;
  return kind === 'Event' || kind === 'Lease' || INFRASTRUCTURE.has(kind) || internalReason(location) !== undefined;
}
