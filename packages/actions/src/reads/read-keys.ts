import { selectedMoment, type Moment, type StoredMoment } from '@etcd-ops/core';
import type { ReadContext, ReadPoint } from './read-context.ts';
import type { KeysReadRequest } from './read-requests.ts';
import type { KeysResult } from './read-results.ts';
import { selectAtMoment } from './select-for-read.ts';

/**
 * Opens the selected keys as they were at a moment.
 * @throws SelectionError; EtcdOpsError of the backups.
 */
export async function readKeys(request: KeysReadRequest, context: ReadContext): Promise<KeysResult> {
  // The client of the bus is loaded only for restorers, because it is as much code as a read of backups needs.
  if ('restorers' in context) return await (await import('./ask-for-keys.ts')).askForKeys(request, context);
  const open = async (point: ReadPoint): Promise<Moment> => {
    if (request.live !== true) return await context.backups.open(point);
    const present = await context.cluster!.moment();
    return point.revision === undefined ? present : present.at(point.revision);
  };
  const { moment: whole, selection, explainMissing } = await selectAtMoment(request, open, context);
  const moment = selectedMoment(whole, selection);
  return { moment, count: () => countKeys(moment), explainMissing };
}

async function countKeys(moment: Moment | StoredMoment): Promise<number> {
  let count = 0;
  if ('visitRows' in moment) {
    // Deleted keys have rows, too. Awaiting each of a million keys would take four times as long.
    await moment.visitRows({}, ({ storedBytes }) => void (count += storedBytes > 0 ? 1 : 0));
  } else for await (const _ of moment.keys()) count++;
  return count;
}
