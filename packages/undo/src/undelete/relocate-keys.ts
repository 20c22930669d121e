import { createHash } from 'node:crypto';
import { EtcdOpsError, keyText } from '@etcd-ops/core';
import {
  fieldAt,
  isStoredNamespace,
  jsonValue,
  objectIn,
  OPENSHIFT_PREFIXES,
  readEncryption,
  REGISTRY_WITNESS,
  textIn,
  timestampOf,
} from '@etcd-ops/kubernetes/objects';
import { isProtectedKey } from './protected-keys.ts';
import { oldUidOf, oldVolumeOf, portableObjects, type PortableObject } from './portable-objects.ts';
import { decodeKey, type DecodedKey } from './decode-key.ts';
import type { ReadableStore } from './target-store.ts';
import { nameOfKey, type ClaimVolume, type LeftOutKey, type UndeleteOptions } from './undelete-types.ts';

/** Maximum number of folders in an API server's prefix; see `findRegistries`. */
const DEPTH_MAX = 4;
/** The kinds for which the API server fills in a token, a selector or a phase at creation. */
const KINDS_NEEDING_API_SERVER = new Set<string | undefined>(['Pod', 'Job']);

/** Keys from a backup, renamed so that an undelete writes them as copies. The undelete is planned from the renamed keys. */
export interface Relocated {
  keys: readonly DecodedKey[];
  /** The keys that cannot be renamed, listed under their original names. */
  leftOut: LeftOutKey[];
  /**
   * The volume state of each renamed PersistentVolumeClaim. If set, the result reports these states instead of those computed during
   * planning.
   */
  claims?: ClaimVolume[];
}

/**
 * Implements `undelete --to-prefix`. Renames keys, and leaves their values as they are. Kubernetes objects that are copied in this way can
 * only be inspected, because no API server reads them.
 * They must stay outside an API server's prefix, because each value still contains the object's original name and namespace.
 * @param from The part of each key that `to` replaces.
 * @throws EtcdOpsError USAGE when a copy would overwrite a selected key or a key of etcd-ops, or would be written under the prefix of an
 * API server.
 */
export async function belowPrefix(
  saved: readonly DecodedKey[],
  {
    from,
    to,
    store,
    encryption,
  }: { from: Buffer; to: Buffer; store: ReadableStore } & Pick<UndeleteOptions, 'encryption'>,
): Promise<Relocated> {
  const relocated = { keys: [] as DecodedKey[], leftOut: [] as LeftOutKey[] };
  const originals = new Set(saved.map(({ key }) => nameOfKey(key)));
  // Keys with a `role` are only related to the selection, and are not copied.
  for (const one of saved.filter(({ role }) => role === undefined)) {
    const rest = one.key.subarray(from.length);
    // If whole keys are put below a prefix that ends with a slash (0x2f), a doubled slash is avoided.
    const hasTwoSlashes = from.length === 0 && to.at(-1) === 0x2f && rest[0] === 0x2f;
    const key = Buffer.concat([to, rest.subarray(Number(hasTwoSlashes))]);
    if (originals.has(nameOfKey(key)) || isProtectedKey(nameOfKey(key))) throw nameCollision(key);
    // With these encryption providers, a ciphertext can be decrypted only under its original etcd key.
    const isBoundToKey = ['aesgcm', 'kms'].includes(readEncryption(one.value)?.provider ?? '');
    const decrypted = isBoundToKey ? encryption?.decrypt(one.key, one.value) : undefined;
    if (isBoundToKey && decrypted === undefined) {
      relocated.leftOut.push({ key: one.key, object: one.location, reason: 'encrypted' });
    } else {
      const value = decrypted === undefined ? one.value : encryption!.encrypt(decrypted.key, key, decrypted.plain);
      relocated.keys.push({ key, value, modRevision: one.modRevision, lease: one.lease });
    }
  }
  await refuseRegistries(relocated.keys, store);
  return relocated;
}

/**
 * Throws if a copy would be written under the prefix of an API server. List requests to the API server break if an object's namespace does
 * not match its key, or if a value is not an object.
 */
