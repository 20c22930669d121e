import { open, type FileHandle } from 'node:fs/promises';
import { createReadStream } from 'node:fs';
import { pipeline } from 'node:stream';
import { createInflateRaw } from 'node:zlib';
import { EtcdOpsError } from '../../base/errors.ts';

/** Format: PKWARE's APPNOTE.TXT, 4.3. */
const END_SIGNATURE = 0x06054b50;
const END64_LOCATOR_SIGNATURE = 0x07064b50;
const END64_SIGNATURE = 0x06064b50;
const ENTRY_SIGNATURE = 0x02014b50;
const LOCAL_SIGNATURE = 0x04034b50;
const END_BYTES = 22;
const LOCATOR_BYTES = 20;
const END64_BYTES = 56;
const ENTRY_BYTES = 46;
const LOCAL_BYTES = 30;
const COMMENT_BYTES_MAX = 0xffff;
const DIRECTORY_BYTES_MAX = 1024 * 1024;
const ZIP64_EXTRA = 1;
const IN_EXTRA = 0xffffffff;
const [STORED, DEFLATED] = [0, 8];

interface Entry {
  name: string;
  isEncrypted: boolean;
  method: number;
  storedBytes: number;
  offset: number;
  /** Its size in the central directory. */
  directoryBytes: number;
}

/**
 * Yields the files of a zip archive that are not empty. Supports archives above 4 GiB. Does not check the CRC, because a snapshot ends with
 * etcd's own SHA-256.
 * @throws EtcdOpsError OBJECT_DAMAGED
 */
export async function* zipEntries(path: string): AsyncGenerator<{ name: string; content: AsyncIterable<Buffer> }> {
  await using file = await open(path, 'r');
  const { size } = await file.stat();
  for (let rest = await readDirectory(file, size, path); rest.length > 0;) {
    const entry = decodeEntry(rest, path);
    rest = rest.subarray(entry.directoryBytes);
    if (entry.storedBytes === 0) continue;
    const local = await readAt(file, entry.offset, LOCAL_BYTES, path);
    if (local.readUInt32LE(0) !== LOCAL_SIGNATURE) throw damaged(path, `${entry.name} has no header`);
    const offset = entry.offset + LOCAL_BYTES + local.readUInt16LE(26) + local.readUInt16LE(28);
    if (offset + entry.storedBytes > size) throw damaged(path, `${entry.name} extends past the end of the archive`);
    yield { name: entry.name, content: readEntry(path, { ...entry, offset }) };
  }
}

async function* readEntry(
  path: string,
  { name, isEncrypted, method, storedBytes, offset }: Entry,
): AsyncGenerator<Buffer> {
  if (isEncrypted) throw damaged(path, `${name} is encrypted, so unpack it with unzip`);
  if (method !== STORED && method !== DEFLATED) {
    throw damaged(path, `${name} is compressed by method ${method}, so unpack it with unzip`);
  }
  const stored = createReadStream(path, { start: offset, end: offset + storedBytes - 1, highWaterMark: 512 * 1024 });
  try {
    // The pipeline passes an error of the file on to its reader.
    yield* method === STORED ? stored : pipeline(stored, createInflateRaw({ chunkSize: 256 * 1024 }), () => undefined);
  } catch (error) {
    throw error instanceof Error && !('syscall' in error) ? damaged(path, `${name}: ${error.message}`) : error;
  }
}

async function readDirectory(file: FileHandle, size: number, path: string): Promise<Buffer> {
  const tailBytes = Math.min(size, END_BYTES + COMMENT_BYTES_MAX + LOCATOR_BYTES);
  const tail = await readAt(file, size - tailBytes, tailBytes, path);
  let at = tail.length - END_BYTES;
  while (at >= 0 && tail.readUInt32LE(at) !== END_SIGNATURE) at--;
  if (at < 0) throw damaged(path, 'its end-of-archive record is missing');
  let [bytes, offset] = [tail.readUInt32LE(at + 12), tail.readUInt32LE(at + 16)];
  const locator = at - LOCATOR_BYTES;
  if (locator >= 0 && tail.readUInt32LE(locator) === END64_LOCATOR_SIGNATURE) {
    const end = await readAt(file, safeUint64(tail, locator + 8, path), END64_BYTES, path);
    if (end.readUInt32LE(0) !== END64_SIGNATURE) throw damaged(path, 'its zip64 end is missing');
    [bytes, offset] = [safeUint64(end, 40, path), safeUint64(end, 48, path)];
  }
  if (bytes > DIRECTORY_BYTES_MAX) throw damaged(path, 'its directory is too large');
  return await readAt(file, offset, bytes, path);
}

function decodeEntry(directory: Buffer, path: string): Entry {
  if (directory.length < ENTRY_BYTES || directory.readUInt32LE(0) !== ENTRY_SIGNATURE) {
    throw damaged(path, 'its directory is invalid');
  }
  const plainBytes = directory.readUInt32LE(24);
  let storedBytes = directory.readUInt32LE(20);
  let offset = directory.readUInt32LE(42);
  const nameBytes = directory.readUInt16LE(28);
  const extra = directory.subarray(ENTRY_BYTES + nameBytes, ENTRY_BYTES + nameBytes + directory.readUInt16LE(30));
  for (let at = 0; at + 4 <= extra.length; at += 4 + extra.readUInt16LE(at + 2)) {
    if (extra.readUInt16LE(at) !== ZIP64_EXTRA) continue;
    // Only the fields that did not fit, in this order.
    let field = at + 4 + (plainBytes === IN_EXTRA ? 8 : 0);
    if (storedBytes === IN_EXTRA) {
      storedBytes = safeUint64(extra, field, path);
      field += 8;
    }
    if (offset === IN_EXTRA) offset = safeUint64(extra, field, path);
    break;
  }
  return {
    name: directory.toString('utf8', ENTRY_BYTES, ENTRY_BYTES + nameBytes),
    isEncrypted: (directory.readUInt16LE(8) & 1) === 1,
    method: directory.readUInt16LE(10),
    storedBytes,
    offset,
    directoryBytes: ENTRY_BYTES + nameBytes + directory.readUInt16LE(30) + directory.readUInt16LE(32),
  };
}

function safeUint64(bytes: Buffer, offset: number, path: string): number {
  const value = offset + 8 <= bytes.length ? Number(bytes.readBigUInt64LE(offset)) : Number.NaN;
  if (!Number.isSafeInteger(value)) throw damaged(path, 'a number is missing or too large');
  return value;
}

async function readAt(file: FileHandle, offset: number, length: number, path: string): Promise<Buffer> {
  const bytes = Buffer.alloc(length);
  const { bytesRead } = offset < 0 ? { bytesRead: -1 } : await file.read(bytes, 0, length, offset);
  if (bytesRead !== length) throw damaged(path, 'it is cut short');
  return bytes;
}

function damaged(path: string, rule: string): EtcdOpsError {
  return new EtcdOpsError('OBJECT_DAMAGED', {
    message: `${path} is not a usable zip archive: ${rule}`,
    facts: { path },
  });
}
