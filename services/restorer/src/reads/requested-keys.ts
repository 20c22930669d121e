import {
  momentSource,
  repositorySource,
  selectKeys,
  type KeysRequest,
  type SelectedKeys,
} from '@etcd-ops/actions/selection';
import { EtcdOpsError, type LocalizedText, makeScratch } from '@etcd-ops/core';
import { openRequested, type MomentRequest, type ReadContext, type ReadRepository } from './read-context.ts';

interface Lookup {
  repository: ReadRepository;
  context: ReadContext;
  /** The moments that the request reads, in which kinds and labels are looked up; absent: all of its history. */
  moments?: readonly MomentRequest[];
}

/**
 * The keys that a request selects; all of them when it names none.
 * @throws EtcdOpsError USAGE for fields that exclude each other, and for a kind that the cluster never had.
 */
export async function requestedKeys(
  request: KeysRequest,
  { repository, context, moments }: Lookup,
): Promise<SelectedKeys> {
  await using opened = new AsyncDisposableStack();
  const needsData = (request.kind ?? request.selector) !== undefined;
  const scratchDir = needsData ? opened.use(await makeScratch(context.cache.directory)).path : undefined;
  const history = repositorySource(() => Promise.resolve(repository), { signal: context.signal, scratchDir });
  const sources = (moments ?? [{ allowOlder: true }]).map((moment) =>
    momentSource(async () => opened.use(await openRequested(repository, moment, context)).moment),
  );
  const labels = moments === undefined ? { sources: [history] } : {};
  return await selectKeys(request, { sources: { moments: sources, history }, labels });
}

export function usage(message: LocalizedText): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message,
    remedy: { en: 'docs/MESSAGES.md lists the fields of each request.', zh: 'docs/MESSAGES.md 列出了各请求的字段。' },
  });
}
