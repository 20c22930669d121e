import { EtcdOpsError, formatInitialCluster, parseInitialCluster, type MemberSpec, type Remedy } from '@etcd-ops/core';
import { carrySettings } from './carry-settings.ts';
import { readMemberConfig, type MemberConfig } from './member-config.ts';
import type { MemberStart, PlannedStart, TlsFiles } from './member-start.ts';
import type { LearnedSettings } from './learn-settings.ts';
import { fileName } from './member-file-name.ts';

export interface StartOptions {
  /** The client URLs, as `m1=https://10.0.0.1:2379,...`. The default is port 2379 on the host of each member's first peer URL. */
  clientUrls?: string | undefined;
  /** Paths of the certificates on the nodes; default: kubeadm's paths. */
  cacert?: string | undefined;
  cert?: string | undefined;
  key?: string | undefined;
  owner?: string | undefined;
  /** Path of a member's own configuration; `{name}` stands for each member. */
  memberConfig?: string | undefined;
}

const CLIENT_PORT = 2379;
const KUBEADM_PKI = '/etc/kubernetes/pki/etcd';

/**
 * Determines the settings with which each member starts. A member's URLs are derived from the initial cluster. In the listen URLs, a host
 * name is replaced by 0.0.0.0, because etcd can listen only on IP addresses.
 * @throws EtcdOpsError USAGE if two members would serve the same client URL, or a member is missing from --client-urls; UsageError for a
 * configuration that cannot be read.
 */
export function planStart(
  input: {
    initialCluster: readonly MemberSpec[];
    token: string;
    members: readonly { spec: MemberSpec; dataDir: string; walDir?: string | undefined }[];
    etcdVersion: string;
    state?: MemberStart['state'];
    /** The settings that were read from the running cluster or its backup. */
    learned?: LearnedSettings | undefined;
    /** Which values are only defaults, so that the member's own configuration may replace them. */
    assumed?: { dataDir: boolean; clientUrls: boolean };
  },
  options: StartOptions,
): MemberStart[] {
  const clientUrls = clientUrlsOf(input.initialCluster, options.clientUrls);
  const initialCluster = formatInitialCluster(input.initialCluster);
  const { learned = {}, assumed: isDefault = { dataDir: false, clientUrls: options.clientUrls === undefined } } = input;
  const certificates = (options.cacert ?? options.cert ?? options.key) !== undefined;
  // `setByUser` names the values that the member's configuration must not override.
  const setByUser = { dataDir: !isDefault.dataDir, clientUrls: !isDefault.clientUrls, certificates };
  return input.members.map(({ spec, dataDir, walDir }) => {
    const advertiseClientUrls = clientUrls.get(spec.name)!;
    const planned: PlannedStart = {
      name: spec.name,
      dataDir,
      walDir,
      listenPeerUrls: spec.peerUrls.map(listenable),
      listenClientUrls: withLoopback(advertiseClientUrls.map(listenable)),
      advertisePeerUrls: spec.peerUrls,
      advertiseClientUrls,
      initialCluster,
      token: input.token,
      // Only `carrySettings` knows the final URLs, and drops the certificates that they do not need.
      clientTls: tlsFiles('server', options),
      peerTls: tlsFiles('peer', options),
      etcdVersion: input.etcdVersion,
      owner: options.owner,
      state: input.state ?? 'new',
    };
    const start = carrySettings(planned, { learned, config: readConfigOfMember(spec.name, options), given: setByUser });
    // A file that the user has not given is one of kubeadm's default paths.
    const isKubeadmPath = (file: string): boolean => ![options.cacert, options.cert, options.key].includes(file);
    const files = [start.clientTls, start.peerTls].flatMap((tls) =>
      tls ? [tls.caFile, tls.certFile, tls.keyFile] : [],
    );
    const assumptions = {
      certificates: files.some(isKubeadmPath) ? KUBEADM_PKI : undefined,
      dataDir: isDefault.dataDir && start.dataDir === dataDir && start.sources.file === undefined,
      // The comparison is by identity: `carrySettings` replaces this array only with URLs from the member's configuration.
      clientUrls: isDefault.clientUrls && start.advertiseClientUrls === advertiseClientUrls,
    };
    return { ...start, assumptions };
  });
}

