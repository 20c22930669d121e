import { EtcdOpsError } from '@etcd-ops/core';
import {
  factsOf,
  fieldAt,
  listIn,
  objectIn,
  releaseRecordOf,
  textIn,
  type JsonObject,
  type ObjectLocation,
} from '@etcd-ops/kubernetes/objects';
import { adopterOf } from './generated-objects.ts';
import { planManifests, type ManifestOmission } from './plan-manifests.ts';
import type { SavedObject, DecodedKey } from './decode-key.ts';
import type { LeftOutKey, LeftOutReason } from './undelete-types.ts';

/** An object from the backup in the form of a manifest. Creating it gives a new object with a new uid. */
export interface PortableObject {
  source: SavedObject & { stored: { object: JsonObject } };
  /** The key at which the new object is stored. */
  key: Buffer;
  location: ObjectLocation;
  manifest: JsonObject;
  /**
   * The object's ownerReferences, with the uids from the backup. The list is empty if the object must be created before its owner. The
   * owner's controller later adopts such an object.
   */
  ownerReferences: JsonObject[];
}

const REASON_BY_OMISSION: Readonly<Record<ManifestOmission, LeftOutReason>> = {
  generated: 'generated',
  finished: 'finished',
  snapshot: 'snapshot',
  'deleted-then': 'deleted-then',
  encrypted: 'encrypted',
  unreadable: 'no-object',
};

/**
 * Converts backed-up objects to manifests and their ownerReferences, for the same namespace or another one.
 * @throws EtcdOpsError USAGE if the objects are to be copied to another namespace, but do not come from exactly one namespace.
 */
export function portableObjects(
  saved: readonly DecodedKey[],
  { generated, toNamespace }: { generated: boolean; toNamespace?: string | undefined },
): { objects: PortableObject[]; leftOut: LeftOutKey[] } {
  const { manifests, sources, omitted } = planManifests(
    // Objects with the role `context`, such as the volume of a claim, were read only for information.
    saved.filter(({ role }) => role !== 'context'),
    { generated, keepsDefaultAccount: true, keepsSnapshots: toNamespace === undefined },
  );
  const leftOut = omitted.map(({ key, object, reason }): LeftOutKey => ({
    key,
    object,
    reason: object?.kind === 'Event' ? 'event' : REASON_BY_OMISSION[reason],
  }));
  const all = manifests.map((manifest, index): PortableObject => {
    const source = sources[index] as PortableObject['source'];
    const references = listIn(fieldAt(source.stored.object, 'metadata', 'ownerReferences')).map(objectIn);
    return {
      source,
      key: source.key,
      location: source.location,
      manifest,
      ownerReferences: adopterOf(source) === undefined ? references : [],
    };
  });
  if (toNamespace === undefined) return { objects: all, leftOut };
  const from = sourceNamespace(saved, toNamespace);
  const objects: PortableObject[] = [];
  for (const one of all) {
    const { key, location } = one;
    const isInside = location.namespace === from || (location.kind === 'Namespace' && location.name === from);
    // Helm release records are not copied, because `helm uninstall` of the copy would delete the original objects.
    if (isInside && releaseRecordOf(location) === undefined) objects.push(moveToNamespace(one, from, toNamespace));
    else leftOut.push({ key, object: location, reason: 'not-copied' });
  }
  return { objects, leftOut };
}

/** Returns the namespace of the objects. Throws unless there is exactly one, and it differs from `to`. */
function sourceNamespace(saved: readonly DecodedKey[], to: string): string {
  const names = [
    ...new Set(
      saved.flatMap(({ location }) => location?.namespace ?? (location?.kind === 'Namespace' ? location.name : [])),
    ),
  ];
  const [from] = names;
  if (from !== undefined && names.length === 1 && from !== to) return from;
  throw new EtcdOpsError('USAGE', {
    message: (say) => ({
      en: `${say.option('to-namespace', to)} copies objects from exactly one other namespace, but the namespaces of the selected objects are: ${names.join(', ') || 'none'}`,
      zh: `--to-namespace ${to} 只接受来自另一个命名空间的对象，而当前选中的命名空间为：${names.join('、') || '无'}`,
    }),
    remedy: (say) => ({
      en: `Select the source namespace with ${say.option('namespace')}.`,
      zh: '请用 --namespace 选择。',
    }),
  });
}

/**
 * Adapts an object to another namespace. The original may still exist, so the copy does not get the original's volume, IP address or node
 * port, which only one object can use. The manifest is changed in place.
 */
function moveToNamespace(one: PortableObject, from: string, to: string): PortableObject {
  const { manifest } = one;
  const [metadata, spec] = [objectIn(manifest['metadata']), objectIn(manifest['spec'])];
  const { kind, kindPrefix, name } = one.location;
  const location = kind === 'Namespace' ? { ...one.location, name: to } : { ...one.location, namespace: to };
  metadata[kind === 'Namespace' ? 'name' : 'namespace'] = to;
  const annotations = objectIn(metadata['annotations']);
  if (annotations['meta.helm.sh/release-namespace'] === from) annotations['meta.helm.sh/release-namespace'] = to;
  if (kind === 'PersistentVolumeClaim') delete spec['volumeName'];
  if (kind === 'Service') {
    // `None` marks a headless Service, and is not an address.
    if (spec['clusterIP'] !== 'None') for (const field of ['clusterIP', 'clusterIPs']) delete spec[field];
    for (const field of ['healthCheckNodePort', 'loadBalancerIP', 'externalIPs']) delete spec[field];
    for (const port of listIn(spec['ports'])) delete objectIn(port)['nodePort'];
  }
  if (kind === 'RoleBinding') {
    for (const subject of listIn(manifest['subjects']).map(objectIn)) {
      if (subject['namespace'] === from) subject['namespace'] = to;
    }
  }
  const key = Buffer.from(kind === 'Namespace' ? kindPrefix + to : `${kindPrefix}${to}/${name}`, 'latin1');
  return { ...one, key, location };
}

export function oldUidOf({ source }: PortableObject): string {
  return factsOf(source.stored.object).uid;
}

/** Returns the name of the PersistentVolume to which a PersistentVolumeClaim was bound, or undefined for other objects. */
export function oldVolumeOf({ source }: PortableObject): string | undefined {
  const name =
    source.location.kind === 'PersistentVolumeClaim' ? textIn(fieldAt(source.stored.object, 'spec', 'volumeName')) : '';
  return name === '' ? undefined : name;
}
