import type { DeletedKey, Deletion, Removal } from './deletion-types.ts';
import type { CausedRemoval, TimeOf } from './group-removals.ts';

/** How long the Kubernetes garbage collector may take. It acts within seconds, but discovers a new kind only every 30 s. */
const COLLECTOR_MS = 60_000;

/**
 * Guesses which objects the Kubernetes garbage collector removed because of a deletion, where encryption at rest hides uids or
 * ownerReferences. It returns the objects that were deleted soon afterwards in the same namespace, if they or their owners are encrypted.
 * @param own The removals of the keys that the user selected.
 * @param others All other removals. Each has its root cause in `root`.
 */
export async function hiddenDependents(
  { revision, lastRevision }: Deletion,
  { own, others, timeOf }: { own: readonly CausedRemoval[]; others: readonly CausedRemoval[]; timeOf: TimeOf },
): Promise<DeletedKey[]> {
  const deleted = own.filter(({ root }) => root.began > revision).map(({ removal }) => removal);
  const namespaces = new Set(
    deleted.flatMap(({ object }) => (object === undefined ? [] : [object.location.namespace])),
  );
  // A candidate existed before the deletion, and was removed after it began. A cluster-scoped owner can have dependents in any namespace.
  const candidates = others.filter(({ root: { object, began, created } }) => {
    if (object === undefined || object.isRoutine || began <= revision || created > revision) return false;
    const { namespace } = object.location;
    return namespace !== undefined && (namespaces.has(namespace) || namespaces.has(undefined));
  });
  if (!deleted.some(isEncrypted) && !candidates.some(({ root }) => isEncrypted(root))) return [];
  const deletionEndTime = await timeOf(lastRevision);
  const hidden: DeletedKey[] = [];
  for (const { removal, root } of candidates) {
    // A readable object without owners cannot have been garbage-collected.
    if (!isEncrypted(root) && root.object!.ownerUids.length === 0) continue;
    const rootTime = await timeOf(root.began);
    const isLate =
      rootTime?.isClose === true && deletionEndTime !== undefined && rootTime.ms - deletionEndTime.ms > COLLECTOR_MS;
    if (!isLate) hidden.push({ key: removal.key, revision });
  }
  return hidden;
}

/** An object's uid is unknown only if its value is encrypted. */
function isEncrypted({ object }: Removal): boolean {
  return object !== undefined && object.uid === undefined;
}
