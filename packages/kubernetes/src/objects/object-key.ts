import { REGISTRY_PREFIX } from './registry-prefixes.ts';
import { resourceAt } from './resources.ts';

/** Identifies the Kubernetes object that is stored under an etcd key. */
export interface ObjectLocation {
  /** The resource name as `kubectl get` accepts it, such as `services` or `certificates`. */
  plural: string;
  /** The API group, or `''` for the core group. If a built-in kind has moved between API groups, this is its current group. */
  group: string;
  /** The kind, which is known only for built-in kinds, because the key of a custom resource does not contain it. */
  kind: string | undefined;
  /** Undefined for cluster-wide objects. */
  namespace: string | undefined;
  name: string;
  /** The key prefix of all objects of this kind, such as `/registry/services/specs/`. */
  kindPrefix: string;
}

/** Normalizes a registry prefix: `registry` and `/registry/` become `/registry`, as in kube-apiserver. */
export function normalPrefix(prefix: string): string {
  const names = prefix.split('/').filter((name) => name !== '');
  return names.length === 0 ? '' : `/${names.join('/')}`;
}

/**
 * Parses the etcd key of a Kubernetes object. Built-in kinds use `/registry/<resource>/[<namespace>/]<name>`, and other API groups use
 * `/registry/<group>/<plural>/[<namespace>/]<name>`.
 * @param prefix The registry prefix, normalized by {@link normalPrefix}.
 * @returns undefined for a key that holds no Kubernetes object, such as `/registry/masterleases/10.0.0.1`.
 */
export function locateObject(key: string, prefix: string = REGISTRY_PREFIX): ObjectLocation | undefined {
  if (!key.startsWith(`${prefix}/`)) return undefined;
  const names = key.slice(prefix.length + 1).split('/');
  if (names.includes('')) return undefined;
  const [first = '', second = ''] = names;
  // A first segment with a dot is an API group. A few built-in paths, such as `services/specs`, also have two segments.
  const hasTwoSegments = first.includes('.') || resourceAt(`${first}/${second}`) !== undefined;
  const path = hasTwoSegments ? `${first}/${second}` : first;
  const rest = names.slice(hasTwoSegments ? 2 : 1);
  const resource = resourceAt(path);
  // What remains is `<name>` or `<namespace>/<name>`.
  if (rest.length === 0 || rest.length > 2) return undefined;
  const [namespace, name] = rest.length === 2 ? rest : [undefined, rest[0]];
  return {
    plural: resource?.plural ?? (hasTwoSegments ? second : first),
    group: resource?.groups.at(-1) ?? (hasTwoSegments ? first : ''),
    kind: resource?.kind,
    namespace,
    name: name!,
    kindPrefix: `${prefix}/${path}/`,
  };
}

/** Works like `locateObject`, for a cluster whose API servers use several prefixes (OpenShift). */
export function locateIn(key: string, prefixes: readonly string[]): ObjectLocation | undefined {
  const prefix = prefixes.map(normalPrefix).find((one) => key.startsWith(`${one}/`));
  return prefix === undefined ? undefined : locateObject(key, prefix);
}

/** Returns a short name that kubectl accepts, such as `deployments/web` or `certificates.cert-manager.io/web`. */
export function describeLocation({ plural, group, kind, name }: ObjectLocation): string {
  return `${kind === undefined && group !== '' ? `${plural}.${group}` : plural}/${name}`;
}
