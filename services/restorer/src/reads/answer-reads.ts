import {
  describeMoment,
  readDiff,
  readHistory,
  readKeys,
  readUsage,
  type LocalReadContext,
} from '@etcd-ops/actions/reads';
import type { DiffRequest, GetRequest, HistoryRequest, UsageRequest } from '@etcd-ops/bus';
import {
  keyText,
  sendWarnings,
  type ComparedSide,
  type KeyValue,
  type MomentKey,
  type UsageTotals,
  type SentWarnings,
} from '@etcd-ops/core';
import type { NotedEntry } from '@etcd-ops/kubernetes/objects';
import { usage } from '../request-errors.ts';
import { parseBackupMoment } from './moment-of-word.ts';
import { openFlushed, openPlanned, openRequested, type ReadContext } from './read-context.ts';
import type { ListedPart, ReadPart } from './read-parts.ts';

/**
 * A reply as a sequence of parts, which the caller packs into pages. A part with `facts` sets top-level fields of the reply. A part with an
 * `entry` appends that entry to the list that the part's field `list` names.
 */
type Parts = AsyncGenerator<ReadPart, void, undefined>;

/** Handles `etcdops.get`, which reads keys from the backups as they were at one point in time. */
export async function* answerGet(request: GetRequest, context: ReadContext): Parts {
  await using opened = new AsyncDisposableStack();
  const { moment, count } = await readKeys(request, await createReadContext(request, context, { opened }));
  yield { facts: { moment: describeMoment(moment.facts) } };
  const { keysOnly = false, countOnly = false, limit = Infinity } = request;
  if (countOnly) return yield { facts: { count: await count() } };
  const order = { descending: request.order === 'DESCEND' };
  let sent = 0;
  // The casts are safe, because `keysOnly` selects both the iterator and the kind of part.
  for await (const one of keysOnly ? moment.keys(order) : moment.range(order)) {
    yield keysOnly ? keyPart(one as MomentKey) : pairPart(one as KeyValue);
    if (++sent >= limit) return;
  }
}

/** Handles `etcdops.history`, which lists the versions of keys. */
export async function* answerHistory(request: HistoryRequest, context: ReadContext): Parts {
  if (request.time !== undefined && request.revision !== undefined) {
    throw usage({
      en: 'Specify either a time or a revision as the end of the listed key history, not both',
      zh: '结束位置只能是时间或 revision 之一',
    });
  }
  await using opened = new AsyncDisposableStack();
  const readContext = await createReadContext(request, context, { opened });
  const { origin, entries } = await readHistory(request, readContext);
  yield { facts: { timeline: origin.timeline, ...readContext.warned } };
  for await (const entry of entries) yield historyPart(entry, request.values ?? false);
}

/** Handles `etcdops.diff`, which lists the keys that differ between two points in time. */
export async function* answerDiff(request: DiffRequest, context: ReadContext): Parts {
  const [from, to] = [parseBackupMoment(request.from), parseBackupMoment(request.to ?? 'latest')];
  await using opened = new AsyncDisposableStack();
  const readContext = await createReadContext(request, context, { opened });
  const { before, after, changes, readValues } = await readDiff({ ...request, from, to }, readContext);
  yield { facts: { from: describeSide(before), to: describeSide(after), ...readContext.warned } };
  for await (const one of changes) {
    const { key, change, revision, timeline, storedBytes } = one;
    const entry = {
      key: keyText(key),
      change,
      ...(revision === undefined ? {} : { revision }),
      ...(timeline === undefined ? {} : { timeline }),
      bytes: storedBytes,
    };
    yield { list: 'changes', entry, ...(readValues && { bytes: { ...(await readValues(one)) } }) };
  }
}

