import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { readdir, readFile } from 'node:fs/promises';
import type { EtcdAddress } from './access.ts';

export const DEFAULT_CLIENT_PORT = '2379';

type ReadSetting = (name: string) => string | undefined;

interface EtcdProcess {
  setting: ReadSetting;
  /** Turns a path of its settings into one that this process can open. */
  locate: (path: string) => string;
}

interface LocalMember {
  port: string;
  loopbacks: string[];
  /** It may be empty: k3s has etcd inside its own process, and our systemd units hide the processes of other users. */
  processes: EtcdProcess[];
}

/** Returns what this host shows of the member at an address, or undefined if that is another host's. */
export async function findLocalMember(
  { target, socketPath }: EtcdAddress,
  proc = '/proc',
): Promise<LocalMember | undefined> {
  const [, host = '', port = ''] = /^\[?(.*?)\]?:(\d+)$/.exec(target) ?? [];
  const loopbacks = socketPath === undefined ? await resolveLoopbacks(host) : [];
  if (loopbacks.length === 0) return undefined;
  const processes = (await readEtcdProcesses(proc)).filter(({ setting }) => clientPortsOf(setting).includes(port));
  return { port, loopbacks, processes };
}

/** Returns a loopback address for each address of that name that this host has. */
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

/** `networkInterfaces` needs a netlink socket, which our systemd units may not open. */
async function canBind(address: string, family: number): Promise<boolean> {
  await using socket = createSocket(family === 6 ? 'udp6' : 'udp4');
  return await once(socket.bind(0, address), 'listening').then(
    () => true,
    () => false,
  );
}

async function readEtcdProcesses(proc: string): Promise<EtcdProcess[]> {
  const found: EtcdProcess[] = [];
  for (const pid of await readdir(proc).catch(() => [])) {
    if (/^\d+$/.test(pid) && /^etcd(?!ctl|utl|-ops)/.test(await readText(`${proc}/${pid}/comm`))) {
      const folder = `${proc}/${pid}`;
      found.push({ setting: await readSettings(folder), locate: (path) => pathSeenBy(folder, path) });
    }
  }
  return found;
}

/** With a configuration file, etcd ignores its flags and variables. */
async function readSettings(folder: string): Promise<ReadSetting> {
  const [words, variables] = await Promise.all([readText(`${folder}/cmdline`), readText(`${folder}/environ`)]);
  const given: ReadSetting = (name) =>
    new RegExp(`\0--?${name}[=\0]([^\0]+)`).exec(words)?.[1] ??
    new RegExp(`(?:^|\0)ETCD_${name.toUpperCase().replaceAll('-', '_')}=([^\0]+)`).exec(variables)?.[1];
  const path = given('config-file');
  if (path === undefined) return given;
  const text = await readText(pathSeenBy(folder, path));
  return (name) => new RegExp(`^[^#\\n]*\\b${name}["']?\\s*:\\s*["']?([^"'#\\n]+)`, 'm').exec(text)?.[1];
}

/** These links also lead into a container. */
function pathSeenBy(folder: string, path: string): string {
  return `${folder}/${path.startsWith('/') ? 'root' : 'cwd'}/${path}`;
}

function clientPortsOf(setting: ReadSetting): string[] {
  const urls = setting('listen-client-urls');
  return urls === undefined ? [DEFAULT_CLIENT_PORT] : urlsIn(urls).map((url) => url.split(':').at(-1)!);
}

export function urlsIn(list = ''): string[] {
  return list.match(/https?:\/\/[^\s,/]+:\d+/g) ?? [];
}

/** A process may end meanwhile, or belong to another user. */
function readText(path: string): Promise<string> {
  return readFile(path, 'utf8').catch(() => '');
}
