import { objectIn, parseJson } from '@etcd-ops/kubernetes/objects';
import { ApiWriter } from '../../undelete/api-server/api-writer.ts';
import { eachOf } from '../../undelete/api-server/object-paths.ts';
import type { ServedCluster } from '../../undelete/api-server/served-cluster.ts';
import { awaitRemovals, begunRemovals } from '../await-removals.ts';
import type { PlannedChanges } from '../plan-changes.ts';
import { waitMsOf, type LocalRollbackContext } from '../rollback-request.ts';
import type { RollbackResult } from '../rollback-result.ts';
import { isObjectDeletion, withheldDeletions } from '../withhold-deletions.ts';

/**
 * Creates, reverts and then deletes the objects of a rollback through an API server, and reads them back to verify the result.
 * @throws EtcdOpsError KUBERNETES_FAILED with some objects written.
 */
export async function writeThroughApi(
  { request, steps, removals, objects, result }: PlannedChanges,
  served: ServedCluster,
  context: LocalRollbackContext,
): Promise<Partial<RollbackResult>> {
  // Send only the requests that are still in `steps`. The plan's safety checks may have removed some.
  const planned = new Set(steps.map(({ key }) => key));
  const requests = {
    steps: objects?.steps.filter(({ key }) => planned.has(key)) ?? [],
    uids: objects?.uids ?? new Map(),
  };
  const writer = new ApiWriter(requests, { ...context, api: served.api, orphans: request.orphans === true });
  const unwritten = await writer.writeAll();

  // If an object's old ownerReferences could not be restored, delete nothing. The object still refers to its current owner. If the rollback
  // deleted that owner, Kubernetes' garbage collector could delete the object too.
  const endangered = unwritten.find(({ takesOwners }) => takesOwners === true);
  const withheld = withheldDeletions(steps, endangered);
  const deletions = endangered === undefined ? steps.filter(isObjectDeletion) : [];
  const spared = [...unwritten.map(({ key }) => key), ...withheld.keys];
  let deleted = 0;
  for (const group of Map.groupBy(deletions, ({ object }) => object!.kindPrefix).values()) {
    await eachOf(group, async ({ key, object, today }) => {
      if (await writer.delete(key, object!, objectIn(parseJson(today!.value)))) deleted++;
      else spared.push(key);
    });
  }

  const waiting = { waitMs: waitMsOf(request), store: served.strict().store };
  const removed = await awaitRemovals(begunRemovals(removals, spared), waiting, context);
  const outcome = await writer.readBack({ checksContent: true });
  return {
    ...outcome,
    leftOut: [...result.leftOut, ...outcome.leftOut, ...withheld.leftOut],
    written: outcome.written + deleted,
    verified: outcome.verified + removed.gone,
    changedAgain: [...outcome.changedAgain, ...removed.createdAgain],
    remaining: removed.remaining,
  };
}
