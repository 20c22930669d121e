import {
  EtcdOpsError,
  firstFailure,
  isEtcdOpsError,
  listWriters,
  readRepositoryNames,
  sleepForResponse,
  withFreshEnd,
  type ObjectStore,
  type RepositoryNames,
} from '@etcd-ops/core';
import type { Pace, ServiceContext } from '@etcd-ops/service-kit';
import type { Tools } from './session-tools.ts';

/**
 * If a listing of the store takes longer than this, a probe is sent to the store. The same time is the timeout of the probe. Waiting for
 * the store client's own retries instead would take half a minute.
 */
const PROBE_WAIT_MS = 4_000;

type StoreTools = Tools<'spec' | 'signal'> & {
  context: Pick<ServiceContext, 'clock' | 'openStore' | 'successesOf' | 'uploadPause'>;
};

/**
 * Lists the repository, or returns the error if the store is unreachable. A slow listing is awaited as long as the store responds to other
 * requests.
 * @throws EtcdOpsError CANCELLED
 */
export async function tryListRepository(tools: StoreTools): Promise<RepositoryNames | EtcdOpsError> {
  const { context, spec } = tools;
  // Treat paused uploads like an outage of the store. In both cases, this daemon cannot upload the record that marks it as the repository's
  // active writer, and capture continues anyway.
  const pause = context.uploadPause?.();
  if (pause !== undefined) return pause;
  const ended = new AbortController();
  const signal = AbortSignal.any([tools.signal, ended.signal]);
  try {
    const opening = context.openStore(spec.store);
    const listing = opening.then(
      async (store) => await readRepositoryNames(await withFreshEnd(store, spec.name, signal), spec.name, { signal }),
    );
    return await Promise.race([listing, detectOutage(opening, { context, spec, signal })]);
  } catch (thrown) {
    const error = firstFailure(thrown);
    if (tools.signal.aborted || !isEtcdOpsError(error)) throw error;
    return error;
  } finally {
    ended.abort();
  }
}

/**
 * Waits until the repository can be listed again, and returns true. Returns false if the signal is aborted first. The retries of all
 * clusters of a watcher are rate-limited together, because a thousand clusters that each retry every few seconds would overload the store.
 */
export async function awaitStore(tools: StoreTools & { later: Pick<Pace, 'turn'> }): Promise<boolean> {
  try {
    do {
      await tools.context.clock.sleep(PROBE_WAIT_MS, tools.signal);
      await tools.later.turn(tools.signal);
    } while (isEtcdOpsError(await tryListRepository(tools)));
    return true;
  } catch {
    return !tools.signal.aborted;
  }
}

/**
 * Resolves when the store appears to be down. That is the case when no request from this process to the store has succeeded for twice
 * `PROBE_WAIT_MS`, not even a small probe. A single slow request does not indicate an outage, because the requests of all clusters share
 * one queue.
 */
async function detectOutage(
  opening: Promise<ObjectStore>,
  { context, spec, signal }: StoreTools,
): Promise<EtcdOpsError> {
  let store: ObjectStore | undefined;
  // Opening the store is not awaited, because that may be the step that hangs.
  opening.then((opened) => (store = opened)).catch(() => undefined);
  const successes = (): number => (store === undefined ? 0 : context.successesOf(store));
  const hasNoResponse = async (): Promise<boolean> => {
    const before = successes();
    await sleepForResponse(context.clock, PROBE_WAIT_MS, signal);
    return successes() === before;
  };
  for (;;) {
    if (!(await hasNoResponse())) continue;
    // The result is not needed, because the count of successful requests shows whether the store responded.
    opening.then((opened) => listWriters(opened, spec.name, { signal })).catch(() => undefined);
    if (await hasNoResponse()) {
      return new EtcdOpsError('STORE_UNREACHABLE', { message: `The backup store of ${spec.name} does not respond` });
    }
  }
}
