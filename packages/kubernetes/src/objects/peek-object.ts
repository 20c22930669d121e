/**
 * Fast checks of the Kubernetes objects in etcd values. The checks run for every captured change, so they avoid allocating memory, except
 * for compressed values. Each function reads `bytes` from `start` to `end`.
 */
import { CBOR_MAGIC, FRAME_MAGIC, PROTOBUF_MAGIC } from '../magic/magic-bytes.ts';
import { withoutCompression } from './compression.ts';

export type ObjectForm = 'protobuf' | 'encrypted' | 'compressed' | 'text';

const ENCRYPTED = Buffer.from('k8s:enc:');
/** The first bytes of JSON objects. Custom resources have their fields in alphabetical order, and built-in ones as in their Go types. */
const [CUSTOM_JSON, BUILT_IN_JSON] = [Buffer.from('{"apiVersion"'), Buffer.from('{"kind"')];
const FIELD_NAME = Buffer.from('deletionTimestamp');
const RECORD_NAME = Buffer.from('sh.helm.release.v1.');
const NAMESPACES = Buffer.from('/namespaces/');
const DEFINITIONS = Buffer.from('/customresourcedefinitions/');
const VOLUMES = Buffer.from('/persistentvolumes/');
const CLAIMS = Buffer.from('/persistentvolumeclaims/');
const SLASH = 0x2f;

/** Field numbers: runtime.Unknown.raw, an object's metadata, and ObjectMeta.deletionTimestamp. */
const DELETION_TIMESTAMP_PATH = [2, 1, 9];

/** Returns the storage format of a Kubernetes object, where `text` means JSON or CBOR. Returns undefined for any other value. */
export function objectFormOf(bytes: Buffer, start: number, end: number): ObjectForm | undefined {
  const first = bytes[start];
  if (first === PROTOBUF_MAGIC[0]) {
    if (beginsWith(bytes, start, end, PROTOBUF_MAGIC)) return 'protobuf';
    return beginsWith(bytes, start, end, ENCRYPTED) ? 'encrypted' : undefined;
  }
  if (first === FRAME_MAGIC[0]) return beginsWith(bytes, start, end, FRAME_MAGIC) ? 'compressed' : undefined;
  if (first === CBOR_MAGIC[0]) return beginsWith(bytes, start, end, CBOR_MAGIC) ? 'text' : undefined;
  return beginsWith(bytes, start, end, CUSTOM_JSON) || beginsWith(bytes, start, end, BUILT_IN_JSON)
    ? 'text'
    : undefined;
}

/** A quick test for a deletionTimestamp. It returns false only if the object certainly has none. */
export function mayBeMarked(bytes: Buffer, start: number, end: number, form: ObjectForm): boolean {
  if (form === 'compressed') {
    const plain = withoutCompression(bytes.subarray(start, end));
    return mayBeMarked(
      plain,
      0,
      plain.length,
      beginsWith(plain, 0, plain.length, PROTOBUF_MAGIC) ? 'protobuf' : 'text',
    );
  }
  if (form !== 'protobuf') return form === 'text' && bytes.subarray(start, end).includes(FIELD_NAME);
  let [at, limit, depth] = [start + PROTOBUF_MAGIC.length, end, 0];
  // A simple forward scan finds the deletionTimestamp. Kubernetes writes protobuf fields in ascending order, and the deletionTimestamp and
  // the fields that enclose it all have one-byte tags.
  while (at < limit) {
    const tag = bytes[at++]!;
    // `number` is the length of a length-delimited field, or the value of a varint.
    let number = 0;
    for (let scale = 1; at < limit; scale *= 128) {
      const byte = bytes[at++]!;
      number += (byte & 0x7f) * scale;
      if (byte < 0x80) break;
    }
    const [field, wanted] = [tag >>> 3, DELETION_TIMESTAMP_PATH[depth]!];
    if (field > wanted) return false;
    // Skip an earlier field. Descend into the wanted one, unless it is the end of the path.
    if (field < wanted) at += (tag & 7) === 2 ? number : 0;
    else if (++depth === DELETION_TIMESTAMP_PATH.length) return true;
    else limit = Math.min(limit, at + number);
  }
  return false;
}

/** Whether a key is that of a Secret or ConfigMap in which Helm stores a revision of a release. */
export function namesReleaseRecord(bytes: Buffer, start: number, end: number): boolean {
  return beginsWith(bytes, nameStart(bytes, start, end), end, RECORD_NAME);
}

/**
 * Returns whether an etcd key looks like the key of a Namespace or a CRD. This code calls both "containers", because deleting a Namespace
 * or CRD also deletes the objects that belong to it.
 */
export function namesContainer(bytes: Buffer, start: number, end: number): boolean {
  return isInFolder(bytes, start, end, NAMESPACES) || isInFolder(bytes, start, end, DEFINITIONS);
}

/** Returns whether the end of an etcd key matches the key of a PersistentVolume or a PersistentVolumeClaim. */
export function namesVolume(bytes: Buffer, start: number, end: number): boolean {
  // A claim is in a namespace, so its folder is one segment further from the end of the key.
  return isInFolder(bytes, start, end, VOLUMES) || isInFolder(bytes, start, nameStart(bytes, start, end) - 1, CLAIMS);
}

function isInFolder(bytes: Buffer, start: number, end: number, folder: Buffer): boolean {
  const at = nameStart(bytes, start, end) - folder.length;
  return at >= start && beginsWith(bytes, at, end, folder);
}

/** Returns the position after the last slash of a key. */
function nameStart(bytes: Buffer, start: number, end: number): number {
  let name = end;
  while (name > start && bytes[name - 1] !== SLASH) name--;
  return name;
}

function beginsWith(bytes: Buffer, start: number, end: number, wanted: Buffer): boolean {
  if (end - start < wanted.length) return false;
  for (let index = 0; index < wanted.length; index++) if (bytes[start + index] !== wanted[index]) return false;
  return true;
}
