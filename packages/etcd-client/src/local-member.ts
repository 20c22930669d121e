import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { readdir, readFile } from 'node:fs/promises';
import { ETCD_PROGRAM } from '@etcd-ops/core';
import type { EtcdAddress } from './access.ts';

export const DEFAULT_CLIENT_PORT = '2379';

type ReadSetting = (name: string) => string | undefined;

export interface EtcdProcess {
  /** The directory of the process in /proc. */
  folder: string;
  /** The member's name. It is unknown for an etcd that is embedded in another program. */
  name: string | undefined;
  setting: ReadSetting;
  /** Converts a path in the member's settings to a path that this process can open. */
  locate: (path: string) => string;
}

interface LocalMember {
  /** The client port, and the loopback addresses through which that port may be reachable. */
  port: string;
  loopbacks: string[];
  /** The etcd processes that were found. The list may be empty, because the systemd units of etcd-ops hide the processes of other users. */
  processes: EtcdProcess[];
}

/** Finds the processes of an etcd member that runs on this host. Returns undefined if the address belongs to another host. */
export async function findLocalMember(
  { target, socketPath }: EtcdAddress,
  proc = '/proc',
): Promise<LocalMember | undefined> {
  // `target` is `host:port` or `[ipv6]:port`. An address with a `socketPath` is behind a tunnel, and so is not local.
  const [, host = '', port = ''] = /^\[?(.*?)\]?:(\d+)$/.exec(target) ?? [];
  const loopbacks = socketPath === undefined ? await resolveLoopbacks(host) : [];
  if (loopbacks.length === 0) return undefined;
  const processes = (await readEtcdProcesses(proc)).filter(({ setting }) => clientPortsOf(setting).includes(port));
  return { port, loopbacks, processes };
}

/** Resolves a host name, and returns a loopback address for each resulting address that belongs to this host. */
async function resolveLoopbacks(host: string): Promise<string[]> {
  const loopbacks: string[] = [];
  for (const { address, family } of await lookup(host, { all: true }).catch(() => [])) {
    if (address.startsWith('127.')) loopbacks.push(address);
    else if (address === '::1' || (await canBind(address, family))) {
      loopbacks.push(family === 6 ? '[::1]' : '127.0.0.1');
    }
  }
  return loopbacks;
}

/**
 * Checks whether an address belongs to this host by binding to the address. Node's `networkInterfaces` needs a netlink socket, which a
 * systemd unit may forbid.
 */
async function canBind(address: string, family: number): Promise<boolean> {
  await using socket = createSocket(family === 6 ? 'udp6' : 'udp4');
  return await once(socket.bind(0, address), 'listening').then(
    () => true,
    () => false,
  );
}

export async function readEtcdProcesses(proc: string): Promise<EtcdProcess[]> {
  const found: EtcdProcess[] = [];
  for (const pid of await readdir(proc).catch(() => [])) {
    const folder = `${proc}/${pid}`;
    const program = /^\d+$/.test(pid) ? await readText(`${folder}/comm`) : '';
    if (!ETCD_PROGRAM.test(program)) continue;
    const setting = await readSettings(folder);
    // Only etcd itself has a name setting, whose default is `default`. Other programs, such as k3s, embed etcd.
    const name = program.startsWith('etcd') ? (setting('name')?.trim() ?? 'default') : undefined;
    found.push({ folder, name, setting, locate: (path) => pathSeenBy(folder, path) });
  }
  return found;
}

/** Reads the settings of an etcd process. If etcd has a configuration file, it ignores its flags and environment variables. */
async function readSettings(folder: string): Promise<ReadSetting> {
  const [commandLine, variables] = await Promise.all([readText(`${folder}/cmdline`), readText(`${folder}/environ`)]);
  // Both files separate their entries with NUL. The patterns match `--name=value`, `--name value` and `ETCD_NAME=value`.
  const fromFlagsOrEnvironment: ReadSetting = (name) =>
    new RegExp(`\0--?${name}[=\0]([^\0]+)`).exec(commandLine)?.[1] ??
    new RegExp(`(?:^|\0)ETCD_${name.toUpperCase().replaceAll('-', '_')}=([^\0]+)`).exec(variables)?.[1];
  const path = fromFlagsOrEnvironment('config-file');
  if (path === undefined) return fromFlagsOrEnvironment;
  const text = await readText(pathSeenBy(folder, path));
  // The pattern matches `name: value` in YAML or JSON, with optional quotes, outside a comment.
  return (name) => new RegExp(`^[^#\\n]*\\b${name}["']?\\s*:\\s*["']?([^"'#\\n]+)`, 'm').exec(text)?.[1];
}

/** Resolves a path as another process sees it, through that process's links in /proc. This also works for a process in a container. */
function pathSeenBy(folder: string, path: string): string {
  return `${folder}/${path.startsWith('/') ? 'root' : 'cwd'}/${path}`;
}

export function clientPortsOf(setting: ReadSetting): string[] {
  const urls = setting('listen-client-urls');
  return urls === undefined ? [DEFAULT_CLIENT_PORT] : urlsIn(urls).map((url) => url.split(':').at(-1)!);
}

export function urlsIn(list = ''): string[] {
  return list.match(/https?:\/\/[^\s,/]+:\d+/g) ?? [];
}

/** Reads a file in /proc and tolerates errors, because the process may have exited or belong to another user. */
function readText(path: string): Promise<string> {
  return readFile(path, 'utf8').catch(() => '');
}
