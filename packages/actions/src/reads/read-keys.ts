import { selectedMoment, type Moment, type StoredMoment } from '@etcd-ops/core';
import type { ReadContext, ReadPoint } from './read-context.ts';
import type { KeysReadRequest } from './read-requests.ts';
import type { KeysResult } from './read-results.ts';
import { selectAtMoment } from './select-for-read.ts';

/**
 * Implements `etcd-ops get`: opens the selected keys at one revision of the backups or, with `live`, of the running cluster.
 * @throws SelectionError; EtcdOpsError of the backups.
 */
export async function readKeys(request: KeysReadRequest, context: ReadContext): Promise<KeysResult> {
  // With `restorers`, a service does the read. The NATS client is imported only then, because it would double the code to load.
  if ('restorers' in context) return await (await import('./ask-for-keys.ts')).askForKeys(request, context);
  const open = async (point: ReadPoint): Promise<Moment> => {
    if (request.live !== true) return await context.backups.open(point);
    const present = await context.cluster!.moment();
    return point.revision === undefined ? present : present.at(point.revision);
  };
  const { moment: unfiltered, selection, explainMissing } = await selectAtMoment(request, open, context);
  const moment = selectedMoment(unfiltered, selection);
  return { moment, count: () => countKeys(moment), explainMissing };
}

async function countKeys(moment: Moment | StoredMoment): Promise<number> {
  let count = 0;
  if ('visitRows' in moment) {
    // Count the keys with a callback, which is four times as fast as awaiting each key. The callback also gets deleted keys, which are
    // skipped because they have no stored bytes.
    await moment.visitRows({}, ({ storedBytes }) => void (count += storedBytes > 0 ? 1 : 0));
  } else for await (const _ of moment.keys()) count++;
  return count;
}
