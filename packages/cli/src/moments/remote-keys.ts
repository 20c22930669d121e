import type { KeysRequest } from '@etcd-ops/actions/selection';
import { getAnswerSchema, joinEntries, readPages, type GetAnswer } from '@etcd-ops/bus';
import { EtcdOpsError, keyBytes, type KeyValue, type MomentFacts, type MomentKey } from '@etcd-ops/core';
import type { GetOptions } from './get-options.ts';
import {
  connectReader,
  factsOf,
  keysFields,
  leaseOf,
  momentFields,
  valueOf,
  type RemoteReader,
} from './remote-reads.ts';
import type { ReadableKeys } from './sorted-keys.ts';

type Pages = AsyncGenerator<GetAnswer, void, undefined>;

export interface RemoteKeysOptions {
  selection: KeysRequest;
  /** Values are not needed. */
  isBare: boolean;
  signal: AbortSignal;
}

/** Asks the restorers for the keys that the flags select. */
export async function openRemoteKeys(
  options: GetOptions,
  { selection, isBare, signal }: RemoteKeysOptions,
): Promise<ReadableKeys & AsyncDisposable> {
  await using opening = new AsyncDisposableStack();
  const reader = opening.use(await connectReader(options));
  const { countOnly, limit, sortBy, order } = options;
  const keys = keysFields(selection);
  const request = {
    ...reader.cluster,
    ...keys,
    ...momentFields(options),
    ...(isBare ? { keysOnly: true } : {}),
    ...(countOnly ? { countOnly } : {}),
    ...(limit > 0 && sortBy === 'KEY' && !countOnly ? { limit } : {}),
    ...(sortBy === 'KEY' ? { order } : {}),
  };
  const pages = readPages(reader.bus, 'get', request, {
    answer: getAnswerSchema,
    signal,
    onProgress: reader.onProgress,
  });
  const first = await pages.next();
  reader.clearProgress();
  if (first.done === true || first.value.moment === undefined) {
    throw new EtcdOpsError('BUS_MESSAGE_INVALID', { message: 'The restorer did not say which moment it read' });
  }
  const facts = factsOf(first.value.moment);
  const read = new RemoteKeys({ reader, facts, first: first.value, pages, keys, signal });
  const opened = opening.move();
  return Object.assign(read, { [Symbol.asyncDispose]: () => opened.disposeAsync() });
}

interface RemoteKeysState {
  reader: RemoteReader;
  facts: MomentFacts;
  first: GetAnswer;
  pages: Pages;
  /** Fields of the request that select the keys. */
  keys: object;
  signal: AbortSignal;
}

/** The keys of one request, in the order and with the values that it asked for. They can be read once. */
class RemoteKeys implements ReadableKeys {
  readonly facts: MomentFacts;
  readonly #state: RemoteKeysState;

  constructor(state: RemoteKeysState) {
    this.facts = state.facts;
    this.#state = state;
  }

  async *keys(): AsyncGenerator<MomentKey, void, undefined> {
    for await (const { key, modRevision } of this.#entries()) {
      yield { key: keyBytes(key), modRevision, storedBytes: 0 };
    }
  }

  async *range(): AsyncGenerator<KeyValue, void, undefined> {
    for await (const { key, value, lease, createRevision = 0, modRevision, version = 0 } of this.#entries()) {
      const numbers = { createRevision, modRevision, version, lease: leaseOf(lease) };
      yield { key: keyBytes(key), value: valueOf(value) ?? Buffer.alloc(0), ...numbers };
    }
  }

  async count(): Promise<number> {
    const { reader, facts, first, keys, signal } = this.#state;
    if (first.count !== undefined) return first.count;
    const { revision, timeline } = facts;
    const request = { ...reader.cluster, ...keys, revision, timeline, countOnly: true };
    let count = 0;
    for await (const page of readPages(reader.bus, 'get', request, { answer: getAnswerSchema, signal })) {
      count += page.count ?? 0;
    }
    return count;
  }

  #entries(): AsyncGenerator<GetAnswer['kvs'][number], void, undefined> {
    const { first, pages } = this.#state;
    async function* entries(): AsyncGenerator<GetAnswer['kvs'][number], void, undefined> {
      yield* first.kvs;
      for await (const { kvs } of pages) yield* kvs;
    }
    return joinEntries(entries(), 'value');
  }
}
