import { keyText, monotonicMs, retry, systemClock } from '@etcd-ops/core';
import { containerKeys } from '@etcd-ops/undo/deletions';
import { hasDeletionTimestamp, isDefaultAccount, ownersOf, readLifecycle } from '@etcd-ops/kubernetes/objects';
import { visitLive, type PagedStore, type UndeleteOptions, type UndeleteStep } from '@etcd-ops/undo/undelete';
import type { SavedKeys } from './read-saved-keys.ts';
import type { TargetCluster } from './target-cluster.ts';
import type { UndeleteResult, VanishedKey } from './undelete-result.ts';

/**
 * Written objects are read back until none of them has disappeared for this long. The wait is needed because Kubernetes' garbage collector
 * and namespace controller may delete restored objects again.
 */
const SETTLED_MS = 3_000;
const SETTLE_MS_MAX = 15_000;
const RETRY_DEADLINE_MS = 60_000;

interface ReadBackContext {
  cluster: TargetCluster;
  saved: SavedKeys;
  encryption: UndeleteOptions['encryption'];
  signal: AbortSignal | undefined;
  /** Reads the written keys. By default, they are read from the cluster. */
  store?: PagedStore;
  /** Returns whether another client has changed the content of an object again. By default, this is not checked. */
  isOverwritten?: (step: UndeleteStep, current: Buffer) => boolean;
}

/** Reads the written keys again to verify them, after Kubernetes controllers have had time to react to the written objects. */
export async function readBack(
  steps: readonly UndeleteStep[],
  { cluster, saved, encryption, signal, store = cluster.store, isOverwritten = () => false }: ReadBackContext,
): Promise<Pick<UndeleteResult, 'verified' | 'vanished' | 'changedAgain'>> {
  // A changed value does not show that the restored object was deleted, because controllers update objects all the time. Only a different
  // uid shows that. The uid of an encrypted value cannot be checked.
  const isDeletedOrReplaced = ({ key, value }: UndeleteStep, current: Buffer): boolean => {
    const [written, found] = [value, current].map((one) => readLifecycle(encryption?.open(key, one) ?? one));
    return found !== undefined && (found.isBeingDeleted || (written !== undefined && written.uid !== found.uid));
  };
  const hasObjects = steps.some(({ object }) => object !== undefined);
  const deadlineMs = monotonicMs() + SETTLE_MS_MAX;
  const gone = new Set<UndeleteStep>();
  const changed = new Set<UndeleteStep>();
  // Read at least once, and repeat for as long as a round finds more keys gone.
  for (let goneBefore = -1; goneBefore < gone.size;) {
    goneBefore = gone.size;
    if (hasObjects) await systemClock.sleep(SETTLED_MS, signal);
    const read = async (): Promise<void> => {
      changed.clear();
      await visitLive(store, steps, (step, current) => {
        const value = current?.value;
        if (value === undefined || (step.object !== undefined && isDeletedOrReplaced(step, value))) gone.add(step);
        // A plain key must have exactly the written value. Controllers update objects, so the caller decides about those.
        else if (step.object === undefined ? !value.equals(step.value) : isOverwritten(step, value)) changed.add(step);
      });
    };
    await retry(read, { signal, deadlineMs: RETRY_DEADLINE_MS });
    if (!hasObjects || monotonicMs() >= deadlineMs) break;
  }
  const goneInOrder = steps.filter((step) => gone.has(step));
  const vanished = await explainVanished(goneInOrder, { cluster, saved, encryption });
  const changedAgain = steps.filter((step) => changed.has(step)).map(({ key }) => ({ key: keyText(key) }));
  return { verified: steps.length - gone.size - changedAgain.length, vanished, changedAgain };
}

/**
 * Gives the likely reason why each written key is gone again. `container` means that its Namespace or CRD is being deleted, `owner` that it
 * was garbage-collected, and `lease` that its lease ended. `deleted` is any other cause.
 */
async function explainVanished(
  gone: readonly UndeleteStep[],
  { cluster, saved, encryption }: Omit<ReadBackContext, 'signal'>,
): Promise<VanishedKey[]> {
  const namespaceAndCrdKeysOf = ({ object }: UndeleteStep): string[] =>
    object === undefined ? [] : containerKeys(object, saved.registryPrefixes);
  const live = await cluster.store.read(
    [...new Set(gone.flatMap(namespaceAndCrdKeysOf))].map((key) => Buffer.from(key, 'latin1')),
  );
  const goneKeys = new Set(gone.map(({ key }) => key.toString('latin1')));
  const isGoneOrTerminating = (key: string): boolean =>
    goneKeys.has(key) || (live.has(key) && hasDeletionTimestamp(live.get(key)!.value));
  return gone.map((step) => {
    const container = namespaceAndCrdKeysOf(step).find(isGoneOrTerminating);
    const owners = step.object === undefined ? [] : ownersOf(encryption?.open(step.key, step.value) ?? step.value);
    const why =
      container !== undefined
        ? { reason: 'container' as const, detail: container }
        : owners.length > 0
          ? { reason: 'owner' as const, detail: owners.join(', ') }
          : { reason: step.lease === 0n ? ('deleted' as const) : ('lease' as const) };
    return { key: keyText(step.key), ...why, ...(isRecreatedByControllers(step) ? { generated: true } : {}) };
  });
}

/**
 * Returns whether a controller may create this object itself. For example, a controller creates the default service account of a new
 * namespace, and may do so before undelete does.
 */
export function isRecreatedByControllers({ object, isGenerated }: UndeleteStep): boolean {
  return isGenerated === true || isDefaultAccount(object);
}
