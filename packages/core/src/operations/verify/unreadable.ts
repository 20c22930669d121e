import { describeError, isEtcdOpsError } from '../../base/errors.ts';
import type { Finding } from './verify-report.ts';

export const UNREADABLE_REMEDY = 'Provide a key that can decrypt this backup.';

/** Returns whether an error means that no available key decrypts an object. Such an object counts as neither damaged nor verified. */
export function isUnreadableHere(error: unknown): boolean {
  for (let at = error; at instanceof Error; at = at.cause) {
    if (isEtcdOpsError(at, 'IDENTITY_MISSING')) return true;
  }
  return false;
}

export function unreadableFinding(key: string, error: unknown): Finding {
  return {
    id: 'unreadable',
    kind: 'partial',
    what: key,
    why: withoutObjectKey(key, describeError(error)),
    remedy: UNREADABLE_REMEDY,
  };
}

/** Replaces the object's key in a message by "it", for a finding that names the object already. */
export function withoutObjectKey(key: string, message: string): string {
  return message.replaceAll(key, 'it');
}
