import { EtcdOpsError, isExecutable } from '@etcd-ops/core';
import { readdir } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { processEnv } from './process-env.ts';

const NAME = 'nats-server';
/** Install locations of Debian and other packages, which are often missing from a user's PATH. */
const SYSTEM_DIRECTORIES = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/opt/homebrew/bin'];

/** Finds the `nats-server` binary. It tries `$ETCD_OPS_NATS_SERVER`, then PATH, and then the downloaded tools in `$ETCD_OPS_TOOLS_DIR`. */
export async function findNatsServer(env: NodeJS.ProcessEnv = processEnv()): Promise<string> {
  const configured = env['ETCD_OPS_NATS_SERVER'];
  if (configured !== undefined && configured !== '') {
    if (isExecutable(configured)) return configured;
    throw binaryMissing(`ETCD_OPS_NATS_SERVER is set to ${configured}, which is not an executable file`);
  }
  const pathDirectories = (env['PATH'] ?? '').split(delimiter).filter((directory) => directory !== '');
  for (const directory of [
    ...pathDirectories,
    ...SYSTEM_DIRECTORIES,
    ...(await toolDirectories(env['ETCD_OPS_TOOLS_DIR'])),
  ]) {
    const candidate = join(directory, NAME);
    if (isExecutable(candidate)) return candidate;
  }
  throw binaryMissing('There is no nats-server on PATH');
}

/**
 * Returns `<tools>/servers`, and then each `<tools>/deb/<suite>/usr/sbin`. Suites are in reverse alphabetical order, which puts the newest
 * Debian release first.
 */
async function toolDirectories(tools: string | undefined): Promise<string[]> {
  if (tools === undefined || tools === '') return [];
  const root = join(tools, 'deb');
  const suites = await readdir(root).catch(() => []);
  const newestFirst = suites.toSorted((left, right) => (left < right ? 1 : -1));
  return [join(tools, 'servers'), ...newestFirst.map((suite) => join(root, suite, 'usr', 'sbin'))];
}

function binaryMissing(message: string): EtcdOpsError {
  return new EtcdOpsError('BINARY_MISSING', {
    message,
    facts: { program: 'nats-server' },
    remedy: {
      en: 'Install nats-server 2.9 or newer (on Debian 12 and newer: apt install nats-server), set ETCD_OPS_NATS_SERVER to its path, or connect to a running server with --nats.',
      zh: '请安装 nats-server 2.9 或更新版本（Debian 12 起：apt install nats-server），用 ETCD_OPS_NATS_SERVER 指定其路径，或用 --nats 连接已有的服务器。',
    },
  });
}
