import { describeError, isEtcdOpsError, type EtcdOpsError } from '../base/errors.ts';
import { isArchived, isUnavailable } from '../base/unavailable-object.ts';

/** An object that exists but cannot be used. */
export interface DamagedEntry {
  key: string;
  reason: string;
  /** Set if the store refuses to return the object, for example because it is archived. The object may be intact. */
  isUnavailable?: true;
}

/**
 * Describes why one record cannot be read, so that the other records can still be used. An error that is not specific to this record is
 * rethrown.
 */
export function unusableRecord(key: string, error: unknown): DamagedEntry {
  if (isUnavailable(error)) return { key, reason: error.message.replaceAll(key, 'it'), isUnavailable: true };
  if (!isDamagedRecord(error)) throw error;
  return { key, reason: describeError(error) };
}

/** Returns whether an error means that a record is damaged. An oversized record counts too, because etcd-ops never writes one. */
export function isDamagedRecord(
  error: unknown,
): error is EtcdOpsError & { code: 'MANIFEST_DAMAGED' | 'LIMIT_EXCEEDED' } {
  return isEtcdOpsError(error, 'MANIFEST_DAMAGED') || isEtcdOpsError(error, 'LIMIT_EXCEEDED');
}

export function isMissingOrDamaged(error: unknown): boolean {
  return isEtcdOpsError(error, 'STORE_NOT_FOUND') || isDamagedRecord(error);
}

/** Returns whether an error means that a record is missing, damaged or in archive storage, and so gives no information. */
export function isNoRecord(error: unknown): boolean {
  return isArchived(error) || isMissingOrDamaged(error);
}
