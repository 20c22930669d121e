import { isEtcdOpsError } from '@etcd-ops/core';
import type { Bus } from '../connection.ts';
import { fleetAnswerSchema, type FleetAnswer, type FleetRequest } from '../messages/api/fleet-api.ts';
import { callApi } from './call-api.ts';

/**
 * Requests one page of cluster reports from `etcdops.fleet`. Only the first request carries `confirm`, which checks the stores, because
 * later pages come from the same listing.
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
    // Restorers up to 0.5 refuse the field.
    return await ask({});
  }
}
