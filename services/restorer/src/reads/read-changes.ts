import type { DiffRequest } from '@etcd-ops/bus';
import { compareStates, keyText, planRestoreFrom, type ComparedSide, type Moment } from '@etcd-ops/core';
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
  const compared = await compareStates({
    store,
    inventory,
    identities,
    signal,
    selection,
    values,
    before: earlier,
    after: later,
    open: async (plan): Promise<Moment> => opened.use(await openPlanned(repository, plan!, context)).moment,
    onBytes: (bytesDone, bytesTotal) => onProgress({ phase: 'deltas', bytesDone, bytesTotal }),
  });
  yield { facts: { from: describeSide(compared.before), to: describeSide(compared.after) } };
  const { moments } = compared;
  for await (const { key, change, revision, storedBytes } of compared.changes) {
    yield {
      list: 'changes',
      entry: { key: keyText(key), change, ...(revision === undefined ? {} : { revision }), bytes: storedBytes },
      ...(values && moments !== undefined
        ? { bytes: { before: (await moments.before.get(key))?.value, after: (await moments.after.get(key))?.value } }
        : {}),
    };
  }
}

function describeSide({ revision, timeline, observedMs }: ComparedSide): object {
  return { revision, timeline, ...(observedMs === undefined ? {} : { reached: new Date(observedMs).toISOString() }) };
}
