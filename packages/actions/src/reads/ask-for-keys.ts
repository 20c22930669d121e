import { getAnswerSchema, joinEntries } from '@etcd-ops/bus';
import { keyBytes } from '@etcd-ops/core';
import { askRestorers, decodeLease, decodeValue, entriesOf, missingExplainer, receiveMoment } from './ask-restorers.ts';
import type { RemoteReadContext } from './read-context.ts';
import type { KeysReadRequest } from './read-requests.ts';
import type { KeysResult } from './read-results.ts';

const GET = { read: 'get', answer: getAnswerSchema } as const;

/**
 * Runs `etcd-ops get` over NATS, through a restorer. The response is wrapped as a `Moment`. Callers can therefore treat it like a local
 * read, except that the keys are streamed and can be iterated only once.
 */
export async function askForKeys(
  { live: _live, ...request }: KeysReadRequest,
  context: RemoteReadContext,
): Promise<KeysResult> {
  const { first, pages } = await askRestorers(GET, request, context);
  const facts = receiveMoment(first.moment, context);
  const entries = joinEntries(
    entriesOf(pages, (page) => page.kvs),
    'value',
  );
  const moment: KeysResult['moment'] = {
    facts,
    async *keys() {
      for await (const { key, modRevision } of entries) yield { key: keyBytes(key), modRevision, storedBytes: 0 };
    },
    async *range() {
      for await (const { key, value, lease, createRevision = 0, modRevision, version = 0 } of entries) {
        const numbers = { createRevision, modRevision, version, lease: decodeLease(lease) };
        yield { key: keyBytes(key), value: decodeValue(value) ?? Buffer.alloc(0), ...numbers };
      }
    },
  };
  const count = async (): Promise<number> => {
    if (first.count !== undefined) return first.count;
    const { key, end, fromKey, prefix, namespace, kind, objectName, selector, registryPrefix, destination } = request;
    const selection = { key, end, fromKey, prefix, namespace, kind, objectName, selector, registryPrefix };
    const { revision, timeline } = facts;
    const counting = { ...selection, destination, revision, timeline, countOnly: true };
    let total = 0;
    for await (const page of (await askRestorers(GET, counting, context)).pages) total += page.count ?? 0;
    return total;
  };
  return { moment, count, explainMissing: missingExplainer(request, context) };
}
