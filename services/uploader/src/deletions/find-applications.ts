import { isCustom, type ObjectLocation } from '@etcd-ops/kubernetes/objects';
import { WORKLOADS } from '@etcd-ops/undo/undelete';
import type { VitalLoss } from './accident.ts';
import { DISKS_MAX } from './alarm-disks.ts';
import type { ClusterReads } from './cluster-reads.ts';
import { isLiveObject, isYoung, readObjects } from './read-objects.ts';

/** Maximum number of namespaces to check, because each costs a few requests. */
const NAMESPACES_MAX = 8;
const WORKLOAD_FOLDERS = ['deployments', 'statefulsets', 'daemonsets'];
/** The kinds of GitOps resources. When one is deleted, its controller deletes all objects that it has applied. */
const GITOPS_KINDS = new Set([
  'applications.argoproj.io',
  'applicationsets.argoproj.io',
  'kustomizations.kustomize.toolkit.fluxcd.io',
  'helmreleases.helm.toolkit.fluxcd.io',
]);

interface Search {
  cluster: ClusterReads;
  /** The last revision before the deletion, which may have begun in an earlier delta. */
  since: number;
  atMs: number;
  youngAfter: number;
}

/**
 * Returns the objects whose deletion removes a whole application. These are GitOps resources, workloads that were deleted together with a
 * Service, and the last workloads of a namespace. Objects that have already been recreated, as after `kubectl replace --force`, are left
 * out.
 */
export async function findApplications(objects: readonly VitalLoss[], search: Search): Promise<VitalLoss[]> {
  const candidates = objects
    .filter(({ location, hasOwner }) => !hasOwner && (isGitOps(location) || isWorkloadOrService(location)))
    .slice(0, DISKS_MAX);
  const { cluster, atMs } = search;
  const keys = candidates.map(({ key }) => key);
  // Revision 0 reads the current state.
  const currentObjects = await readObjects(cluster, keys, 0);
  const objectsBeforeDeletion = await readObjects(
    cluster,
    keys,
    candidates.map(({ began }) => began - 1),
  );
  const gone: VitalLoss[] = [];
  for (const [index, one] of candidates.entries()) {
    const [before, current] = [objectsBeforeDeletion[index], currentObjects[index]];
    // An encrypted object (`unknown`) shows no owner and no age, so both are guessed.
    if (one.isReadable) {
      if (isLiveObject(before) && !isLiveObject(current)) gone.push({ ...one, isYoung: isYoung(before, atMs) });
    } else if (before === 'unknown' && current === undefined && !(await mayHaveOwner(one, objects, cluster))) {
      gone.push({ ...one, isYoung: one.created > search.youngAfter });
    }
  }
  const lostApplications = gone.filter(({ location }) => isGitOps(location));
  const byNamespace = Map.groupBy(
    gone.filter(({ location }) => isWorkloadOrService(location)),
    ({ location }) => location.namespace,
  );
  for (const ofNamespace of [...byNamespace.values()].slice(0, NAMESPACES_MAX)) {
    if (await checkApplicationLost(ofNamespace, search)) lostApplications.push(...ofNamespace);
  }
  return lostApplications;
}

/**
 * Guesses whether an encrypted object was deleted because of its owner. Two kinds of owner are considered:
 * - A custom resource that was created before the object, and deleted just before the object.
 * - An ApplicationSet, which continues to exist when it deletes its Applications.
 *
 * Other GitOps resources are not considered, because they delete objects without owning them.
 */
async function mayHaveOwner(
  { registry, location: { plural, namespace }, began, created }: VitalLoss,
  removed: readonly VitalLoss[],
  cluster: ClusterReads,
): Promise<boolean> {
  const possibleOwners = removed.filter((one) => one.began < began && one.created < created);
  if (possibleOwners.some(({ location }) => isCustom(location) && !isGitOps(location))) return true;
  const applicationSetsPrefix = `${registry}/argoproj.io/applicationsets/${namespace}/`;
  return plural === 'applications' && (await cluster.count(applicationSetsPrefix, began - 1)) !== 0;
}

function isGitOps({ plural, group }: ObjectLocation): boolean {
  return GITOPS_KINDS.has(`${plural}.${group}`);
}

function isWorkloadOrService({ kind }: ObjectLocation): boolean {
  return kind === 'Service' || WORKLOADS.has(kind);
}

/** Compares the namespace's workloads and Services with those before the deletion. It asks etcd, because a deletion can span deltas. */
async function checkApplicationLost([first]: readonly VitalLoss[], { cluster, since }: Search): Promise<boolean> {
  const { registry, location } = first!;
  const count = async (folders: readonly string[], revision: number): Promise<number> => {
    const counts = await Promise.all(
      folders.map((folder) => cluster.count(`${registry}/${folder}/${location.namespace}/`, revision)),
    );
    return counts.reduce<number>((sum, one) => sum + (one ?? NaN), 0);
  };
  const workloads = await count(WORKLOAD_FOLDERS, 0);
  // A failed count is NaN, so this comparison is false and no loss is reported.
  if (!(workloads < (await count(WORKLOAD_FOLDERS, since)))) return false;
  // Some workloads are gone. That is a lost application if none is left, or if a Service went with them.
  return workloads === 0 || (await count(['services/specs'], 0)) < (await count(['services/specs'], since));
}
