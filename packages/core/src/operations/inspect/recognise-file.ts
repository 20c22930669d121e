import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { EtcdOpsError } from '../../base/errors.ts';
import { beginsDatabase, DATABASE_HEAD_BYTES } from '../../formats/bolt/meta.ts';
import { codecOfSuffix, type Codec } from '../../formats/codec/codec.ts';
import { AGE_ARMOR_MAGIC, AGE_MAGIC } from '../../formats/encryption/age-header.ts';
import { HEADER_MAGIC } from '../../formats/delta/delta-format.ts';
import { LEASE_OBJECT_MAGIC } from '../../formats/lease-object/lease-object.ts';
import { packingOfFile } from '../layouts/packed-snapshot.ts';

/**
 * The type of a file. `database` is a bbolt file, with or without the hash that `snapshot save` appends. `document` is a JSON file from a
 * repository, such as a manifest.
 */
export type FileKind = 'database' | 'delta' | 'leases' | 'wal' | 'raft-snapshot' | 'document';

export interface RecognisedFile {
  kind: FileKind;
  /** Compression of the whole file; only databases are compressed. */
  codec: Codec;
  /** The archive format, if the file is an archive. The kind of an archive is `database`, because only the snapshot inside it is read. */
  archive?: 'zip' | 'tar';
  /** Set for a file that is encrypted with age. Its kind is then derived from its name. */
  encryption?: 'age';
  bytes: number;
}

/**
 * The bytes that identify a WAL file. A WAL file begins with the 8-byte length of a CRC record, and these bytes follow that length. They
 * encode protobuf field 1 (the record type) with the value 4, and the tag of field 2 (the CRC).
 */
const WAL_START = Buffer.from('080410', 'hex');
const KINDS_BY_NAME: readonly (readonly [RegExp, FileKind])[] = [
  [/\.delta$/, 'delta'],
  [/\.leases$/, 'leases'],
  [/\.wal$/, 'wal'],
  [/\.snap$/, 'raft-snapshot'],
  [/\.json$/, 'document'],
  [/(?:^db|\.db|\.snap\.db)$/, 'database'],
];

/** Recognises a file by its first bytes or, if they are damaged, by its name. It throws if the file is missing or of no known type. */
export function recogniseFile(path: string): RecognisedFile {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats?.isFile() !== true) {
    throw new EtcdOpsError('STORE_NOT_FOUND', {
      message:
        stats === undefined
          ? { en: `There is no file ${path}`, zh: `文件 ${path} 不存在` }
          : { en: `${path} is not a regular file`, zh: `${path} 不是普通文件` },
      remedy: { en: 'Check the path.', zh: '请检查路径。' },
    });
  }
  const head = readHead(path, stats.size);
  if (isAge(path, head)) {
    const plainPath = path.replace(/\.age$/, '');
    const kind = kindOfName(plainPath) ?? 'database';
    return { kind, codec: codecOfName(plainPath) ?? 'none', encryption: 'age', bytes: stats.size };
  }
  const packing = packingOfFile(path);
  if (packing === 'zip' || packing === 'tar') {
    return { kind: 'database', codec: 'none', archive: packing, bytes: stats.size };
  }
  // Use the file name to recognise zlib, because its first bytes are too common to identify a file.
  const codec = packing ?? codecOfName(path) ?? 'none';
  // Only databases are compressed as a whole.
  const kind = codec === 'none' ? (kindOfBytes(head) ?? kindOfName(path)) : 'database';
  if (kind !== undefined) return { kind, codec, bytes: stats.size };
  const begins = head.length === 0 ? 'it is empty' : `it begins with ${head.subarray(0, 16).toString('hex')}`;
  throw new EtcdOpsError('OBJECT_DAMAGED', {
    message: { en: `${path} is not a file of etcd or etcd-ops: ${begins}`, zh: `${path} 不是 etcd 或 etcd-ops 的文件` },
    remedy: {
      en: 'Specify a full snapshot, a delta, a manifest, a .wal file, a .snap file, a db file or a data directory.',
      zh: '请指定全量备份、增量备份、manifest、.wal 文件、.snap 文件、db 文件或数据目录。',
    },
  });
}

function readHead(path: string, bytes: number): Buffer {
  const descriptor = openSync(path, 'r');
  try {
    const head = Buffer.alloc(Math.min(bytes, DATABASE_HEAD_BYTES));
    return head.subarray(0, readSync(descriptor, head, 0, head.length, 0));
  } finally {
    closeSync(descriptor);
  }
}

function codecOfName(path: string): Codec | undefined {
  const suffix = /\.(?:gz|zz|zst)$/.exec(basename(path))?.[0];
  return suffix === undefined ? undefined : codecOfSuffix(suffix);
}

function isAge(path: string, head: Buffer): boolean {
  const begins = (magic: Buffer): boolean => head.subarray(0, magic.length).equals(magic);
  return begins(AGE_MAGIC) || begins(AGE_ARMOR_MAGIC) || path.endsWith('.age');
}

function kindOfBytes(head: Buffer): FileKind | undefined {
  if (head.subarray(0, HEADER_MAGIC.length).equals(HEADER_MAGIC)) return 'delta';
  if (head.subarray(0, LEASE_OBJECT_MAGIC.length).equals(LEASE_OBJECT_MAGIC)) return 'leases';
  if (beginsDatabase(head)) return 'database';
  if (head.subarray(8, 8 + WAL_START.length).equals(WAL_START)) return 'wal';
  return head[0] === 0x7b /* { */ ? 'document' : undefined;
}

function kindOfName(path: string): FileKind | undefined {
  return KINDS_BY_NAME.find(([pattern]) => pattern.test(basename(path)))?.[1];
}
