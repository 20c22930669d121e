import type { LiveState } from '@etcd-ops/http-api';

/** How often to check again for access to the cluster, which may be granted while the page is open. */
const ACCESS_POLL_MS = 30_000;
const TEMPORARY_CODES = new Set(['NO_CREDENTIAL', 'WRITER_MISSING']);

/** Returns the polling interval while the server has no access to the running cluster, or false if waiting cannot help. */
export function askAgainMs({ hindrance }: Extract<LiveState, { state: 'none' }>): number | false {
  return TEMPORARY_CODES.has(hindrance?.code ?? '') && ACCESS_POLL_MS;
}
