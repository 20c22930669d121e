import { oneLine } from '@etcd-ops/texts';
import { formatYaml } from '../yaml/index.ts';
import { ETCD_SETTINGS, typedValue } from './etcd-settings.ts';
import { settingsNotes } from './settings-notes.ts';
import type { MemberStart } from './member-start.ts';

const CONFIG_PATH = '/etc/etcd/etcd.conf.yml';

/** Returns etcd's flags, in the order that kubeadm's manifests and most systemd units use. */
export function etcdFlags(start: MemberStart): [name: string, value: string][] {
  const flags: [string, string | undefined][] = [
    ['name', start.name],
    ['data-dir', start.dataDir],
    ['wal-dir', start.walDir],
    ['listen-peer-urls', start.listenPeerUrls.join(',')],
    ['listen-client-urls', start.listenClientUrls.join(',')],
    ['initial-advertise-peer-urls', start.advertisePeerUrls.join(',')],
    ['advertise-client-urls', start.advertiseClientUrls.join(',')],
    ['initial-cluster', start.initialCluster],
    ['initial-cluster-token', start.token],
    ['initial-cluster-state', start.state],
    ['cert-file', start.clientTls?.certFile],
    ['key-file', start.clientTls?.keyFile],
    ['trusted-ca-file', start.clientTls?.caFile],
    ['client-cert-auth', start.clientTls === undefined ? undefined : 'true'],
    ['peer-cert-file', start.peerTls?.certFile],
    ['peer-key-file', start.peerTls?.keyFile],
    ['peer-trusted-ca-file', start.peerTls?.caFile],
    ['peer-client-cert-auth', start.peerTls === undefined ? undefined : 'true'],
    ...Object.entries(start.settings),
  ];
  return flags.filter((flag): flag is [string, string] => flag[1] !== undefined);
}

/** Renders a file for `etcd --config-file`. */
export function renderConfig(start: MemberStart): string {
  const document: Record<string, unknown> = {};
  const flagOnlyNotes: string[] = [];
  for (const [name, text] of etcdFlags(start)) {
    const { type = 'text', section, key = name } = ETCD_SETTINGS.get(name) ?? {};
    if (type === 'flag' || type === 'flag path') {
      flagOnlyNotes.push(
        `# etcd cannot read ${name} from this file. If you need that setting, start etcd with etcd.env or the static pod.\n`,
      );
      continue;
    }
    const parent = section === undefined ? document : ((document[section] ??= {}) as Record<string, unknown>);
    parent[key] = typedValue(type, text) ?? text;
  }
  const body = formatYaml(document);
  return `# ${oneLine(start.name)}: etcd --config-file ${CONFIG_PATH}\n${comments(start)}${flagOnlyNotes.join('')}${body}`;
}

function comments(start: MemberStart): string {
  return settingsNotes(start)
    .map(({ en }) => `# ${oneLine(en)}\n`)
    .join('');
}

/** Renders a file for `EnvironmentFile=`: etcd reads each flag from `ETCD_<NAME>`. */
export function renderEnvironment(start: MemberStart): string {
  const lines = etcdFlags(start).map(
    ([name, value]) => `ETCD_${name.toUpperCase().replaceAll('-', '_')}=${quoted(value)}`,
  );
  return `# ${oneLine(start.name)}: EnvironmentFile of etcd.service\n${comments(start)}${lines.join('\n')}\n`;
}

export function renderUnit(start: MemberStart): string {
  const [user, group] = unitValue(start.owner ?? '').split(':');
  const lines = [
    '[Unit]',
    `Description=etcd ${unitValue(start.name)}`,
    'Documentation=https://etcd.io',
    'After=network-online.target',
    'Wants=network-online.target',
    '',
    '[Service]',
    'Type=notify',
    'EnvironmentFile=/etc/etcd/etcd.env',
    'ExecStart=/usr/local/bin/etcd',
    ...(user === undefined || user === '' ? [] : [`User=${user}`]),
    ...(group === undefined || group === '' ? [] : [`Group=${group}`]),
    'Restart=on-failure',
    'RestartSec=5',
    'LimitNOFILE=65536',
    '',
    '[Install]',
    'WantedBy=multi-user.target',
  ];
  return `${lines.join('\n')}\n`;
}

/**
 * Escapes a value for a systemd unit, in which `%` begins a specifier such as `%H` (systemd.unit(5)). Environment files have no specifiers.
 */
function unitValue(text: string): string {
  return oneLine(text).replaceAll('%', '%%');
}

/**
 * Renders a static pod like kubeadm's `/etc/kubernetes/manifests/etcd.yaml`. A comment in the manifest shows how to list the host's images,
 * because a host without network access can start only an image that it already has.
 */
export function renderPod(start: MemberStart, image: string): string {
  const command = ['etcd', ...etcdFlags(start).map(([name, value]) => `--${name}=${value}`)];
  const volumes = volumesOf(start);
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: 'etcd',
      namespace: 'kube-system',
      labels: { component: 'etcd', tier: 'control-plane' },
      annotations: { 'kubeadm.kubernetes.io/etcd.advertise-client-urls': start.advertiseClientUrls.join(',') },
    },
    spec: {
      hostNetwork: true,
      priorityClassName: 'system-node-critical',
      containers: [
        {
          name: 'etcd',
          image,
          imagePullPolicy: 'IfNotPresent',
          command,
          volumeMounts: volumes.map(({ name, path }) => ({ name, mountPath: path })),
        },
      ],
      volumes: volumes.map(({ name, path, type }) => ({ name, hostPath: { path, type } })),
    },
  };
  return `# ${oneLine(start.name)}: /etc/kubernetes/manifests/etcd.yaml\n# Images that this host has: crictl images | grep etcd\n${comments(start)}${formatYaml(pod)}`;
}

/** Returns the host directories that the pod must mount: the data, the WAL, and each directory with certificates or keys. */
function volumesOf(start: MemberStart): { name: string; path: string; type: string }[] {
  const directories = new Map<string, string>([[start.dataDir, 'etcd-data']]);
  if (start.walDir !== undefined) directories.set(start.walDir, 'etcd-wal');
  const keyFiles = etcdFlags(start).flatMap(([name, value]) => {
    // For example, `jwt,pub-key=/a.pub,priv-key=/a.key`.
    if (name === 'auth-token') return [...value.matchAll(/-key=([^,]+)/g)].map(([, path]) => path!);
    return ETCD_SETTINGS.get(name)?.type.endsWith('path') === true ? [value] : [];
  });
  let certDirCount = 0;
  for (const file of keyFiles) {
    const directory = file.slice(0, Math.max(1, file.lastIndexOf('/')));
    if (!directories.has(directory)) {
      directories.set(directory, certDirCount++ === 0 ? 'etcd-certs' : `etcd-certs-${certDirCount}`);
    }
  }
  return [...directories].map(([path, name]) => ({
    name,
    path,
    // `Directory` keeps the pod from starting if the data directory is missing. Otherwise etcd would start a new, empty cluster. Only a
    // joining member (`existing`) is meant to start empty.
    type: start.state === 'existing' && path === start.dataDir ? 'DirectoryOrCreate' : 'Directory',
  }));
}

/**
 * Quotes a value for an environment file. Inside double quotes, both systemd and a shell that sources the file remove the backslash before
 * these four characters, and treat no other character as special. Source: EnvironmentFile= in systemd.exec(5).
 */
function quoted(value: string): string {
  return /^[A-Za-z0-9_./:,=@%+[\]-]*$/.test(value) ? value : `"${value.replaceAll(/["\\$`]/g, '\\$&')}"`;
}
