import { isEtcdOpsError } from '@etcd-ops/core';
import type { Bus } from '../connection.ts';
import { fleetAnswerSchema, type FleetAnswer, type FleetRequest } from '../messages/api/fleet-api.ts';
import { callApi } from './call-api.ts';

/**
 * Requests one page of cluster reports from `etcdops.fleet`. The field `confirm` makes the restore service list the backup stores again
 * instead of using its cache. Only the request for the first page has that field, because later pages reuse the refreshed listing.
 */
export async function askFleetPage(
  bus: Bus,
  { after, confirm }: { after: string | undefined; confirm: FleetRequest['confirm'] },
): Promise<FleetAnswer> {
  const ask = async (request: object) => await callApi(bus, 'fleet', request, { answer: fleetAnswerSchema });
  if (after !== undefined || confirm === undefined) return await ask({ after });
  try {
    return await ask({ confirm });
  } catch (error) {
    if (isEtcdOpsError(error, 'BUS_UNREACHABLE')) throw error;
    // Retry without `confirm`, because restorers up to version 0.5 refuse that field.
    return await ask({});
  }
}
