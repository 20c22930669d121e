import { scanKeyValue } from '../../formats/mvcc/key-value.ts';

/**
 * Encodes an event in the JSON that the Go etcd-ops and gardener write with Go's encoding/json. Fields are in struct order, zero values are
 * omitted, bytes are padded base64, and 64-bit numbers are unquoted. A deletion has only `key` and `mod_revision`.
 */
export function encodeEvent(row: {
  main: number;
  isTombstone: boolean;
  value: Uint8Array;
  observedMs: number;
}): string {
  const { main, isTombstone, value, observedMs } = row;
  const kv = scanKeyValue(value);
  const fields = isTombstone
    ? [bytesField('key', kv.key), numberField('mod_revision', main)]
    : [
        bytesField('key', kv.key),
        numberField('create_revision', kv.createRevision),
        numberField('mod_revision', kv.modRevision),
        numberField('version', kv.version),
        bytesField('value', kv.value),
        numberField('lease', kv.lease),
      ];
  const type = isTombstone ? '"type":1,' : '';
  const content = fields.filter((field) => field !== '').join(',');
  return `{"etcdEvent":{${type}"kv":{${content}}},"time":"${goTime(observedMs)}"}`;
}

/** Formats a time as Go writes a time.Time in JSON: RFC 3339, without trailing zeros in the fraction. */
export function goTime(timeMs: number): string {
  return new Date(timeMs)
    .toISOString()
    .replace(/(\.\d*?)0*Z$/, (_, fraction: string) => `${fraction === '.' ? '' : fraction}Z`);
}

function bytesField(name: string, value: Uint8Array): string {
  if (value.length === 0) return '';
  const { buffer, byteOffset, length } = value;
  return `"${name}":"${Buffer.from(buffer, byteOffset, length).toString('base64')}"`;
}

function numberField(name: string, value: number | bigint): string {
  return BigInt(value) === 0n ? '' : `"${name}":${value}`;
}
