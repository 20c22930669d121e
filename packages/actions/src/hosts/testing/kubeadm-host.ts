import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { join } from 'node:path';
import { freePorts } from '@etcd-ops/test-kit';
import { peerUrlOf, type ModelEtcd } from '../../members/testing/model-etcd.ts';
import { makeThrowawayCertificate } from '../../verify/index.ts';
import type { HostShell } from '../host-shell.ts';
import { folderHost } from './folder-host.ts';

const PODS = {
  etcd: 'etcd',
  api: 'kube-apiserver',
  controller: 'kube-controller-manager',
  scheduler: 'kube-scheduler',
};
/** No system has such pids, so no signal can reach a process. */
const FIRST_PID = 9_000_000;

/** While a script waits, the kubelet ends the process of one pod whose manifest is gone. */
const SLEEP = `#!/bin/sh
for process in "\${0%/bin/sleep}"/proc/*; do
  if [ -L "$process/manifest" ] && [ ! -e "$process/manifest" ]; then rm -r "$process"; exit; fi
done
`;

export type KubeadmHost = Awaited<ReturnType<typeof startKubeadmHost>>;

/** A folder with the control plane of the member of that number. Its API server is ready at every second request. */
export async function startKubeadmHost(root: string, number = 1) {
  const shell = folderHost(root, `m${number}`);
  const [peerPort, clientPort, apiPort] = await freePorts(3);
  const dataDir = join(root, 'var/lib/etcd');
  const flags: Record<string, string[]> = {
    etcd: [
      `--name=m${number}`,
      '--data-dir=/data',
      '--wal-dir=/data/log',
      `--initial-advertise-peer-urls=${peerUrlOf(number)}`,
      `--listen-peer-urls=http://127.0.0.1:${peerPort}`,
      `--listen-client-urls=http://127.0.0.1:${clientPort}`,
    ],
    api: [`--secure-port=${apiPort}`],
  };
  const pods = Object.entries(PODS).map(([name, program], index) => {
    const command = [program, ...(flags[name] ?? [])];
    const containers = [{ command, volumeMounts: [{ name: 'data', mountPath: '/data' }] }];
    const spec = { containers, volumes: [{ name: 'data', hostPath: { path: dataDir } }] };
    const manifest = shell.write(`etc/kubernetes/manifests/${name}.yaml`, JSON.stringify({ spec }));
    return { name, program, command, manifest, process: `proc/${FIRST_PID + 1 + index}` };
  });
  shell.write(`proc/${FIRST_PID}/comm`, 'kubelet\n');
  // The API server of a tenant has another network, and runs on.
  shell.write(`proc/${FIRST_PID - 1}/comm`, 'kube-apiserver\n');
  shell.write('bin/sleep', SLEEP);
  shell.write('bin/sync', '#!/bin/sh\n');

  const enabled = (): string => pods.flatMap(({ name, manifest }) => (existsSync(manifest) ? name : [])).join(' ');
  const askedWith: string[] = [];
  const { certificate: cert, key } = makeThrowawayCertificate(Date.now(), 86_400_000);
  const api = createTlsServer({ cert, key }, (_, response) => {
    response.writeHead(askedWith.push(enabled()) % 2 === 0 ? 200 : 500).end();
  });
  await once(api.listen(apiPort, '127.0.0.1'), 'listening');
  const startedWith: string[] = [];
  let cluster: ModelEtcd | undefined;
  const peer = createServer((_, response) => {
    // No route is made for such a client URL, so clients stay with the model.
    const members = cluster!.members.map(({ id, name, host, isLearner }) => ({
      id: Number(id),
      name,
      isLearner,
      peerURLs: [peerUrlOf(host)],
      clientURLs: ['unix://model'],
    }));
    response.writeHead(200, { 'x-etcd-cluster-id': cluster!.clusterId.toString(16) }).end(JSON.stringify(members));
  });
  /** Before each script, the peer port follows the manifest of etcd. */
  const spawn: HostShell['spawn'] = (words) => {
    const manifest = existsSync(pods[0]!.manifest) ? readFileSync(pods[0]!.manifest, 'utf8') : undefined;
    const member = cluster?.members.find(({ host }) => host === number);
    if (member?.name === '' && manifest?.includes('--initial-cluster-state=existing')) cluster!.start(number);
    const runs = manifest !== undefined && member?.state === 'runs';
    if (runs && !peer.listening) {
      startedWith.push(manifest);
      peer.listen(peerPort, '127.0.0.1');
    }
    if (!runs && peer.listening) peer.close().closeAllConnections();
    return shell.spawn(words);
  };

  return {
    shell: { ...shell, spawn, [Symbol.asyncDispose]: async () => undefined },
    dataDir,
    manifest: pods[0]!.manifest,
    /** The pods that had a manifest at each request to the API server. */
    askedWith,
    /** The manifest of each start of etcd. */
    startedWith,
    walDir: join(dataDir, 'log'),
    /** Returns the pods that have a manifest or a process. */
    pods: (): string => {
      const isThere = ({ manifest, process }: (typeof pods)[number]) =>
        existsSync(manifest) || existsSync(join(root, process));
      return pods.flatMap((pod) => (isThere(pod) ? pod.name : [])).join(' ');
    },
    /** Gives each pod its process. Its etcd is a member of that cluster. */
    runPods(etcd: ModelEtcd): void {
      cluster = etcd;
      for (const { program, command, manifest, process } of pods) {
        shell.write(`${process}/comm`, `${program.slice(0, 15)}\n`);
        shell.write(`${process}/cmdline`, `${command.join('\0')}\0`);
        mkdirSync(join(root, process, 'ns'));
        symlinkSync('/proc/self/ns/net', join(root, process, 'ns/net'));
        symlinkSync(manifest, join(root, process, 'manifest'));
      }
    },
    async [Symbol.asyncDispose](): Promise<void> {
      peer.close().closeAllConnections();
      api.closeAllConnections();
      await api[Symbol.asyncDispose]();
    },
  };
}
