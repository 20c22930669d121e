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
import { hiddenClaims, hiddenVolumes } from './hidden-disks.ts';
import type { IgnoredNames } from './ignored-names.ts';
import { isStaying, isYoung, readObjects } from './read-objects.ts';

/** A namespace with more pods than this is taken to use its claims. */
const USERS_MAX = 200;
/** Owners whose claims are meant to go with them: Jobs, the runs of Tekton, and Argo's Workflows. */
const JOB_KINDS = /^(?:Pod|Job|Workflow|\w+Run)$/;
const USER_FOLDERS = ['statefulsets', 'deployments', 'pods'];

interface Search {
  cluster: ClusterReads;
  ignored: IgnoredNames;
  /** The last revision before the deletion. */
  since: number;
  atMs: number;
}

/** Returns the removed objects, any of which may be vital. */
export function removedObjects(removals: readonly SummaryRemoval[]): VitalLoss[] {
  return removals.flatMap(({ removal: { key, object, began }, registry }) =>
    object === undefined || registry === undefined
      ? []
      : {
          key,
          began,
          registry,
          location: object.location,
          hasOwner: object.ownerUids.length > 0,
          isReadable: object.uid !== undefined,
        },
  );
}

/** Returns the volumes in use, the workloads and Services of kube-system, and the nodes if none is left. */
export async function findVitalLosses(objects: readonly VitalLoss[], search: Search): Promise<VitalLoss[]> {
  const ofKind = (kind: string) => objects.filter(({ location }) => location.kind === kind);
  const system = objects.filter(
    ({ location: { kind, namespace }, hasOwner }) =>
      namespace === 'kube-system' && !hasOwner && (kind === 'Service' || WORKLOADS.has(kind)),
  );
  const [claims, volumes] = [
    await readBefore(ofKind('PersistentVolumeClaim'), search),
    await readBefore(ofKind('PersistentVolume'), search),
  ];
  const isHidden = ({ object, isReadable }: Read): boolean => object === undefined && !isReadable;
  return [
    ...(await doomedClaims(
      claims.filter((one) => !isHidden(one)),
      search,
    )),
    ...(await boundVolumes(volumes, search)),
    ...(await hiddenClaims(claims.filter(isHidden), search.cluster)),
    ...(await hiddenVolumes(volumes.filter(isHidden), search.cluster)),
    ...(await readBefore(system, search)),
    ...((await areAllNodes(ofKind('Node'), search)) ? await readBefore(ofKind('Node'), search) : []),
  ];
}

type Read = VitalLoss & { object: JsonObject | undefined };

/** Adds each object as it was, if that is known. A later write to a marked object looks like a mark, too, and is left out. */
async function readBefore(losses: readonly VitalLoss[], { cluster }: Search): Promise<Read[]> {
  const asked = losses.slice(0, DISKS_MAX);
  const seen = await readObjects(
    cluster,
    asked.map(({ key }) => key),
    asked.map(({ began }) => began - 1),
  );
  return asked.flatMap((one, index): Read[] => {
    const object = seen[index];
    if (object === 'unknown') return [{ ...one, object: undefined }];
    return isStaying(object) ? [{ ...one, object }] : [];
  });
}

/** A claim that is young and that nothing mounts is the leftover of a job. One that a pod owns goes with it, or was a scaling. */
async function doomedClaims(claims: readonly Read[], search: Search): Promise<VitalLoss[]> {
  const volumeOf = ({ key, object = {} }: Read): string =>
    volumeKeyOfDisk({ claim: key, volume: textIn(fieldAt(object, 'spec', 'volumeName')) });
  const volumes = await readObjects(
    search.cluster,
    claims.map(volumeOf),
    claims.map(({ began }) => began - 1),
  );
  const doomed: VitalLoss[] = [];
  // The claims of one deletion are in one namespace, unless an owner took them.
  let mounted: ReadonlySet<string> | 'unknown' | undefined;
  for (const [index, one] of claims.entries()) {
    const [{ key, object, hasOwner }, volume] = [one, volumes[index]];
    if (object === undefined || volume === 'unknown') {
      if (!hasOwner) doomed.push(one);
      continue;
    }
    if (volume === undefined || judgeVolume(volume, true) === undefined) continue;
    if (isScratchClaim(object) || condemningPodOf(object) !== undefined) continue;
    const hasLastingOwner = factsOf(object).owners.some(({ kind }) => !JOB_KINDS.test(kind));
    const isRecent = isYoung(object, search.atMs);
    if (isRecent && !hasLastingOwner) {
      mounted ??= await mountedClaims(one, search);
      if (mounted !== 'unknown' && !mounted.has(key)) continue;
    }
    doomed.push({ ...one, claim: key, isYoung: isRecent });
  }
  return doomed;
}

async function mountedClaims(
  { registry, location }: VitalLoss,
  { cluster, since }: Search,
): Promise<Set<string> | 'unknown'> {
  const mounted = new Set<string>();
  for (const folder of USER_FOLDERS) {
    const keys = await cluster.firstKeys(`${registry}/${folder}/${location.namespace}/`, since, USERS_MAX);
    if (keys === undefined || keys.length === USERS_MAX) return 'unknown';
    for (const [index, user] of (await readObjects(cluster, keys, since)).entries()) {
      if (user === 'unknown') return user;
      const place = locateObject(keys[index]!, registry);
      if (user === undefined || place === undefined || isFinished(place.kind, user)) continue;
      for (const key of claimKeysOf(place, user)) mounted.add(key);
    }
  }
  return mounted;
}

/** A provisioner deletes a volume after its claim, so only one whose claim stays counts. */
async function boundVolumes(volumes: readonly Read[], { cluster, ignored }: Search): Promise<VitalLoss[]> {
  const held = volumes.flatMap((one) => {
    const claim = one.object && !isReleased(one.object) ? claimOf(one.object, one.location)?.key : undefined;
    return claim === undefined || ignored.has(claim, locateObject(claim, one.registry)) ? [] : { ...one, claim };
  });
  const claims = await readObjects(
    cluster,
    held.map(({ claim }) => claim),
    held.map(({ began }) => began - 1),
  );
  return held.filter((_, index) => isStaying(claims[index]));
}

/** Finalizers may still hold the nodes, and a kubelet may have registered its own again, so they are counted before the first went. */
async function areAllNodes(nodes: readonly VitalLoss[], { cluster }: Search): Promise<boolean> {
  const [first] = nodes;
  if (first === undefined) return false;
  return nodes.length >= ((await cluster.count(first.location.kindPrefix, first.began - 1)) ?? Infinity);
}
