import type { Inventory, RestorePlan } from '@etcd-ops/core';

/** Returns whether no backup is newer than the state that a plan restores. */
export function isNewestState(plan: RestorePlan, { timelines }: Inventory): boolean {
  return timelines.every(({ timeline, fulls, deltas }) => {
    const ends = [...fulls.map(({ revision }) => revision), ...deltas.map(({ last }) => last)];
    return timeline < plan.timeline || ends.every((end) => timeline === plan.timeline && end <= plan.revision);
  });
}
