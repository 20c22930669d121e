import { mkdirSync, readFileSync } from 'node:fs';
import { createAuthority, type CertificateFiles } from '@etcd-ops/test-kit';
import { Keys, Repository, untilServing } from '../fixture/index.ts';
import { OWN_FOLDER } from './node-host.ts';
import { setUpSsh, SshHost } from './ssh-host.ts';

export type SshCluster = Awaited<ReturnType<typeof servingCluster>>;

const BUCKET = '/var/backups';

/**
 * Starts Debian's etcd with TLS on three hosts.
 * @param prepare Changes a host before its first boot, and returns further flags of its etcd.
 */
export async function startSshCluster(
  prepare: (host: SshHost) => string,
  given?: SshHost[],
): Promise<SshCluster & { initialCluster: string }> {
  const hosts = given ?? (await threeHosts());
  const subjectAltName = hosts.map(({ address }) => `IP:${address}`).join(',');
  const tls = createAuthority(OWN_FOLDER, `ca-${hosts[0]!.name}`).issue(`etcd-${hosts[0]!.name}`, { subjectAltName });
  const initialCluster = hosts.map(({ name, address }) => `${name}=https://${address}:2380`).join(',');
  const files = Object.entries({ TRUSTED_CA: tls.caFile, CERT: tls.certFile, KEY: tls.keyFile });
  for (const host of hosts) {
    host.install(['etcd']);
    for (const [name, path] of files) host.write(`/etc/etcd/${name}.pem`, readFileSync(path), 0o600);
    const lines = [
      `ETCD_INITIAL_CLUSTER=${initialCluster}`,
      ...['LISTEN', 'ADVERTISE'].map((name) => `ETCD_${name}_CLIENT_URLS=https://${host.address}:2379`),
      ...['LISTEN', 'INITIAL_ADVERTISE'].map((name) => `ETCD_${name}_PEER_URLS=https://${host.address}:2380`),
      ...['ETCD', 'ETCD_PEER'].flatMap((side) => files.map(([name]) => `${side}_${name}_FILE=/etc/etcd/${name}.pem`)),
      `DAEMON_ARGS="${prepare(host)}"`,
    ];
    host.write('/etc/default/etcd', `${lines.join('\n')}\n`);
    await host.boot();
  }
  const showLog = 'journalctl --identifier etcd --identifier systemd --lines 12';
  return { ...(await servingCluster(hosts, tls, showLog)), initialCluster };
}

/** Returns the hosts, which can all read the backups. */
export async function threeHosts(): Promise<SshHost[]> {
  await setUpSsh();
  mkdirSync(BUCKET);
  const hosts = [1, 2, 3].map((number) => new SshHost(number));
  for (const host of hosts) host.shared.add(BUCKET);
  return hosts;
}

/**
 * Waits for the members on these hosts.
 * @param showLog Prints on a host why its member may not serve.
 */
export async function servingCluster(hosts: SshHost[], tls: CertificateFiles, showLog: string) {
  const endpoints = hosts.map(({ address }) => `https://${address}:2379`);
  const serving = (): Promise<void> =>
    untilServing(endpoints, { tls }).catch(async (cause: unknown) => {
      const logs = await Promise.all(hosts.map((host) => host.run(showLog)));
      throw new Error(`The members do not serve:\n${logs.join('\n')}`, { cause });
    });
  await serving();
  return {
    hosts,
    endpoints,
    tls,
    serving,
    keys: endpoints.map((endpoint) => new Keys({ endpoint }, tls)),
    repository: new Repository(BUCKET),
    /** The flags with which backups connect to etcd. A recovery is not given them. */
    etcdFlags: [
      '--endpoints',
      endpoints.join(','),
      '--cacert',
      tls.caFile,
      '--cert',
      tls.certFile,
      '--key',
      tls.keyFile,
    ],
  };
}
