import { describeError, isEtcdOpsError, type EtcdOpsError } from '../base/errors.ts';
import { isArchived, isUnavailable } from '../base/unavailable-object.ts';

/** An object that exists but cannot be used. */
export interface DamagedEntry {
  key: string;
  reason: string;
  /** The store refuses to read it, as in an archive. It may be intact. */
  isUnavailable?: true;
}

/** Describes why one record cannot be read, so that it does not hide the others. A failure that is not about that record is thrown again. */
export function unusableRecord(key: string, error: unknown): DamagedEntry {
  if (isUnavailable(error)) return { key, reason: error.message.replaceAll(key, 'it'), isUnavailable: true };
  if (!isDamagedRecord(error)) throw error;
  return { key, reason: describeError(error) };
}

/** No record that etcd-ops writes exceeds the limit of its reader, so a larger one is damaged, too. */
export function isDamagedRecord(
  error: unknown,
): error is EtcdOpsError & { code: 'MANIFEST_DAMAGED' | 'LIMIT_EXCEEDED' } {
  return isEtcdOpsError(error, 'MANIFEST_DAMAGED') || isEtcdOpsError(error, 'LIMIT_EXCEEDED');
}

export function isMissingOrDamaged(error: unknown): boolean {
  return isEtcdOpsError(error, 'STORE_NOT_FOUND') || isDamagedRecord(error);
}

/** With these errors, a record says nothing of a daemon. */
export function isNoRecord(error: unknown): boolean {
  return isArchived(error) || isMissingOrDamaged(error);
}
