import { keyAfter, keyText, type KeyRange, type Moment } from '@etcd-ops/core';
import { askForKeys } from './ask-for-keys.ts';
import type { RemoteReadContext } from './read-context.ts';
import type { MomentReadRequest } from './read-requests.ts';
import type { KeysResult } from './read-results.ts';

/**
 * The number of keys in a batch, which is also the page size of kubectl. Each batch is read to its end, because the restorer service would
 * keep an unfinished read open for a minute.
 */
const BATCH_KEYS = 500;
const FIRST_KEY = Buffer.of(0);

/**
 * Opens the backed-up keyspace at one point in time, through the restorer service over NATS. It begins by reading a dummy key, which
 * resolves `point` (for example a time) to a revision. All later reads use that revision, so newer backups do not change their results.
 */
export async function askForMoment(
  point: MomentReadRequest,
  context: RemoteReadContext,
): Promise<Pick<Moment, 'facts' | 'get' | 'keys' | 'range'> & { hasWarnings: boolean }> {
  let hasWarnings = false;
  const onHint: RemoteReadContext['onHint'] = (hint) => {
    hasWarnings = true;
    context.onHint?.(hint);
  };
  const { facts } = (await askForKeys({ ...point, key: keyText(FIRST_KEY) }, { ...context, onHint })).moment;
  const { revision, timeline = 1 } = facts;
  const { destination } = point;
  const fixedPoint = { ...(destination !== undefined && { destination }), revision, timeline };

  async function* batches<Item extends { key: Uint8Array }>(
    { from = FIRST_KEY, to }: KeyRange,
    keysOnly: boolean,
    read: (moment: KeysResult['moment']) => AsyncIterable<Item>,
  ): AsyncGenerator<Item, void, undefined> {
    const end = to === undefined ? { fromKey: true } : { end: keyText(to) };
    for (let next = from; ;) {
      const request = { ...fixedPoint, ...end, key: keyText(next), keysOnly, limit: BATCH_KEYS };
      const { moment } = await askForKeys(request, { ...context, onHint: undefined });
      const items: Item[] = [];
      for await (const item of read(moment)) items.push(item);
      yield* items;
      if (items.length < BATCH_KEYS) return;
      next = keyAfter(items.at(-1)!.key);
    }
  }
  const range: Moment['range'] = (wanted = {}) => batches(wanted, false, (moment) => moment.range());
  return {
    facts,
    hasWarnings,
    range,
    keys: (wanted = {}) => batches(wanted, true, (moment) => moment.keys()),
    get: async (key) => {
      for await (const pair of range({ from: key, to: keyAfter(key) })) return pair;
      return undefined;
    },
  };
}
