import type { GetRequest } from '@etcd-ops/bus';
import { keyText, selectedMoment, type KeyValue, type MomentKey } from '@etcd-ops/core';
import { describeMoment } from '@etcd-ops/actions/reads';
import { openRepository, openRequested, type ReadContext } from './read-context.ts';
import type { ListedPart, ReadPart } from './read-parts.ts';
import { requestedKeys } from './requested-keys.ts';

/** Implements `etcdops.get`. */
export async function* readKeys(request: GetRequest, context: ReadContext): AsyncGenerator<ReadPart, void, undefined> {
  const repository = await openRepository(request, context);
  // The moment before a deletion is known only after the selection.
  const lookup = request.beforeDeleteSelected === true ? {} : { moments: [request] };
  const keys = await requestedKeys(request, { repository, context, ...lookup });
  const { kinds = request.kind, keys: labelled } = keys.objects ?? {};
  using used = await openRequested(repository, { ...request, ...(kinds && { kind: [...kinds] }), labelled }, context);
  const moment = selectedMoment(used.moment, keys);
  yield { facts: { moment: describeMoment(moment.facts) } };
  const { keysOnly = false, countOnly = false, limit = Infinity } = request;
  if (countOnly) {
    let count = 0;
    for await (const _ of moment.keys()) count++;
    yield { facts: { count } };
    return;
  }
  const order = { descending: request.order === 'DESCEND' };
  let sent = 0;
  for await (const part of keysOnly ? partsOf(moment.keys(order), bareKey) : partsOf(moment.range(order), pair)) {
    yield part;
    if (++sent >= limit) return;
  }
}

async function* partsOf<Item>(
  items: AsyncIterable<Item>,
  describe: (item: Item) => ListedPart,
): AsyncGenerator<ListedPart, void, undefined> {
  for await (const item of items) yield describe(item);
}

function bareKey({ key, modRevision }: MomentKey): ListedPart {
  return { list: 'kvs', entry: { key: keyText(key), modRevision } };
}

function pair({ key, createRevision, modRevision, version, value, lease }: KeyValue): ListedPart {
  const entry = { key: keyText(key), modRevision, createRevision, version, ...leaseField(lease) };
  return { list: 'kvs', entry, bytes: { value } };
}

/** etcd prints lease ids in hex, as unsigned numbers. */
export function leaseField(lease: bigint): { lease?: string } {
  return lease === 0n ? {} : { lease: BigInt.asUintN(64, lease).toString(16) };
}
