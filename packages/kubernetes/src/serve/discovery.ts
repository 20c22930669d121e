import type { ServedResource } from './served-resource.ts';

const VERBS = ['get', 'list', 'watch'];
/**
 * The API groups that discovery lists first. The order matters for two reasons. If several groups have a resource of the same name, kubectl
 * uses the group that is listed first. `kubectl get all` also prints its results in this order. Source: apiVersionPriorities of
 * kube-apiserver.
 */
const FIRST_GROUPS = ['', 'apiregistration.k8s.io', 'extensions', 'apps', 'events.k8s.io', 'autoscaling', 'batch'];
const VERSION = /^v(\d+)(?:(alpha|beta)(\d+))?$/;

export const AGGREGATED_TYPE = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';

interface Group {
  name: string;
  /** The versions of the group, with the preferred version first. */
  versions: { version: string; resources: ServedResource[] }[];
}

/** Sorts resources into groups and versions. Built-in groups must come before custom ones in `resources`. */
export function groupsOf(resources: readonly ServedResource[]): Group[] {
  const rank = ({ name }: Group): number =>
    FIRST_GROUPS.includes(name) ? FIRST_GROUPS.indexOf(name) : FIRST_GROUPS.length;
  const groups = [...Map.groupBy(resources, ({ group }) => group)].map(([name, ofGroup]) => ({
    name,
    versions: [...Map.groupBy(ofGroup, ({ version }) => version)]
      .sort(([left], [right]) => compareVersions(left, right))
      .map(([version, ofVersion]) => ({
        version,
        resources: ofVersion.sort((left, right) => (left.plural < right.plural ? -1 : 1)),
      })),
  }));
  return groups.sort((left, right) => rank(left) - rank(right));
}

/**
 * Orders API versions as Kubernetes does. Stable versions come first, then beta, alpha and other names, and higher numbers come before
 * lower ones. Source: CompareKubeAwareVersionStrings.
 */
function compareVersions(left: string, right: string): number {
  // The weights are the stage, the major number and the number of the alpha or beta. The first that differs decides.
  const weightsOf = (version: string): number[] => {
    const [, major, stage, minor = 0] = VERSION.exec(version) ?? [];
    return major === undefined
      ? [0, 0, 0]
      : [stage === undefined ? 3 : stage === 'beta' ? 2 : 1, Number(major), Number(minor)];
  };
  const [ofLeft, ofRight] = [weightsOf(left), weightsOf(right)];
  return ofRight.map((weight, index) => weight - ofLeft[index]!).find(Boolean) ?? (left < right ? -1 : 1);
}

/** Builds the aggregated discovery document, with all groups and their resources. Clients since 1.30 request this format. */
export function aggregatedDiscovery(groups: readonly Group[]): object {
  const describe = ({
    group,
    version,
    kind,
    plural,
    singular,
    isNamespaced,
    shortNames,
    categories,
  }: ServedResource) => ({
    resource: plural,
    responseKind: { group, version, kind },
    scope: isNamespaced ? 'Namespaced' : 'Cluster',
    singularResource: singular,
    verbs: VERBS,
    shortNames,
    categories,
  });
  return {
    kind: 'APIGroupDiscoveryList',
    apiVersion: 'apidiscovery.k8s.io/v2',
    metadata: {},
    items: groups.map(({ name, versions }) => ({
      metadata: { name },
      versions: versions.map(({ version, resources }) => ({
        version,
        resources: resources.map(describe),
        freshness: 'Current',
      })),
    })),
  };
}

export function describeGroup({ name, versions }: Group): object {
  const all = versions.map(({ version }) => ({ groupVersion: `${name}/${version}`, version }));
  return { kind: 'APIGroup', apiVersion: 'v1', name, versions: all, preferredVersion: all[0] };
}

export function describeVersion(resources: readonly ServedResource[]): object {
  return {
    kind: 'APIResourceList',
    apiVersion: 'v1',
    groupVersion: resources[0]?.apiVersion,
    resources: resources.map(({ plural, singular, isNamespaced, kind, shortNames, categories }) => ({
      name: plural,
      singularName: singular,
      namespaced: isNamespaced,
      kind,
      verbs: VERBS,
      shortNames,
      categories,
    })),
  };
}
