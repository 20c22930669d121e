import table from './types.json' with { type: 'json' };

/** Describes how an API server stores the objects of one kind, under `/registry/<path>/`. */
export interface StoredResource {
  /** The path under the registry prefix, such as `pods` or `services/specs`. */
  path: string;
  /** The resource name as `kubectl get` accepts it, such as `pods` or `services`. */
  plural: string;
  kind: string;
  /** The API groups, where `''` is the core group. A kind that has moved between groups lists them all, with the current group last. */
  groups: readonly string[];
}

/** The resources whose path in etcd differs from their plural name (SpecialDefaultResourcePrefixes in kubernetes/pkg/kubeapiserver). */
const SPECIAL_PATHS: Readonly<Record<string, string>> = {
  replicationcontrollers: 'controllers',
  endpoints: 'services/endpoints',
  nodes: 'minions',
  services: 'services/specs',
  ingresses: 'ingress',
};

/** Built-in kinds that are stored like custom resources: as JSON, under their API group. */
const OWN_JSON_KINDS: readonly StoredResource[] = [
  {
    path: 'apiextensions.k8s.io/customresourcedefinitions',
    plural: 'customresourcedefinitions',
    kind: 'CustomResourceDefinition',
    groups: ['apiextensions.k8s.io'],
  },
  {
    path: 'apiregistration.k8s.io/apiservices',
    plural: 'apiservices',
    kind: 'APIService',
    groups: ['apiregistration.k8s.io'],
  },
];

/** What `kubectl api-resources` lists as short names. */
const SHORT_NAMES: Readonly<Record<string, string>> = {
  cm: 'configmaps',
  crd: 'customresourcedefinitions',
  crds: 'customresourcedefinitions',
  cs: 'componentstatuses',
  cj: 'cronjobs',
  csr: 'certificatesigningrequests',
  deploy: 'deployments',
  ds: 'daemonsets',
  ep: 'endpoints',
  ev: 'events',
  hpa: 'horizontalpodautoscalers',
  ing: 'ingresses',
  limits: 'limitranges',
  netpol: 'networkpolicies',
  no: 'nodes',
  ns: 'namespaces',
  pc: 'priorityclasses',
  pdb: 'poddisruptionbudgets',
  po: 'pods',
  pv: 'persistentvolumes',
  pvc: 'persistentvolumeclaims',
  quota: 'resourcequotas',
  rc: 'replicationcontrollers',
  rs: 'replicasets',
  sa: 'serviceaccounts',
  sc: 'storageclasses',
  sts: 'statefulsets',
  svc: 'services',
  vac: 'volumeattributesclasses',
};

const RESOURCES = listResources();
const BY_PATH = new Map(RESOURCES.map((resource) => [resource.path, resource]));
const BY_PLURAL = new Map(RESOURCES.map((resource) => [resource.plural, resource]));

/** Returns the built-in resource that is stored at a path below the registry, such as `services/specs`. */
export function resourceAt(path: string): StoredResource | undefined {
  return BY_PATH.get(path);
}

/** Returns the built-in resource with this plural name, such as `services`. */
export function resourceNamed(plural: string): StoredResource | undefined {
  return BY_PLURAL.get(plural);
}

export function isBuiltInGroup(group: string): boolean {
  return RESOURCES.some(({ groups }) => groups.includes(group));
}

export function shortNamesOf(plural: string): string[] {
  return Object.keys(SHORT_NAMES).filter((short) => SHORT_NAMES[short] === plural);
}

/** Returns the kinds of each version of each built-in group, by `apiVersion`. */
export function builtInKinds(): [apiVersion: string, kinds: string[]][] {
  return [
    ...Object.entries(table.kinds).map(([apiVersion, kinds]): [string, string[]] => [apiVersion, kinds.split(' ')]),
    ...OWN_JSON_KINDS.map(({ groups, kind }): [string, string[]] => [`${groups[0]}/v1`, [kind]]),
  ];
}

/** Returns every accepted name of the built-in kinds, for suggesting a correction of a misspelled kind. */
export function builtInSpellings(): string[] {
  return [...RESOURCES.flatMap(({ plural, kind }) => [kind.toLowerCase(), plural]), ...Object.keys(SHORT_NAMES)];
}

/** Returns the candidate plurals of a word such as `Deployment`, `deployments` or `deploy`. An unknown kind is pluralized by `pluralOf`. */
export function pluralsOf(word: string): readonly string[] {
  const name = word.toLowerCase();
  const short = Object.hasOwn(SHORT_NAMES, name) ? SHORT_NAMES[name] : undefined;
  return short === undefined ? [name, pluralOf(name)] : [short];
}

/** Guesses the plural of a kind, as meta.UnsafeGuessKindToResource in k8s.io/apimachinery does. */
export function pluralOf(kind: string): string {
  if (kind === 'endpoints') return kind;
  if (kind.endsWith('s')) return `${kind}es`;
  return kind.endsWith('y') ? `${kind.slice(0, -1)}ies` : `${kind}s`;
}

function listResources(): StoredResource[] {
  const byPlural = new Map<string, { kind: string; groups: string[] }>();
  for (const [apiVersion, kinds] of Object.entries(table.kinds)) {
    const group = apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';
    for (const kind of kinds.split(' ')) {
      const plural = pluralOf(kind.toLowerCase());
      const known = byPlural.get(plural);
      if (known === undefined) byPlural.set(plural, { kind, groups: [group] });
      else if (!known.groups.includes(group)) known.groups.push(group);
    }
  }
  const builtIn = [...byPlural].map(([plural, { kind, groups }]) => ({
    path: SPECIAL_PATHS[plural] ?? plural,
    plural,
    kind,
    // The retired group `extensions` is sorted first, so that the current group is last.
    groups: groups.toSorted((left, right) => Number(right === 'extensions') - Number(left === 'extensions')),
  }));
  return [...builtIn, ...OWN_JSON_KINDS];
}
