/**
 * Finds where a member on this host serves its metrics, when its client port does not. That is so under `--listen-client-http-urls`, which
 * k3s and RKE2 set. Only this host is searched, because metrics mostly have no TLS.
 */
import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { readdir, readFile } from 'node:fs/promises';
import type { EtcdAddress } from './access.ts';

const DEFAULT_CLIENT_PORT = '2379';
/** k3s and RKE2 always listen there, on loopback. Source: `listenMetricsURLs` in pkg/etcd/etcd.go of k3s. */
const USUAL_METRICS_PORT = '2381';
const URLS_MAX = 8;

type ReadSetting = (name: string) => string | undefined;

/** Returns candidate metrics URLs, the likeliest first. The caller must check whose metrics they serve. */
export async function findLocalMetricsUrls({ target, socketPath }: EtcdAddress, proc = '/proc'): Promise<string[]> {
  const [, host = '', port = ''] = /^\[?(.*?)\]?:(\d+)$/.exec(target) ?? [];
  const loopbacks = socketPath === undefined ? await resolveLoopbacks(host) : [];
  if (loopbacks.length === 0) return [];
  const configured = (await readEtcdProcesses(proc))
    .filter((setting) => clientPortsOf(setting).includes(port))
    .flatMap((setting) => [...urlsIn(setting('listen-metrics-urls')), ...urlsIn(setting('listen-client-http-urls'))])
    .map((url) => url.replace('//0.0.0.0:', '//127.0.0.1:').replace('//[::]:', '//[::1]:'));
  // k3s has etcd inside its own process, and our systemd units hide the processes of other users.
  const usual = port === DEFAULT_CLIENT_PORT ? loopbacks.map((own) => `http://${own}:${USUAL_METRICS_PORT}`) : [];
  return [...new Set([...configured, ...usual])].slice(0, URLS_MAX);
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

async function readEtcdProcesses(proc: string): Promise<ReadSetting[]> {
  const found: ReadSetting[] = [];
  for (const pid of await readdir(proc).catch(() => [])) {
    if (/^\d+$/.test(pid) && /^etcd(?!ctl|utl|-ops)/.test(await readText(`${proc}/${pid}/comm`))) {
      found.push(await readSettings(`${proc}/${pid}`));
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
  // These links also lead into a container.
  const text = await readText(`${folder}/${path.startsWith('/') ? 'root' : 'cwd'}/${path}`);
  return (name) => new RegExp(`^[^#\\n]*\\b${name}["']?\\s*:\\s*["']?([^"'#\\n]+)`, 'm').exec(text)?.[1];
}

function clientPortsOf(setting: ReadSetting): string[] {
  const urls = setting('listen-client-urls');
  return urls === undefined ? [DEFAULT_CLIENT_PORT] : urlsIn(urls).map((url) => url.split(':').at(-1)!);
}

function urlsIn(list = ''): string[] {
  return list.match(/https?:\/\/[^\s,/]+:\d+/g) ?? [];
}

/** A process may end meanwhile, or belong to another user. */
function readText(path: string): Promise<string> {
  return readFile(path, 'utf8').catch(() => '');
}
