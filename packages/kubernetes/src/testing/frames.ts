import { deflateRawSync } from 'node:zlib';
import { crc32c } from '@etcd-ops/core';

/** Returns a frame of storage compression with a correct checksum, whatever its body holds. */
export function frameOf(algorithm: number, body: Uint8Array): Buffer {
  const [head, checksum] = [Buffer.of(...Buffer.from('\0k8s'), algorithm), Buffer.alloc(4)];
  checksum.writeUInt32LE(crc32c(Buffer.concat([head, body])));
  return Buffer.concat([head, checksum, body]);
}

/** Compresses a value as an API server of 1.38 does. */
export function compressed(plain: Uint8Array, declared = plain.length): Buffer {
  const varint = (rest: number): number[] => (rest < 128 ? [rest] : [128 + (rest % 128), ...varint(rest >>> 7)]);
  return frameOf(1, Buffer.concat([Buffer.from(varint(declared)), deflateRawSync(plain)]));
}
