import { keyBytes, keyText } from '@etcd-ops/core';
import { selectObjects, type ObjectLocation } from '@etcd-ops/kubernetes/objects';
import {
  gatherEvidence,
  planUndelete as planSteps,
  reservingStore,
  type PlanShare,
  type ReadableStore,
  type UndeleteOptions,
  type UndeletePlan as CorePlan,
} from '@etcd-ops/undo/undelete';
import { keysThatChange } from './changing-keys.ts';
import { confirmationOf } from './confirm-plan.ts';
import { findBlockedNamespaces, objectsInEtcd } from './blocked-namespaces.ts';
import { existingIn, missingReferences } from './missing-references.ts';
import { describeChosenMoment, type SavedKeys } from './read-saved-keys.ts';
import { relocate } from './relocate.ts';
import type { TargetCluster } from './target-cluster.ts';
import { LEASE_UNKNOWN_TTL_SECONDS, plannerOptions, type UndeleteRequest } from './undelete-request.ts';
import type { UndeleteResult } from './undelete-result.ts';
import type { EtcdPlan } from './etcd-plan.ts';
import { describeVolumes } from './volumes/describe-volumes.ts';

interface PlanContext {
  /** The live cluster to compare with. If the undelete is only previewed, a later backup may be used instead. */
  cluster: TargetCluster | { store: ReadableStore };
  encryption?: UndeleteOptions['encryption'];
  memory?: PlanShare | undefined;
  signal?: AbortSignal | undefined;
}

/**
 * Plans an undelete that writes directly to etcd, by comparing the keys from the backup (`saved`) with the cluster. It writes nothing. In
 * the result, `returns` lists the keys to write, and `leftOut` those that are skipped, such as `busy` keys that a client keeps changing.
 */
export async function planInEtcd(
  request: UndeleteRequest,
  saved: SavedKeys,
  { cluster, encryption, memory, signal }: PlanContext,
): Promise<EtcdPlan> {
  const { store } = cluster;
  const { registryPrefixes, moment } = saved;
  // The cluster's revision is read before the keys, so that every later change has a higher revision.
  const head = 'head' in cluster ? await cluster.head() : undefined;
  const options = { ...plannerOptions(request, registryPrefixes), encryption };
  // For a copy, the keys get their new names. `gatherEvidence` then reads their state in the cluster.
  const { keys, ...relocation } = await relocate(request, saved, store, options);
  using live = memory?.part();
  const gathered = await gatherEvidence(keys, {
    store: reservingStore(store, live),
    registryPrefixes,
    encryption,
    moment,
  });
  const plan = planSteps({ saved: keys, ...gathered, options });
  const reverts = plan.steps.filter(({ action }) => action === 'revert');
  // Without `head`, the target is a backup, in which no key can be busy.
  const busy = new Set(head === undefined ? [] : await keysThatChange(reverts, { store, signal }));
  const steps = plan.steps.filter((step) => !busy.has(step));
  const leftOut = [
    ...relocation.leftOut,
    ...plan.leftOut,
    ...[...busy].map(({ key, object }) => ({ key, object, reason: 'busy' as const, detail: undefined })),
  ];
  const notFound = await namesNotFound(request, saved, store);
  const isTtlGuessed = (lease: bigint): boolean =>
    lease !== 0n && !saved.leaseTtls.has(lease) && request.leaseUnknownTtlSeconds === undefined;
  const result: UndeleteResult = {
    ...describeChosenMoment(saved),
    ...(await missingReferences(steps, { existing: existingIn(store), encryption })),
    returns: steps.map((step) => ({
      ...describeKey(step),
      action: step.action,
      orphaned: step.isOrphaned,
      ...(isTtlGuessed(step.lease) ? { guessedTtlSeconds: LEASE_UNKNOWN_TTL_SECONDS } : {}),
    })),
    ...describeGuards({ ...plan, leftOut, claims: relocation.claims ?? plan.claims }, { saved, head, notFound }),
    ...(await describeVolumes(plan, saved, encryption)),
    ...(await findBlockedNamespaces(plan.terminatingNamespaces, saved, objectsInEtcd(store, encryption))),
  };
  return {
    request,
    saved,
    steps,
    result,
    confirmation: confirmationOf({ request, saved, steps }, head?.revision ?? 0),
  };
}

