import { latin1KeyText } from '@etcd-ops/core';
import { describeLocation } from '@etcd-ops/kubernetes/objects';
import { commonFolder, type ListedDeletion } from './list-deletions.ts';

const KINDS_MAX = 4;

/** What a deletion removed, as reports and alarms name it. */
interface DeletionName {
  what: 'key' | 'keys' | 'release' | 'objects' | 'namespace' | 'definition' | 'object';
  name: string;
  namespace?: string;
  registryPrefix?: string;
}

/** Names a deletion after the objects that the user deleted. Dependents that Kubernetes deleted as a result do not affect the name. */
export function nameDeletion({ removals }: ListedDeletion): DeletionName {
  const roots = [...new Set(removals.map(({ root }) => root))];
  const objects = roots.flatMap(({ object }) => object?.location ?? []);
  const [first] = objects;
  // If any root cause is not a Kubernetes object, the deletion is named after its keys.
  if (first === undefined || objects.length < roots.length) {
    const keys = roots.map(({ key }) => key);
    return keys.length === 1
      ? { what: 'key', name: latin1KeyText(keys[0]!) }
      : { what: 'keys', name: latin1KeyText(commonFolder(keys)) };
  }
  const { namespace } = first;
  const scope = {
    ...(namespace !== undefined && objects.every((one) => one.namespace === namespace)
      ? { namespace: latin1KeyText(namespace) }
      : {}),
    registryPrefix: latin1KeyText(removals[0]!.registry!),
  };
  // The release of each root cause that is a Helm release record, and undefined for any other. A release is `<namespace>/<name>`.
  const releases = new Set(
    roots.map(({ object }) => (object!.location.name.startsWith('sh.helm.release.') ? object!.release : undefined)),
  );
  const [release] = releases;
  // Name this a Helm uninstall only if other objects were deleted along with the release records. Helm also deletes old release records at
  // each upgrade.
  if (release !== undefined && releases.size === 1 && removals.length > roots.length) {
    return { what: 'release', name: latin1KeyText(release.slice(release.indexOf('/') + 1)), ...scope };
  }
  if (objects.length > 1) {
    // Several objects are named by their kinds, most frequent first. Without a name, a description is `kind/`, so the slash is cut off.
    const kinds = Map.groupBy(objects, (object) => describeLocation({ ...object, name: '' }).slice(0, -1));
    const names = [...kinds]
      .toSorted(([, left], [, right]) => right.length - left.length)
      .map(([name]) => latin1KeyText(name));
    return {
      what: 'objects',
      name: [...names.slice(0, KINDS_MAX), ...(names.length > KINDS_MAX ? ['...'] : [])].join(', '),
      ...scope,
    };
  }
  if (first.kind === 'Namespace') return { what: 'namespace', name: latin1KeyText(first.name), ...scope };
  if (first.kind === 'CustomResourceDefinition') {
    return { what: 'definition', name: latin1KeyText(first.name), ...scope };
  }
  return { what: 'object', name: latin1KeyText(describeLocation(first)), ...scope };
}
