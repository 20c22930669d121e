import {
  fieldAt,
  listIn,
  objectIn,
  resourceNamed,
  textIn,
  type JsonObject,
  type ObjectLocation,
} from '@etcd-ops/kubernetes/objects';

const BLOCKERS_MAX = 20;
const MESSAGE_LENGTH_MAX = 400;
/** The namespace controller removes this finalizer when the namespace is empty. */
const CONTROLLER_FINALIZER = 'kubernetes';
/**
 * The namespace conditions and messages that report what blocks a deletion. Source:
 * pkg/controller/namespace/deletion/status_condition_utils.go in Kubernetes.
 */
const CONTENT_REMAINING = 'NamespaceContentRemaining';
const FINALIZERS_REMAINING = 'NamespaceFinalizersRemaining';
/** Matches a part of such a message, as in `widgets.example.com has 3 resource instances`. The groups are the plural and the API group. */
const REMAINING_KIND = /(?<![a-z0-9.-])([a-z0-9-]+)\.([a-z0-9.-]*) has \d+ resource instances/g;

export type StoredKind = Pick<ObjectLocation, 'plural' | 'group' | 'kindPrefix'>;

/** A namespace that is still Terminating. Its `holders` are the objects whose finalizers block it, with etcd keys as latin1 text. */
export interface BlockedNamespace {
  name: string;
  /** When its deletion began. */
  since?: string;
  holders: { key: string; finalizers: string[] }[];
  /** The namespace controller's status message. It is set if the objects in `holders` do not explain why the namespace is stuck. */
  message?: string;
}

interface NamespaceSearch {
  /** The key prefix under which the API server stores its objects, such as `/registry`. */
  root: string;
  /** The kinds to search for blocking objects if the namespace controller has not yet reported which kinds remain. */
  likelyKinds: readonly StoredKind[];
  /** Returns the readable objects of a kind in the namespace, each with its key. */
  list: (kind: StoredKind) => Promise<[key: string, object: JsonObject][]>;
}

/** Finds the objects and finalizers that block the deletion of a namespace. */
export async function findBlockers(
  name: string,
  namespace: JsonObject,
  { root, likelyKinds, list }: NamespaceSearch,
): Promise<BlockedNamespace> {
  const conditions = listIn(fieldAt(namespace, 'status', 'conditions')).map(objectIn);
  const activeConditions = new Map(
    conditions.flatMap(({ type, status, message }) => (status === 'True' ? [[textIn(type), textIn(message)]] : [])),
  );
  const kinds = conditions.length === 0 ? likelyKinds : kindsIn(activeConditions.get(CONTENT_REMAINING) ?? '', root);
  const namespaceFinalizers = [...finalizersIn(namespace, 'metadata'), ...finalizersIn(namespace, 'spec')];
  const holders = [
    {
      key: `${root}/namespaces/${name}`,
      finalizers: namespaceFinalizers.filter((one) => one !== CONTROLLER_FINALIZER),
    },
  ];
  for (const kind of kinds) {
    for (const [key, object] of await list(kind)) holders.push({ key, finalizers: finalizersIn(object, 'metadata') });
  }
  const withFinalizers = holders.filter(({ finalizers }) => finalizers.length > 0);
  // If objects inside the namespace explain the wait, the controller's messages about remaining content add nothing.
  const hasBlockingObjects = withFinalizers.some((one) => one !== holders[0]);
  if (hasBlockingObjects) {
    for (const type of [CONTENT_REMAINING, FINALIZERS_REMAINING]) activeConditions.delete(type);
  }
  const sinceMs = Date.parse(textIn(fieldAt(namespace, 'metadata', 'deletionTimestamp')));
  return {
    name,
    ...(Number.isNaN(sinceMs) ? {} : { since: new Date(sinceMs).toISOString() }),
    holders: withFinalizers.slice(0, BLOCKERS_MAX),
    ...(activeConditions.size > 0 && {
      message: [...activeConditions.values()].join('; ').slice(0, MESSAGE_LENGTH_MAX),
    }),
  };
}

/**
 * Returns whether any of the objects belongs to a namespace other than those in `names`. An undelete can then restore those objects without
 * waiting until the namespaces in `names` are gone.
 */
export function reachesBeyond(objects: readonly (ObjectLocation | undefined)[], names: readonly string[]): boolean {
  return objects.some((object) => {
    const namespace = object && namespaceOf(object);
    return namespace !== undefined && !names.includes(namespace);
  });
}

/** Returns the namespace of an object. For a Namespace object, that is its own name. */
export function namespaceOf({ kind, name, namespace }: ObjectLocation): string | undefined {
  return kind === 'Namespace' ? name : namespace;
}

/** Returns the kinds that the controller's message names, each with its key prefix in etcd. */
function kindsIn(message: string, root: string): StoredKind[] {
  return [...message.matchAll(REMAINING_KIND)].map(([, plural = '', group = '']) => {
    const builtIn = resourceNamed(plural);
    const path = builtIn?.groups.includes(group) === true ? builtIn.path : `${group}/${plural}`;
    return { plural, group, kindPrefix: `${root}/${path}/` };
  });
}

function finalizersIn(object: JsonObject, field: 'metadata' | 'spec'): string[] {
  return listIn(fieldAt(object, field, 'finalizers')).map(textIn);
}
