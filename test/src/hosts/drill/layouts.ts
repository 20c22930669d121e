import { readFileSync } from 'node:fs';
import { findBinary, type CertificateFiles } from '@etcd-ops/test-kit';
import type { SshHost } from '../../real-node/ssh-host.ts';

/** How an installer sets etcd up. */
export interface Layout {
  settingsIn: 'variables' | 'flags' | 'yaml';
  nameOf?: (host: SshHost, number: number) => string;
  user?: string;
  dataDir?: string;
  isStartedByShell?: boolean;
  hasPlainLoopback?: boolean;
  hasDnsNames?: boolean;
  hasUsers?: boolean;
  /** It runs Debian's etcd 3.4. */
  hasV2?: boolean;
}

const numbered = (_: SshHost, number: number): string => `etcd${number}`;

/** Simulated layouts of the etcd installers. The installers themselves are not run. */
export const LAYOUTS: Readonly<Record<string, Layout>> = {
  kubespray: { settingsIn: 'variables', nameOf: numbered },
  kubeasz: { settingsIn: 'flags', nameOf: ({ address }) => `etcd-${address}`, hasPlainLoopback: true },
  rpm: { settingsIn: 'variables', user: 'etcd', isStartedByShell: true },
  pigsty: { settingsIn: 'yaml', nameOf: numbered, user: 'etcd', dataDir: '/var/lib/etcd/data', hasUsers: true },
  etcdadm: { settingsIn: 'variables', hasDnsNames: true },
  v2: { settingsIn: 'flags', dataDir: '/data/etcd', hasV2: true },
};

const TLS = {
  'trusted-ca-file': '/etc/etcd/ca.pem',
  'cert-file': '/etc/etcd/cert.pem',
  'key-file': '/etc/etcd/key.pem',
};

/** Writes etcd, its unit and its certificates onto a host that is off. */
export function writeLayout(layout: Layout, host: SshHost, hosts: readonly SshHost[], tls: CertificateFiles): void {
  const nameOf = (one: SshHost): string => layout.nameOf?.(one, hosts.indexOf(one) + 1) ?? one.name;
  const urlOf = (one: SshHost, port: number): string =>
    `https://${layout.hasDnsNames ? one.name : one.address}:${port}`;
  const base = Object.entries({
    name: nameOf(host),
    'data-dir': layout.dataDir ?? '/var/lib/etcd',
    'initial-cluster': hosts.map((one) => `${nameOf(one)}=${urlOf(one, 2380)}`).join(','),
    'initial-advertise-peer-urls': urlOf(host, 2380),
    'advertise-client-urls': urlOf(host, 2379),
    'listen-peer-urls': `https://${host.address}:2380`,
    'listen-client-urls': `https://${host.address}:2379,${layout.hasPlainLoopback ? 'http' : 'https'}://127.0.0.1:2379`,
    'heartbeat-interval': '300',
    'election-timeout': '3000',
    ...(layout.hasV2 && { 'enable-v2': 'true' }),
  });
  const files = Object.entries(TLS);
  const all = [...base, ...files, ...files.map(([flag, path]) => [`peer-${flag}`, path] as const)];
  const program = layout.hasV2 ? '/usr/bin/etcd' : '/opt/bin/etcd';
  let start = `ExecStart=${program}${all.map(([flag, value]) => ` \\\n  --${flag}=${value}`).join('')}`;
  if (layout.settingsIn === 'variables') {
    const lines = all.map(([flag, value]) => `ETCD_${flag.toUpperCase().replaceAll('-', '_')}=${value}\n`);
    host.write('/etc/etcd.env', `${lines.join('')}ETCD_CLIENT_CERT_AUTH=true\n`);
    const command = layout.isStartedByShell ? `/bin/bash -c "GOMAXPROCS=$(nproc) ${program}"` : program;
    start = `EnvironmentFile=/etc/etcd.env\nExecStart=${command}`;
  } else if (layout.settingsIn === 'yaml') {
    const sections = ['client', 'peer'].map((side) => [`${side}-transport-security`, JSON.stringify(TLS)]);
    host.write('/etc/etcd/etcd.conf', [...base, ...sections].map(([key, value]) => `${key}: ${value}\n`).join(''));
    start = `ExecStart=${program} --config-file /etc/etcd/etcd.conf`;
  }
  host.write('/opt/bin/etcd', readFileSync(findBinary('etcd')!), 0o755);
  host.write(TLS['trusted-ca-file'], readFileSync(tls.caFile));
  host.write(TLS['cert-file'], readFileSync(tls.certFile));
  host.write(TLS['key-file'], readFileSync(tls.keyFile), 0o600);
  host.write(
    '/etc/systemd/system/etcd.service',
    `[Service]\nType=notify\nUser=${layout.user ?? 'root'}\nRestart=always\nRestartSec=10\n${start}\n`,
  );
}
