import { createReadStream } from 'node:fs';
import { EtcdOpsError } from '../../base/errors.ts';
import { beginsDatabase, DATABASE_HEAD_BYTES, declaredBytes } from '../../formats/bolt/meta.ts';
import { fileSource } from '../../formats/datadir/byte-source.ts';
import { decompressed, OTHER_FILE } from './foreign-bytes.ts';
import { tarEntries } from './tar-entries.ts';
import { zipEntries } from './zip-entries.ts';

export type Packing = 'zip' | 'tar' | 'gzip' | 'zstd';
type Bytes = AsyncIterable<Buffer>;

/** The magic bytes of each format. Sources: PKWARE's APPNOTE.TXT 4.3.7, the ustar header of POSIX, RFC 1952 and RFC 8878. */
const SIGNATURES: readonly { packing: Packing; offset: number; bytes: Buffer }[] = [
  { packing: 'zip', offset: 0, bytes: Buffer.from('504b0304', 'hex') },
  { packing: 'gzip', offset: 0, bytes: Buffer.from('1f8b08', 'hex') },
  { packing: 'zstd', offset: 0, bytes: Buffer.from('28b52ffd', 'hex') },
  { packing: 'tar', offset: 257, bytes: Buffer.from('ustar') },
];
const SIGNATURE_BYTES = 512;
const CHUNK_BYTES = 1024 * 1024;
const NAMES_SHOWN = 5;
/** The allowance for unused space in a database. bbolt doubles a small file, and later grows it by 16 MiB (`grow` in its db.go). */
const SLACK_BYTES = 32 * 1024 * 1024;

/** Recognises an archive or a compression by the first bytes of a file. */
export function packingOfFile(path: string): Packing | undefined {
  using source = fileSource(path);
  return packingOf(source.read(0, Math.min(source.bytes, SIGNATURE_BYTES)));
}

function packingOf(head: Buffer): Packing | undefined {
  const signed = SIGNATURES.find(({ offset, bytes }) => head.subarray(offset, offset + bytes.length).equals(bytes));
  return signed?.packing ?? (hasTarChecksum(head) ? 'tar' : undefined);
}

/**
 * Recognises the old v7 tar format, which has no signature. Offset 148 of its header has the sum of the header's bytes in octal, with the
 * checksum field itself counted as spaces.
 */
function hasTarChecksum(head: Buffer): boolean {
  if (head.length < SIGNATURE_BYTES) return false;
  const sum = Buffer.from(head.subarray(0, SIGNATURE_BYTES))
    .fill(' ', 148, 156)
    .reduce((total, byte) => total + byte, 0);
  return sum === Number.parseInt(head.toString('latin1', 148, 156), 8);
}

/**
 * Yields the bytes of the snapshot in a file, which may be compressed or an archive. An archive may contain other files, as an RKE1 backup
 * does, but must contain only one database. The error for a second database may come only after the last chunk, so the caller must not use
 * the output until the iteration has ended.
 * @param content The bytes of the file after decryption or decompression, if that is needed.
 */
export async function* unpackSnapshot(path: string, content?: Bytes): AsyncGenerator<Buffer> {
  // The index of a zip archive is at its end, so a zip archive can be read only from a file, not from a stream.
  if (content === undefined && packingOfFile(path) === 'zip') return yield* onlyDatabase(path, zipEntries(path));
  const plain = await decompress(content ?? createReadStream(path, { highWaterMark: CHUNK_BYTES }));
  if (packingOf(plain.head) === 'tar') yield* onlyDatabase(path, tarEntries(path, plain.bytes));
  else yield* boundedDatabase(path, plain.bytes);
}

/**
 * Passes on the bytes of a database. It fails if the first bytes are not those of a bbolt file, or if the data far exceeds the size in the
 * bbolt meta pages. This keeps a decompression bomb from filling the disk.
 */
export async function* boundedDatabase(path: string, source: Bytes): AsyncGenerator<Buffer> {
  const { head, bytes } = await peek(source);
  const declared = declaredBytes(head);
  let bytesSeen = 0;
  for await (const chunk of bytes) {
    // This is checked inside the loop, so that leaving the loop closes the source.
    if (declared === undefined) throw noDatabase(path);
    bytesSeen += chunk.length;
    if (bytesSeen > 2 * declared + SLACK_BYTES) throw tooLong(path, declared);
    yield chunk;
  }
}

