import { isEtcdOpsError, type EtcdOpsError } from './errors.ts';

/** Returns whether a read has failed because the object is in a storage class that has to be thawed first. */
export function isArchived(error: unknown): boolean {
  return isEtcdOpsError(error) && error.facts['archived'] !== undefined;
}

/**
 * Returns whether a store that works has refused to read one object: it is archived, its key is disabled, or rights are missing. The
 * object may be intact, so it is neither lost nor to be replaced.
 */
export function isUnavailable(error: unknown): error is EtcdOpsError {
  if (!isEtcdOpsError(error)) return false;
  const isLocal = ['EACCES', 'EPERM', 'EIO'].includes(String(error.facts['systemError']));
  return isLocal || error.code === 'STORE_REFUSED' || error.code === 'STORE_DENIED';
}
