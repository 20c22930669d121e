import type { Decrypted, EncryptionConfig } from '@etcd-ops/kubernetes/encryption';
import {
  locateIn,
  readStoredObject,
  withoutCompression,
  type ObjectLocation,
  type StoredObject,
} from '@etcd-ops/kubernetes/objects';
import { nameOfKey, type SavedKey } from './undelete-types.ts';

/** The decrypted and decoded value of a Kubernetes object. */
export interface OpenedValue {
  /** The decoded object. Its `form` is `encrypted` only if none of the supplied keys can decrypt it. */
  stored: StoredObject;
  decrypted?: Decrypted | undefined;
}

/**
 * Why a key was read although it was not selected.
 * - `implied`: a selected object needs it. It is restored if it is missing, and is never reverted.
 * - `outside`: it is a cluster-scoped object of a selected Helm release. It is restored like an `implied` key.
 * - `suspected`: it may have been deleted with a selected owner, but is encrypted. It is reported if it is missing.
 * - `doubtful`: it is an encrypted Helm release record that may have the status `uninstalling`. It is reported if it is missing.
 * - `context`: it only provides information about a selected object.
 */
export type KeyRole = 'implied' | 'outside' | 'suspected' | 'doubtful' | 'context';

/**
 * What became of an object before it was removed.
 * - `finished`: the Job or pod ran to its end.
 * - `erased`: the volume was released with the policy Delete, so its provisioner deleted the disk.
 */
export type Ending = 'finished' | 'erased';

/** A Kubernetes object from the backup, with its decoded value. */
export interface SavedObject extends SavedKey, OpenedValue {
  location: ObjectLocation;
  role?: KeyRole | undefined;
  ending?: Ending | undefined;
}

/** A key from the backup. If it is a Kubernetes object, its value is decoded. */
export type DecodedKey =
  | SavedObject
  | (SavedKey & { location?: undefined; stored?: undefined; role?: KeyRole | undefined });

/** Decodes the value of a backed-up key, if the key belongs to a Kubernetes object. Other keys are returned unchanged. */
export function decodeKey(
  key: SavedKey,
  registryPrefixes: readonly string[],
  encryption?: EncryptionConfig,
): DecodedKey {
  const location = locateIn(nameOfKey(key.key), registryPrefixes);
  return location === undefined ? key : { ...key, location, ...openValue(key.key, key.value, encryption) };
}

/**
 * Decrypts a value if one of the given keys fits, and decodes its object.
 * @param key The etcd key, as bytes or as the string that {@link nameOfKey} returns.
 */
export function openValue(key: Buffer | string, value: Buffer, encryption: EncryptionConfig | undefined): OpenedValue {
  const decrypted = encryption?.decrypt(typeof key === 'string' ? Buffer.from(key, 'latin1') : key, value);
  return decrypted === undefined
    ? { stored: readStoredObject(value) }
    : { stored: readStoredObject(decrypted.plain), decrypted };
}

/**
 * Returns the bytes of the object, decrypted if possible. They are uncompressed, because API servers before 1.38 cannot read compressed
 * objects.
 */
export function plainValue({ value, decrypted }: Pick<SavedObject, 'value' | 'decrypted'>): Buffer {
  return withoutCompression(decrypted?.plain ?? value);
}

/** Edits the unencrypted bytes of a readable object, and encrypts the result in the same way as the original. */
export function editValue(
  { key, value }: { key: Buffer; value: Buffer },
  encryption: EncryptionConfig | undefined,
  edit: (plain: Buffer) => Buffer,
): Buffer {
  const decrypted = encryption?.decrypt(key, value);
  return decrypted === undefined ? edit(value) : encryption!.encrypt(decrypted.key, key, edit(decrypted.plain));
}

/** Returns the API server's key prefix, such as `/registry`, under which an object is stored. */
export function rootOf({ kindPrefix }: ObjectLocation, roots: readonly string[]): string {
  return roots.find((root) => kindPrefix.startsWith(`${root}/`)) ?? '';
}
