import { describeError, isEtcdOpsError } from '../../base/errors.ts';
import type { Finding } from './verify-report.ts';

export const UNREADABLE_REMEDY = 'Give an identity that opens it.';

/** Whether an object is intact but encrypted for other recipients: that is neither damage nor a proof. */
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
    why: asIt(key, describeError(error)),
    remedy: UNREADABLE_REMEDY,
  };
}

/** Formats a statement about an object for a line that begins with its name. */
export function asIt(key: string, said: string): string {
  return said.replaceAll(key, 'it');
}