async function refuseRegistries(keys: readonly DecodedKey[], store: ReadableStore): Promise<void> {
  // Any prefix of a new key could be the key prefix of an API server. It is one if the key of the namespace `default` exists below it,
  // because every Kubernetes cluster has that namespace. For each possible prefix, this maps the key of that namespace to one of the new
  // keys below the prefix.
  const registryKeys = new Map<string, Buffer>();
  for (const { key } of keys) {
    const folders = nameOfKey(key).split('/').slice(0, -1);
    for (let depth = 1; folders[0] === '' && depth <= Math.min(folders.length, DEPTH_MAX + 1); depth++) {
      const root = folders.slice(0, depth).join('/');
      // OpenShift's second prefix has no namespaces of its own, so its first prefix is checked instead.
      registryKeys.set((root === OPENSHIFT_PREFIXES[1] ? OPENSHIFT_PREFIXES[0] : root) + REGISTRY_WITNESS, key);
    }
  }
  const valuesToWrite = new Map(keys.map(({ key, value }) => [nameOfKey(key), value]));
  for (const [name, { value }] of await store.read([...registryKeys.keys()].map((one) => Buffer.from(one, 'latin1')))) {
    // Ignore a namespace key that an interrupted run of this same command has written. That happens if the user is copying all keys of an
    // API server.
    if (!isStoredNamespace(value) || valuesToWrite.get(name)?.equals(value) === true) continue;
    // A copy among the API server's objects is refused, because the copied object would still contain its original name.
    const [key, root] = [keyText(registryKeys.get(name)!), name.slice(0, -REGISTRY_WITNESS.length)];
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `Cannot write a copy to ${key}: that key is among the objects of the API server below ${root}/`,
        zh: `副本 ${key} 会落在 API server 位于 ${root}/ 之下的对象中`,
      },
      remedy: (say) => ({
        en: `Choose a prefix outside of the API server's prefix. To copy objects, use ${say.option('to-namespace')} or --kubeconfig.`,
        zh: '请选择其外的前缀。复制对象请使用 --to-namespace 或 --kubeconfig。',
      }),
    });
  }
}

function nameCollision(key: Buffer): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: {
      en: `Cannot write a copy to ${keyText(key)}: that key is either one of the keys being copied, or a protected key that etcd-ops never writes`,
      zh: `副本 ${keyText(key)} 会占用所选 key 或 etcd-ops 绝不写入的 key 的名称`,
    },
    remedy: (say) => ({ en: `Choose another ${say.option('to-prefix')}.`, zh: '请换一个 --to-prefix。' }),
  });
}

/**
 * Implements `undelete --to-namespace`, which creates copies of the objects in another namespace. The copies are stored as JSON, which an
 * API server can read for every kind (the recognizer in k8s.io/apiserver, server/storage/storage_codec.go).
 */
export function intoNamespace(
  saved: readonly DecodedKey[],
  to: string,
  options: UndeleteOptions & { nowMs: number },
): Relocated {
  const { generated, registryPrefixes, encryption, nowMs } = options;
  const { objects, leftOut } = portableObjects(saved, { generated, toNamespace: to });
  const [keys, claims]: [DecodedKey[], ClaimVolume[]] = [[], []];
  for (const one of objects) {
    const { source, key, location } = one;
    if (needsApiServer(one)) {
      leftOut.push({ key: source.key, object: source.location, reason: 'needs-api' });
      continue;
    }
    const plain = encodeCopy(one, to, nowMs);
    const value = source.decrypted === undefined ? plain : encryption!.encrypt(source.decrypted.key, key, plain);
    const copy = decodeKey({ key, value, modRevision: source.modRevision, lease: 0n }, registryPrefixes, encryption);
    // With the role `implied`, the namespace is created only if it is missing.
    keys.push(location.kind === 'Namespace' ? { ...copy, role: 'implied' } : copy);
    if (location.kind === 'PersistentVolumeClaim') {
      claims.push({ key, object: location, volume: oldVolumeOf(one), data: 'empty' });
    }
  }
  return { keys, leftOut, claims };
}

function needsApiServer({ location: { kind }, manifest }: PortableObject): boolean {
  if (kind !== 'Service') return KINDS_NEEDING_API_SERVER.has(kind);
  // Only the API server can allocate a service IP.
  return fieldAt(manifest, 'spec', 'clusterIP') !== 'None' && fieldAt(manifest, 'spec', 'type') !== 'ExternalName';
}

/** Fills in the fields that an API server would set at creation, and returns the object as JSON. */
function encodeCopy(one: PortableObject, to: string, nowMs: number): Buffer {
  const { manifest, ownerReferences, location, source } = one;
  const metadata = objectIn(manifest['metadata']);
  metadata['uid'] = uidOfCopy(oldUidOf(one), to);
  metadata['creationTimestamp'] = timestampOf(nowMs);
  if (fieldAt(source.stored.object, 'metadata', 'generation') !== undefined) metadata['generation'] = 1;
  if (ownerReferences.length > 0) {
    metadata['ownerReferences'] = ownerReferences.map((owner) => ({
      ...owner,
      uid: uidOfCopy(textIn(owner['uid']), to),
    }));
  }
  if (location.kind !== 'Namespace') return jsonValue(manifest);
  // Without this finalizer, deleting the namespace would leave its objects behind.
  return jsonValue({ ...manifest, spec: { finalizers: ['kubernetes'] }, status: { phase: 'Active' } });
}

/**
 * Derives the uid of a copy as a UUID of version 8 (RFC 9562). It is deterministic, so that a repeated undelete finds the owners that the
 * first attempt has written.
 */
function uidOfCopy(uid: string, namespace: string): string {
  const digits = createHash('sha256').update(`${uid} ${namespace}`).digest('hex');
  // Formats the hash as a UUID. The two 8s replace the digits for its version and its variant.
  return digits.replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/, '$1-$2-8$3-8$4-$5');
}
