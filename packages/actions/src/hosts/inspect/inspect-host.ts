import { posix } from 'node:path';
import { EtcdOpsError } from '@etcd-ops/core';
import { flagsOfWords, parseMemberConfig } from '../../start-files/member-config.ts';
import type { HostShell } from '../host-shell.ts';
import { findClientTls, type ClientTls } from './client-certificate.ts';
import { DISTRIBUTIONS, MARKERS, markersOfEtcd, TRACES, type Distribution } from './distributions.ts';
import { programOf, type HostService } from './host-service.ts';
import { readPods } from './read-pods.ts';
import { readUnits, variablesOf } from './read-units.ts';
import { readHostFiles, surveyHost, type Parts } from './survey-host.ts';

export interface HostFacts {
  /**
   * How etcd is run: as a static `pod`, a systemd `unit`, in a `container`, or by a distribution such as k3s. A `process` is started by
   * hand or by a script. `none` means that no etcd was found with the shell's permissions.
   */
  way: 'pod' | 'unit' | 'container' | 'process' | 'none' | Distribution['way'];
  hostname: string;
  /** How a client on the host connects to etcd, with loopback URLs first. Absent if the settings cannot be read. */
  client?: { endpoints: string[]; tls?: ClientTls };
  /** The member's settings. Absent if a distribution manages etcd, or if a wrapper script hides the settings. */
  etcd?: HostEtcd;
  /** All static pods, and the units of etcd and Kubernetes. */
  services: HostService[];
  isKubeletRunning: boolean;
}

/** The settings of a member, with etcd's defaults filled in. Paths are host paths, and are absent if they exist only in a container. */
export interface HostEtcd {
  service: HostService;
  flags: ReadonlyMap<string, string>;
  /** The content of the member's `--config-file`. */
  configText: string | undefined;
  name: string;
  dataDir: string | undefined;
  walDir: string | undefined;
  /** The peer URLs that the member advertises. */
  peerUrls: string[];
  clientUrls: string[];
  /** The peer URLs on which etcd listens. Connections from the host itself use these URLs. */
  listenPeerUrls: string[];
  listenClientUrls: string[];
  tls: { server: ClientTls; peer: ClientTls };
}

export interface InspectOptions {
  /** Selects one etcd if the host runs several. */
  peerUrls?: readonly string[] | undefined;
  signal?: AbortSignal | undefined;
}

const CONTAINERS = /docker|podman|libpod|nerdctl|kubepods|containerd|\brkt\b/;

/**
 * Determines how etcd is set up on a host, even while etcd is stopped. Changes nothing, and does not connect to etcd.
 * @throws EtcdOpsError HOST_UNREACHABLE, HOST_FAILED, CANCELLED.
 */
export async function inspectHost(
  shell: HostShell,
  { peerUrls = [], signal }: InspectOptions = {},
): Promise<HostFacts> {
  const parts = await surveyHost(shell, MARKERS, signal);
  // Markers are paths whose existence shows a distribution such as k3s, which runs etcd itself.
  const markers = markersOfEtcd([...parts('marker').keys()]);
  const services = [...readPods(parts), ...readUnits(parts)];
  const hostname = parts('host').get('name')?.trim() ?? '';
  const host = { hostname, services, isKubeletRunning: Boolean(parts('host').get('kubelet')) };
  const distribution = DISTRIBUTIONS.find(({ marker }) => markers.has(marker));
  if (distribution !== undefined) {
    const { way, tls } = distribution;
    return { ...host, way, ...(tls && { client: { endpoints: ['https://127.0.0.1:2379'], tls } }) };
  }
  const candidates = [...services, ...readProcesses(parts)]
    .filter((service) => programOf(service) === 'etcd')
    .toSorted((left, right) => rankOf(left) - rankOf(right));
  const settings = await Promise.all(candidates.map((service) => readEtcd(shell, service, signal)));
  const found = settings.filter((one) => one !== undefined);
  // Prefer the etcd with one of the requested peer URLs, and otherwise take the best-ranked one.
  const etcd = found.find((one) => one.peerUrls.some((url) => peerUrls.includes(url))) ?? found[0];
  if (etcd === undefined) return { ...host, way: guessWay(parts, markers, [...candidates, ...services]) };
  const { service } = etcd;
  const client = await findClientAccess(shell, etcd, signal);
  const way = service.kind === 'process' && CONTAINERS.test(service.text) ? 'container' : service.kind;
  return { ...host, way, etcd, ...(client.endpoints.length > 0 && { client }) };
}

/**
 * Chooses the client endpoints and TLS files of a host. The TLS files may be needed even if the local endpoint is plain HTTP. For example,
 * kubeasz serves HTTP on loopback, but advertises TLS URLs in the member list.
 */
export async function findClientAccess(
  shell: HostShell,
  { listenClientUrls, clientUrls, tls: files }: HostEtcd,
  signal?: AbortSignal,
): Promise<NonNullable<HostFacts['client']>> {
  const isSecure = (url: string): boolean => url.startsWith('https:');
  const { secure = [], plain = [] } = Object.groupBy(listenClientUrls, (url) => (isSecure(url) ? 'secure' : 'plain'));
  const isFirstUrlSecure = secure[0] === listenClientUrls[0];
  if (secure.length === 0 || !(isFirstUrlSecure || clientUrls.some(isSecure))) return { endpoints: plain };
  const tls = await findClientTls(shell, files, signal);
  // With a trusted CA, etcd requires a client certificate. Without one, the client needs only a CA to verify the server.
  const isUsable = (files.server.caFile === undefined ? tls.caFile : tls.certFile) !== undefined;
  return isFirstUrlSecure || isUsable ? { endpoints: secure, tls } : { endpoints: plain };
}