type GuardFields = 'otherCluster' | 'terminating' | 'skipsTerminating' | 'present' | 'leftOut' | 'claims' | 'notFound';

/** Returns the fields of a result that say what is not written, and why. */
export function describeGuards(
  { leftOut, ...plan }: Omit<CorePlan, 'steps'>,
  { saved, head, notFound }: { saved: SavedKeys; head: { clusterId: string } | undefined; notFound: string[] },
): Pick<UndeleteResult, GuardFields> {
  const claims = plan.claims.map(({ key, volume, data }) => ({
    key: keyText(key),
    ...(volume === undefined ? {} : { volume }),
    data,
  }));
  const isOtherCluster =
    head !== undefined && saved.clusterIds.length > 0 && !saved.clusterIds.includes(head.clusterId);
  return {
    ...(isOtherCluster ? { otherCluster: { backups: saved.clusterIds[0]!, live: head.clusterId } } : {}),
    ...(plan.terminatingNamespaces.length === 0 ? {} : { terminating: plan.terminatingNamespaces }),
    ...(plan.skipsTerminating === true && { skipsTerminating: true }),

    present: plan.present.length,
    leftOut: leftOut.map(({ reason, detail, hasOnlyMoved, ...one }) => ({
      ...describeKey(one),
      reason,
      ...(detail === undefined ? {} : { detail }),
      ...(hasOnlyMoved && { hasOnlyMoved }),
    })),
    ...(claims.length === 0 ? {} : { claims }),
    ...(notFound.length === 0 ? {} : { notFound }),
  };
}

export function describeKey({ key, object }: { key: Buffer; object: ObjectLocation | undefined }) {
  return { key: keyText(key), kind: object?.kind ?? object?.plural, namespace: object?.namespace, name: object?.name };
}

/** Returns the requested keys, objects and namespaces that exist neither in the backups nor in the cluster. */
export async function namesNotFound(
  request: UndeleteRequest,
  saved: SavedKeys,
  store: Pick<ReadableStore, 'read' | 'names'>,
): Promise<string[]> {
  if (request.keys !== undefined) {
    const found = new Set(saved.keys.map(({ key }) => key.toString('latin1')));
    const absent = [...new Set(request.keys)].map(keyBytes).filter((key) => !found.has(key.toString('latin1')));
    const live = await store.read(absent);
    return absent.filter((key) => !live.has(key.toString('latin1'))).map(keyText);
  }
  // Check each combination of namespace, name and kind on its own: [a, b] becomes [[a], [b]], and no filter becomes [undefined].
  const oneAtATime = (words: readonly string[] | undefined): (string[] | undefined)[] =>
    words?.map((word) => [word]) ?? [undefined];
  const { kinds: requestedKinds = request.kind } = saved;
  // Kinds are checked one at a time only if each also names an object, as in `deploy/web`.
  const pairs = requestedKinds?.every((kind) => kind.includes('/')) === true ? requestedKinds : undefined;
  const combinations = oneAtATime(request.namespace).flatMap((namespaces) =>
    oneAtATime(request.objectName).flatMap((names) => oneAtATime(pairs).map((pair) => ({ namespaces, names, pair }))),
  );
  const notFound: string[] = [];
  // Only a request with several names is checked, and not one that also selects by prefix.
  for (const { namespaces, names, pair } of request.prefix === undefined && combinations.length > 1
    ? combinations
    : []) {
    const kinds = pair ?? requestedKinds;
    const withNamespaceObjects = (kinds ?? names) === undefined;
    const selector = selectObjects({
      namespaces,
      kinds,
      names,
      registryPrefixes: saved.registryPrefixes,
      withNamespaceObjects,
    });
    const matches = (key: Buffer): boolean => selector.select(key.toString('latin1')) !== undefined;
    let isFound = saved.keys.some(({ key }) => matches(key));
    for (const prefix of selector.prefixes) isFound ||= (await store.names(Buffer.from(prefix))).some(matches);
    if (!isFound) notFound.push([namespaces, pair, names].flatMap((words) => words ?? []).join('/'));
  }
  return notFound;
}
