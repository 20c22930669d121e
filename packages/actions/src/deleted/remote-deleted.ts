import { deletedAnswerSchema, readPages, type Bus, type DeletedList, type DeletedRequest } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';

/** Lists the deletions in the backups by sending a NATS request to the restorer. */
export async function deletedOverNats(
  bus: Bus,
  request: DeletedRequest,
  options: { signal: AbortSignal; onProgress: (phase: string, bytesDone: number, bytesTotal: number) => void },
): Promise<DeletedList> {
  let list: DeletedList | undefined;
  for await (const page of readPages(bus, 'deleted', request, { ...options, answer: deletedAnswerSchema })) {
    list ??= page.list && { ...page.list, deletions: [], gaps: [] };
    for (const deletion of page.deletions) list?.deletions.push(deletion);
    list?.gaps.push(...page.gaps);
  }
  if (list === undefined) {
    throw new EtcdOpsError('BUS_MESSAGE_INVALID', {
      message: 'The response of the restorer service contains no list of deletions',
    });
  }
  return list;
}
