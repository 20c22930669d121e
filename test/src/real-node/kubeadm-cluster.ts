import { writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { dirname } from 'node:path';
import { text } from 'node:stream/consumers';
import { bootBlankHost, CONTROL_PLANE_ENDPOINT, saveControlPlaneImages } from './kubeadm-host.ts';
import { OWN_FOLDER } from './node-host.ts';
import { controlPlaneEtcdVersion } from './node-images.ts';
import { kubernetesVersion } from './node-programs.ts';
import { KUBELET_SETTINGS } from './node-settings.ts';
import { servingCluster, threeHosts, type SshCluster } from './ssh-cluster.ts';
import type { SshHost } from './ssh-host.ts';

export interface KubeadmCluster extends SshCluster {
  /** Calls the API server of one host as an administrator, without starting a process. */
  api: <Answer>(host: SshHost, method: string, path: string, body?: object) => Promise<Answer>;
}

interface KubeadmOptions {
  hosts?: SshHost[];
  /** The encryption configuration of the API servers. */
  encryption?: { path: string; text: string };
}

const PKI = '/etc/kubernetes/pki';
const REQUEST_TIMEOUT_MS = 30_000;

/** Starts a control plane with stacked etcd on three hosts, with `kubeadm init` and `kubeadm join`. It has no DNS and no Services. */
export async function startKubeadmCluster({ hosts: given, encryption }: KubeadmOptions = {}): Promise<KubeadmCluster> {
  if (kubernetesVersion() === undefined) throw new Error('There is no kubeadm. It is fetched with micromamba.');
  const hosts = given ?? (await threeHosts());
  const first = hosts[0]!;
  await saveControlPlaneImages();
  await Promise.all(hosts.map((host) => bootBlankHost(host, hosts)));
  if (encryption !== undefined) {
    const write = `umask 077; mkdir -p ${dirname(encryption.path)}; echo '${encryption.text}' >${encryption.path}`;
    await Promise.all(hosts.map((host) => host.run(write)));
  }
  const settings = kubeadmSettings(encryption?.path).map((document) => JSON.stringify(document));
  const printed = await first.run(`printf '%s\\n---\\n' '${settings.join("' '")}' >/etc/kubeadm.yaml
    kubeadm init --config /etc/kubeadm.yaml --upload-certs`);
  const join = /kubeadm join [^]*?--certificate-key \w+/.exec(printed)![0];
  for (const host of hosts.slice(1)) await host.run(join);

  const read = (name: string): Promise<string> => first.run(`cat ${PKI}/${name}`);
  const copy = async (name: string): Promise<string> => {
    writeFileSync(`${OWN_FOLDER}/${name}`, await read(`etcd/${name}`));
    return `${OWN_FOLDER}/${name}`;
  };
  const tls = {
    caFile: await copy('ca.crt'),
    certFile: await copy('healthcheck-client.crt'),
    keyFile: await copy('healthcheck-client.key'),
  };
  const admin = {
    ca: await read('ca.crt'),
    cert: await read('apiserver-kubelet-client.crt'),
    key: await read('apiserver-kubelet-client.key'),
  };
  return {
    ...(await servingCluster(hosts, tls, 'tail -n 12 /var/log/pods/*/etcd/*.log || :')),
    async api<Answer>({ name, address }: SshHost, method: string, path: string, body?: object): Promise<Answer> {
      const options = { ...admin, method, agent: false, signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) };
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        request(`https://${address}:6443${path}`, options, resolve).on('error', reject).end(JSON.stringify(body));
      });
      const answer = await text(response);
      if (response.statusCode! >= 300) throw new Error(`${name}: ${method} ${path}: ${response.statusCode} ${answer}`);
      return JSON.parse(answer) as Answer;
    },
  };
}

/** All hosts share a few processors and one disk, so elections and leases are slower than by default. */
function kubeadmSettings(encryptionFile: string | undefined): object[] {
  const flags = (values: Record<string, string>) => Object.entries(values).map(([name, value]) => ({ name, value }));
  const lease = flags({
    'leader-elect-lease-duration': '30s',
    'leader-elect-renew-deadline': '25s',
    'leader-elect-retry-period': '5s',
  });
  return [
    {
      apiVersion: 'kubeadm.k8s.io/v1beta4',
      kind: 'ClusterConfiguration',
      kubernetesVersion: `v${kubernetesVersion()}`,
      controlPlaneEndpoint: CONTROL_PLANE_ENDPOINT,
      dns: { disabled: true },
      proxy: { disabled: true },
      etcd: {
        local: {
          imageTag: `${controlPlaneEtcdVersion()}-0`,
          extraArgs: flags({ 'heartbeat-interval': '300', 'election-timeout': '3000' }),
        },
      },
      apiServer: encryptionFile && {
        extraArgs: flags({
          'encryption-provider-config': encryptionFile,
          'encryption-provider-config-automatic-reload': 'true',
        }),
        extraVolumes: [{ name: 'encryption', hostPath: dirname(encryptionFile), mountPath: dirname(encryptionFile) }],
      },
      controllerManager: { extraArgs: lease },
      scheduler: { extraArgs: lease },
    },
    KUBELET_SETTINGS,
  ];
}
