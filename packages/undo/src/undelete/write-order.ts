import { isCustom, isDefaultAccount, type ObjectLocation } from '@etcd-ops/kubernetes/objects';
import { isNamespaceOrCrd } from './containers.ts';
import { isPublishedCa } from './generated-objects.ts';
import type { Candidate, Returning } from './resolve-owners.ts';
import type { SavedKey } from './undelete-types.ts';

/**
 * The kinds that other objects need. They are sorted first, so that they are written in the same transaction as their namespace. Otherwise,
 * a controller would create a default service account with a new uid before the old account is restored. The new uid would invalidate the
 * old account's tokens.
 */
const FIRST_KINDS = [
  'CustomResourceDefinition',
  'Namespace',
  'ServiceAccount',
  'ConfigMap',
  'Secret',
  'PersistentVolume',
  'PersistentVolumeClaim',
];

/**
 * Sorts objects so that those which others need come first. This order is used for manifests, and for the keys within one *stage* of an
 * undelete. An undelete writes in numbered stages with a pause after each, so that Kubernetes sees owners before their dependents.
 *
 * The order matters even within one transaction. If Kubernetes' garbage collector sees a dependent before its owner, it deletes the
 * dependent, and remembers the owner's uid as missing.
 */
export function byNeed(left: Sortable, right: Sortable): number {
  return (
    byNamespace(left, right) ||
    rankOf(left) - rankOf(right) ||
    (left.created ?? 0) - (right.created ?? 0) ||
    Buffer.compare(left.key, right.key)
  );
}

interface Sortable {
  key: Buffer;
  object: ObjectLocation | undefined;
  /** The createRevision of an encrypted object. Owners are older than their dependents. */
  created?: number | undefined;
}

/** Sorts each Namespace object next to the objects that controllers would otherwise create in it, such as its default ServiceAccount. */
function byNamespace(left: Sortable, right: Sortable): number {
  const [one, other] = [namespaceOfInitialObject(left.object), namespaceOfInitialObject(right.object)];
  if (one === undefined || other === undefined || one === other) return 0;
  return one < other ? -1 : 1;
}

/**
 * Returns the name of the namespace for the three objects that every new namespace begins with: the Namespace itself, its ServiceAccount
 * `default` and its ConfigMap `kube-root-ca.crt`. Returns undefined for all others.
 */
export function namespaceOfInitialObject(object: ObjectLocation | undefined): string | undefined {
  if (object?.kind === 'Namespace') return object.name;
  return object !== undefined && isMadeWithNamespace(object) ? object.namespace : undefined;
}

/** First come CRDs, namespaces and their initial objects, then the other objects of `FIRST_KINDS`, and then everything else. */
function rankOf({ object }: Sortable): number {
  const rank = FIRST_KINDS.indexOf(object?.kind ?? '');
  if (object === undefined || rank === -1) return 2 * FIRST_KINDS.length;
  return isNamespaceOrCrd({ location: object }) || isMadeWithNamespace(object) ? rank : FIRST_KINDS.length + rank;
}

/** Returns true for the objects that controllers create in every new namespace. */
export function isMadeWithNamespace(location: ObjectLocation): boolean {
  return isPublishedCa(location) || isDefaultAccount(location);
}

/** The kinds whose controllers immediately create new ReplicaSets, ControllerRevisions or PersistentVolumeClaims if they find none. */
export const WORKLOADS: ReadonlySet<string | undefined> = new Set(['Deployment', 'StatefulSet', 'DaemonSet']);

/**
 * Encrypted objects are grouped by kind into tiers, which are written one after the other. This is the number of write stages reserved for
 * each tier. Each level of ownership takes one stage, and no object has this many levels of owners, so tiers cannot overlap.
 */
const TIER = 2 ** 32;
/** The kinds whose encrypted objects are written together with the workloads, so that they all exist before controllers react. */
const WITH_WORKLOADS = ['CronJob', 'Service', 'Endpoints', 'ReplicaSet', 'ControllerRevision', 'PersistentVolumeClaim'];

/**
 * Returns the earliest stage in which an encrypted object may be written. The object's owners are unknown, and the garbage collector
 * deletes an object that is written before its owners. So the object is written after all readable objects, and after the encrypted kinds
 * that usually own objects of its kind.
 */
export function earliestEncrypted(location: ObjectLocation): number {
  const { kind = '' } = location;
  if (isNamespaceOrCrd({ location }) || isMadeWithNamespace(location)) return 0;
  if (isCustom(location)) return TIER;
  return WORKLOADS.has(kind) || WITH_WORKLOADS.includes(kind) ? 2 * TIER : 3 * TIER;
}

/**
 * Delays each encrypted object until after the readable objects that may own it, and returns whether any object was delayed. The possible
 * owners are the objects that were created earlier, in the same namespace and the same tier (see `TIER`). For example, an encrypted A may
 * own a readable B, which owns an encrypted C. B is written after A, and C must be written after B although C's ownerReferences cannot be
 * read.
 */
export function delayBehindOwners(returning: readonly Returning<Candidate & { saved: SavedKey }>[]): boolean {
  const createdOf = ({ candidate }: (typeof returning)[number]): number => candidate.saved.createRevision ?? 0;
  const tiered = returning.filter(({ stage }) => stage >= TIER);
  const highestReadableStage = new Map<string, number>();
  let hasMoved = false;
  for (const { candidate, stage } of tiered.toSorted((left, right) => createdOf(left) - createdOf(right))) {
    const tierAndNamespace = `${Math.floor(stage / TIER)} ${candidate.location.namespace}`;
    const ownerStage = highestReadableStage.get(tierAndNamespace) ?? 0;
    if (candidate.stored.form !== 'encrypted') highestReadableStage.set(tierAndNamespace, Math.max(ownerStage, stage));
    else if (ownerStage >= stage) [candidate.earliest, hasMoved] = [ownerStage + 1, true];
  }
  return hasMoved;
}

/** Sorts steps, and numbers their stages from 0 without gaps. */
export function putInOrder(steps: (Sortable & { stage: number })[]): void {
  steps.sort((left, right) => left.stage - right.stage || byNeed(left, right));
  let [previousStage, stageNumber] = [steps[0]?.stage, 0];
  for (const step of steps) {
    if (step.stage !== previousStage) [previousStage, stageNumber] = [step.stage, stageNumber + 1];
    step.stage = stageNumber;
  }
}
