import type { Right, SessionFacts } from '@etcd-ops/http-api';

/**
 * Returns whether to enable the controls that need this permission. They stay enabled before the session is loaded and after it has ended,
 * so that a page never loses typed input. The server enforces permissions in any case.
 */
export function offers(session: SessionFacts | undefined, right: Right): boolean {
  return session?.isSignedIn !== true || session.rights.includes(right);
}
