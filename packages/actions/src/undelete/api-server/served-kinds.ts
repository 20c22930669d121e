import { prefixRange, type Moment } from '@etcd-ops/core';
import type { ObjectApi } from '@etcd-ops/kubernetes/api';
import { DEFINITIONS_PATH, isBuiltInGroup, resourceNamed, splitApiVersion } from '@etcd-ops/kubernetes/objects';
import { eachOf, groupPath, readRefused, refusalInPlan } from './object-paths.ts';

/** A kind that an API server keeps in etcd. */
export interface ServedKind {
  apiVersion: string;
  kind: string;
  plural: string;
  isNamespaced: boolean;
  /** The prefix of its keys in etcd, such as `/registry/deployments/`. */
  kindPrefix: string;
}

export interface Discovery {
  /** The kinds, sorted by their key prefix. */
  kinds: ServedKind[];
  /** The API server's error for each custom kind whose CRD could not be read, by key prefix. Such a kind may not be stored in this etcd. */
  refusals: Map<string, string>;
  /** The key prefixes of the custom kinds whose CRDs are in the backups. */
  defined: ReadonlySet<string>;
}

interface Resource {
  name: string;
  kind: string;
  namespaced: boolean;
  verbs?: string[];
}

/**
 * Finds the Kubernetes kinds whose objects are stored in etcd below an API server's key prefix. The kinds of extension API servers, such as
 * metrics or Calico's views of its own resources, are excluded. Their objects are in no backup, so a comparison with a backup would report
 * them all as new.
 * @throws EtcdOpsError KUBERNETES_FAILED
 */
export async function discoverKinds(
  api: ObjectApi,
  { root, backup }: { root: string; backup: Pick<Moment, 'get' | 'keys'> },
): Promise<Discovery> {
  const defined = await definedKinds(backup, root);
  const kinds = new Map<string, ServedKind>();
  const isStored = (group: string): boolean =>
    isBuiltInGroup(group) || [...defined].some((prefix) => prefix.startsWith(`${root}/${group}/`));
  // Step 1: collect the served kinds. The first version of a kind wins, which is the preferred one.
  for (const [apiVersion, resources] of await readResources(api, isStored)) {
    const { group } = splitApiVersion(apiVersion);
    for (const { name: plural, kind, namespaced: isNamespaced, verbs = [] } of resources) {
      // A resource that cannot be listed and deleted is not a stored object, but a subresource or a request such as a review.
      if (!verbs.includes('list') || !verbs.includes('delete')) continue;
      const builtIn = resourceNamed(plural);
      const isBuiltInKind = builtIn?.groups.includes(group) === true;
      // The key prefix of an unknown resource in a built-in group cannot be derived.
      if (!isBuiltInKind && isBuiltInGroup(group)) continue;
      const kindPrefix = `${root}/${isBuiltInKind ? builtIn.path : `${group}/${plural}`}/`;
      if (!kinds.has(kindPrefix)) kinds.set(kindPrefix, { apiVersion, kind, plural, isNamespaced, kindPrefix });
    }
  }
  // Step 2: keep a custom kind whose CRD is not in the backups only if it has a CRD now. Otherwise it belongs to an extension server.
  const refusals = new Map<string, string>();
  await eachOf([...kinds.values()], async ({ apiVersion, plural, kindPrefix }) => {
    const { group, version } = splitApiVersion(apiVersion);
    if (isBuiltInGroup(group) || defined.has(kindPrefix)) return;
    try {
      const name = encodeURIComponent(`${plural}.${group}`);
      if (await api.get(`/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${name}`)) return;
    } catch (error) {
      const { message } = refusalInPlan(error);
      // The CRD cannot be read. Report that, unless the backups have an APIService, which shows that the group is an extension.
      const service = Buffer.from(`${root}/apiregistration.k8s.io/apiservices/${version}.${group}`);
      const wasExtension = !isStored(group) && (await backup.get(service)) !== undefined;
      if (!wasExtension) refusals.set(kindPrefix, message);
    }
    kinds.delete(kindPrefix);
  });
  const sorted = [...kinds.values()].toSorted((left, right) => (left.kindPrefix < right.kindPrefix ? -1 : 1));
  return { kinds: sorted, refusals, defined };
}

/** Returns the key prefixes of the custom kinds whose CRDs are in the backup. A CRD is named `<plural>.<group>`. */
async function definedKinds(backup: Pick<Moment, 'keys'>, root: string): Promise<Set<string>> {
  const folder = `${root}/${DEFINITIONS_PATH}/`;
  const prefixes = new Set<string>();
  for await (const { key } of backup.keys(prefixRange(Buffer.from(folder, 'latin1')))) {
    const [plural, ...group] = key.toString('latin1', folder.length).split('.');
    prefixes.add(`${root}/${group.join('.')}/${plural}/`);
  }
  return prefixes;
}

/** Returns the resources of each API version. Within an API group, the preferred versions come first. */
async function readResources(
  api: ObjectApi,
  isStored: (group: string) => boolean,
): Promise<Map<string, readonly Resource[]>> {
  const { groups } = (await api
    .get<{ groups: { versions: { groupVersion: string }[] }[] }>('/apis')
    .catch(readRefused))!;
  const names = ['v1', ...groups.flatMap(({ versions }) => versions.map(({ groupVersion }) => groupVersion))];
  const byVersion = new Map<string, readonly Resource[]>(names.map((name) => [name, []]));
  await eachOf(names, async (apiVersion) => {
    try {
      byVersion.set(apiVersion, (await api.get<{ resources: Resource[] }>(groupPath(apiVersion)))?.resources ?? []);
    } catch (error) {
      // An extension API server that is down causes a 503 response, which is ignored. `readRefused` throws for any other failure.
      if (isStored(splitApiVersion(apiVersion).group) || refusalInPlan(error).status !== 503) readRefused(error);
    }
  });
  return byVersion;
}
