import type { UsageRequest } from '@etcd-ops/bus';
import { keyText, reportUsage, selectedMoment, type UsageTotals } from '@etcd-ops/core';
import { momentOfWord } from './moment-of-word.ts';
import { describeMoment } from '@etcd-ops/actions/reads';
import { openRepository, openRequested, type ReadContext } from './read-context.ts';
import type { ReadPart } from './read-parts.ts';
import { requestedKeys } from './requested-keys.ts';

const DEPTH = 2;
const LIMIT = 20;

/** Implements `etcdops.usage`. */
export async function* readUsage(
  request: UsageRequest,
  context: ReadContext,
): AsyncGenerator<ReadPart, void, undefined> {
  const { since, depth = DEPTH, limit = LIMIT } = request;
  const repository = await openRepository(request, context);
  const keys = await requestedKeys(request, { repository, context, moments: [request] });
  using used = await openRequested(repository, request, context);
  using earlier = since === undefined ? undefined : await openRequested(repository, earlierOf(since, used), context);
  const moment = selectedMoment(used.moment, keys);
  const before = earlier === undefined ? undefined : selectedMoment(earlier.moment, keys);
  const { total, prefixes, prefixCount, busiest } = await reportUsage(moment, before, { depth, limit });
  const withBefore = before !== undefined;
  yield {
    facts: {
      moment: describeMoment(moment.facts),
      total: countsOf(total, withBefore),
      prefixCount,
      ...(before === undefined ? {} : { since: before.facts.revision }),
    },
  };
  for (const group of prefixes) {
    yield { list: 'prefixes', entry: { prefix: keyText(group.prefix), ...countsOf(group, withBefore) } };
  }
  for (const { key, revisions, bytes } of busiest) {
    yield { list: 'busiest', entry: { key: keyText(key), revisions, bytes } };
  }
}

/** The earlier moment, on the same timeline. */
function earlierOf(since: string, { moment }: { moment: { facts: { timeline?: number } } }) {
  const word = momentOfWord(since, moment.facts.timeline);
  const { timeline } = word;
  const onTimeline = timeline === undefined ? {} : { timeline };
  if (word.kind === 'revision') return { revision: word.revision, ...onTimeline };
  return word.kind === 'time' ? { time: new Date(word.timeMs).toISOString(), ...onTimeline } : onTimeline;
}

function countsOf(
  { keys, liveBytes, revisions, bytes, keysBefore, liveBytesBefore }: UsageTotals,
  withBefore: boolean,
): Partial<UsageTotals> {
  return { keys, liveBytes, revisions, bytes, ...(withBefore ? { keysBefore, liveBytesBefore } : {}) };
}
