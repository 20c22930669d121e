import { compareDeletions, deletedOverNats, listDeleted, type DeletedRequest } from '@etcd-ops/actions/deleted';
import { readEncryptionConfig } from '@etcd-ops/actions/selection';
import { backupsInStore } from '@etcd-ops/actions/undelete';
import type { DeletedList } from '@etcd-ops/bus';
import { DamagedObjectError } from '@etcd-ops/core';
import { terminalLanguage } from '@etcd-ops/texts';
import { momentCacheOf } from '../moments/cache-env.ts';
import { historyOfFlags } from '../moments/read-context.ts';
import { openRepository } from '../moments/open-repository.ts';
import { connectReader, given, isoTime } from '../moments/remote-reads.ts';
import { settleWords } from '../moments/selection-words.ts';
import { noteEarlierTimeline } from '../moments/timeline-notes.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { ProgressLine } from '../output/progress-line.ts';
import { renderDeleted } from './render-deleted.ts';
import type { DeletedOptions } from './deleted-flags.ts';

/**
 * Runs `etcd-ops deleted`: lists the deletions of etcd keys that the backups record. This process reads the backups, or with --nats the
 * fleet's restorer services do. `words` are the positional arguments: keys, or Kubernetes objects such as `deploy/web`.
 * @throws DamagedObjectError after the list, when a delta in the time range cannot be read.
 */
export async function runDeleted(typed: DeletedOptions, words: readonly string[]): Promise<void> {
  using cancel = cancelOnSignal();
  await using opened = new AsyncDisposableStack();
  const { signal } = cancel;
  const history = historyOfFlags(typed, { opened, signal });
  const { options, keys } = await settleWords(typed, words, history);
  const { prefix, namespace, kind, objectName, selector, registryPrefix, timeline, limit } = options;
  const request: DeletedRequest = given({
    keys: keys.length === 0 ? undefined : keys,
    prefix,
    namespace,
    kind,
    objectName,
    selector,
    registryPrefix,
    since: isoTime(options.since),
    routine: options.routine || undefined,
    limit,
    compare: options.compare,
    timeline,
  });
  const list = await (options.nats === undefined ? readLocally : askRestorers)(request, options, signal);
  const style = { language: terminalLanguage(), withRoutine: options.routine, showAll: options.showAll };
  if (options.output === 'json') emitJson(list);
  else emitText(renderDeleted(list, style));
  if (timeline === undefined) noteEarlierTimeline(list.timeline, list.timelineLeftOut);
  const damaged = list.gaps.find((gap) => gap.damaged !== undefined)?.damaged;
  if (damaged !== undefined) {
    throw new DamagedObjectError('DELTA_DAMAGED', damaged, { rule: 'the deletions in it are not listed' });
  }
}

async function readLocally(
  request: DeletedRequest,
  options: DeletedOptions,
  signal: AbortSignal,
): Promise<DeletedList> {
  await using repository = await openRepository(options, signal);
  const line = new ProgressLine(process.stderr, options.progress);
  const encryption = await readEncryptionConfig(options.encryptionConfig);
  const onBytes = (done: number, total: number): void => line.update('history', done, total);
  const list = await listDeleted(request, repository, { encryption, signal, onBytes }).finally(() => line.clear());
  // A temporary conversion of another tool's backups is not cached.
  const cache = { ...momentCacheOf(options), ...(repository.isTranslated && { bytesMax: 0 }) };
  const stored = { cluster: list.cluster, reach: () => Promise.resolve(repository), cache };
  return await compareDeletions(list, request, {
    encryption,
    signal,
    backups: (opened) => backupsInStore(stored, opened),
  });
}

async function askRestorers(
  request: DeletedRequest,
  options: DeletedOptions,
  signal: AbortSignal,
): Promise<DeletedList> {
  await using reader = await connectReader(options);
  const { bus, cluster, onProgress, clearProgress } = reader;
  return await deletedOverNats(bus, { ...cluster, ...request }, { signal, onProgress }).finally(clearProgress);
}