/** Handles `etcdops.usage`, which shows which prefixes and keys take up the space. */
export async function* answerUsage(request: UsageRequest, context: ReadContext): Parts {
  const sinceMoment = request.since === undefined ? undefined : parseBackupMoment(request.since);
  await using opened = new AsyncDisposableStack();
  const readContext = await createReadContext(request, context, { opened });
  const { report, facts, since } = await readUsage({ ...request, since: sinceMoment }, readContext);
  const { total, prefixes, prefixCount, busiest } = report;
  const counts = ({ keys, liveBytes, revisions, bytes, keysBefore, liveBytesBefore }: UsageTotals) => ({
    keys,
    liveBytes,
    revisions,
    bytes,
    ...(since !== undefined && { keysBefore, liveBytesBefore }),
  });
  yield {
    facts: { moment: describeMoment(facts), total: counts(total), prefixCount, ...(since !== undefined && { since }) },
  };
  for (const group of prefixes) yield { list: 'prefixes', entry: { prefix: keyText(group.prefix), ...counts(group) } };
  for (const { key, revisions, bytes } of busiest) {
    yield { list: 'busiest', entry: { key: keyText(key), revisions, bytes } };
  }
}

/**
 * Builds the context for a read. The past states that it opens are closed with `opened`. Its field `warned` is filled during the read, so
 * use it only afterwards.
 */
async function createReadContext(
  request: Pick<GetRequest, 'cluster' | 'destination' | 'kind' | 'selector'>,
  context: ReadContext,
  { opened }: { opened: AsyncDisposableStack },
): Promise<LocalReadContext & { warned: Partial<SentWarnings> }> {
  const repository = await openFlushed(request, context);
  const warned: Partial<SentWarnings> = {};
  return {
    warned,
    onWarnings: (warnings) => {
      if (warnings.length > 0) Object.assign(warned, sendWarnings(warnings));
    },
    backups: {
      repository: async () => repository,
      open: async (point) => opened.use(await openRequested(repository, point, context)).moment,
      openPlanned: async (plan) => opened.use(await openPlanned(repository, plan, context)).moment,
    },
    signal: context.signal,
    progress: { update: (phase, bytesDone, bytesTotal) => context.onProgress({ phase, bytesDone, bytesTotal }) },
  };
}

function keyPart({ key, modRevision }: MomentKey): ListedPart {
  return { list: 'kvs', entry: { key: keyText(key), modRevision } };
}

function pairPart({ key, createRevision, modRevision, version, value, lease }: KeyValue): ListedPart {
  const entry = { key: keyText(key), modRevision, createRevision, version, ...leaseField(lease) };
  return { list: 'kvs', entry, bytes: { value } };
}

/** Formats a lease id as etcd prints it, as an unsigned hexadecimal number. */
function leaseField(lease: bigint): { lease?: string } {
  return lease === 0n ? {} : { lease: BigInt.asUintN(64, lease).toString(16) };
}

function historyPart(entry: NotedEntry, includeValues: boolean): ListedPart {
  const { revision, key, put, storedBytes, reachedMs, isTimeClose, timeline } = entry;
  // etcd records no times. `time` is a close estimate of when the revision was written, and `before` is only an upper bound.
  const reached = reachedMs === undefined ? undefined : new Date(reachedMs).toISOString();
  const revisionFields = {
    revision,
    ...(timeline === undefined ? {} : { timeline }),
    ...(reached === undefined ? {} : isTimeClose ? { time: reached } : { before: reached }),
  };
  if (put === undefined) return { list: 'history', entry: { ...revisionFields, key: keyText(key), change: 'delete' } };
  const { version, createRevision, lease, value } = put;
  return {
    list: 'history',
    entry: {
      ...revisionFields,
      key: keyText(key),
      change: 'put',
      bytes: storedBytes,
      version,
      createRevision,
      ...leaseField(lease),
      ...entry.note,
    },
    bytes: { value: includeValues ? value : undefined },
  };
}

function describeSide({ revision, timeline, observedMs }: ComparedSide): object {
  return { revision, timeline, ...(observedMs === undefined ? {} : { reached: new Date(observedMs).toISOString() }) };
}
