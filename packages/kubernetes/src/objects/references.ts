import { fieldAt, listIn, objectIn, textIn } from './object-facts.ts';
import type { ObjectLocation } from './object-key.ts';
import { resourceNamed } from './resources.ts';
import type { JsonObject, JsonValue } from './stored-object.ts';

/** A dependency of an object, such as a Secret that a pod mounts. */
export interface Reference {
  /** The etcd key of the dependency, as latin1 text. */
  key: string;
  /** True if the referring object works without the dependency, or if a controller usually creates the dependency. */
  isOptional: boolean;
}

interface NamedReference {
  plural: string;
  name: JsonValue | undefined;
  /** The default is the namespace of the referring object. */
  namespace?: JsonValue | undefined;
  isOptional?: boolean;
}

const CLUSTER_WIDE = new Set(['priorityclasses', 'runtimeclasses', 'storageclasses', 'ingressclasses', 'clusterroles']);
/** The objects that controllers create in every namespace. */
const STANDARD = new Set(['serviceaccounts/default', 'configmaps/kube-root-ca.crt']);
const inTemplate = (object: JsonObject): NamedReference[] => inPod(fieldAt(object, 'spec', 'template', 'spec'));

/** The functions that read an object's references, by kind. Source: https://kubernetes.io/docs/reference/kubernetes-api/. */
const READERS: Readonly<Record<string, ((object: JsonObject) => NamedReference[]) | undefined>> = {
  Pod: (pod) => inPod(pod['spec']),
  Deployment: inTemplate,
  DaemonSet: inTemplate,
  ReplicationController: inTemplate,
  // A ReplicaSet with zero replicas is only an old revision of a Deployment, whose references may have been deleted long ago.
  ReplicaSet: (set) => (fieldAt(set, 'spec', 'replicas') === 0 ? [] : inTemplate(set)),
  Job: inTemplate,
  CronJob: (job) => inTemplate(objectIn(fieldAt(job, 'spec', 'jobTemplate'))),
  StatefulSet: (set) => [
    ...inTemplate(set),
    // Treat the StorageClasses in a StatefulSet's `volumeClaimTemplates` as optional dependencies. The PersistentVolumeClaims usually exist
    // already, and the StorageClass of each existing claim is checked separately.
    ...objectsIn(fieldAt(set, 'spec', 'volumeClaimTemplates')).map((one) => ({ ...inClaim(one), isOptional: true })),
  ],
  PersistentVolumeClaim: (claim) => [inClaim(claim)],
  RoleBinding: inBinding,
  ClusterRoleBinding: inBinding,
  ServiceAccount: (account) => pullSecretsIn(account),
  Ingress: (ingress) => [
    { plural: 'ingressclasses', name: fieldAt(ingress, 'spec', 'ingressClassName'), isOptional: true },
    ...objectsIn(fieldAt(ingress, 'spec', 'tls')).map((tls) => ({
      plural: 'secrets',
      name: tls['secretName'],
      isOptional: true,
    })),
  ],
};

export function mayHaveReferences({ kind = '' }: ObjectLocation): boolean {
  return READERS[kind] !== undefined;
}

/** Returns what a built-in object needs to work: classes, service accounts, Secrets, ConfigMaps, claims and roles. */
export function referencesOf(location: ObjectLocation, object: JsonObject): Reference[] {
  const named = READERS[location.kind ?? '']?.(object) ?? [];
  if (named.length === 0) return [];
  // The API server's prefix, such as `/registry`.
  const root = location.kindPrefix.slice(0, -`/${resourceNamed(location.plural)!.path}/`.length);
  return named.flatMap(({ plural, name, namespace, isOptional = false }) => {
    if (textIn(name) === '' || STANDARD.has(`${plural}/${textIn(name)}`)) return [];
    const namespacePart = CLUSTER_WIDE.has(plural) ? '' : `${textIn(namespace) || location.namespace}/`;
    return [{ key: `${root}/${plural}/${namespacePart}${Buffer.from(textIn(name)).toString('latin1')}`, isOptional }];
  });
}

function inPod(value: JsonValue | undefined): NamedReference[] {
  const spec = objectIn(value);
  const containers = [...objectsIn(spec['initContainers']), ...objectsIn(spec['containers'])];
  const volumes = objectsIn(spec['volumes']);
  // Everything in a pod that may name a Secret, a ConfigMap or a claim.
  const sources = [
    ...volumes,
    ...volumes.flatMap((volume) => objectsIn(fieldAt(volume, 'projected', 'sources'))),
    ...containers.flatMap((container) => objectsIn(container['envFrom'])),
    ...containers.flatMap((container) => objectsIn(container['env']).map((one) => objectIn(one['valueFrom']))),
  ];
  return [
    { plural: 'priorityclasses', name: spec['priorityClassName'] },
    { plural: 'runtimeclasses', name: spec['runtimeClassName'] },
    { plural: 'serviceaccounts', name: spec['serviceAccountName'] },
    ...pullSecretsIn(spec),
    ...sources.flatMap((source) => [
      selectedBy(source['secret'] ?? source['secretRef'] ?? source['secretKeyRef'], 'secrets'),
      selectedBy(source['configMap'] ?? source['configMapRef'] ?? source['configMapKeyRef'], 'configmaps'),
      { plural: 'persistentvolumeclaims', name: fieldAt(source, 'persistentVolumeClaim', 'claimName') },
    ]),
  ];
}

function selectedBy(value: JsonValue | undefined, plural: string): NamedReference {
  const { name, secretName, optional } = objectIn(value);
  return { plural, name: secretName ?? name, isOptional: optional === true };
}

function pullSecretsIn(parent: JsonObject): NamedReference[] {
  return objectsIn(parent['imagePullSecrets']).map((one) => selectedBy(one, 'secrets'));
}

/**
 * Returns the reference from a PersistentVolumeClaim to its StorageClass. The reference is optional once the claim has a volume, because
 * statically provisioned volumes often name a class that does not exist.
 */
function inClaim(claim: JsonObject): NamedReference {
  const { storageClassName: name, volumeName } = objectIn(claim['spec']);
  return { plural: 'storageclasses', name, isOptional: textIn(volumeName) !== '' };
}

function inBinding(binding: JsonObject): NamedReference[] {
  const { kind, name } = objectIn(binding['roleRef']);
  const accounts = objectsIn(binding['subjects']).filter((subject) => subject['kind'] === 'ServiceAccount');
  return [
    { plural: kind === 'Role' ? 'roles' : 'clusterroles', name },
    ...accounts.map((one) => ({
      plural: 'serviceaccounts',
      name: one['name'],
      namespace: one['namespace'],
      isOptional: true,
    })),
  ];
}

function objectsIn(value: JsonValue | undefined): JsonObject[] {
  return listIn(value).map(objectIn);
}
