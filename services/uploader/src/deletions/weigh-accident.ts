import { nodeSettingNames } from '@etcd-ops/kubernetes/objects';
import type { SummaryRemoval } from '@etcd-ops/undo/deletions';
import { namespaceOf, WORKLOADS } from '@etcd-ops/undo/undelete';
import { WEIGHT, type Accident, type VitalLoss } from './accident.ts';
import { DISKS_MAX, readDisks, joinDisks, UNKNOWN_VOLUME } from './alarm-disks.ts';
import type { ClusterReads } from './cluster-reads.ts';
import { patternOfName } from './ignored-names.ts';
import { isYoung, objectOf, readObjects } from './read-objects.ts';

const NODES_MAX = 20;
const NODE_SETTINGS_MAX = 50;

interface Lost {
  /** The keys that the deletion removed, excluding the contents of deleted namespaces and CRDs. */
  removals: readonly SummaryRemoval[];
  /** The objects that deserve an alarm by themselves, such as volumes in use. */
  vital: readonly VitalLoss[];
  /** The objects of deleted applications. They are searched for only if nothing else raises an alarm. */
  applications: readonly VitalLoss[];
}

/**
 * Rates the weight of a suspicious deletion in Kubernetes, and adds the disks and nodes that it affects. The weight is `heavy` if disks,
 * vital objects or workloads are deleted. In a recently created namespace with a generated name, the weight is `light`, unless disks or
 * vital objects are deleted. A `pattern` such as `ci-*` lets the repeated deletions of a CI pipeline share one alarm.
 */
export async function weighAccident(
  accident: Accident,
  { removals, vital, applications }: Lost,
  { cluster, youngAfter }: { cluster: ClusterReads; youngAfter: number },
): Promise<Accident> {
  const registry = removals.find(({ removal }) => removal.object !== undefined)?.registry;
  // A deletion of only plain keys keeps the usual weight.
  if (registry === undefined) return accident;
  const { what, name, revision, atMs } = accident;
  const locations = removals.flatMap(({ removal }) => removal.object?.location ?? []);
  const content = what === 'namespace' ? await readNamespaceContent(cluster, { registry, name, revision }) : undefined;
  const readableDisks = await readDisks(
    cluster,
    vital.flatMap(({ claim }) => claim ?? []),
    Math.min(...vital.map(({ began }) => began - 1)),
  );
  const encryptedDisks = vital.flatMap(({ claim, isReadable }) =>
    claim === undefined || isReadable ? [] : { claim, volume: UNKNOWN_VOLUME },
  );
  const disks = joinDisks(content?.disks, readableDisks, encryptedDisks);
  // Count the encrypted claims, each only once.
  const unreadClaims = joinDisks(encryptedDisks, content?.unread).disks?.length;
  const deletesDisks = disks.disks !== undefined || unreadClaims !== undefined;
  const deletesWorkloads = content?.hasWorkloads ?? locations.some(({ kind }) => WORKLOADS.has(kind));

  // If the whole deletion is in one namespace, find out whether that namespace was short-lived.
  const [namespaceName, ...others] = new Set(locations.map(namespaceOf));
  const isOneNamespace = namespaceName !== undefined && others.length === 0;
  const key = `${registry}/namespaces/${namespaceName}`;
  const [stored] = (isOneNamespace ? await cluster.read([{ key, revision }]) : undefined) ?? [];
  const namespace = objectOf(stored);
  // Do not treat an encrypted namespace with PersistentVolumeClaims as recently created. Its alarm could otherwise be merged with similar
  // alarms into one. The alarm for an encrypted claim usually stays open even after recovery, so the next lost disk would be added to that
  // old alarm and go unnoticed.
  const isRecent =
    namespace === 'unknown' ? !deletesDisks && stored!.createRevision > youngAfter : isYoung(namespace, atMs);
  const { pattern, isGenerated } = patternOfName(namespaceName ?? '');
  const isShortLived = isRecent && (isGenerated || what === 'namespace');

  let weight: number = WEIGHT.usual;
  if (deletesDisks || vital.length > 0) weight = WEIGHT.heavy;
  else if (isShortLived && isGenerated) weight = WEIGHT.light;
  // A namespace whose contents cannot be read may have had workloads.
  else if (deletesWorkloads || content?.isKnown === false) weight = WEIGHT.heavy;
  return {
    ...accident,
    ...disks,
    ...(unreadClaims !== undefined && { unreadClaims }),
    registry,
    weight,
    ...(await readNodes(vital, revision, cluster)),
    ...(isShortLived
      ? { pattern }
      : (patternOfClaims(vital) ??
        patternOfApplications(applications) ??
        (await readReleasePattern(accident, cluster)))),
  };
}