/** Reads the configuration file that the options specify for a member. Throws UsageError if the file cannot be used. */
function readConfigOfMember(
  name: string,
  { memberConfig }: Pick<StartOptions, 'memberConfig'>,
): (MemberConfig & { path: string }) | undefined {
  const path = memberConfig?.replaceAll('{name}', fileName(name));
  return path === undefined ? undefined : { ...readMemberConfig(path), path };
}

function clientUrlsOf(members: readonly MemberSpec[], given: string | undefined): Map<string, string[]> {
  const urls = new Map<string, string[]>();
  const givenUrls = new Map(given === undefined ? [] : parseClientUrls(given).map((one) => [one.name, one.peerUrls]));
  for (const { name, peerUrls } of members) {
    const memberUrls = givenUrls.get(name) ?? (given === undefined ? [defaultClientUrl(peerUrls[0]!)] : undefined);
    if (memberUrls === undefined) {
      throw usage((say) => ({
        en: `${say.option('client-urls')} has no URL for ${name}`,
        zh: `--client-urls 中没有 ${name} 的 URL`,
      }));
    }
    urls.set(name, memberUrls);
  }
  const all = [...urls.values()].flat();
  const twice = all.find((url, index) => all.indexOf(url) !== index);
  if (twice !== undefined) {
    throw usage({ en: `Two members would serve clients at ${twice}`, zh: `有两个成员会使用同一个客户端地址 ${twice}` });
  }
  return urls;
}

/** Parses client URLs with the grammar of --initial-cluster. */
function parseClientUrls(text: string): MemberSpec[] {
  try {
    return parseInitialCluster(text);
  } catch (error) {
    throw new EtcdOpsError('USAGE', {
      message: (say) => ({ en: `${say.option('client-urls')} cannot be read`, zh: '无法解析 --client-urls' }),
      remedy: REMEDY,
      cause: error,
    });
  }
}

function defaultClientUrl(peerUrl: string): string {
  const url = new URL(peerUrl);
  return `${url.protocol}//${url.hostname}:${CLIENT_PORT}`;
}

/** Converts an advertised URL to a listen URL. A Unix socket stays as it is, and a host name becomes 0.0.0.0. */
function listenable(url: string): string {
  const { protocol, hostname, port } = new URL(url);
  if (!protocol.startsWith('http')) return url;
  const isIpOrLocalhost = hostname === 'localhost' || hostname.startsWith('[') || /^[\d.]+$/.test(hostname);
  const defaultPort = protocol === 'https:' ? '443' : '80';
  return `${protocol}//${isIpOrLocalhost ? hostname : '0.0.0.0'}:${port === '' ? defaultPort : port}`;
}

/** Adds the loopback address for health checks and etcdctl on the node itself. */
function withLoopback(urls: readonly string[]): string[] {
  const first = new URL(urls[0]!);
  const hasLoopback = urls.some((url) => /\/\/(?:localhost|127\.|0\.0\.0\.0|\[::)/.test(url));
  return hasLoopback || !first.protocol.startsWith('http')
    ? [...urls]
    : [...urls, `${first.protocol}//127.0.0.1:${first.port}`];
}

function tlsFiles(kind: 'server' | 'peer', { cacert, cert, key }: StartOptions): TlsFiles {
  return {
    caFile: cacert ?? `${KUBEADM_PKI}/ca.crt`,
    certFile: cert ?? `${KUBEADM_PKI}/${kind}.crt`,
    keyFile: key ?? `${KUBEADM_PKI}/${kind}.key`,
  };
}

const REMEDY: Remedy = (say) => ({
  en: `Specify the client URL of every member: ${say.option('client-urls')} m1=https://10.0.0.1:2379,m2=https://10.0.0.2:2379`,
  zh: '请给出每个成员的客户端 URL：--client-urls m1=https://10.0.0.1:2379,m2=https://10.0.0.2:2379',
});

function usage(message: Remedy): EtcdOpsError {
  return new EtcdOpsError('USAGE', { message, remedy: REMEDY });
}
