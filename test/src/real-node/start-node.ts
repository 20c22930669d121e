import { mkdirSync, symlinkSync } from 'node:fs';
import { request, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { shellWord } from '@etcd-ops/core/remedy';
import { eventually, programMain } from '@etcd-ops/test-kit';
import { enforcePolicies } from './enforce-policies.ts';
import { joinNodeHost, NODE_ADDRESS, NODE_NAME, OWN_FOLDER, startNodeHost, type NodeHost } from './node-host.ts';
import { loadKubernetesImages, loadProductImage } from './node-images.ts';
import { findFetched } from './node-programs.ts';
import { clusterObjects, nodeSettings, POD_NETWORK_SETTINGS, VOLUME_FOLDERS } from './node-settings.ts';

/** An S3 server beside the cluster, which outlives its control plane. `keys` has the files `accessKeyID` and `secretAccessKey`. */
export const STORE = {
  endpoint: `http://${NODE_ADDRESS}:9000`,
  bucket: 'etcd-backups',
  region: 'eu-central-1',
  keys: `${OWN_FOLDER}/keys`,
};
/** The timeout of a test on a node, including the wait for another node. Its only purpose is to end a hung test. */
export const NODE_TIMEOUT_MS = 3 * 3_600_000;

export const API_SOCKET = `${OWN_FOLDER}/api.sock`;
const REQUEST_TIMEOUT_MS = 30_000;
const CLIENTS = ['kubeadm', 'kubelet', 'kube-proxy', 'kubectl', 'helm', 'crictl', 'minio', 'mc'];

/** It restarts the kubelet with the flags of kubeadm's unit for systemd, which also starts it before its configuration exists. */
const KUBELET_SERVICE = `until [ -f /var/lib/kubelet/config.yaml ]; do sleep 1; done
while :; do
  . /var/lib/kubelet/kubeadm-flags.env
  kubelet --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf \\
    --config=/var/lib/kubelet/config.yaml $KUBELET_KUBEADM_ARGS >>/var/log/kubelet.log 2>&1 &
  echo $! >/run/kubelet.pid
  wait $! || sleep 1
done`;
/** The node has no systemd. This is what kubeadm and the runbooks ask of it. */
const SYSTEMCTL = `#!/bin/sh
[ "$*" != 'restart kubelet' ] || kill "$(cat /run/kubelet.pid)" 2>/dev/null || :
`;

export interface RealNode extends NodeHost {
  /** Reads a path of the API server without starting a process, so it suits a poll. */
  get: <Answer>(path: string) => Promise<Answer>;
  apply: (...objects: object[]) => Promise<void>;
  /** Returns the pods, the recent warnings and the end of the kubelet's log, for the report of a failure. */
  describe: () => Promise<string>;
}

/**
 * Starts a Kubernetes of one node with the real kubeadm, kubelet and containerd. It has DNS, Services, local volumes, enforced network
 * policies, the product's image and `STORE`. Ask `missingRealNode` first.
 */
export async function startRealNode(): Promise<RealNode> {
  await using started = new AsyncDisposableStack();
  const host = started.use(await startNodeHost());
  const { get, apply, describe } = withApi(host);

  install(host);
  await startStore(host);
  const containerd = await host.serve(`containerd --config ${OWN_FOLDER}/containerd.toml`);
  await eventually(() => containerd.log().includes('containerd successfully booted'));
  await loadKubernetesImages(host);
  await host.serve(KUBELET_SERVICE);
  try {
    await Promise.all([host.shell(`kubeadm init --config ${OWN_FOLDER}/kubeadm.yaml`), loadProductImage(host)]);
    await host.serve(`kube-proxy --config ${OWN_FOLDER}/kube-proxy.yaml`);
    await host.serve(`kubectl proxy --unix-socket ${API_SOCKET}`);
    await apply(...clusterObjects());
    await eventually(async () => void (await get('/version')));
    started.use(enforcePolicies(host, get));
    // The node is not ready without this file, so CoreDNS starts only now, with the configuration from above.
    host.write(`${OWN_FOLDER}/cni/pods.conflist`, JSON.stringify(POD_NETWORK_SETTINGS));
    await host.shell(`kubectl wait node/${NODE_NAME} --for=condition=Ready --timeout=10m
      kubectl -n kube-system rollout status deployment/coredns --timeout=10m`);
  } catch (cause) {
    throw new Error(`The node did not start: ${String(cause)}\n${await describe()}`, { cause });
  }
  const running = started.move();
  return { ...host, get, apply, describe, [Symbol.asyncDispose]: () => running.disposeAsync() };
}

/** Returns the node of `bin/real-node up`, and leaves it running. */
export function joinRealNode(): RealNode {
  return withApi(joinNodeHost());
}

function withApi(host: NodeHost): RealNode {
  const get = <Answer>(path: string): Promise<Answer> => getJson(host.outside(API_SOCKET), path);
  const apply = async (...items: object[]): Promise<void> => {
    const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
    await host.shell('kubectl apply --server-side --force-conflicts -f -', { input });
  };
  const describe = (): Promise<string> =>
    host.shell(`set +e; exec 2>&1
      kubectl --request-timeout=20s get pods --all-namespaces -o wide
      kubectl --request-timeout=20s events --all-namespaces --types=Warning | tail -n 30
      tail -n 20 /var/log/kubelet.log; true`);
  return { ...host, get, apply, describe };
}

function install(host: NodeHost): void {
  for (const [name, content] of Object.entries(nodeSettings())) host.write(`${OWN_FOLDER}/${name}`, content);
  host.write(`${OWN_FOLDER}/bin/systemctl`, SYSTEMCTL, 0o755);
  host.write(
    `${OWN_FOLDER}/bin/etcd-ops`,
    `#!/bin/sh\nexec ${shellWord(process.execPath)} ${shellWord(programMain())} "$@"\n`,
    0o755,
  );
  for (const name of CLIENTS) {
    const program = findFetched(name);
    if (program !== undefined) symlinkSync(program, host.outside(`${OWN_FOLDER}/bin/${name}`));
  }
  for (const folder of [...VOLUME_FOLDERS, `${OWN_FOLDER}/cni`]) mkdirSync(host.outside(folder), { recursive: true });
}

async function startStore(host: NodeHost): Promise<void> {
  host.write(`${STORE.keys}/accessKeyID`, 'administrator');
  host.write(`${STORE.keys}/secretAccessKey`, 'a-secret-of-this-node-alone');
  // MinIO takes each folder of its drive for a bucket.
  mkdirSync(host.outside(`/var/minio/${STORE.bucket}`), { recursive: true });
  await host.serve(`export MINIO_UPDATE=off MINIO_BROWSER=off
    export MINIO_ROOT_USER=$(cat ${STORE.keys}/accessKeyID) MINIO_ROOT_PASSWORD=$(cat ${STORE.keys}/secretAccessKey)
    minio server --quiet --address ${new URL(STORE.endpoint).host} /var/minio`);
}

async function getJson<Answer>(socketPath: string, path: string): Promise<Answer> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request({ socketPath, path, signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) }, resolve)
      .on('error', reject)
      .end();
  });
  const body = await text(response);
  if (response.statusCode !== 200) throw new Error(`GET ${path}: ${response.statusCode} ${body}`);
  return JSON.parse(body) as Answer;
}
