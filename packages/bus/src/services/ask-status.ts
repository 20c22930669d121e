import { isEtcdOpsError } from '@etcd-ops/core';
import type { Bus } from '../connection.ts';
import { statusAnswerSchema, type StatusAnswer } from '../messages/api/status-api.ts';
import { callApi } from './call-api.ts';

/** A restorer reads this many clusters well within the timeout of a request. */
const PAGE_CLUSTERS = 100;

/**
 * Returns the status of all clusters. It asks for pages, because a few hundred clusters exceed a message.
 * @throws EtcdOpsError as `callApi` does.
 */
export async function askFleetStatus(bus: Bus): Promise<StatusAnswer> {
  const ask = (request: object) => callApi(bus, 'status', request, { answer: statusAnswerSchema });
  try {
    const { next, ...status } = await ask({ limit: PAGE_CLUSTERS });
    for (let after = next; after !== undefined;) {
      const page = await ask({ limit: PAGE_CLUSTERS, after });
      status.clusters.push(...page.clusters);
      after = page.next;
    }
    return status;
  } catch (error) {
    // Restorers up to 0.5 refuse the fields of a page.
    if (!isEtcdOpsError(error, 'USAGE')) throw error;
    return await ask({});
  }
}
