import { describeError, isEtcdOpsError } from '../base/errors.ts';
import { isUnavailable } from '../base/unavailable-object.ts';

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
  if (!isEtcdOpsError(error, 'MANIFEST_DAMAGED') && !isEtcdOpsError(error, 'LIMIT_EXCEEDED')) throw error;
  return { key, reason: describeError(error) };
}