/** Decompresses a stream if it begins like gzip or zstd, and passes on any other stream. */
async function decompress(source: Bytes): Promise<Peeked> {
  const peeked = await peek(source);
  const codec = packingOf(peeked.head);
  return codec === 'gzip' || codec === 'zstd' ? await peek(decompressed(peeked.bytes, codec)) : peeked;
}

async function* onlyDatabase(
  path: string,
  entries: AsyncIterable<{ name: string; content: Bytes }>,
): AsyncGenerator<Buffer> {
  const names: string[] = [];
  let databaseName: string | undefined;
  for await (const { name, content } of entries) {
    const { head, bytes } = await decompress(content);
    // One more name than is shown indicates that the list is incomplete.
    if (names.length <= NAMES_SHOWN) names.push(name);
    if (!beginsDatabase(head)) {
      // Leaving the loop closes this archive entry without unpacking the rest of it.
      for await (const _ of bytes) break;
      continue;
    }
    if (databaseName !== undefined) throw severalSnapshots(path, databaseName, name);
    databaseName = name;
    yield* boundedDatabase(path, bytes);
  }
  if (databaseName === undefined) throw noSnapshot(path, names);
}

interface Peeked {
  head: Buffer;
  /** All bytes of the stream, including those in `head`. */
  bytes: Bytes;
}

/** Reads enough bytes to recognise the format, without consuming them. */
async function peek(source: Bytes): Promise<Peeked> {
  const iterator = source[Symbol.asyncIterator]();
  const chunks: Buffer[] = [];
  for (let length = 0; length < DATABASE_HEAD_BYTES; length += chunks.at(-1)!.length) {
    const next = await iterator.next();
    if (next.done === true) break;
    chunks.push(next.value);
  }
  const head = Buffer.concat(chunks);
  const all = async function* (): AsyncGenerator<Buffer, void> {
    try {
      yield head;
      for (let next = await iterator.next(); next.done !== true; next = await iterator.next()) yield next.value;
    } finally {
      await iterator.return?.();
    }
  };
  return { head, bytes: all() };
}

function noDatabase(path: string): EtcdOpsError {
  const message = {
    en: `The content of ${path} does not begin like an etcd snapshot`,
    zh: `${path} 中内容的开头不是 etcd 的快照`,
  };
  return new EtcdOpsError('OBJECT_DAMAGED', { message, facts: { path }, remedy: OTHER_FILE });
}

function tooLong(path: string, declared: number): EtcdOpsError {
  const message = {
    en: `The database in ${path} declares a size of ${declared} bytes, but the file unpacks to more than twice that size`,
    zh: `${path} 中的数据库声明的大小为 ${declared} 字节，但文件解包后超过该大小的两倍`,
  };
  return new EtcdOpsError('OBJECT_DAMAGED', { message, facts: { path }, remedy: OTHER_FILE });
}

function severalSnapshots(path: string, first: string, second: string): EtcdOpsError {
  return new EtcdOpsError('OBJECT_DAMAGED', {
    message: {
      en: `The archive ${path} contains several snapshots, including ${first} and ${second}: unpack it, and specify one of them`,
      zh: `归档 ${path} 中有多个快照，其中包括 ${first} 和 ${second}：请先解包，再指定其中一个`,
    },
    facts: { path },
    remedy: { en: 'Unpack it with `unzip` or `tar -xf`.', zh: '请用 `unzip` 或 `tar -xf` 解包。' },
  });
}

function noSnapshot(path: string, names: readonly string[]): EtcdOpsError {
  const shown = [...names.slice(0, NAMES_SHOWN), ...(names.length > NAMES_SHOWN ? ['...'] : [])].join(', ');
  return new EtcdOpsError('OBJECT_DAMAGED', {
    message: {
      en: `No file in the archive ${path} is an etcd snapshot (${shown})`,
      zh: `归档 ${path} 中没有任何文件是 etcd 的快照（${shown}）`,
    },
    facts: { path },
    remedy: {
      en: 'If the snapshot is encrypted or inside a nested archive, unpack it first and specify the unpacked file.',
      zh: '若快照已加密或位于内层归档中，请先解包，再指定该文件。',
    },
  });
}
