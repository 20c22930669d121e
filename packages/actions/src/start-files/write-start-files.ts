import { readFile, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { EtcdOpsError, makeDirectories } from '@etcd-ops/core';
import { fileName } from './member-file-name.ts';
import { etcdImage } from './etcd-image.ts';
import { renderConfig, renderEnvironment, renderPod, renderUnit } from './render.ts';
import type { MemberStart } from './member-start.ts';

export interface StartFiles {
  name: string;
  directory: string;
  files: string[];
}

/**
 * Writes the files that start each member to `<directory>/<name>/`: a systemd unit with its environment file, a configuration file, and a
 * static pod. An existing file is never replaced. It is accepted if it has the same content, for example after an interrupted run.
 * @throws EtcdOpsError TARGET_OCCUPIED, DISK_FAILED.
 */
export async function writeStartFiles(
  starts: readonly MemberStart[],
  options: { directory: string; image?: string | undefined },
): Promise<StartFiles[]> {
  const written: StartFiles[] = [];
  for (const start of starts) {
    const directory = join(resolve(options.directory), fileName(start.name));
    const files = renderStartFiles(start, options.image);
    for (const [name, text] of Object.entries(files)) await writeStartFile(directory, name, text);
    written.push({ name: start.name, directory, files: Object.keys(files) });
  }
  return written;
}

/** Returns the text of each file by its name. */
export function renderStartFiles(start: MemberStart, image = etcdImage(start.etcdVersion)): Record<string, string> {
  return {
    'etcd.service': renderUnit(start),
    'etcd.env': renderEnvironment(start),
    'etcd.conf.yml': renderConfig(start),
    'etcd-pod.yaml': renderPod(start, image),
  };
}

export async function writeStartFile(directory: string, name: string, text: string): Promise<void> {
  const path = join(directory, name);
  try {
    await makeDirectories(directory);
    await writeFile(path, text, { flag: 'wx' });
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EEXIST') {
      if ((await readFile(path, 'utf8').catch(() => undefined)) === text) return;
      throw new EtcdOpsError('TARGET_OCCUPIED', {
        message: { en: `${path} already exists`, zh: `${path} 已存在` },
        remedy: (say) => ({
          en: `Existing files are never replaced. Choose another directory with ${say.option('start-files')}.`,
          zh: '请用 --start-files 指定其他目录；不会覆盖任何内容。',
        }),
      });
    }
    throw new EtcdOpsError('DISK_FAILED', { message: `${path} cannot be written`, cause: error });
  }
}
