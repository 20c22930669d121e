import { isUtf8 } from 'node:buffer';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import type { Header } from 'tar-stream';
import { EtcdOpsError } from '../../base/errors.ts';
import { HOST_FILES_BYTES_MAX, HOST_FILES_MAX, type HostFile } from './host-file.ts';

/** The maximum overhead of one tar entry: two headers of 512 bytes, the PAX records, and padding. */
const ENTRY_BYTES_MAX = 16 * 1024;
/**
 * The names of our own PAX records (tar's extended headers). PAX supports only UTF-8, so these records hold, in base64, file names that are
 * not valid UTF-8. For other programs, the standard records contain a readable form of the file name.
 */
const RAW_PATH = 'ETCDOPS.path';
const RAW_LINK = 'ETCDOPS.linkpath';

/** The header of a tar entry. The library's own types do not include the PAX records. */
type Headers = Partial<Omit<Header, 'pax'>> & { name: string; pax?: Readonly<Record<string, string>> };

/** Packs the backed-up files of a host into a compressed tar archive, which `tar xz` reads. */
export async function packHostFiles(files: readonly HostFile[]): Promise<Buffer> {
  const { pack } = await import('tar-stream');
  const archive = pack();
  const packed = buffer(archive as AsyncIterable<Buffer>);
  for (const { path, type, mode, uid, gid, mtime, content, target } of files) {
    // The numeric attributes go into PAX records, because the tar header cannot hold the large user IDs of user namespaces, or times with
    // fractions of a second.
    const pax = {
      uid: String(uid),
      gid: String(gid),
      mtime: mtime.toFixed(6),
      ...(isUtf8(path) ? {} : { [RAW_PATH]: path.toString('base64') }),
      ...(target === undefined || isUtf8(target) ? {} : { [RAW_LINK]: target.toString('base64') }),
    };
    const header: Headers = {
      name: path.toString(),
      type,
      // The file type bit is set, because the library treats a mode of 0 as missing.
      mode: mode | 0o100000,
      mtime: new Date(mtime * 1_000),
      pax,
      ...(target === undefined ? {} : { linkname: target.toString() }),
    };
    if (content === undefined) archive.entry(header);
    else archive.entry(header, content);
  }
  archive.finalize();
  return await promisify(gzip)(await packed);
}

/** Unpacks an archive of host files, and throws OBJECT_DAMAGED for anything that `packHostFiles` does not write. */
export async function unpackHostFiles(objectName: string, packed: Buffer): Promise<HostFile[]> {
  const { extract } = await import('tar-stream');
  const files: HostFile[] = [];
  try {
    const maxOutputLength = HOST_FILES_BYTES_MAX + HOST_FILES_MAX * ENTRY_BYTES_MAX;
    const plain = await promisify(gunzip)(packed, { maxOutputLength });
    const archive = extract();
    archive.end(plain);
    for await (const entry of archive) {
      const content = await buffer(entry as AsyncIterable<Buffer>);
      files.push(toHostFile(entry.header as Headers, content));
    }
    assertSafeToExtract(files);
  } catch (cause) {
    throw new EtcdOpsError('OBJECT_DAMAGED', {
      message: { en: `${objectName} is not a valid archive of host files`, zh: `${objectName} 不是有效的主机文件归档` },
      remedy: (say) => ({
        en: `Use the host files that were backed up with another full snapshot. ${say.command('list')} shows them.`,
        zh: `请使用随另一个全量备份一起备份的主机文件。${say.command('list')} 会列出它们。`,
      }),
      facts: { key: objectName },
      cause,
    });
  }
  return files;
}

function toHostFile(header: Headers, content: Buffer): HostFile {
  const { name, type, mode = 0, linkname, pax } = header;
  const readPaxNumber = (key: string): number => {
    const value = Number(pax?.[key]);
    if (!Number.isFinite(value)) throw new Error(`${name} has no ${key}`);
    return value;
  };
  const readName = (key: string, text: string): Buffer =>
    pax?.[key] === undefined ? Buffer.from(text) : Buffer.from(pax[key], 'base64');
  const attributes = {
    path: readName(RAW_PATH, name.replace(/\/$/, '')),
    mode: mode & 0o7777,
    uid: readPaxNumber('uid'),
    gid: readPaxNumber('gid'),
    mtime: readPaxNumber('mtime'),
  };
  if (type === 'directory') return { ...attributes, type };
  if (type === 'file') return { ...attributes, type, content };
  if (type === 'symlink') return { ...attributes, type, target: readName(RAW_LINK, linkname ?? '') };
  throw new Error(`${name} has the unsupported file type ${type}`);
}

/**
 * Checks that the entries are safe to extract: no name may point outside the directory, and no entry may be inside a link or a file. The
 * archive is not trusted: the keys that encrypt it are public, so anyone who can write to the store could have created it.
 */
function assertSafeToExtract(files: readonly HostFile[]): void {
  const types = new Map<string, HostFile['type']>();
  for (const { path, type } of files) {
    const name = path.toString('latin1');
    const parts = name.split('/');
    if (parts.some((part) => part === '' || part === '.' || part === '..') || name.includes('\0') || types.has(name)) {
      throw new Error(`the name ${JSON.stringify(name)} is not allowed`);
    }
    types.set(name, type);
  }
  for (const name of types.keys()) {
    // Check each parent directory of the entry.
    for (let end = name.lastIndexOf('/'); end > 0; end = name.lastIndexOf('/', end - 1)) {
      const parent = types.get(name.slice(0, end));
      if (parent === undefined || parent === 'directory') continue;
      throw new Error(`${JSON.stringify(name)} is inside of a ${parent}`);
    }
  }
}
