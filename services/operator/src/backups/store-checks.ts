import {
  describeError,
  firstFailure,
  isEtcdOpsError,
  openStore,
  readRecipients,
  responseTimeout,
} from '@etcd-ops/core';
import { withLocalCredentials } from '@etcd-ops/service-kit';
import { conditionIn, buildConditions, describeThrown, timeOf, type Finding } from '../control/conditions.ts';
import { splitResourceKey } from '../control/resource-cache.ts';
import { WorkQueue } from '../control/work-queue.ts';
import type { Operator } from '../operator.ts';
import { STORES, type EtcdStore } from '../resources/etcd-store.ts';
import { keyOf } from '../resources/fields.ts';
import { ConditionError } from './refusal.ts';
import { storeSpecOf } from './store-of.ts';

const CONCURRENCY_MAX = 4;
const RECHECK_PERIOD_MS = 5 * 60_000;
/** The minimum delay before a failed check is retried. The actual delay is half the time for which the check has been failing. */
const RETRY_MS_MIN = 2_000;
const TIMEOUT_MS = 10_000;
/** The folder that the check lists. No repository has this name, so the listing is empty however large the bucket is. */
const PROBED_FOLDER = 'etcd-ops.probe/';

/** Maintains each EtcdStore's Ready condition, which says whether its credentials can list the bucket. The check writes nothing. */
export async function runStoreChecks(operator: Operator): Promise<void> {
  const { stores, statuses, events, context, signal } = operator;
  // Checks one EtcdStore, and returns the delay until its next check.
  const work = async (key: string): Promise<number | undefined> => {
    const store = stores.get(splitResourceKey(key));
    if (store === undefined) return undefined;
    const finding = await check(store, operator);
    const [{ generation }, nowMs] = [store.metadata, context.clock.now()];
    const before = conditionIn(store.status, 'Ready');
    const conditions = buildConditions({ Ready: finding }, { before: store.status?.conditions, generation, nowMs });
    const ready = conditions[0]!;
    const isUnchanged = before?.reason === ready.reason && before.observedGeneration === generation;
    const isRecent = nowMs - Date.parse(store.status?.observedAt ?? '') < RECHECK_PERIOD_MS / 2;
    if (!isUnchanged || !isRecent) {
      statuses.offer(STORES, store, {
        urgency: isUnchanged ? 'figures' : 'condition',
        statusNow: () => ({ observedGeneration: generation, observedAt: timeOf(nowMs), conditions }),
        onWritten: () => events.recordChange(store, before, ready, ready.status !== 'True'),
      });
    }
    const failingForMs = nowMs - Date.parse(ready.lastTransitionTime);
    return ready.status === 'True'
      ? RECHECK_PERIOD_MS
      : Math.min(RECHECK_PERIOD_MS, Math.max(RETRY_MS_MIN, failingForMs / 2));
  };
  const queue = new WorkQueue({
    of: 'EtcdStore',
    concurrencyMax: CONCURRENCY_MAX,
    logger: context.logger,
    signal,
    work,
  });
  stores.followSpecs(({ metadata }) => queue.add(keyOf(metadata)));
  await queue.ended();
}

async function check(resource: EtcdStore, { settings, context, signal }: Operator): Promise<Finding> {
  let listingSignal: AbortSignal | undefined;
  try {
    const declared = storeSpecOf(resource, settings.operatorNamespace);
    const { encryption } = resource.spec;
    if (encryption !== undefined) {
      await readRecipients(encryption).catch((cause: unknown) => {
        throw new ConditionError('InvalidSpec', `encryption.recipients: ${describeError(cause)}`);
      });
    }
    const spec = await withLocalCredentials(declared, context.secrets, { isFresh: true });
    // The retries end before the timeout, so that the store's own error is reported if there is one.
    await using store = await openStore(
      spec.provider === 'Local' ? spec : { ...spec, retryDeadlineMs: TIMEOUT_MS / 2 },
    );
    listingSignal = AbortSignal.any([signal, responseTimeout(TIMEOUT_MS)]);
    for await (const _ of store.list(PROBED_FOLDER, { signal: listingSignal })) break;
    return { status: 'True', reason: 'Reachable', message: 'The bucket can be listed.' };
  } catch (thrown) {
    const error = firstFailure(thrown);
    signal.throwIfAborted();
    if (error instanceof ConditionError) return { status: 'False', reason: error.reason, message: error.message };
    if (listingSignal?.aborted === true) {
      const { endpoint = "the provider's own endpoint" } = resource.spec;
      const message = `The store does not answer at ${endpoint}. Check spec.endpoint of the EtcdStore. If the store uses a port other than 443, you may need to allow that port in the chart value fleet.networkPolicies.egress.`;
      return { status: 'False', reason: 'Timeout', message };
    }
    // STORE_CREDENTIALS becomes StoreCredentials.
    const code = isEtcdOpsError(error) ? error.code : 'FAILED';
    const reason = code.toLowerCase().replaceAll(/(?:^|_)(\w)/g, (_, first: string) => first.toUpperCase());
    return { status: 'False', reason, message: describeThrown(error) };
  }
}
