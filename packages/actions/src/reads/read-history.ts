import {
  chainTo,
  EtcdOpsError,
  historyOfFile,
  keyHistory,
  openLineage,
  revisionAtTime,
  spanOf,
  stretchAt,
  timelineLeftOut,
  distinctWarnings,
  isEtcdOpsError,
  orError,
  type HistoryEntry,
  type KeyHistoryOptions,
  type KeySelection,
  type RestoreTarget,
  type Warning,
} from '@etcd-ops/core';
import { notedHistory } from '@etcd-ops/kubernetes/objects';
import { resolveMoment } from '../moment/resolve-moment.ts';
import type { BackupRepository, LocalReadContext, ReadContext } from './read-context.ts';
import type { HistoryReadRequest } from './read-requests.ts';
import type { HistoryResult } from './read-results.ts';
import { decrypter, historyOfBackups, selectForRead } from './select-for-read.ts';

/**
 * Reads every revision that changed the selected keys. Unless `fields` is false, each write of a Kubernetes object lists the fields that it
 * changed.
 * @throws SelectionError; EtcdOpsError of the backups.
 */
export async function readHistory(request: HistoryReadRequest, context: ReadContext): Promise<HistoryResult> {
  const isRemote = 'restorers' in context;
  const history = await (isRemote
    ? (await import('./ask-for-lists.ts')).askForHistory(request, context)
    : readHere(request, context));
  const decrypt = decrypter(context);
  // The restorer service computes the changed fields itself. It cannot do so for encrypted objects, because it never receives the
  // encryption keys.
  const addsFields = request.fields !== false && (!isRemote || (request.values === true && decrypt !== undefined));
  return addsFields
    ? { ...history, entries: notedHistory(history.entries, { earlier: history.earlier, decrypt }) }
    : history;
}

async function readHere(request: HistoryReadRequest, context: LocalReadContext): Promise<HistoryResult> {
  const { backups, signal, scratchDir, progress } = context;
  const lookup = { sources: { moments: [historyOfBackups(context)] } };
  const { selection, explainMissing } = await selectForRead(request, lookup, context);
  const reading = { range: spanOf(selection), isSelected: selection.isSelected, signal };
  if ('file' in backups) {
    if (request.since !== undefined) throw noTimesInFile();
    const entries = historyOfFile(await backups.file(), { ...reading, to: request.revision });
    return { origin: {}, entries, explainMissing };
  }
  const repository = await backups.repository();
  const history = await openHistory(repository, { timeline: request.timeline, scratchDir, signal });
  const after = await history.revisionAt(request.since);
  context.onWarnings?.(await warningsOfEnds(request, repository, signal));
  const stored = history.read({
    ...reading,
    scratchDir,
    after,
    to: request.revision ?? (await history.revisionAt(request.time)),
    onBytes: (done, total) => progress?.update('history', done, total),
  });
  const { cluster } = repository.inventory;
  return {
    origin: { cluster, timeline: history.timeline },
    entries: request.live === true ? withLive(stored, selection, history.newest, context) : stored,
    earlier: after === undefined ? undefined : () => history.readStateAt(after, { ...reading, scratchDir }),
    earlierTimeline: request.timeline === undefined ? history.leftOut : undefined,
    explainMissing,
  };
}

/** Returns the warnings about the start and the end of a history. It is not an error if one of these points cannot be restored. */
async function warningsOfEnds(
  { since, time, revision, timeline, live }: HistoryReadRequest,
  repository: BackupRepository,
  signal: AbortSignal,
): Promise<Warning[]> {
  const ends: RestoreTarget[] = [since, time].flatMap((one) =>
    one === undefined ? [] : { kind: 'time', timeMs: Date.parse(one) },
  );
  // A history without an end runs to the newest backup.
  if ((time ?? revision) === undefined && live !== true) ends.push({ kind: 'latest' });
  const warnings: Warning[] = [];
  for (const end of ends) {
    const to = timeline === undefined ? end : { ...end, timeline };
    const resolved = await orError(() => resolveMoment(repository, to, { allowOlder: true, signal }));
    // A history may reach beyond the backups, but not into the future.
    if (isEtcdOpsError(resolved, 'USAGE')) throw resolved;
    if (!isEtcdOpsError(resolved)) warnings.push(...resolved.plan.warnings);
  }
  return distinctWarnings(warnings);
}

/**
 * Opens the change history in the backups. `etcd-ops history`, the restorer service and the console all use this function. The history
 * covers the chosen timeline (by default the newest), and the earlier timelines that it was restored from.
 * @throws EtcdOpsError NO_BACKUP
 */
export async function openHistory(
  { store, inventory, identities }: BackupRepository,
  options: Pick<KeyHistoryOptions, 'scratchDir' | 'signal'> & { timeline: number | undefined },
) {
  const { signal } = options;
  const lineage = await openLineage(store, inventory, { ...options, identities });
  const { timeline, fulls, deltas } = lineage.timeline;
  const ends = [...fulls.map(({ revision }) => revision), ...deltas.map(({ last }) => last)];
  return {
    timeline,
    leftOut: timelineLeftOut(lineage),
    newest: ends.reduce((newest, end) => Math.max(newest, end)),
    revisionAt: async (time: string | undefined): Promise<number | undefined> =>
      time === undefined ? undefined : await revisionAtTime(store, lineage, Date.parse(time), { identities, signal }),
    read: (reading: KeyHistoryOptions) => keyHistory(store, lineage, { ...reading, identities }),
    /** Yields only the writes that are needed for the state at a revision. */
    readStateAt: (revision: number, reading: KeyHistoryOptions) =>
      keyHistory(store, chainTo(stretchAt(lineage, revision).timeline, revision), {
        ...reading,
        identities,
        to: revision,
      }),
  };
}

/** Yields the backed-up history, followed by the running cluster's changes after the revision `newest`. */
async function* withLive(
  stored: AsyncIterable<HistoryEntry>,
  selection: KeySelection,
  newest: number,
  { cluster }: LocalReadContext,
): AsyncGenerator<HistoryEntry> {
  yield* stored;
  yield* await cluster!.history(selection, newest);
}

function noTimesInFile(): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: {
      en: 'A snapshot file records no times, so --since works only with a backup repository',
      zh: '文件中没有时间：--since 只适用于仓库',
    },
  });
}
