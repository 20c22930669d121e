/**
 * Decompresses stored Kubernetes objects. Since 1.38, an API server may compress an object before it encrypts it
 * (`--storage-compression-config`, KEP-6264). A compressed value is called a *frame*. It consists of a magic number, the algorithm, a
 * CRC-32C of all its other bytes, and a body. Every API server also reads uncompressed values, so etcd-ops never writes frames. Source:
 * k8s.io/apiserver v0.38.0, pkg/storage/value/compression/format.go.
 */
import { inflateRawSync, type InflateRaw } from 'node:zlib';
import { crc32c, type LocalizedText } from '@etcd-ops/core';
import { FRAME_MAGIC } from '../magic/magic-bytes.ts';

const [ALGORITHM_AT, CHECKSUM_AT, BODY_AT] = [4, 5, 9];
const [STORED, DEFLATE] = [0, 1];
/** The largest value that an API server compresses or decompresses. Source: MaxPlaintextBytes in its pkg/internal/storagecompression. */
const INFLATED_BYTES_MAX = (1536 - 64) * 1024;
const VARINT_BYTES_MAX = 10;
/** The smallest buffer that Node's zlib accepts. */
const CHUNK_BYTES_MIN = 64;

export function isCompressed(value: Uint8Array): boolean {
  // The first test is only a shortcut: the magic number begins with 0.
  return value[0] === 0 && FRAME_MAGIC.equals(value.subarray(0, FRAME_MAGIC.length));
}

/** Returns the decompressed content, or the reason why it cannot be read. An uncompressed value is returned unchanged. */
export function decompress(value: Uint8Array): Buffer | LocalizedText {
  const frame = asBuffer(value);
  if (!isCompressed(frame)) return frame;
  if (frame.length < BODY_AT) return refusal({ en: 'ends inside its header', zh: '在头部中截断' });
  const body = frame.subarray(BODY_AT);
  if (frame.readUInt32LE(CHECKSUM_AT) !== crc32c(body, crc32c(frame.subarray(0, CHECKSUM_AT)))) {
    return refusal({ en: 'is damaged: its checksum does not match', zh: '已损坏：校验和不符' });
  }
  const algorithm = frame[ALGORITHM_AT];
  if (algorithm !== STORED && algorithm !== DEFLATE) {
    return refusal({ en: `has the unknown algorithm ${algorithm}`, zh: `使用了未知的算法 ${algorithm}` });
  }
  const content = algorithm === STORED ? body : inflate(body);
  // Reject a value that was compressed twice. An API server decompresses only once, so it cannot read such a value. etcd-ops may pass a
  // value through this function several times, and would otherwise wrongly treat the value as valid.
  return Buffer.isBuffer(content) && isCompressed(content)
    ? refusal({ en: 'holds another compressed value', zh: '内又嵌套了压缩值' })
    : content;
}

/** Works like {@link decompress}, but returns an unreadable compressed value unchanged. `readStoredObject` then reports the problem. */
export function withoutCompression(value: Uint8Array): Buffer {
  const content = decompress(value);
  return Buffer.isBuffer(content) ? content : asBuffer(value);
}

/** Decompresses the body of a compressed value. The body is the uncompressed length as an unpadded varint, followed by raw DEFLATE data. */
function inflate(body: Buffer): Buffer | LocalizedText {
  const varintLastAt = body.subarray(0, VARINT_BYTES_MAX).findIndex((byte) => byte < 0x80);
  if (varintLastAt === -1 || body[varintLastAt] === 0) {
    return refusal({ en: 'declares no valid length', zh: '声明的长度无效' });
  }
  // A varint has seven bits per byte, lowest first.
  const length = body.subarray(0, varintLastAt + 1).reduceRight((sum, byte) => sum * 128 + (byte & 0x7f), 0);
  if (length > INFLATED_BYTES_MAX) {
    return refusal({
      en: `declares ${length} bytes, more than the limit of ${INFLATED_BYTES_MAX}`,
      zh: `声明的长度为 ${length} 字节，超过上限 ${INFLATED_BYTES_MAX}`,
    });
  }
  const stream = body.subarray(varintLastAt + 1);
  // Set a small chunk size. The result is a view of zlib's output chunk, so the default size would keep 16 KiB in memory for each object.
  const options = { info: true, maxOutputLength: length, chunkSize: length + CHUNK_BYTES_MIN };
  try {
    // Node's type definitions do not include the result of the `info` option.
    const { buffer, engine } = inflateRawSync(stream, options) as unknown as { buffer: Buffer; engine: InflateRaw };
    if (buffer.length < length) {
      return refusal({ en: `holds fewer than its declared ${length} bytes`, zh: `不足所声明的 ${length} 字节` });
    }
    // `bytesWritten` is the number of input bytes that zlib has consumed.
    return engine.bytesWritten === stream.length
      ? buffer
      : refusal({ en: 'has bytes after its end', zh: '末尾有多余的字节' });
  } catch (error) {
    const isLonger = (error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE';
    return isLonger
      ? refusal({ en: `holds more than its declared ${length} bytes`, zh: `超过所声明的 ${length} 字节` })
      : refusal({ en: 'has a damaged DEFLATE stream', zh: '的 DEFLATE 数据已损坏' });
  }
}

function refusal({ en, zh }: LocalizedText): LocalizedText {
  return { en: `its compressed value ${en}`, zh: `其压缩值${zh}` };
}

function asBuffer(value: Uint8Array): Buffer {
  return Buffer.isBuffer(value) ? value : Buffer.from(value.buffer, value.byteOffset, value.length);
}
