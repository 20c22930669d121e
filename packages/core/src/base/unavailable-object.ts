import { isEtcdOpsError, type EtcdOpsError } from './errors.ts';

/** Returns whether a read failed because the object is in an archive storage class, from which it must be restored first. */
export function isArchived(error: unknown): boolean {
  return isEtcdOpsError(error) && error.facts['archived'] !== undefined;
}

/**
 * Returns whether the store responded, but refused to read one object. That happens if the object is archived, its encryption key is
 * disabled, or a permission is missing. The object may be intact, so it must not be treated as lost or be replaced.
 */
export function isUnavailable(error: unknown): error is EtcdOpsError {
  if (!isEtcdOpsError(error)) return false;
  const isLocal = ['EACCES', 'EPERM', 'EIO'].includes(String(error.facts['systemError']));
  return isLocal || error.code === 'STORE_REFUSED' || error.code === 'STORE_DENIED';
}
