import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { createReadStream, existsSync } from 'node:fs';
import { chown, mkdir, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import { tempDir } from '@etcd-ops/test-kit';
import type { NodeHost } from './node-host.ts';
import { SYSTEM_PATH } from './node-programs.ts';

const run = promisify(execFile);
export const IMPORT_IMAGES = 'ctr --namespace k8s.io images import';

export interface Image {
  name: string;
  /** Programs of the machine by their path in the image. Their shared libraries come along. */
  programs: Record<string, string>;
  /** Files and folders of the machine by their path in the image. */
  copies?: Record<string, string>;
  texts?: Record<string, string>;
  /** Empty folders with the id of their owner. */
  folders?: Record<string, number>;
  /** Fields of `config` in the OCI image specification. */
  config?: { Entrypoint?: string[]; Env?: string[]; User?: string; WorkingDir?: string };
}

/** Gives an image to the node's containerd. */
export async function loadImage(host: NodeHost, image: Image): Promise<void> {
  await using scratch = tempDir();
  await saveImage(image, scratch.file('image.tar'));
  await host.shell(`${IMPORT_IMAGES} - <"$ARCHIVE"`, { variables: { ARCHIVE: scratch.file('image.tar') } });
}

/** Makes an image of one layer from files of this machine. */
export async function saveImage(image: Image, archive: string): Promise<void> {
  await using scratch = tempDir();
  await stage(scratch.file('root'), image);
  const layer = scratch.file('layer.tar');
  await run('tar', ['--create', '--dereference', '--mode=a+rX', '--file', layer, '-C', scratch.file('root'), '.']);
  const hash = createHash('sha256');
  await pipeline(createReadStream(layer), hash);
  const description = {
    os: 'linux',
    architecture: process.arch === 'x64' ? 'amd64' : process.arch,
    config: { ...image.config, Env: [`PATH=${SYSTEM_PATH}`, ...(image.config?.Env ?? [])] },
    rootfs: { type: 'layers', diff_ids: [`sha256:${hash.digest('hex')}`] },
  };
  // This is the layout of `docker save`.
  const manifest = [{ Config: 'config.json', RepoTags: [image.name], Layers: ['layer.tar'] }];
  await writeFile(scratch.file('config.json'), JSON.stringify(description));
  await writeFile(scratch.file('manifest.json'), JSON.stringify(manifest));
  await run('tar', ['--create', '--file', archive, '-C', scratch.path, 'manifest.json', 'config.json', 'layer.tar']);
}

async function stage(root: string, { programs, copies = {}, texts = {}, folders = {} }: Image): Promise<void> {
  const preparePath = async (path: string): Promise<string> => {
    await mkdir(dirname(join(root, path)), { recursive: true });
    return join(root, path);
  };
  // The programs of Kubernetes need the loader, although ldd does not name it for them. It names it for the shell.
  const libraries = (await Promise.all([...Object.values(programs), '/bin/sh'].map(librariesOf))).flat();
  const links = { ...Object.fromEntries(libraries.map((path) => [path, path])), ...programs, ...copies };
  for (const [path, source] of Object.entries(links)) await symlink(source, await preparePath(path));
  for (const [path, text] of Object.entries(texts)) await writeFile(await preparePath(path), text);
  for (const [path, owner] of Object.entries(folders)) {
    await mkdir(await preparePath(path));
    await chown(join(root, path), owner, owner);
  }
}

async function librariesOf(program: string): Promise<string[]> {
  // It fails for a script, and for some programs that are linked statically.
  const { stdout } = await run('ldd', [program]).catch(() => ({ stdout: '' }));
  return (stdout.match(/\/\S+(?= \(0x)/g) ?? []).filter((path) => existsSync(path));
}
