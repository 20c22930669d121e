// `gc --before` deletes the backups from before the cutoff, also in the other stores of a cluster. The time is resolved to a revision
// separately in each store. This is needed because a copy may still hold backups from after the cutoff, even though the primary store has
// deleted or lost them.
import { resolveCutoff, type ResolvedCutoff } from '@etcd-ops/actions/compact';
import {
  isEtcdOpsError,
  orError,
  planCutoff,
  readInventory,
  type Cutoff,
  type CutoffCollection,
  type Identities,
  type ObjectStore,
  type RestoreTarget,
} from '@etcd-ops/core';

export interface Removal {
  cluster: string;
  /** The cutoff, as resolved in the store that the command was run on. */
  cutoff: ResolvedCutoff;
  identities: Identities | undefined;
  now: () => number;
  signal: AbortSignal;
}

/** Returns a value of --before that selects this same cutoff in every store, and also when the command is run later. */
export function fixedMoment({ timeMs, revision, timeline }: Cutoff): string {
  return timeMs === undefined ? `${revision}@${timeline}` : new Date(timeMs).toISOString();
}

/** @throws EtcdOpsError as `resolveCutoff`, also if the store has not reached the revision. */
export async function resolveElsewhere(
  store: ObjectStore,
  { cluster, cutoff, identities, signal }: Removal,
): Promise<Cutoff> {
  const { timeMs, revision, timeline } = cutoff;
  const target: RestoreTarget =
    timeMs === undefined ? { kind: 'revision', revision, timeline } : { kind: 'time', timeMs };
  const inventory = await readInventory(store, cluster, { signal });
  return await resolveCutoff({ store, inventory, identities }, target, signal);
}

/** Plans the deletion in another store. Returns undefined if that store is empty, because its disk may not be mounted on this host. */
export async function planElsewhere(
  store: ObjectStore,
  removal: Removal,
): Promise<(CutoffCollection & { cutoff: Cutoff }) | undefined> {
  const resolvedOrError =
    removal.cutoff.timeMs === undefined ? removal.cutoff : await orError(() => resolveElsewhere(store, removal));
  const cutoff = isEtcdOpsError(resolvedOrError) ? removal.cutoff : resolvedOrError;
  const collection = await planCutoff(cutoff, { ...removal, store });
  return collection.inventory.timelines.length === 0 ? undefined : { ...collection, cutoff };
}
