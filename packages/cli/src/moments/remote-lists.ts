import {
  diffAnswerSchema,
  getAnswerSchema,
  historyAnswerSchema,
  joinEntries,
  readPages,
  usageAnswerSchema,
  type DiffAnswer,
} from '@etcd-ops/bus';
import {
  EtcdOpsError,
  keyBytes,
  type ComparedSide,
  type HistoryEntry,
  type KeyChange,
  type UsageReport,
} from '@etcd-ops/core';
import type { NotedEntry } from '@etcd-ops/kubernetes/objects';
import type { ValuesOfChange } from './print-changes.ts';
import { given, factsOf, leaseOf, valueOf, type RemoteReader } from './remote-reads.ts';

/** A change with its values, if they were asked for. */
export interface RemoteChange extends KeyChange {
  values: ValuesOfChange;
}

export interface RemoteComparison {
  before: ComparedSide;
  after: ComparedSide;
  changes: AsyncIterable<RemoteChange>;
}

/** Asks the restorers what changed between two moments. */
export async function readRemoteChanges(
  reader: RemoteReader,
  request: object,
  signal: AbortSignal,
): Promise<RemoteComparison> {
  const { onProgress } = reader;
  const pages = readPages(reader.bus, 'diff', request, { answer: diffAnswerSchema, signal, onProgress });
  const { first, all } = await startOf(pages, reader);
  if (first.from === undefined || first.to === undefined) throw incomplete();
  async function* changes(): AsyncGenerator<RemoteChange, void, undefined> {
    for await (const one of joinEntries(
      entriesOf(all, (page) => page.changes),
      'before',
      'after',
    )) {
      const { key, change, revision, timeline, bytes: storedBytes } = one;
      const values = { before: valueOf(one.before), after: valueOf(one.after) };
      yield { key: keyBytes(key), change, revision, timeline, storedBytes, values };
    }
  }
  return { before: sideOf(first.from), after: sideOf(first.to), changes: changes() };
}

/** Asks the restorers for the history of keys. */
export async function readRemoteHistory(
  reader: RemoteReader,
  request: object,
  signal: AbortSignal,
): Promise<{ timeline: number; entries: AsyncIterable<NotedEntry> }> {
  const { onProgress } = reader;
  const pages = readPages(reader.bus, 'history', request, { answer: historyAnswerSchema, signal, onProgress });
  const { first, all } = await startOf(pages, reader);
  if (first.timeline === undefined) throw incomplete();
  async function* entries(): AsyncGenerator<NotedEntry, void, undefined> {
    for await (const one of joinEntries(
      entriesOf(all, (page) => page.history),
      'value',
    )) {
      const { revision, time, before, version = 0, createRevision = 0, lease, bytes = 0 } = one;
      const key = keyBytes(one.key);
      const value = valueOf(one.value) ?? Buffer.alloc(0);
      const reached = time ?? before;
      yield {
        revision,
        key,
        storedBytes: bytes,
        isTimeClose: time !== undefined,
        note: given({ managers: one.managers, fields: one.fields, moreFields: one.moreFields }),
        reachedMs: reached === undefined ? undefined : Date.parse(reached),
        put:
          one.change === 'delete'
            ? undefined
            : { key, value, version, createRevision, modRevision: revision, lease: leaseOf(lease) },
      };
    }
  }
  return { timeline: first.timeline, entries: entries() };
}

/** Asks the restorers for the keys and values of a moment. */
export async function* readRemoteState(
  reader: RemoteReader,
  request: object,
  signal: AbortSignal,
): AsyncGenerator<Pick<HistoryEntry, 'key' | 'put'>, void, undefined> {
  const pages = readPages(reader.bus, 'get', request, {
    answer: getAnswerSchema,
    signal,
    onProgress: reader.onProgress,
  });
  for await (const one of joinEntries(
    entriesOf(pages, (page) => page.kvs),
    'value',
  )) {
    const { modRevision, createRevision = 0, version = 0, lease } = one;
    const key = keyBytes(one.key);
    yield {
      key,
      put: {
        key,
        value: valueOf(one.value) ?? Buffer.alloc(0),
        version,
        createRevision,
        modRevision,
        lease: leaseOf(lease),
      },
    };
  }
  reader.clearProgress();
}

/** Asks the restorers what takes the space of an etcd. */
export async function readRemoteUsage(
  reader: RemoteReader,
  request: object,
  signal: AbortSignal,
): Promise<{ report: UsageReport; facts: ReturnType<typeof factsOf>; since: number | undefined }> {
  const { onProgress } = reader;
  const pages = readPages(reader.bus, 'usage', request, { answer: usageAnswerSchema, signal, onProgress });
  const { first, all } = await startOf(pages, reader);
  const { moment, total, prefixCount, since } = first;
  if (moment === undefined || total === undefined || prefixCount === undefined) throw incomplete();
  const report: UsageReport = { total: { ...NOTHING_BEFORE, ...total }, prefixCount, prefixes: [], busiest: [] };
  for await (const page of all) {
    for (const { prefix, ...counts } of page.prefixes) {
      report.prefixes.push({ prefix: keyBytes(prefix), ...NOTHING_BEFORE, ...counts });
    }
    for (const { key, revisions, bytes } of page.busiest) {
      report.busiest.push({ key: keyBytes(key), revisions, bytes, keys: 1, liveBytes: 0, ...NOTHING_BEFORE });
    }
  }
  return { report, facts: factsOf(moment), since };
}

const NOTHING_BEFORE = { keysBefore: 0, liveBytesBefore: 0 };

/** Waits for the first page, which has the facts, and returns it with all pages. */
async function startOf<Page>(
  pages: AsyncGenerator<Page, void, undefined>,
  reader: RemoteReader,
): Promise<{ first: Page; all: AsyncIterable<Page> }> {
  const { value: first } = await pages.next();
  reader.clearProgress();
  if (first === undefined) throw incomplete();
  async function* all(): AsyncGenerator<Page, void, undefined> {
    yield first as Page;
    yield* pages;
  }
  return { first, all: all() };
}

async function* entriesOf<Page, Entry>(
  pages: AsyncIterable<Page>,
  list: (page: Page) => readonly Entry[],
): AsyncGenerator<Entry, void, undefined> {
  for await (const page of pages) yield* list(page);
}

function sideOf({ revision, timeline, reached }: NonNullable<DiffAnswer['from']>): ComparedSide {
  return { revision, timeline, ...(reached === undefined ? {} : { observedMs: Date.parse(reached) }) };
}

function incomplete(): EtcdOpsError {
  return new EtcdOpsError('BUS_MESSAGE_INVALID', { message: 'The first page of the answer lacks its facts' });
}
