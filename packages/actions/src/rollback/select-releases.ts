import type { Moment } from '@etcd-ops/core';
import { locateIn, releaseOf, releaseRecordOf, type ObjectLocation } from '@etcd-ops/kubernetes/objects';
import { isVolatile } from '@etcd-ops/undo/rollback';
import { openValue, type LeftOutKey } from '@etcd-ops/undo/undelete';
import { liveVersions, readNamed, versionsIn, type KeyScope } from './key-scope.ts';
import type { LocalRollbackContext, RollbackRequest } from './rollback-request.ts';

export interface ReleaseScope {
  scope: KeyScope;
  /** Objects that differ from the backup, and whose Helm release is unknown because they are encrypted. */
  unknown: LeftOutKey[];
}

interface Search extends LocalRollbackContext {
  moment: Moment;
  /** True if the backup is from this cluster's own history, so that a key with the same revision has the same value. */
  isSameHistory: boolean;
}

/**
 * Adjusts the keys of a rollback so that no Helm release is only partly rolled back. With `--release`, only that release's objects are
 * selected, including those outside its namespace. If whole namespaces are selected, the cluster-scoped objects of their releases are
 * added. An object belongs to a release if it has Helm's annotations in the backup (`then`) or in the cluster (`now`).
 */
export async function withReleases(scope: KeyScope, request: RollbackRequest, search: Search): Promise<ReleaseScope> {
  const { namespace: namespaces, release, kind, objectName, selector } = request;
  if (namespaces === undefined || (kind ?? objectName ?? selector) !== undefined) return { scope, unknown: [] };
  const { moment, cluster, encryption, isSameHistory } = search;
  const locate = (name: string): ObjectLocation | undefined => locateIn(name, scope.registryPrefixes);
  const isInSelectedNamespace = ({ namespace }: ObjectLocation): boolean =>
    namespace !== undefined && namespaces.includes(namespace);
  // With --release, the objects in other namespaces are candidates too, except for Pods and EndpointSlices.
  const isCandidate = (object: ObjectLocation | undefined): boolean => {
    if (object === undefined || isVolatile(object)) return false;
    if (isInSelectedNamespace(object) || object.namespace === undefined) return true;
    return release !== undefined && object.kind !== 'Pod' && object.kind !== 'EndpointSlice';
  };
  const candidates = { ...scope, isSelected: (name: string) => isCandidate(locate(name)) };
  const [then, now] = [await versionsIn(moment, candidates), await liveVersions(cluster, candidates)];
  const isChanged = (name: string): boolean => !isSameHistory || then.get(name) !== now.get(name);

  // Pass 1, by key alone: find the records of the selected releases, and the objects whose annotations must be read.
  const [releaseKeys, releases, toRead] = [new Set<string>(), new Set<string>(), [] as string[]];
  for (const name of new Set([...then.keys(), ...now.keys()])) {
    const object = locate(name)!;
    const record = releaseRecordOf(object);
    if (record === undefined) {
      // In a selected namespace, all objects are read for --release, and none otherwise. Elsewhere, only changed objects matter.
      if (isInSelectedNamespace(object) ? release !== undefined : isChanged(name)) toRead.push(name);
    } else if (
      isInSelectedNamespace(object) &&
      (release === undefined || record.release === `${object.namespace}/${release}`)
    ) {
      releases.add(record.release);
      releaseKeys.add(name);
    }
  }
  if (release !== undefined) releases.add(`${namespaces[0]}/${release}`);
  if (releases.size === 0) return { scope, unknown: [] };

  // Pass 2: read those objects from the backup and from the cluster.
  const encryptedKeys = new Set<string>();
  const classify = (name: string, value: Uint8Array): void => {
    const { stored } = openValue(name, Buffer.from(value), encryption);
    if ('object' in stored && releases.has(releaseOf(stored.object) ?? '')) releaseKeys.add(name);
    if (stored.form === 'encrypted' && isChanged(name)) encryptedKeys.add(name);
  };
  for (const name of toRead.filter((one) => then.has(one))) {
    classify(name, (await moment.get(Buffer.from(name, 'latin1')))!.value);
  }
  for await (const page of readNamed(
    toRead.filter((name) => now.has(name) && isChanged(name)),
    cluster,
  )) {
    for (const [name, { value }] of page) classify(name, value);
  }
  const unknown = [...encryptedKeys].flatMap((name): LeftOutKey[] => {
    const object = locate(name)!;
    // Encrypted objects in unselected namespaces are not reported, because the many Secrets there would hide the relevant entries.
    const isNear = isInSelectedNamespace(object) || object.namespace === undefined;
    return isNear && !releaseKeys.has(name) ? [{ key: Buffer.from(name, 'latin1'), object, reason: 'encrypted' }] : [];
  });
  if (release === undefined) {
    return { scope: { ...scope, isSelected: (name) => releaseKeys.has(name) || scope.isSelected!(name) }, unknown };
  }
  const keys = [...releaseKeys].map((name) => Buffer.from(name, 'latin1'));
  return { scope: { prefixes: [], keys, registryPrefixes: scope.registryPrefixes }, unknown };
}
