import type { LeafView } from '../bolt/page.ts';
import { scanKeyValue } from './key-value.ts';
import type { KeyHash } from './key-table.ts';

/** Protobuf tags of mvccpb.KeyValue, which is the value of each row in etcd's bucket `key`. */
const KEY_TAG = 0x0a;
const LEASE_TAG = 6 << 3;

/**
 * Hashes the etcd key inside a stored KeyValue. The fast path needs the key as the first field, and its length as a varint of one or two
 * bytes.
 */
export function hashUserKey(leaf: LeafView, entry: number, hash: KeyHash): void {
  const { buffer } = leaf;
  const start = leaf.keyOffset(entry) + leaf.keyLength(entry);
  const end = start + leaf.valueLength(entry);
  if (end - start >= 2 && buffer[start] === KEY_TAG) {
    let length = buffer[start + 1]!;
    let keyStart = start + 2;
    // A byte of 0x80 or more continues the varint.
    if (length >= 0x80 && buffer[start + 2]! < 0x80) {
      length = (length & 0x7f) | (buffer[start + 2]! << 7);
      keyStart = start + 3;
    }
    const isLengthComplete = length < 0x80 || keyStart === start + 3;
    if (isLengthComplete && keyStart + length <= end) {
      hash.update(buffer, keyStart, keyStart + length);
      return;
    }
  }
  const { key } = scanKeyValue(leaf.value(entry));
  hash.update(key, 0, key.length);
}

/** Returns the lease ID in a stored KeyValue, or 0n if it has no lease. It scans the protobuf fields without allocating objects. */
export function leaseOfRow(leaf: LeafView, entry: number): bigint {
  const { buffer } = leaf;
  let offset = leaf.keyOffset(entry) + leaf.keyLength(entry);
  const end = offset + leaf.valueLength(entry);
  while (offset < end) {
    const tag = buffer[offset]!;
    // Most rows have no lease, and are only skipped over here. A lease, or a tag of several bytes, is left to the full decoder.
    if (tag === LEASE_TAG || tag >= 0x80) return scanKeyValue(leaf.value(entry)).lease;
    offset++;
    let varint = 0;
    let scale = 1;
    while (offset < end && buffer[offset]! >= 0x80) {
      varint += (buffer[offset++]! & 0x7f) * scale;
      scale *= 128;
    }
    varint += (buffer[offset++] ?? 0) * scale;
    // For the wire type 2, the varint is the length of the field. For the wire type 0, it is the field's value.
    if ((tag & 7) === 2) offset += varint;
    else if ((tag & 7) !== 0) return scanKeyValue(leaf.value(entry)).lease;
  }
  // If a field extends past the end of the value, the row is damaged. `scanKeyValue` then throws the error.
  return offset === end ? 0n : scanKeyValue(leaf.value(entry)).lease;
}
