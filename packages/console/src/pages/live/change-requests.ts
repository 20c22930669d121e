import type { LiveChange } from '@etcd-ops/http-api';

/** The maximum number of changes that the server accepts in one request. */
const CHANGES_MAX = 100;
/** The maximum size of a request. A fleet's console writes through NATS, whose default limit is 1 MB, and etcd's limit is 1.5 MiB. */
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