/**
 * Reads a terminating namespace's contents from the cluster, because the delta with its deletionTimestamp does not contain their deletion
 * yet.
 */
async function readNamespaceContent(
  cluster: ClusterReads,
  { registry, name, revision }: { registry: string; name: string; revision: number },
) {
  const folder = (plural: string): string => `${registry}/${plural}/${name}/`;
  const pastClaims = await cluster.firstKeys(folder('persistentvolumeclaims'), revision, DISKS_MAX);
  // If that revision is compacted, list the current claims instead. Claims that pods still mount have not been deleted yet.
  const claims = pastClaims ?? (await cluster.firstKeys(folder('persistentvolumeclaims'), 0, DISKS_MAX));
  const counts = await Promise.all(
    ['deployments', 'statefulsets', 'daemonsets'].map((plural) => cluster.count(folder(plural), revision)),
  );
  const objects = await readObjects(cluster, pastClaims ?? [], revision);
  return {
    unread: pastClaims?.flatMap((claim, index) =>
      objects[index] === 'unknown' ? { claim, volume: UNKNOWN_VOLUME } : [],
    ),
    isKnown: pastClaims !== undefined,
    disks: await readDisks(cluster, claims ?? [], pastClaims === undefined ? 0 : revision),
    hasWorkloads: counts.some((count = 0) => count > 0),
  };
}

/** Reads the names of each deleted node's settings, such as its labels, which must be back before the alarm ends. */
async function readNodes(
  vital: readonly VitalLoss[],
  revision: number,
  cluster: ClusterReads,
): Promise<Pick<Accident, 'nodes'>> {
  const keys = vital.flatMap(({ key, location }) => (location.kind === 'Node' ? key : [])).slice(0, NODES_MAX);
  const nodes = (await readObjects(cluster, keys, revision)).flatMap((node, index) =>
    typeof node === 'object' ? { key: keys[index]!, settings: nodeSettingNames(node).slice(0, NODE_SETTINGS_MAX) } : [],
  );
  return nodes.length === 0 ? {} : { nodes };
}

/** Returns the common name pattern of recently created PersistentVolumeClaims, because a CI pipeline may create a claim for each run. */
function patternOfClaims(vital: readonly VitalLoss[]): Pick<Accident, 'pattern'> | undefined {
  const [pattern, ...others] = new Set(
    vital.map(({ isYoung: isRecent, location: { kindPrefix, namespace, name } }) =>
      isRecent === true ? `${kindPrefix}${namespace}/${patternOfName(name).pattern}` : undefined,
    ),
  );
  return pattern === undefined || others.length > 0 ? undefined : { pattern };
}

/** Returns the namespace that recently created workloads share as the alarm's pattern, because CI may recreate them for each run. */
function patternOfApplications(applications: readonly VitalLoss[]): Pick<Accident, 'pattern'> | undefined {
  const [pattern, ...others] = new Set(
    applications.map((one) => (one.isYoung === true ? one.location.namespace : undefined)),
  );
  return pattern === undefined || others.length > 0 ? undefined : { pattern };
}

/**
 * Returns the `--alarm-ignore` pattern for a recently installed Helm release with a generated name. The pattern is the release's namespace,
 * because `--alarm-ignore` cannot match release names.
 */
async function readReleasePattern(
  { release, awaitedKeys, revision, atMs }: Accident,
  cluster: ClusterReads,
): Promise<Pick<Accident, 'pattern'>> {
  if (release === undefined || !patternOfName(release.name).isGenerated) return {};
  const [releaseObject] = await readObjects(cluster, awaitedKeys, revision);
  return isYoung(releaseObject, atMs) ? { pattern: release.namespace } : {};
}
