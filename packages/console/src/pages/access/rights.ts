import type { Right, SessionFacts } from '@etcd-ops/http-api';

/**
 * Returns whether to enable the controls that need a permission. The controls stay enabled while the user's sign-in session is still
 * loading or has expired, because disabling them could discard typed input. This is safe, because the server enforces permissions.
 */
export function offers(session: SessionFacts | undefined, right: Right): boolean {
  return session?.isSignedIn !== true || session.rights.includes(right);
}
