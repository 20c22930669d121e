import { mkdir, open, rename, stat, writeFile } from 'node:fs/promises';
import { delimiter, join, resolve } from 'node:path';
import { shellWord } from '@etcd-ops/texts';
import type { Environment } from './clients.ts';

/** How long etcdctl waits while the temporary etcd is being restored and started. */
export const BOOT_TIMEOUT = '30m';
const SCRIPT_BYTES_MAX = 256 * 1024;

/**
 * Puts a wrapper script for etcdctl first on PATH, if etcdctl is installed. `etcd-ops at` restores and starts its etcd only at the first
 * connection, and the wrapper waits until that etcd is ready. A longer timeout is not enough: `get` of etcdctl 3.5 ignores
 * ETCDCTL_COMMAND_TIMEOUT, and gives up after five seconds.
 */
export async function withPatientEtcdctl(environment: Environment, directory: string): Promise<Environment> {
  const path = environment['PATH'] ?? '';
  for (const real of path.split(delimiter).map((folder) => resolve(folder, 'etcdctl'))) {
    if (!(await isFile(real))) continue;
    const [folder, program] = [join(directory, 'bin'), shellWord(real)];
    const [booting, booted] = ['booting', 'booted'].map((name) => shellWord(join(directory, name)));
    const lines = [
      '#!/bin/sh',
      ...['DIAL', 'COMMAND'].map(
        (name) => `[ "$ETCDCTL_${name}_TIMEOUT" != ${BOOT_TIMEOUT} ] || unset ETCDCTL_${name}_TIMEOUT`,
      ),
      // The wrapper first runs `endpoint status`, because the first connection starts etcd. If that command does not connect, for example
      // because of a wrong environment variable, etcd does not start and the wrapper does not wait.
      `[ -e ${booted} ] || ${program} endpoint status </dev/null >/dev/null 2>&1`,
      `while [ -e ${booting} ]; do sleep 1; done`,
      `exec ${program} "$@"`,
    ];
    await mkdir(folder);
    await writeFile(join(folder, 'etcdctl'), `${lines.join('\n')}\n`, { mode: 0o700 });
    return { ...environment, PATH: folder + delimiter + path };
  }
  return environment;
}

/** Runs `boot`, and makes the etcdctl wrapper wait until it has succeeded or failed. */
export async function whileBooting<Started>(directory: string, boot: () => Promise<Started>): Promise<Started> {
  await writeFile(join(directory, 'booting'), '');
  try {
    return await boot();
  } finally {
    await rename(join(directory, 'booting'), join(directory, 'booted'));
  }
}

/**
 * Returns whether a command line or its script mentions etcdctl. If so, etcd is started in advance, because running etcdctl by its full
 * path would bypass the wrapper that waits for etcd.
 */
export async function mentionsEtcdctl(words: readonly string[]): Promise<boolean> {
  const scripts = await Promise.all(words.slice(0, 3).map((word) => readFileStart(word).catch(() => '')));
  return [...words, ...scripts].some((text) => /\betcdctl\b/i.test(text));
}

async function readFileStart(path: string): Promise<string> {
  if (!(await isFile(path))) return '';
  await using file = await open(path);
  const { buffer, bytesRead } = await file.read(Buffer.alloc(SCRIPT_BYTES_MAX), { position: 0 });
  return buffer.toString('latin1', 0, bytesRead);
}

async function isFile(path: string): Promise<boolean> {
  return (await stat(path).catch(() => undefined))?.isFile() === true;
}
