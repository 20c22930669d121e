import { writeFileSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { deflateRawSync, gzipSync, zstdCompressSync } from 'node:zlib';
import { tempDir } from '@etcd-ops/local-servers';
import fc from 'fast-check';
import { pack } from 'tar-stream';
import { afterAll, expect, test } from 'vitest';
import { isEtcdOpsError } from '../../base/errors.ts';
import { encodeMetaPage } from '../../formats/bolt/meta.ts';
import { unpackSnapshot } from './packed-snapshot.ts';

type Files = Record<string, Buffer>;

const scratch = tempDir();
afterAll(() => scratch.remove());

/** Only the meta page matters here. The file is longer than the part by which it is recognised. */
const SNAPSHOT = Buffer.alloc(100_000, 'a snapshot');
encodeMetaPage(0, {
  pageSize: 4096,
  rootPage: 2,
  rootSequence: 0n,
  freelistPage: undefined,
  highWaterMark: 24,
  txid: 1,
}).copy(SNAPSHOT);
/** Members of a gzip file that unpack to 4 GiB. */
const ZEROS = Buffer.concat(new Array<Buffer>(4096).fill(gzipSync(Buffer.alloc(1 << 20))));
const thenZeros = (bytes: Buffer): Buffer => Buffer.concat([gzipSync(bytes), ZEROS]);
const RKE1: Files = {
  '/etc/kubernetes/x.rkestate': Buffer.from('{}'),
  'backup/x': SNAPSHOT,
  'z.txt': Buffer.from('z'),
};

/** The header is the one that GNU tar 1.34 writes with `--format=v7`. It has no magic word. */
function oldTar(): Buffer {
  const archive = Buffer.alloc(200 * 512);
  archive.write('db');
  archive.write(['0000644', '0000000', '0000000', '00000303240', '00000000000', '006220', ' '].join('\0'), 100);
  archive.write(['0000000', '0000000'].join('\0'), 329);
  SNAPSHOT.copy(archive, 512);
  return archive;
}

async function unpack(bytes: Buffer): Promise<Buffer> {
  writeFileSync(scratch.file('packed'), bytes);
  return await buffer(unpackSnapshot(scratch.file('packed')));
}

test.each<[string, () => Buffer | Promise<Buffer>]>([
  ['a plain file', () => SNAPSHOT],
  ['gzip', () => gzipSync(SNAPSHOT)],
  ['zstd', () => zstdCompressSync(SNAPSHOT)],
  ['a zip of k3s', () => zipOf({ snapshot: SNAPSHOT })],
  ['a zip without compression', () => zipOf({ snapshot: SNAPSHOT }, { method: 0 })],
  ['a zip with 64-bit sizes', () => zipOf(RKE1, { isZip64: true })],
  ['a zip of RKE1', () => zipOf(RKE1)],
  ['a tar', () => tarOf(RKE1)],
  ['a tar of the format v7', oldTar],
  ['a compressed tar', async () => gzipSync(await tarOf(RKE1))],
  ['a compressed snapshot in a tar', () => tarOf({ 'x.db.gz': gzipSync(SNAPSHOT) })],
  ['a tar, beside a huge compressed file', () => tarOf({ 'zeros.gz': ZEROS, db: SNAPSHOT })],
  ['a zip, beside a huge compressed file', () => zipOf({ 'zeros.gz': ZEROS, db: SNAPSHOT })],
])('finds the snapshot in %s', async (_, make) => {
  expect((await unpack(await make())).equals(SNAPSHOT)).toBe(true);
});

test.each<[string, () => Buffer | Promise<Buffer>, RegExp]>([
  ['a zip that is cut short', () => zipOf(RKE1).subarray(0, 200), /not a usable zip/],
  [
    'a zip with an offset that no file can have',
    () => withHugeOffset(zipOf(RKE1, { isZip64: true })),
    /not a usable zip/,
  ],
  ['a tar that is cut short', async () => (await tarOf(RKE1)).subarray(0, 90_000), /not a usable tar/],
  ['an unknown method', () => zipOf(RKE1, { method: 9 }), /method 9, so unpack it/],
  ['two snapshots in a zip', () => zipOf({ a: SNAPSHOT, b: SNAPSHOT }), /several snapshots, including a and b/],
  ['two snapshots in a tar', () => tarOf({ a: SNAPSHOT, b: SNAPSHOT }), /several snapshots/],
  ['no snapshot', () => zipOf({ 'notes.txt': Buffer.from('text') }), /No file .* is an etcd snapshot \(notes.txt\)/],
  ['zeros', () => ZEROS, /does not begin like an etcd snapshot/],
  ['zeros after a snapshot', () => thenZeros(SNAPSHOT), /size of 98304 bytes, but the file unpacks to more/],
  [
    'zeros after a snapshot in a zip',
    () => zipOf({ db: thenZeros(SNAPSHOT) }),
    /size of 98304 bytes, but the file unpacks to more/,
  ],
  ['zeros after a tar', async () => thenZeros(await tarOf(RKE1)), /not a usable tar/],
  ['a PAX header of 3 GiB', async () => thenZeros(await hugeHeader('x')), /not a usable tar/],
  ['a name of 3 GiB', async () => thenZeros(await hugeHeader('L')), /not a usable tar/],
])('refuses %s', async (_, make, message) => {
  await expect(unpack(await make())).rejects.toMatchObject({
    code: 'OBJECT_DAMAGED',
    message: expect.stringMatching(message),
    remedy: expect.not.stringContaining('the store'),
  });
});

test('a changed byte gives bytes or an error that names the damage', async () => {
  const small = { 'a.txt': Buffer.from('a'), db: SNAPSHOT.subarray(0, 100) };
  const archives = [zipOf(small), zipOf(small, { isZip64: true }), await tarOf(small), gzipSync(await tarOf(small))];
  const property = fc.asyncProperty(fc.constantFrom(...archives), fc.nat(), fc.nat(255), async (archive, at, byte) => {
    const changed = Buffer.from(archive);
    changed[at % changed.length] = byte;
    const outcome: unknown = await unpack(changed).catch((error: unknown) => error);
    expect(Buffer.isBuffer(outcome) || isEtcdOpsError(outcome, 'OBJECT_DAMAGED'), String(outcome)).toBe(true);
  });
  await fc.assert(property, { numRuns: 300 });
});

async function tarOf(files: Files): Promise<Buffer> {
  const archive = pack();
  archive.entry({ name: 'backup/', type: 'directory' });
  for (const [name, content] of Object.entries(files)) archive.entry({ name }, content);
  archive.finalize();
  return await buffer(archive as AsyncIterable<Buffer>);
}

/** Changes where the locator of Zip64 says that the end record is. */
function withHugeOffset(zip: Buffer): Buffer {
  zip.writeBigUInt64LE(2n ** 60n, zip.lastIndexOf('PK\u0006\u0007') + 8);
  return zip;
}

async function hugeHeader(type: string): Promise<Buffer> {
  const header = (await tarOf({})).subarray(0, 512);
  header.write((3 * 2 ** 30).toString(8), 124);
  header.write(`${' '.repeat(8)}${type}`, 148);
  header.write(
    header
      .reduce((sum, byte) => sum + byte)
      .toString(8)
      .padStart(6, '0'),
    148,
  );
  return header;
}

/** A streamed archive of Go's archive/zip: only the directory has the sizes. */
function zipOf(files: Files, { method = 8, isZip64 = false } = {}): Buffer {
  let [body, directory] = [Buffer.alloc(0), Buffer.alloc(0)];
  for (const [path, plain] of Object.entries(files)) {
    const [name, stored] = [Buffer.from(path), method === 8 ? deflateRawSync(plain) : plain];
    const local = Buffer.alloc(30);
    local.writeUInt32LE(0x04034b50, 0);
    local.writeUInt16LE(name.length, 26);
    const extra = Buffer.alloc(isZip64 ? 28 : 0);
    const entry = Buffer.alloc(46);
    entry.writeUInt32LE(0x02014b50, 0);
    entry.writeUInt16LE(method, 10);
    entry.writeUInt16LE(name.length, 28);
    entry.writeUInt16LE(extra.length, 30);
    if (isZip64) extra.writeUInt32LE(0x0018_0001, 0);
    for (const [position, [field, value]] of [
      [24, plain.length],
      [20, stored.length],
      [42, body.length],
    ].entries()) {
      entry.writeUInt32LE(isZip64 ? 0xffffffff : value!, field);
      if (isZip64) extra.writeBigUInt64LE(BigInt(value!), 4 + 8 * position);
    }
    body = Buffer.concat([body, local, name, stored]);
    directory = Buffer.concat([directory, entry, name, extra]);
  }
  const end = Buffer.alloc(22);
  end.writeUInt32LE(0x06054b50, 0);
  end.writeUInt16LE(Object.keys(files).length, 10);
  end.writeUInt32LE(isZip64 ? 0xffffffff : directory.length, 12);
  end.writeUInt32LE(isZip64 ? 0xffffffff : body.length, 16);
  const end64 = Buffer.alloc(76);
  end64.writeUInt32LE(0x06064b50, 0);
  end64.writeUInt32LE(Object.keys(files).length, 32);
  end64.writeBigUInt64LE(BigInt(directory.length), 40);
  end64.writeBigUInt64LE(BigInt(body.length), 48);
  end64.writeUInt32LE(0x07064b50, 56);
  end64.writeBigUInt64LE(BigInt(body.length + directory.length), 64);
  return Buffer.concat([body, directory, isZip64 ? end64 : Buffer.alloc(0), end]);
}
