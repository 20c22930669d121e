import { listDeleted } from '@etcd-ops/actions';
import type { DeletedRequest } from '@etcd-ops/bus';
import { openRepository, type ReadContext } from './read-context.ts';
import type { ReadPart } from './read-parts.ts';

/** Implements `etcdops.deleted`. */
export async function* readDeleted(
  request: DeletedRequest,
  context: ReadContext,
): AsyncGenerator<ReadPart, void, undefined> {
  const { signal, onProgress } = context;
  const { deletions, gaps, ...list } = await listDeleted(request, await openRepository(request, context), {
    signal,
    onBytes: (bytesDone, bytesTotal) => onProgress({ phase: 'history', bytesDone, bytesTotal }),
  });
  yield { facts: { list } };
  for (const entry of deletions) yield { list: 'deletions', entry };
  for (const entry of gaps) yield { list: 'gaps', entry };
}
