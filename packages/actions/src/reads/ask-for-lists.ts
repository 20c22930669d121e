import { diffAnswerSchema, historyAnswerSchema, joinEntries, usageAnswerSchema, type DiffAnswer } from '@etcd-ops/bus';
import { EtcdOpsError, keyBytes, type ComparedSide, type KeyChange, type UsageReport } from '@etcd-ops/core';
import type { NotedEntry } from '@etcd-ops/kubernetes/objects';
import type { MomentWord } from '@etcd-ops/texts/parse';
import { askForKeys } from './ask-for-keys.ts';
import {
  askRestorers,
  decodeLease,
  decodeValue,
  entriesOf,
  missingExplainer,
  receiveMoment,
  receiveWarnings,
  required,
} from './ask-restorers.ts';
import type { RemoteReadContext } from './read-context.ts';
import type { DiffReadRequest, HistoryReadRequest, UsageReadRequest } from './read-requests.ts';
import type { DiffResult, EarlierWrite, HistoryResult, UsageResult, ValuesOfChange } from './read-results.ts';

/**
 * Asks a restorer over NATS for the history of keys. With `needsEarlier`, it first fetches the keys' values at `since`, so that the first
 * changes can be compared with them.
 */
export async function askForHistory(
  { live: _live, needsEarlier = false, ...request }: HistoryReadRequest,
  context: RemoteReadContext,
): Promise<HistoryResult> {
  const { since, time: _time, revision: _revision, values: _values, fields: _fields, ...selection } = request;
  const earlier: EarlierWrite[] = [];
  if (needsEarlier && since !== undefined) {
    const { moment } = await askForKeys({ ...selection, time: since }, { ...context, onHint: undefined });
    for await (const put of moment.range()) earlier.push({ key: Buffer.from(put.key), put });
  }
  const { first, pages } = await askRestorers({ read: 'history', answer: historyAnswerSchema }, request, context);
  receiveWarnings(first, context);
  async function* entries(): AsyncGenerator<NotedEntry, void, undefined> {
    // `joinEntries` reassembles a value that was too large for one message.
    for await (const one of joinEntries(
      entriesOf(pages, (page) => page.history),
      'value',
    )) {
      const {
        revision,
        time,
        before,
        version = 0,
        createRevision = 0,
        lease,
        bytes = 0,
        managers,
        fields,
        moreFields,
      } = one;
      const key = keyBytes(one.key);
      const value = decodeValue(one.value) ?? Buffer.alloc(0);
      // The restorer sends `time` if it is close, and otherwise `before` as an upper bound.
      const reachedAt = time ?? before;
      yield {
        revision,
        timeline: one.timeline,
        key,
        storedBytes: bytes,
        isTimeClose: time !== undefined,
        note: {
          ...(managers && { managers }),
          ...(fields && { fields }),
          ...(moreFields !== undefined && { moreFields }),
        },
        reachedMs: reachedAt === undefined ? undefined : Date.parse(reachedAt),
        put:
          one.change === 'delete'
            ? undefined
            : { key, value, version, createRevision, modRevision: revision, lease: decodeLease(lease) },
      };
    }
  }
  return {
    origin: { cluster: context.restorers.cluster, timeline: required(first.timeline) },
    entries: entries(),
    earlier: () => earlier,
    explainMissing: missingExplainer(request, context),
  };
}

/** Asks the restorer service over NATS to compare two points in time. */
export async function askForDiff(request: DiffReadRequest, context: RemoteReadContext): Promise<DiffResult> {
  const message = { ...request, from: encodeWord(request.from), to: encodeWord(request.to) };
  const { first, pages } = await askRestorers({ read: 'diff', answer: diffAnswerSchema }, message, context);
  receiveWarnings(first, context);
  // The values arrive with each change, and are kept until the caller has dropped that change.
  const values = new WeakMap<KeyChange, ValuesOfChange>();
  async function* changes(): AsyncGenerator<KeyChange, void, undefined> {
    // `joinEntries` reassembles values that were too large for one message.
    for await (const one of joinEntries(
      entriesOf(pages, (page) => page.changes),
      'before',
      'after',
    )) {
      const { key, revision, timeline, bytes: storedBytes } = one;
      const change = { key: keyBytes(key), change: one.change, revision, timeline, storedBytes };
      if (request.values === true) {
        values.set(change, { before: decodeValue(one.before), after: decodeValue(one.after) });
      }
      yield change;
    }
  }
  return {
    before: decodeSide(required(first.from)),
    after: decodeSide(required(first.to)),
    changes: changes(),
    readValues: request.values === true ? async (change) => values.get(change)! : undefined,
    explainMissing: missingExplainer(request, context),
  };
}

/** The defaults for the amounts at `since`, which a response omits if there is no `since`. */
const NOTHING_BEFORE = { keysBefore: 0, liveBytesBefore: 0 };

/** Asks the restorer service over NATS to measure the space that keys use. */
export async function askForUsage(request: UsageReadRequest, context: RemoteReadContext): Promise<UsageResult> {
  const message = { ...request, since: request.since && encodeWord(request.since) };
  const { first, pages } = await askRestorers({ read: 'usage', answer: usageAnswerSchema }, message, context);
  const total = { ...NOTHING_BEFORE, ...required(first.total) };
  const report: UsageReport = { total, prefixCount: required(first.prefixCount), prefixes: [], busiest: [] };
  for await (const page of pages) {
    for (const { prefix, ...counts } of page.prefixes) {
      report.prefixes.push({ prefix: keyBytes(prefix), ...NOTHING_BEFORE, ...counts });
    }
    for (const { key, revisions, bytes } of page.busiest) {
      report.busiest.push({ key: keyBytes(key), revisions, bytes, keys: 1, liveBytes: 0, ...NOTHING_BEFORE });
    }
  }
  const facts = receiveMoment(first.moment, context);
  return { report, facts, since: first.since, explainMissing: missingExplainer(request, context) };
}

/**
 * Formats a point in time for a request: `latest`, a pin, an ISO time, or a revision such as `48213` or `48213@2` (with its timeline).
 * @throws EtcdOpsError USAGE for `live`, because restorers do not read the running cluster for a comparison.
 */
function encodeWord(word: MomentWord): string {
  if (word.kind === 'latest') return word.kind;
  if (word.kind === 'snapshot') return word.key;
  if (word.kind === 'time') return new Date(word.timeMs).toISOString();
  if (word.kind === 'revision') return `${word.revision}${word.timeline === undefined ? '' : `@${word.timeline}`}`;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: 'The restorer service compares backups only, not the live cluster',
      zh: 'restorer 只比较备份，不读取运行中的集群',
    },
    remedy: {
      en: 'To compare with `live`, omit --nats and specify the repository.',
      zh: '要与 `live` 比较，请去掉 --nats 并指定仓库。',
    },
  });
}

function decodeSide({ revision, timeline, reached }: NonNullable<DiffAnswer['from']>): ComparedSide {
  return { revision, timeline, ...(reached === undefined ? {} : { observedMs: Date.parse(reached) }) };
}