/**
 * Ranks the services that may be the host's etcd. The service with the lowest rank is chosen. A running process ranks before an idle unit.
 * A process on the host ranks before a process in a container. `etcd` ranks before `etcd-events`.
 */
function rankOf({ kind, id, text, isIdle }: HostService): number {
  // 0: a pod or unit named etcd, 1: any other pod or unit, 2: a process on the host, 3: a process in a container, 4: an idle unit.
  if (isIdle) return 4;
  return kind === 'process' ? 2 + Number(CONTAINERS.test(text)) : Number(posix.parse(id).name !== 'etcd');
}

/** Guesses how etcd is run when its settings cannot be read, for example because a wrapper script starts it. */
function guessWay(parts: Parts, markers: ReadonlySet<string>, services: readonly HostService[]): HostFacts['way'] {
  if (/^ID="?talos/m.test(parts('host').get('system') ?? '')) return 'talos';
  const trace = [...TRACES].find(([path]) => markers.has(path));
  if (trace !== undefined) return trace[1];
  // The pattern matches ids such as `etcd.service`, `etcd-member.service`, `etcd2.service`, `etcd@a.service` and `/path/etcd.yaml`.
  const wrapper = services.find(
    ({ kind, id }) => kind === 'process' || /(?:^|\/)etcd(?:-member|\d)?[.@][^/]*$/.test(id),
  );
  if (wrapper === undefined) return 'none';
  return wrapper.kind === 'pod' || CONTAINERS.test(wrapper.text) ? 'container' : 'process';
}

export function readProcesses(parts: Parts): HostService[] {
  return [...parts('process')].map(([id, command]) => {
    const [variables = '', folder = '', text = ''] = ['variables', 'folder', 'cgroup'].map((kind) =>
      parts(kind).get(id),
    );
    return {
      kind: 'process',
      id,
      words: command.split('\n'),
      variables: variablesOf(variables.split('\n')),
      text,
      isDisabled: false,
      isIdle: false,
      onHost: (path) => (CONTAINERS.test(text) ? undefined : posix.resolve('/', folder.trim(), path)),
    };
  });
}

/** Reads etcd's settings from the flags, environment variables or configuration file of its service. */
export async function readEtcd(
  shell: HostShell,
  service: HostService,
  signal?: AbortSignal,
): Promise<HostEtcd | undefined> {
  const ofVariables = Object.entries(service.variables)
    .filter(([name, value]) => name.startsWith('ETCD_') && value !== '')
    .map(([name, value]) => [name.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-'), value] as const);
  const flags = new Map([...ofVariables, ...flagsOfWords(service.words)]);
  const configFile = flags.get('config-file');
  if (configFile === undefined) return settingsOf(service, flags, undefined);
  // With a configuration file, etcd ignores all flags and environment variables.
  const [text = ''] = (await readHostFiles(shell, [service.onHost(configFile)], signal)).values();
  const config = parseMemberConfig(text);
  if (config?.form === 'configuration') return settingsOf(service, config.flags, text);
  // An unreadable file only rules out a process or an idle unit. For a pod or unit that is in use, it is an error.
  if (service.kind === 'process' || service.isIdle) return undefined;
  throw new EtcdOpsError('HOST_FAILED', {
    message: {
      en: `${shell.label}: ${service.id} refers to ${configFile}, which cannot be read as an etcd configuration file`,
      zh: `${shell.label}：${service.id} 指定的 ${configFile} 无法作为 etcd 的配置读取`,
    },
  });
}

function settingsOf(service: HostService, flags: Map<string, string>, configText: string | undefined): HostEtcd {
  const name = flags.get('name') ?? 'default';
  const urls = (flag: string, port: number): string[] =>
    (flags.get(flag) ?? `http://localhost:${port}`)
      .split(',')
      .map((url) => url.trim().replace(/\/$/, ''))
      .filter((url) => url.startsWith('http'));
  const tlsOf = (prefix: string): ClientTls =>
    Object.fromEntries(
      Object.entries({ caFile: 'trusted-ca-file', certFile: 'cert-file', keyFile: 'key-file' }).flatMap(
        ([key, flag]) => {
          const path = flags.has(prefix + flag) ? service.onHost(flags.get(prefix + flag)!) : undefined;
          return path === undefined ? [] : [[key, path]];
        },
      ),
    );
  const dataDir = flags.get('data-dir') ?? `${name}.etcd`;
  return {
    service,
    flags,
    configText,
    name,
    dataDir: service.onHost(dataDir),
    walDir: service.onHost(flags.get('wal-dir') ?? `${dataDir}/member/wal`),
    peerUrls: urls('initial-advertise-peer-urls', 2380),
    clientUrls: urls('advertise-client-urls', 2379),
    listenPeerUrls: localUrlsFirst(urls('listen-peer-urls', 2380)),
    listenClientUrls: localUrlsFirst(urls('listen-client-urls', 2379)),
    tls: { server: tlsOf(''), peer: tlsOf('peer-') },
  };
}

function localUrlsFirst(listening: readonly string[]): string[] {
  const remoteRank = (url: string): number => Number(!/\/\/(?:127\.|localhost:|\[::1\])/.test(url));
  return listening
    .map((url) => url.replace('//0.0.0.0:', '//127.0.0.1:').replace('//[::]:', '//[::1]:'))
    .toSorted((left, right) => remoteRank(left) - remoteRank(right));
}
