/**
 * Since 1.38, an API server may compress an object before it encrypts it (`--storage-compression-config`, KEP-6264). A *frame* has the
 * magic number, the algorithm, a CRC-32C of all its other bytes, and a body. Every API server also reads values without a frame, so
 * nothing here writes one. Source: k8s.io/apiserver v0.38.0, pkg/storage/value/compression/format.go.
 */
import { inflateRawSync, type InflateRaw } from 'node:zlib';
import { crc32c } from '@etcd-ops/core';

export const FRAME_MAGIC = Buffer.from('\0k8s');
const [ALGORITHM_AT, CHECKSUM_AT, BODY_AT] = [4, 5, 9];
const [STORED, DEFLATE] = [0, 1];
/** An API server neither compresses nor inflates more. Source: MaxPlaintextBytes in its pkg/internal/storagecompression. */
const INFLATED_BYTES_MAX = (1536 - 64) * 1024;
const VARINT_BYTES_MAX = 10;
/** The smallest buffer that Node's zlib accepts. */
const CHUNK_BYTES_MIN = 64;

export function isCompressed(value: Uint8Array): boolean {
  return value[0] === 0 && FRAME_MAGIC.equals(value.subarray(0, FRAME_MAGIC.length));
}

/** Returns the content of a frame, or why it cannot be read. Any other value is returned as it is. */
export function decompress(value: Uint8Array): Buffer | { problem: string } {
  const frame = asBuffer(value);
  if (!isCompressed(frame)) return frame;
  if (frame.length < BODY_AT) return refusal('ends inside its header');
  const body = frame.subarray(BODY_AT);
  if (frame.readUInt32LE(CHECKSUM_AT) !== crc32c(body, crc32c(frame.subarray(0, CHECKSUM_AT)))) {
    return refusal('is damaged: its checksum does not match');
  }
  const algorithm = frame[ALGORITHM_AT];
  if (algorithm !== STORED && algorithm !== DEFLATE) return refusal(`has the unknown algorithm ${algorithm}`);
  const content = algorithm === STORED ? body : inflate(body);
  // An API server opens only one frame, whereas a value may pass here several times.
  return Buffer.isBuffer(content) && isCompressed(content) ? refusal('holds another compressed value') : content;
}

/** Like {@link decompress}, but a frame that cannot be read stays as it is. `readStoredObject` names its problem. */
export function withoutCompression(value: Uint8Array): Buffer {
  const content = decompress(value);
  return Buffer.isBuffer(content) ? content : asBuffer(value);
}

/** The body has the length of the content as a varint without padding, and then raw DEFLATE. */
function inflate(body: Buffer): Buffer | { problem: string } {
  const last = body.subarray(0, VARINT_BYTES_MAX).findIndex((byte) => byte < 0x80);
  if (last === -1 || body[last] === 0) return refusal('declares no valid length');
  const length = body.subarray(0, last + 1).reduceRight((sum, byte) => sum * 128 + (byte & 0x7f), 0);
  if (length > INFLATED_BYTES_MAX) {
    return refusal(`declares ${length} bytes, more than the limit of ${INFLATED_BYTES_MAX}`);
  }
  const stream = body.subarray(last + 1);
  // The result is a view of its chunk, so the default chunk would hold 16 KiB for each object.
  const options = { info: true, maxOutputLength: length, chunkSize: length + CHUNK_BYTES_MIN };
  try {
    // Node's types lack the result of `info`.
    const { buffer, engine } = inflateRawSync(stream, options) as unknown as { buffer: Buffer; engine: InflateRaw };
    if (buffer.length < length) return refusal(`holds fewer than its declared ${length} bytes`);
    return engine.bytesWritten === stream.length ? buffer : refusal('has bytes after its end');
  } catch (error) {
    const isLonger = (error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE';
    return refusal(isLonger ? `holds more than its declared ${length} bytes` : 'has a damaged DEFLATE stream');
  }
}

function refusal(cause: string): { problem: string } {
  return { problem: `its compressed value ${cause}` };
}

function asBuffer(value: Uint8Array): Buffer {
  return Buffer.isBuffer(value) ? value : Buffer.from(value.buffer, value.byteOffset, value.length);
}
