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
  return await callApi(bus, 'fleet', after === undefined ? { confirm } : { after }, { answer: fleetAnswerSchema });
}
