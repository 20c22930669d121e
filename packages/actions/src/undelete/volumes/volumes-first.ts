import { isEtcdOpsError, systemClock } from '@etcd-ops/core';
import type { OnUndeleteProgress } from '../undelete-result.ts';
import type { VolumeReport } from './keep-volumes.ts';

const CLAIM_PERIOD_MS = 2_000;

/**
 * Is told of a plan whose volumes cannot wait for the rest of it. `write` keeps these volumes and writes nothing else; with
 * `cancelDeletion`, it also cancels the pending deletions.
 */
export type OnUrgentVolumes<Result> = (
  planned: Result,
  write: (permissions: { cancelDeletion?: boolean; allowOtherCluster?: boolean }) => Promise<Result>,
) => Promise<void>;

interface Planning<Plan extends { result: VolumeReport }> {
  /** @param beforeWait Must be awaited before the plan waits for the backups. It tells whether it has offered volumes. */
  planner: (beforeWait: () => Promise<boolean>) => () => Promise<Plan>;
  /** Plans with what the backups have now. */
  planAtOnce: () => Promise<Plan>;
  keep: (plan: Plan, permissions: object) => Promise<Plan['result']>;
}

interface Context<Result> {
  onPlanned?: ((planned: Result) => Promise<void>) | undefined;
  onUrgentVolumes?: OnUrgentVolumes<Result> | undefined;
  namespaceWaitMs?: number | undefined;
  onProgress?: OnUndeleteProgress | undefined;
  signal?: AbortSignal | undefined;
}

/** Returns a planner that offers to keep endangered volumes before any wait, and then waits for the claims that are about to go. */
export function volumesFirst<Plan extends { result: VolumeReport }>(
  { planner, planAtOnce, keep }: Planning<Plan>,
  { onPlanned, onUrgentVolumes, namespaceWaitMs = 0, onProgress, signal }: Context<Plan['result']>,
): () => Promise<Plan> {
  const offered = new Set<string>();
  const offer = async (made: Plan): Promise<boolean> => {
    await onPlanned?.(made.result);
    const urgent = made.result.volumes?.flatMap(({ key, state }) => (state === 'endangered' ? key : [])) ?? [];
    if (onUrgentVolumes === undefined || urgent.every((one) => offered.has(one))) return false;
    for (const one of urgent) offered.add(one);
    await onUrgentVolumes(made.result, (permissions) => keep(made, permissions));
    return true;
  };
  const beforeWait = async (): Promise<boolean> => {
    if (onUrgentVolumes === undefined) return false;
    // The plan after the wait reports whatever is wrong with the request.
    const early = await planAtOnce().catch((error: unknown) => {
      if (!isEtcdOpsError(error) || error.code === 'CANCELLED') throw error;
    });
    return early !== undefined && (await offer(early));
  };
  const plan = planner(beforeWait);
  const endsMs = Date.now() + namespaceWaitMs;
  let hasWaited = false;
  return async () => {
    for (;;) {
      const made = await plan();
      if (await offer(made)) continue;
      const claims = made.result.pendingDeletions?.filter(({ action }) => action === 'await') ?? [];
      if (claims.length === 0 || Date.now() >= endsMs) return made;
      if (!hasWaited) onProgress?.({ phase: 'await-claims', keys: claims.length });
      hasWaited = true;
      await systemClock.sleep(CLAIM_PERIOD_MS, signal);
    }
  };
}

/** A restorer cannot be asked to pause, so `beforeWait` runs while it waits for the backups. */
export async function askMeanwhile<Plan>(
  ask: (onProgress: OnUndeleteProgress) => Promise<Plan>,
  beforeWait: () => Promise<boolean>,
  { onProgress }: { onProgress?: OnUndeleteProgress | undefined },
): Promise<Plan> {
  let meanwhile: Promise<boolean> | undefined;
  const asked = ask((progress) => {
    onProgress?.(progress);
    // Its failure is thrown below.
    if (progress.phase === 'await-backups') (meanwhile ??= beforeWait()).catch(() => undefined);
  });
  await asked.catch(() => undefined);
  // Keeping the volumes may have outdated the plan.
  return await ((await meanwhile) === true ? ask((progress) => onProgress?.(progress)) : asked);
}
