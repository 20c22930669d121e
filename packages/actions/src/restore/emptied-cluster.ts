import { type Inventory, lostStates, type RestorePlan, Warning } from '@etcd-ops/core';

/**
 * A kubelet starts an etcd that has lost its disk again at once, and that empty etcd is backed up as a new timeline. So the newest state is
 * then the very one that a restore is to replace. Whoever restored a smaller state before has chosen it, and gets no warning.
 */
export function emptiedClusterWarnings(inventory: Inventory, { timeline, full }: RestorePlan): Warning[] {
  if ((full.manifest.origins ?? []).length > 0) return [];
  const lost = lostStates(inventory).findLast(
    ({ what, before, now }) => what === 'keys' && now.timeline === timeline && before.timeline < timeline,
  );
  if (lost === undefined) return [];
  const { before, now } = lost;
  return [new Warning('clusterEmptied', { keys: now.keys!, keysBefore: before.keys!, timeline: before.timeline })];
}
