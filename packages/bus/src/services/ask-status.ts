import type { Bus } from '../connection.ts';
import { statusAnswerSchema, type StatusAnswer } from '../messages/api/status-api.ts';
import { callApi } from './call-api.ts';

/** Number of clusters per page. A restorer can read the status of this many clusters well within the timeout of a request. */
const PAGE_CLUSTERS = 100;

/**
 * Returns the status of all clusters. It is requested in pages, because the status of a few hundred clusters exceeds the NATS message size.
 * @throws EtcdOpsError as `callApi` does.
 */
export async function askFleetStatus(bus: Bus): Promise<StatusAnswer> {
  const ask = (request: object) => callApi(bus, 'status', request, { answer: statusAnswerSchema });
  const { next, ...status } = await ask({ limit: PAGE_CLUSTERS });
  for (let after = next; after !== undefined;) {
    const page = await ask({ limit: PAGE_CLUSTERS, after });
    status.clusters.push(...page.clusters);
    after = page.next;
  }
  return status;
}
