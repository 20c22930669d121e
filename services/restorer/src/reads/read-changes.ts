import type { DiffRequest } from '@etcd-ops/bus';
import {
  compareStates,
  compareToLatest,
  keyText,
  momentsOf,
  planRestoreFrom,
  type ComparedSide,
  type Moment,
  type RestorePlan,
} from '@etcd-ops/core';
import { momentOfWord } from './moment-of-word.ts';
import { openPlanned, openRepository, type ReadContext } from './read-context.ts';
import type { ReadPart } from './read-parts.ts';
import { requestedKeys } from './requested-keys.ts';

/** Implements `etcdops.diff`. */
export async function* readChanges(
  request: DiffRequest,
  context: ReadContext,
): AsyncGenerator<ReadPart, void, undefined> {
  const { from, to = 'latest', timeline, allowOlder, values = false } = request;
  const [before, after] = [momentOfWord(from, timeline), momentOfWord(to, timeline)];
  const repository = await openRepository(request, context);
  const { store, inventory, identities } = repository;
  const { signal, onProgress } = context;
  const earlier = await planRestoreFrom(store, inventory, before, { identities, signal, allowOlder });
  const later = await planRestoreFrom(store, inventory, after, { identities, signal, allowOlder });
  const sides = [later, earlier].map((plan) => ({ revision: plan.revision, timeline: plan.timeline }));
  const selection = await requestedKeys(request, { repository, context, moments: sides });
  using opened = new DisposableStack();
  const states = {
    store,
    inventory,
    identities,
    signal,
    selection,
    values,
    before: earlier,
    after: later,
    open: async (plan: RestorePlan | undefined): Promise<Moment> =>
      opened.use(await openPlanned(repository, plan!, context)).moment,
    onBytes: (bytesDone: number, bytesTotal: number) => onProgress({ phase: 'deltas', bytesDone, bytesTotal }),
  };
  const compared =
    after.kind === 'latest' && timeline === undefined
      ? await compareToLatest({ ...states, from: before })
      : await compareStates(states);
  yield { facts: { from: describeSide(compared.before), to: describeSide(compared.after) } };
  for await (const one of compared.changes) {
    const { key, change, revision, storedBytes } = one;
    const moments = momentsOf(compared, one);
    yield {
      list: 'changes',
      entry: {
        key: keyText(key),
        change,
        ...(revision === undefined ? {} : { revision }),
        ...(one.timeline === undefined ? {} : { timeline: one.timeline }),
        bytes: storedBytes,
      },
      ...(values && moments !== undefined
        ? { bytes: { before: (await moments.before.get(key))?.value, after: (await moments.after.get(key))?.value } }
        : {}),
    };
  }
}

function describeSide({ revision, timeline, observedMs }: ComparedSide): object {
  return { revision, timeline, ...(observedMs === undefined ? {} : { reached: new Date(observedMs).toISOString() }) };
}
