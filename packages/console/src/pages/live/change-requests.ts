import type { LiveChange } from '@etcd-ops/http-api';

/** The maximum number of changes that the server accepts in one request. */
const CHANGES_MAX = 100;
/**
 * The maximum size of a request. It must fit into a NATS message (1 MB by default), because a fleet's console writes through NATS. It must
 * also stay below etcd's limit of 1.5 MiB.
 */
const LENGTH_MAX = 950_000;

/** Splits changes into requests that the server and etcd accept. An oversized change gets a request of its own. */
export function requestsOf(changes: readonly LiveChange[]): LiveChange[][] {
  const requests: LiveChange[][] = [];
  let length = 0;
  for (const change of changes) {
    const own = JSON.stringify(change).length;
    const last = requests.at(-1);
    if (last === undefined || last.length === CHANGES_MAX || length + own > LENGTH_MAX) {
      requests.push([change]);
      length = own;
    } else {
      last.push(change);
      length += own;
    }
  }
  return requests;
}
