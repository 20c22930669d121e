import type { KeysRequest } from '@etcd-ops/actions/selection';
import {
  EtcdOpsError,
  historyOfFile,
  keyHistory,
  noBackup,
  resolveTime,
  spanOf,
  type HistoryEntry,
  type KeySelection,
} from '@etcd-ops/core';
import { chainTo } from '@etcd-ops/kubernetes/objects';
import type { EtcdOptions } from '../options/etcd-options.ts';
import type { FileSourceOptions } from '../options/keys-options.ts';
import type { EncryptionAtRestOptions, KubernetesOptions } from '../options/kubernetes-options.ts';
import type { RemoteReadOptions } from '../options/nats-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { ProgressLine } from '../output/progress-line.ts';
import type { SelectionOptions } from './key-selection.ts';
import { openRepository, type RepositorySourceOptions } from './open-repository.ts';
import { namesFile, openDatabaseFile } from './database-file.ts';
import { printHistory } from './print-history.ts';
import { connectReader, given, isoTime, keysFields, explainMissingRemotely } from './remote-reads.ts';
import { noteEarlierTimeline } from './timeline-notes.ts';
import { historyOfFlags } from './flag-sources.ts';
import { settleWords } from './selection-words.ts';
import { requestOf, wantedKeys, type WantedKeys } from './wanted-keys.ts';

export interface HistoryOptions
  extends
    RepositorySourceOptions,
    FileSourceOptions,
    SelectionOptions,
    KubernetesOptions,
    EncryptionAtRestOptions,
    RemoteReadOptions,
    Partial<EtcdOptions> {
  /** Continue with what the running cluster has beyond the backups. */
  live: boolean;
  since?: number;
  time?: number;
  revision?: number;
  diff: boolean;
  fields: boolean;
  output: 'table' | 'json';
}

/** Prints every revision that changed a key, or the keys of a prefix, oldest first. */
export async function runHistory(typed: HistoryOptions, words: readonly string[]): Promise<void> {
  using cancel = cancelOnSignal();
  await using opened = new AsyncDisposableStack();
  const { signal } = cancel;
  const history = historyOfFlags(typed, { opened, signal });
  const settled = await settleWords(typed, words, typed.nats === undefined ? history : undefined);
  const [{ options }, request] = [settled, requestOf(settled)];
  if (options.nats !== undefined) return await historyRemotely(options, request, signal);
  const wanted = await wantedKeys(request, options, { sources: { moments: [history] } });
  const selection = { range: spanOf(wanted), isSelected: wanted.isSelected };
  const line = new ProgressLine(process.stderr, options.progress);
  const onProgress = (phase: string, done: number, total: number): void => line.update(phase, done, total);
  if (namesFile(options)) {
    if (options.since !== undefined) {
      throw new EtcdOpsError('USAGE', {
        message: { en: 'A file has no times: --since is for repositories', zh: '文件中没有时间：--since 只适用于仓库' },
      });
    }
    await using file = await openDatabaseFile(options, { signal, onProgress });
    const stored = historyOfFile(file.path, { ...selection, to: options.revision, signal });
    return await printHistory(checked(stored, wanted.explainMissing), {}, options);
  }
  await using repository = await openRepository(options, signal);
  const { store, inventory, identities } = repository;
  const timeline = inventory.timelines.findLast(
    (one) => options.timeline === undefined || one.timeline === options.timeline,
  );
  if (timeline === undefined || timeline.fulls.length + timeline.deltas.length === 0) {
    throw noBackup(inventory, options.timeline);
  }
  const at = async (timeMs: number | undefined): Promise<number | undefined> =>
    timeMs === undefined
      ? undefined
      : (await resolveTime(store, inventory, timeMs, { timeline: timeline.timeline, identities, signal })).revision;
  const after = await at(options.since);
  const entries = keyHistory(store, timeline, {
    ...selection,
    identities,
    signal,
    after,
    to: options.revision ?? (await at(options.time)),
    onBytes: (done, total) => onProgress('history', done, total),
  });
  const captured = Math.max(...timeline.fulls.map((full) => full.revision), ...timeline.deltas.map(({ last }) => last));
  const all = options.live ? withLive(entries, options, { selection: wanted, after: captured, signal }) : entries;
  const earlier =
    after === undefined
      ? undefined
      : () => keyHistory(store, chainTo(timeline, after), { ...selection, identities, signal, to: after });
  await printHistory(
    checked(clearing(all, line), wanted.explainMissing),
    { cluster: inventory.cluster, timeline: timeline.timeline },
    options,
    earlier,
  );
  if (options.timeline === undefined) noteEarlierTimeline(timeline.timeline, inventory.timelines.at(-2)?.timeline);
}

async function historyRemotely(options: HistoryOptions, selection: KeysRequest, signal: AbortSignal): Promise<void> {
  const { since, time, revision, timeline: wanted, diff } = options;
  await using reader = await connectReader(options);
  const span = { since: isoTime(since), time: isoTime(time), revision, timeline: wanted };
  const request = {
    ...reader.cluster,
    ...keysFields(selection),
    ...given({ ...span, values: diff || undefined, fields: options.fields ? undefined : false }),
  };
  const { readRemoteHistory, readRemoteState } = await import('./remote-lists.ts');
  // First, because a restorer forgets a read whose pages are not fetched for a minute.
  const state: Pick<HistoryEntry, 'key' | 'put'>[] = [];
  if (since !== undefined && diff && options.output === 'table') {
    const asked = {
      ...reader.cluster,
      ...keysFields(selection),
      ...given({ time: span.since, timeline: wanted }),
    };
    for await (const entry of readRemoteState(reader, asked, signal)) state.push(entry);
  }
  const { timeline, entries } = await readRemoteHistory(reader, request, signal);
  const found = checked(entries, async ({ isEmpty }) => {
    if (isEmpty) await explainMissingRemotely(selection, options, signal);
  });
  await printHistory(found, { cluster: options.clusterName, timeline }, options, () => state);
}

async function* withLive(
  entries: AsyncIterable<HistoryEntry>,
  options: HistoryOptions,
  context: { selection: KeySelection; after: number; signal: AbortSignal },
): AsyncGenerator<HistoryEntry> {
  yield* entries;
  const { readLiveHistory } = await import('./live-history.ts');
  yield* await readLiveHistory(options, context);
}

/** Clears the progress line before each entry is printed. */
async function* clearing(entries: AsyncIterable<HistoryEntry>, line: ProgressLine): AsyncGenerator<HistoryEntry> {
  for await (const entry of entries) {
    line.clear();
    yield entry;
  }
  line.clear();
}

/** Explains an empty history before the report calls it empty. */
async function* checked(
  entries: AsyncIterable<HistoryEntry>,
  explainMissing: WantedKeys['explainMissing'],
): AsyncGenerator<HistoryEntry> {
  let isEmpty = true;
  for await (const entry of entries) {
    isEmpty = false;
    yield entry;
  }
  await explainMissing({ isEmpty });
}
