import { pluralsOf, resourceNamed, type StoredResource } from './resources.ts';

/** A resource type in kubectl's syntax, such as `deploy`, `Deployment.v1.apps` or `certificates.cert-manager.io`, or `deploy/web`. */
export interface KindWord {
  /** The resource name in lower case. */
  resource: string;
  /** The API group without a version. `''` is the core group, and undefined means that the user gave no group. */
  group: string | undefined;
  name: string | undefined;
}

/** The built-in kinds of `kubectl get all`: those whose storage has the category `all` in kubernetes/pkg/registry. */
export const KINDS_OF_ALL: readonly string[] = [
  'pods',
  'replicationcontrollers',
  'services',
  'daemonsets',
  'deployments',
  'replicasets',
  'statefulsets',
  'horizontalpodautoscalers',
  'cronjobs',
  'jobs',
];

/**
 * Matches the API version in a resource type such as `Deployment.v1.apps`. The version is ignored, because etcd stores an object only once
 * for all versions. Source: ParseResourceArg of k8s.io/apimachinery.
 */
const VERSION = /^v\d+(?:(?:alpha|beta)\d+)?(?:\.|$)/;

export function parseKindWord(word: string): KindWord {
  const slash = word.indexOf('/');
  const kind = (slash === -1 ? word : word.slice(0, slash)).toLowerCase();
  const dot = kind.indexOf('.');
  return {
    resource: dot === -1 ? kind : kind.slice(0, dot),
    group: dot === -1 ? undefined : kind.slice(dot + 1).replace(VERSION, ''),
    name: slash === -1 ? undefined : word.slice(slash + 1),
  };
}

/** Returns whether an API group matches the group that the user wrote. As in kubectl, a prefix is enough: `storageclass.storage`. */
export function isOfGroup(group: string, written: string | undefined): boolean {
  return written === undefined || group === written || (written !== '' && group.startsWith(`${written}.`));
}

export function builtInKind({ resource, group }: KindWord): StoredResource | undefined {
  return pluralsOf(resource)
    .map(resourceNamed)
    .find((found) => found?.groups.some((one) => isOfGroup(one, group)) === true);
}
