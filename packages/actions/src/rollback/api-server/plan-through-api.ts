import { definitionKeyOf, fieldAt, jsonValue, objectIn, type ObjectLocation } from '@etcd-ops/kubernetes/objects';
import {
  hasOwnStatus,
  isVolatile,
  planRollback,
  type PlannedWrites,
  type RollbackInput,
  type RollbackStep,
  type RollbackSteps,
} from '@etcd-ops/undo/rollback';
import { isProtectedKey, openValue, type DecodedKey, type LeftOutKey } from '@etcd-ops/undo/undelete';
import { planObjects, type ApiStep, type PlannedObjects } from '../../undelete/api-server/api-planner.ts';
import { otherClusterAt } from '../../undelete/api-server/cluster-identity.ts';
import { asStored } from '../../undelete/api-server/same-manifest.ts';
import type { ServedCluster } from '../../undelete/api-server/served-cluster.ts';
import type { SavedKeys } from '../../undelete/read-saved-keys.ts';
import type { LocalRollbackContext, RollbackRequest } from '../rollback-request.ts';
import type { RollbackResult } from '../rollback-result.ts';
import { rollbackApiOptions } from './api-options.ts';
import { compareServed } from './compare-served.ts';

export interface ServedSteps extends RollbackSteps {
  objects?: PlannedObjects | undefined;
  otherCluster?: RollbackResult['otherCluster'] | undefined;
}

interface Sides {
  request: RollbackRequest;
  /** The selected keys as they are in the backup. */
  saved: SavedKeys;
  /** The live cluster, read through its API server. */
  served: ServedCluster;
}

/**
 * Plans a rollback through an API server. Deletions and their safety checks use the same code as a rollback directly in etcd. All other
 * writes use the code of `undelete`.
 * @throws EtcdOpsError KUBERNETES_FAILED, also if the API server refuses to list the objects that a deletion would cascade to.
 */
export async function planThroughApi(
  input: RollbackInput,
  { request, saved, served }: Sides,
  { encryption, signal }: LocalRollbackContext,
): Promise<ServedSteps> {
  const { api, root } = served;
  const otherCluster = await otherClusterAt(api, { moment: saved.moment, root, encryption });
  const isObject = ({ key, location }: DecodedKey): boolean =>
    location !== undefined && key.toString('latin1').startsWith(`${root}/`);
  // An object that cannot be decrypted is compared by its modRevision. That works only within the same cluster.
  const isUnchanged = ({ key, stored, modRevision }: DecodedKey): boolean =>
    stored?.form === 'encrypted' &&
    otherCluster === undefined &&
    input.selected.get(key.toString('latin1'))?.modRevision === modRevision;
  // Whether users write the `.status` of a kind depends on its CRD, which is read from the backup.
  const withStatus = async (location: ObjectLocation): Promise<boolean> => {
    const key = definitionKeyOf(location);
    const definition = key === undefined ? undefined : await saved.moment.get(Buffer.from(key, 'latin1'));
    return hasOwnStatus(location, definition && openValue(key!, Buffer.from(definition.value), encryption).stored);
  };
  // `planRollback` calls `planWrites`, which also saves the planned API requests here.
  let objects: PlannedObjects | undefined;
  const planWrites = async (old: readonly DecodedKey[], removedUids: ReadonlySet<string>): Promise<PlannedWrites> => {
    const options = rollbackApiOptions(request);
    objects = await planObjects(
      { ...saved, keys: old.filter((one) => !isUnchanged(one)) },
      {
        ...options,
        compare: async (one, today) =>
          compareServed(one, today, { ...options, removedUids, withStatus: await withStatus(one.location) }),
      },
      { api, encryption, signal },
    );
    const present = [...objects.facts.present, ...old.filter(isUnchanged).map(({ key }) => key)];
    return { ...objects.facts, present, steps: objects.steps.map(rollbackStepOf) };
  };
  const plan = await planRollback({
    ...input,
    saved: input.saved.filter(isObject),
    store: served.strict().store,
    planWrites,
  });
  const nonObjects = input.saved
    .filter((one) => !isObject(one))
    .map(({ key, location }): LeftOutKey => ({
      key,
      object: location,
      reason: isProtectedKey(key.toString('latin1')) ? 'protected' : 'no-object',
    }));
  return {
    ...plan,
    leftOut: [...plan.leftOut, ...nonObjects, ...unlisted(request, served, input.options)],
    objects,
    otherCluster,
  };
}

/**
 * Leaves a Kubernetes kind out of the rollback if the API server refused to list its objects. Without that list, the rollback cannot find
 * the objects that were created after the backup.
 */
function unlisted(
  request: RollbackRequest,
  served: ServedCluster,
  { generated }: RollbackInput['options'],
): LeftOutKey[] {
  return served
    .refusalsAmong(request)
    .filter(({ location }) => generated || !isVolatile(location))
    .map(({ key, location, message }) => ({
      key: Buffer.from(key, 'latin1'),
      object: location,
      reason: 'refused',
      detail: message,
    }));
}

/** Converts a planned API request to a rollback step, for the safety checks and the diff. `today` is the live object, if it exists. */
function rollbackStepOf({
  key,
  location,
  manifest,
  source,
  today,
  takesOwners,
  ownerReferences,
  isOrphaned,
  stage,
}: ApiStep): RollbackStep {
  const metadata = {
    ...objectIn(manifest['metadata']),
    // An existing object keeps its current owners, unless the rollback restores the old ones.
    ownerReferences:
      today === undefined || takesOwners === true ? ownerReferences : (today.metadata['ownerReferences'] ?? []),
    // `managedFields` shows which addresses of a Service a user chose.
    managedFields: fieldAt(source.stored.object, 'metadata', 'managedFields') ?? [],
  };
  const modRevision = Number(today?.metadata.resourceVersion ?? 0);
  return {
    action: today === undefined ? 'create' : 'revert',
    key,
    value: jsonValue(asStored({ ...manifest, metadata })),
    today: today && { value: jsonValue(asStored(today)), modRevision, lease: 0n },
    expectedModRevision: modRevision,
    lease: 0n,
    stage,
    object: location,
    isOrphaned,
    withStatus: 'status' in manifest,
  };
}
