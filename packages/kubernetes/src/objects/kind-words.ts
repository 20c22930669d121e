import { pluralsOf, resourceNamed, type StoredResource } from './resources.ts';

/** A kind as kubectl takes it: `deploy`, `Deployment.v1.apps`, `certificates.cert-manager.io`, also with a name: `deploy/web`. */
export interface KindWord {
  /** In lower case. */
  resource: string;
  /** Without a version. `''` is the core group; undefined: none is written. */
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

/** An object is stored once, whatever version it is asked for in. Source: ParseResourceArg of k8s.io/apimachinery. */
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

/** Returns whether an API group matches the one that the user wrote. kubectl also takes its beginning: `storageclass.storage`. */
export function isOfGroup(group: string, written: string | undefined): boolean {
  return written === undefined || group === written || (written !== '' && group.startsWith(`${written}.`));
}

export function builtInKind({ resource, group }: KindWord): StoredResource | undefined {
  return pluralsOf(resource)
    .map(resourceNamed)
    .find((found) => found?.groups.some((one) => isOfGroup(one, group)) === true);
}
