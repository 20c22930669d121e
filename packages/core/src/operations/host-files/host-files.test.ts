import { execFileSync } from 'node:child_process';
import { createServer } from 'node:net';
import {
  chmod,
  chown,
  lstat,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  readlink,
  rm,
  symlink,
  truncate,
  utimes,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { pack, type Pack } from 'tar-stream';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { packHostFiles, unpackHostFiles } from './archive.ts';
import type { HostFile } from './host-file.ts';
import { readHostFiles } from './read-host-files.ts';
import { writeHostFiles } from './write-host-files.ts';

const isRoot = process.geteuid?.() === 0;
/** Latin-1 for "Schlüssel", which is not UTF-8. */
const NOT_TEXT = Buffer.from('Schl\xfcssel', 'latin1');
let home = '';

beforeEach(async () => {
  // The path of a socket in it may have only 103 bytes on macOS, whose temporary folder takes most of them.
  home = await mkdtemp(join(tmpdir(), 'host-'));
});
afterEach(async () => {
  // Only root can empty a folder without the right to write.
  execFileSync('chmod', ['-R', 'u+rwX', home]);
  await rm(home, { recursive: true, force: true });
});

/** Like a control plane, with all that names, modes and links may be. */
async function makeFiles(): Promise<string> {
  const pki = join(home, 'etc/kubernetes/pki');
  await mkdir(join(pki, 'etcd'), { recursive: true });
  await writeFile(join(pki, 'ca.key'), 'secret', { mode: 0o600 });
  await writeFile(join(pki, 'etcd', 'empty'), '');
  await writeFile(join(pki, `line\nbreak ${'ö'.repeat(100)}`), Buffer.from([0, 255, 10]));
  await writeFile(Buffer.concat([Buffer.from(`${pki}/`), NOT_TEXT]), 'Umlaut');
  await symlink('ca.key', join(pki, 'current'));
  await symlink(Buffer.concat([Buffer.from('../'), NOT_TEXT]), join(pki, 'etcd', 'elsewhere'));
  if (isRoot) await chown(join(pki, 'ca.key'), 300_000, 998);
  await utimes(join(pki, 'ca.key'), 1_700_000_000, 1_700_000_000);
  await chmod(join(pki, 'etcd'), 0o550);
  return join(home, 'etc');
}

function facts(files: readonly HostFile[]): unknown[] {
  return files.map(({ path, mtime, ...rest }) => ({
    path: path.toString('latin1'),
    mtime: Math.round(mtime),
    ...rest,
  }));
}

/** Below another directory, with the time of each. */
async function restored(files: readonly HostFile[]): Promise<HostFile[]> {
  const to = join(home, 'restored');
  await writeHostFiles(files, { directory: to });
  const found = await readHostFiles([join(to, home, 'etc')]);
  return found.map((file) => ({ ...file, path: file.path.subarray(to.length) }));
}

test('files come back with names, owners, modes, times and links', async () => {
  const files = await readHostFiles([await makeFiles()]);
  expect(files).toHaveLength(10);
  const unpacked = await unpackHostFiles('x', await packHostFiles(files));
  expect(facts(unpacked)).toEqual(facts(files));
  expect(facts(await restored(unpacked))).toEqual(facts(files));
});

test('a named link is kept and followed; folders named twice are read once', async () => {
  const etc = await makeFiles();
  await symlink(join(etc, 'kubernetes/pki/ca.key'), join(home, 'ca'));
  const files = await readHostFiles([join(home, 'ca'), join(etc, 'kubernetes/pki/etcd'), etc]);
  expect(files.map(({ type }) => type).slice(0, 2)).toEqual(['symlink', 'file']);
  expect(new Set(files.map(({ path }) => path.toString('latin1'))).size).toBe(files.length);
  expect(files).toHaveLength(11);
});

test('files from before the clock was set back are at rest', async () => {
  const cert = join(home, 'tls.crt');
  await writeFile(cert, 'certificate');
  const earlierMs = Date.now() - 8 * 3_600_000;
  using _clock = vi.spyOn(Date, 'now').mockReturnValue(earlierMs);
  expect(await readHostFiles([cert])).toMatchObject([{ content: Buffer.from('certificate') }]);
});

test('files that change while they are read are read again, until they are at rest', async () => {
  const [cert, key] = [join(home, 'tls.crt'), join(home, 'tls.key')];
  const renew = async (content: string): Promise<void> => {
    await writeFile(cert, content);
    await writeFile(key, content);
  };
  await renew('0');
  const over = new AbortController();
  const renewing = (async () => {
    for (let index = 1; !over.signal.aborted; index++) await renew(String(index));
  })();
  // On a busy machine, the writer may be stalled for the whole of one read.
  let refusal: unknown;
  for (let call = 0; call < 50 && refusal === undefined; call++) {
    try {
      await readHostFiles([cert, key]);
    } catch (error) {
      refusal = error;
    }
  }
  expect(refusal).toMatchObject({ code: 'HOST_FILES_REFUSED', message: expect.stringContaining('keeps changing') });
  const reading = readHostFiles([cert, key]);
  over.abort();
  await renewing;
  const [one, two] = await reading;
  expect(one!.content).toEqual(two!.content);
});

test('what cannot be backed up is refused by name', async () => {
  const refused = async (path: string, why: RegExp): Promise<void> => {
    await expect(readHostFiles([path])).rejects.toMatchObject({
      code: 'HOST_FILES_REFUSED',
      message: expect.stringMatching(why),
    });
  };
  await refused(join(home, 'missing'), /missing cannot be backed up: it does not exist/);
  await writeFile(join(home, 'huge'), '');
  await truncate(join(home, 'huge'), 16 * 1024 * 1024 + 1);
  await refused(home, /huge cannot be backed up: it is larger than 16 MiB/);
  await truncate(join(home, 'huge'), 15 * 1024 * 1024);
  for (const name of ['more', 'most']) {
    await writeFile(join(home, name), '');
    await truncate(join(home, name), 15 * 1024 * 1024);
  }
  await refused(home, /total size of the files exceeds 32 MiB/);
  await rm(join(home, 'huge'));
  await using server = createServer().listen(join(home, 'a.sock'));
  await new Promise((resolve) => server.once('listening', resolve));
  await refused(home, /a\.sock cannot be backed up: it is a socket/);
});

test('existing files are kept unless they may be replaced, and a repeated restore continues', async () => {
  const files = await readHostFiles([await makeFiles()]);
  const to = join(home, 'to');
  const key = join(to, home, 'etc/kubernetes/pki/ca.key');
  expect(await writeHostFiles(files, { directory: to })).toEqual({ written: 6, unchanged: 0 });
  await rm(join(to, home, 'etc/kubernetes/pki/current'));
  expect(await writeHostFiles(files, { directory: to })).toEqual({ written: 1, unchanged: 5 });
  await writeFile(key, 'newer!');
  await rm(join(to, home, 'etc/kubernetes/pki/current'));
  await expect(writeHostFiles(files, { directory: to })).rejects.toMatchObject({
    code: 'TARGET_OCCUPIED',
    message: expect.stringContaining('ca.key'),
  });
  expect(await readFile(key, 'utf8')).toBe('newer!');
  await expect(lstat(join(to, home, 'etc/kubernetes/pki/current'))).rejects.toThrow('ENOENT');
  expect(await writeHostFiles(files, { directory: to, overwrite: true })).toEqual({ written: 2, unchanged: 4 });
  expect(await readFile(key, 'utf8')).toBe('secret');
  expect(await readlink(join(to, home, 'etc/kubernetes/pki/current'))).toBe('ca.key');
  expect((await readdir(join(to, home, 'etc/kubernetes/pki'))).filter((name) => name.startsWith('.'))).toEqual([]);
});

test('nothing is written outside of the directory', async () => {
  const file = (path: string, more: Partial<HostFile> = {}): HostFile => ({
    path: Buffer.from(path),
    type: 'file',
    mode: 0o4755,
    uid: 0,
    gid: 0,
    mtime: 1,
    content: Buffer.from('x'),
    ...more,
  });
  const link = { type: 'symlink', target: Buffer.from(join(home, 'to-outside')) } as const;
  await mkdir(join(home, 'to-outside'));
  await mkdir(join(home, 'to'));
  await symlink(join(home, 'to-outside'), join(home, 'to/way'));
  const directory = join(home, 'to');
  await expect(writeHostFiles([file('way/x')], { directory })).rejects.toMatchObject({ code: 'TARGET_REFUSED' });
  await writeHostFiles([file('new', link), file('own/x')], { directory });
  expect((await lstat(join(home, 'to/own/x'))).mode & 0o7777).toBe(0o755);
  expect(await readdir(join(home, 'to-outside'))).toEqual([]);

  type Headers = Parameters<Pack['entry']>[0];
  const archive = async (...headers: Headers[]): Promise<Buffer> => {
    const written = pack();
    const bytes = buffer(written as AsyncIterable<Buffer>);
    for (const header of headers) {
      const whole = { pax: { uid: '0', gid: '0', mtime: '1' }, ...header } as Headers;
      if (header.type === 'link') written.entry(whole);
      else written.entry(whole, 'x');
    }
    written.finalize();
    return gzipSync(await bytes);
  };
  const hostile = [
    [{ name: '../x' }],
    [{ name: '/etc/x' }],
    [{ name: 'a/../../x' }],
    [{ name: 'a' }, { name: 'a' }],
    [{ name: 'a' }, { name: 'a/b/c' }],
    [{ name: 'a', type: 'link', linkname: 'b' }],
  ] satisfies Headers[][];
  for (const headers of hostile) {
    await expect(unpackHostFiles('key', await archive(...headers))).rejects.toMatchObject({ code: 'OBJECT_DAMAGED' });
  }
  await expect(unpackHostFiles('key', Buffer.from('no archive'))).rejects.toMatchObject({ code: 'OBJECT_DAMAGED' });
});
