import {
  claimKeysOf,
  claimOf,
  condemningPodOf,
  factsOf,
  fieldAt,
  isReleased,
  locateObject,
  textIn,
  type JsonObject,
} from '@etcd-ops/kubernetes/objects';
import type { SummaryRemoval } from '@etcd-ops/undo/deletions';
import { isFinished, isScratchClaim, judgeVolume, WORKLOADS } from '@etcd-ops/undo/undelete';
import type { VitalLoss } from './accident.ts';
import { DISKS_MAX, volumeKeyOfDisk } from './alarm-disks.ts';
import type { ClusterReads } from './cluster-reads.ts';
import { findEncryptedClaims, findEncryptedVolumes } from './hidden-disks.ts';
import type { IgnoredNames } from './ignored-names.ts';
import { isLiveObject, isYoung, readObjects } from './read-objects.ts';

/** If a namespace has more pods than this, all its PersistentVolumeClaims are assumed to be in use. */
const CLAIM_USERS_MAX = 200;
/** The kinds of owners that normally take their PersistentVolumeClaims with them when deleted: Pods, Jobs, Tekton runs, Argo Workflows. */
const JOB_KINDS = /^(?:Pod|Job|Workflow|\w+Run)$/;
const CLAIM_USER_RESOURCES = ['statefulsets', 'deployments', 'pods'];

interface Search {
  cluster: ClusterReads;
  ignored: IgnoredNames;
  /** The last revision before the deletion. */
  since: number;
  atMs: number;
}

/** Returns the deleted Kubernetes objects, as candidates for `findVitalLosses`. */
export function removedObjects(removals: readonly SummaryRemoval[]): VitalLoss[] {
  return removals.flatMap(({ removal: { key, object, began, created }, registry }) =>
    object === undefined || registry === undefined
      ? []
      : {
          key,
          began,
          created,
          registry,
          location: object.location,
          hasOwner: object.ownerUids.length > 0,
          isReadable: object.uid !== undefined,
        },
  );
}

/**
 * Returns the deleted Kubernetes objects that are important enough to raise an alarm individually:
 * - PersistentVolumeClaims and PersistentVolumes that are in use;
 * - the workloads and Services of kube-system;
 * - the nodes, if all of them were deleted.
 *
 * Each object is read from etcd as it was before `began`, the first revision of its deletion.
 */
export async function findVitalLosses(objects: readonly VitalLoss[], search: Search): Promise<VitalLoss[]> {
  const ofKind = (kind: string) => objects.filter(({ location }) => location.kind === kind);
  const systemObjects = objects.filter(
    ({ location: { kind, namespace }, hasOwner }) =>
      namespace === 'kube-system' && !hasOwner && (kind === 'Service' || WORKLOADS.has(kind)),
  );
  const [claims, volumes] = [
    await readBeforeRemoval(ofKind('PersistentVolumeClaim'), search),
    await readBeforeRemoval(ofKind('PersistentVolume'), search),
  ];
  const isEncrypted = ({ object, isReadable }: LossWithObject): boolean => object === undefined && !isReadable;
  return [
    ...(await findEndangeredClaims(
      claims.filter((one) => !isEncrypted(one)),
      search,
    )),
    ...(await findBoundVolumes(volumes, search)),
    ...(await findEncryptedClaims(claims.filter(isEncrypted), search.cluster)),
    ...(await findEncryptedVolumes(volumes.filter(isEncrypted), search.cluster)),
    ...(await readBeforeRemoval(systemObjects, search)),
    ...((await checkAllNodesLost(ofKind('Node'), search)) ? await readBeforeRemoval(ofKind('Node'), search) : []),
  ];
}

type LossWithObject = VitalLoss & { object: JsonObject | undefined };

/** Reads each object as it was before its removal. One that already had a deletionTimestamp is omitted, since its deletion is not new. */
async function readBeforeRemoval(losses: readonly VitalLoss[], { cluster }: Search): Promise<LossWithObject[]> {
  const limitedLosses = losses.slice(0, DISKS_MAX);
  const objects = await readObjects(
    cluster,
    limitedLosses.map(({ key }) => key),
    limitedLosses.map(({ began }) => began - 1),
  );
  return limitedLosses.flatMap((one, index): LossWithObject[] => {
    const object = objects[index];
    if (object === 'unknown') return [{ ...one, object: undefined }];
    return isLiveObject(object) ? [{ ...one, object }] : [];
  });
}

