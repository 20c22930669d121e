import type { HistoryRequest } from '@etcd-ops/bus';
import { keyHistory, keyText, makeScratch, noBackup, resolveTime, spanOf } from '@etcd-ops/core';
import { chainTo, notedHistory, type NotedEntry } from '@etcd-ops/kubernetes/objects';
import { openRepository, type ReadContext } from './read-context.ts';
import { leaseField } from './read-keys.ts';
import type { ListedPart, ReadPart } from './read-parts.ts';
import { requestedKeys, usage } from './requested-keys.ts';

/** Implements `etcdops.history`. */
export async function* readHistory(
  request: HistoryRequest,
  context: ReadContext,
): AsyncGenerator<ReadPart, void, undefined> {
  const { since, time, revision, timeline: wanted, values = false, fields = true } = request;
  if (time !== undefined && revision !== undefined) {
    throw usage({ en: 'Name a time or a revision to end with, not both', zh: '结束位置只能是时间或 revision 之一' });
  }
  const repository = await openRepository(request, context);
  const keys = await requestedKeys(request, { repository, context });
  const { store, inventory, identities } = repository;
  const { signal, onProgress } = context;
  const found = inventory.timelines.findLast(({ timeline }) => wanted === undefined || timeline === wanted);
  if (found === undefined || found.fulls.length + found.deltas.length === 0) throw noBackup(inventory, wanted);
  const { timeline } = found;
  const at = async (iso: string | undefined): Promise<number | undefined> =>
    iso === undefined
      ? undefined
      : (await resolveTime(store, inventory, Date.parse(iso), { timeline, identities, signal })).revision;
  yield { facts: { timeline } };
  await using scratch = await makeScratch(context.cache.directory);
  const reading = { range: spanOf(keys), isSelected: keys.isSelected, identities, signal, scratchDir: scratch.path };
  const after = await at(since);
  const entries = keyHistory(store, found, {
    ...reading,
    after,
    to: revision ?? (await at(time)),
    onBytes: (bytesDone, bytesTotal) => onProgress({ phase: 'history', bytesDone, bytesTotal }),
  });
  const earlier =
    after === undefined ? undefined : () => keyHistory(store, chainTo(found, after), { ...reading, to: after });
  for await (const entry of fields ? notedHistory(entries, { earlier }) : entries) yield partOf(entry, values);
}

function partOf(entry: NotedEntry, values: boolean): ListedPart {
  const { revision, key, put, storedBytes, reachedMs, isTimeClose } = entry;
  const reached = reachedMs === undefined ? undefined : new Date(reachedMs).toISOString();
  const about = { revision, ...(reached === undefined ? {} : isTimeClose ? { time: reached } : { before: reached }) };
  if (put === undefined) return { list: 'history', entry: { ...about, key: keyText(key), change: 'delete' } };
  const { version, createRevision, lease, value } = put;
  return {
    list: 'history',
    entry: {
      ...about,
      key: keyText(key),
      change: 'put',
      bytes: storedBytes,
      version,
      createRevision,
      ...leaseField(lease),
      ...entry.note,
    },
    bytes: { value: values ? value : undefined },
  };
}
