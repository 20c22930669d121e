import { systemClock, type Clock } from '@etcd-ops/core';
import { definitionKeyOf, readLifecycle } from '@etcd-ops/kubernetes/objects';
import { type UndeleteOptions, type UndeleteStep } from '@etcd-ops/undo/undelete';
import type { OnUndeleteProgress } from './undelete-result.ts';

/**
 * How long Kubernetes' garbage collector may take to notice a restored kind. It looks for new kinds every 30 s, and retries its watch of a
 * deleted kind after up to 60 s (30 s with a jitter of 100 %). Sources: kube-controller-manager's `startGarbageCollectorController`; the
 * backoff of client-go's `Reflector`.
 */
const NEW_KIND_MS = 65_000;

type Step = Pick<UndeleteStep, 'key' | 'value' | 'object' | 'stage' | 'expectedModRevision'>;

interface Context {
  encryption?: UndeleteOptions['encryption'];
  signal?: AbortSignal | undefined;
  onProgress?: OnUndeleteProgress | undefined;
  clock?: Pick<Clock, 'sleep'>;
}

/**
 * Returns a hook that runs before each stage of writes. Owners are written in an earlier stage than their dependents. If a CRD was
 * restored, the hook pauses once, before the dependents of its custom resources are written.
 *
 * The pause gives Kubernetes' garbage collector time to start watching the restored kind. Until then, the collector learns of a restored
 * custom resource only through that resource's dependents. It would look up the resource's owners in its cache, which still lists their
 * uids as deleted, and could delete the resource again.
 */
export async function collectorPause(
  steps: readonly Step[],
  { encryption, signal, onProgress, clock = systemClock }: Context,
): Promise<(stage: number) => Promise<void>> {
  let pauseAfterStage = await firstEndangeredStage(steps, encryption);
  return async (stage) => {
    if (stage <= pauseAfterStage) return;
    pauseAfterStage = Infinity; // Pause only once.
    onProgress?.({ phase: 'await-collector' });
    await clock.sleep(NEW_KIND_MS, signal);
  };
}

/** Returns the first stage with an object of a restored kind that has both owners and dependents, or Infinity if there is none. */
async function firstEndangeredStage(steps: readonly Step[], encryption: Context['encryption']): Promise<number> {
  const createdCrdKeys = new Set(
    steps
      .filter(
        ({ object, expectedModRevision }) => object?.kind === 'CustomResourceDefinition' && expectedModRevision === 0,
      )
      .map(({ key }) => key.toString('latin1')),
  );
  if (createdCrdKeys.size === 0) return Infinity;
  const objects = steps.flatMap(({ key, value, object, stage }) => {
    const lifecycle = readLifecycle(encryption?.open(key, value) ?? value);
    if (object === undefined || lifecycle === undefined) return [];
    return [{ ...lifecycle, stage, isOfNewKind: createdCrdKeys.has(definitionKeyOf(object) ?? '') }];
  });
  const allOwnerUids = new Set(objects.flatMap(({ ownerUids }) => ownerUids));
  return objects
    .filter(({ isOfNewKind, uid, ownerUids }) => isOfNewKind && ownerUids.length > 0 && allOwnerUids.has(uid))
    .reduce((first, { stage }) => Math.min(first, stage), Infinity);
}