/**
 * Returns the PersistentVolumeClaims whose deletion endangers data. Recently created claims that no pod mounts are skipped, because jobs
 * leave such claims behind. Claims that a pod owns are also skipped, because they are either ephemeral, or already reported by
 * `findScalings`.
 */
async function findEndangeredClaims(claims: readonly LossWithObject[], search: Search): Promise<VitalLoss[]> {
  const volumeOf = ({ key, object = {} }: LossWithObject): string =>
    volumeKeyOfDisk({ claim: key, volume: textIn(fieldAt(object, 'spec', 'volumeName')) });
  const volumes = await readObjects(
    search.cluster,
    claims.map(volumeOf),
    claims.map(({ began }) => began - 1),
  );
  const endangered: VitalLoss[] = [];
  // The PersistentVolumeClaims of one deletion are all in the same namespace, unless they were deleted together with their owner.
  let mounted: ReadonlySet<string> | 'unknown' | undefined;
  for (const [index, one] of claims.entries()) {
    const [{ key, object, hasOwner }, volume] = [one, volumes[index]];
    // If the claim or its volume cannot be read, assume the worst, unless the claim has an owner.
    if (object === undefined || volume === 'unknown') {
      if (!hasOwner) endangered.push(one);
      continue;
    }
    // No data is at risk unless the volume exists, and its reclaim policy erases it or used to do so.
    if (volume === undefined || judgeVolume(volume, true) === undefined) continue;
    if (isScratchClaim(object) || condemningPodOf(object) !== undefined) continue;
    const hasLastingOwner = factsOf(object).owners.some(({ kind }) => !JOB_KINDS.test(kind));
    const isRecent = isYoung(object, search.atMs);
    if (isRecent && !hasLastingOwner) {
      mounted ??= await readMountedClaims(one, search);
      if (mounted !== 'unknown' && !mounted.has(key)) continue;
    }
    endangered.push({ ...one, claim: key, isYoung: isRecent });
  }
  return endangered;
}

/** Returns the keys of the claims that the namespace's workloads and pods used before the deletion, or `unknown` if not all are known. */
async function readMountedClaims(
  { registry, location }: VitalLoss,
  { cluster, since }: Search,
): Promise<Set<string> | 'unknown'> {
  const mounted = new Set<string>();
  for (const folder of CLAIM_USER_RESOURCES) {
    const keys = await cluster.firstKeys(`${registry}/${folder}/${location.namespace}/`, since, CLAIM_USERS_MAX);
    if (keys === undefined || keys.length === CLAIM_USERS_MAX) return 'unknown';
    for (const [index, user] of (await readObjects(cluster, keys, since)).entries()) {
      if (user === 'unknown') return user;
      const userLocation = locateObject(keys[index]!, registry);
      if (user === undefined || userLocation === undefined || isFinished(userLocation.kind, user)) continue;
      for (const key of claimKeysOf(userLocation, user)) mounted.add(key);
    }
  }
  return mounted;
}

/** Returns the volumes that were deleted while their claims still existed. Deleting a volume after its claim is normal clean-up. */
async function findBoundVolumes(
  volumes: readonly LossWithObject[],
  { cluster, ignored }: Search,
): Promise<VitalLoss[]> {
  const bound = volumes.flatMap((one) => {
    const claim = one.object && !isReleased(one.object) ? claimOf(one.object, one.location)?.key : undefined;
    return claim === undefined || ignored.has(claim, locateObject(claim, one.registry)) ? [] : { ...one, claim };
  });
  const claims = await readObjects(
    cluster,
    bound.map(({ claim }) => claim),
    bound.map(({ began }) => began - 1),
  );
  return bound.filter((_, index) => isLiveObject(claims[index]));
}

/**
 * Returns whether all Kubernetes nodes were deleted, by comparing the number of deleted nodes with the number of nodes before the deletion.
 * Counting the remaining nodes would be misleading, because finalizers keep deleted nodes for a while, and kubelets register their nodes
 * again.
 */
async function checkAllNodesLost(nodes: readonly VitalLoss[], { cluster }: Search): Promise<boolean> {
  const [first] = nodes;
  if (first === undefined) return false;
  // A count that fails raises no alarm.
  return nodes.length >= ((await cluster.count(first.location.kindPrefix, first.began - 1)) ?? Infinity);
}
