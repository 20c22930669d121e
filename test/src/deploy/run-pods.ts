import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  eventually,
  findBinary,
  oldestAndNewestNats,
  programMain,
  SERVICE_NODE_FLAGS,
  serviceEnvironment,
  spawnGuarded,
  toolsDirectory,
  type GuardedProcess,
} from '@etcd-ops/test-kit';
import type { TestKubernetes } from '../kubernetes/start-kubernetes.ts';

const WAIT = { timeoutMs: 180_000, intervalMs: 250 };
const TOKEN_PATH = '/var/run/secrets/kubernetes.io/serviceaccount';
/** The environment variables that deploy/Dockerfile sets. */
const OF_IMAGE = {
  ETCD_OPS_HTTP_PORT: '9100',
  ETCD_OPS_STATE_DIR: '/state',
  ETCD_OPS_SPOOL_DIR: '/spool',
  TMPDIR: '/tmp',
  UV_THREADPOOL_SIZE: '16',
  MALLOC_ARENA_MAX: '2',
  MALLOC_MMAP_THRESHOLD_: '131072',
  MALLOC_TRIM_THRESHOLD_: '131072',
};
/** Paths that are not writable in a container unless a volume is mounted there. */
const READ_ONLY = ['/state', '/spool', '/tmp'].map((path) => [path, `/dev/null${path}`] as const);

interface Probe {
  /** Absent if the probe runs a command, which needs a real node. */
  httpGet?: { path: string; port: number | string };
}
interface Variable {
  name: string;
  value?: string;
  valueFrom?: { fieldRef?: { fieldPath: string }; configMapKeyRef?: { name: string; key: string } };
}
interface Container {
  name: string;
  image: string;
  command?: string[];
  args?: string[];
  env?: Variable[];
  envFrom?: { configMapRef: { name: string } }[];
  ports?: { name: string; containerPort: number }[];
  volumeMounts?: { name: string; mountPath: string }[];
  resources?: { limits?: { memory?: string } };
  startupProbe?: Probe;
  readinessProbe?: Probe;
  livenessProbe?: Probe;
}
interface Volume {
  name: string;
  secret?: { secretName: string; optional?: boolean };
  emptyDir?: { sizeLimit?: string };
  configMap?: { name: string };
  persistentVolumeClaim?: { claimName: string };
}
export interface Pod {
  metadata: {
    name: string;
    namespace: string;
    uid: string;
    labels: Record<string, string>;
    deletionTimestamp?: string;
  };
  spec: {
    serviceAccountName: string;
    hostname?: string;
    subdomain?: string;
    initContainers?: Container[];
    containers: Container[];
    volumes?: Volume[];
  };
}
interface Service {
  metadata: { name: string };
  spec: { selector: Record<string, string> };
}

export interface RunningPod {
  address: string;
  containers: Map<string, GuardedProcess>;
  /** Waits until all probes of all containers pass. Fails with the log of a container that has ended. */
  untilReady(): Promise<void>;
  /** For the pod of a job: waits for exit code 0, and returns the output. */
  untilComplete(): Promise<string>;
  kill(): Promise<void>;
}

/**
 * Acts as a kubelet for the pods that the controllers have created. It runs their containers as processes, with the Secrets, ConfigMaps and
 * service account from the API server. Volumes are simulated by folders, and each pod's network by an address in 127.0.0.0/8 (Linux).
 * Service names and mount paths are replaced in arguments, environment variables and configuration files. Resource limits and network
 * policies are not applied.
 */
export class PodRunner implements AsyncDisposable {
  /** All containers so far, also those that have ended. */
  readonly started: { pod: Pod; container: Container; process: GuardedProcess }[] = [];
  readonly #kubernetes: TestKubernetes;
  readonly #directory: string;
  readonly #addresses = new Map<string, string>();
  /**
   * The names of StatefulSet pods. They are never removed, because an upgrade can replace a pod at any time, and names are resolved only
   * once.
   */
  readonly #podNames = new Map<string, string>();
  /** A loopback subnet that differs from those of other test processes, because the pods use their usual ports. */
  readonly #network = `127.${1 + ((process.pid >> 8) % 250)}.${process.pid % 256}`;

  constructor(kubernetes: TestKubernetes, directory: string) {
    this.#kubernetes = kubernetes;
    this.#directory = directory;
  }

  /** Waits until exactly `count` pods of a component exist. */
  async podsOf(namespace: string, component: string, count = 1): Promise<Pod[]> {
    let pods: Pod[] = [];
    await eventually(async () => {
      pods = (await this.#pods(namespace)).filter(
        (pod) => pod.metadata.labels['app.kubernetes.io/component'] === component,
      );
      return pods.length === count;
    }, WAIT);
    return pods;
  }

  /** Runs the init containers, and starts the others. */
  async run(pod: Pod): Promise<RunningPod> {
    const address = this.#addressOf(pod);
    const names = await this.#namesIn(pod.metadata.namespace);
    const folders = new Map<string, string>();
    for (const volume of pod.spec.volumes ?? []) folders.set(volume.name, this.folderOf(pod, volume));
    for (const volume of pod.spec.volumes ?? []) await this.#fill(pod, volume, folders.get(volume.name)!);
    const start = async (container: Container): Promise<GuardedProcess> => {
      const mounts = (container.volumeMounts ?? []).map(
        ({ name, mountPath }) => [mountPath, folders.get(name)!] as const,
      );
      return await this.#start(pod, container, { names, mounts: new Map([...READ_ONLY, ...mounts]) });
    };
    for (const container of pod.spec.initContainers ?? []) {
      await completion(await start(container));
      await adaptNatsFiles(folders, address);
    }
    const containers = new Map<string, GuardedProcess>();
    for (const container of pod.spec.containers) containers.set(container.name, await start(container));
    return {
      address,
      containers,
      async untilReady() {
        for (const container of pod.spec.containers) {
          await untilProbesPass(container, containers.get(container.name)!, address);
        }
      },
      untilComplete: async () => (await Promise.all([...containers.values()].map(completion))).join(''),
      kill: async () => void (await Promise.all([...containers.values()].map((one) => one.kill()))),
    };
  }

  /** The folder in which pods see a Secret. */
  secretFolder(namespace: string, name: string): string {
    return join(this.#directory, namespace, 'secrets', name);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.started.map((one) => one.process.kill()));
  }

  async #pods(namespace: string): Promise<Pod[]> {
    const { items } = await this.#kubernetes.call('GET', `/api/v1/namespaces/${namespace}/pods`);
    return (items as Pod[]).filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  }

  #addressOf({ metadata: { namespace, name } }: Pod): string {
    const key = `${namespace}/${name}`;
    if (!this.#addresses.has(key)) this.#addresses.set(key, `${this.#network}.${this.#addresses.size + 1}`);
    return this.#addresses.get(key)!;
  }

  /** Returns the DNS names of a namespace with their addresses. Pod names come first, because they end with Service names. */
  async #namesIn(namespace: string): Promise<Map<string, string>> {
    const pods = await this.#pods(namespace);
    for (const pod of pods) {
      const { hostname, subdomain } = pod.spec;
      // Members of etcd run elsewhere, and a restore must store their names as they are.
      if (subdomain !== undefined && pod.spec.containers[0]!.name !== 'etcd') {
        this.#podNames.set(`${hostname}.${subdomain}.${namespace}.svc`, this.#addressOf(pod));
      }
    }
    const names = new Map(this.#podNames);
    const { items } = await this.#kubernetes.call('GET', `/api/v1/namespaces/${namespace}/services`);
    for (const { metadata, spec } of items as Service[]) {
      const selected = pods.find((pod) =>
        Object.entries(spec.selector).every(([key, value]) => pod.metadata.labels[key] === value),
      );
      if (selected !== undefined) names.set(`${metadata.name}.${namespace}.svc`, this.#addressOf(selected));
    }
    return names;
  }

  folderOf({ metadata: { namespace, uid } }: Pod, { name, secret, persistentVolumeClaim: claim }: Volume): string {
    // The configuration of a cluster names the same path for all pods.
    if (secret !== undefined) return this.secretFolder(namespace, secret.secretName);
    return join(this.#directory, namespace, ...(claim === undefined ? [uid, name] : ['claims', claim.claimName]));
  }

  async #fill({ metadata: { namespace } }: Pod, { secret, configMap }: Volume, folder: string): Promise<void> {
    await mkdir(folder, { recursive: true });
    if (configMap !== undefined) {
      const shared = await this.#secretMounts(namespace);
      for (const [name, text] of await this.#data(namespace, `configmaps/${configMap.name}`)) {
        await writeFile(join(folder, name), withPaths(text, shared));
      }
    }
    if (secret === undefined) return;
    const data = await this.#data(namespace, `secrets/${secret.secretName}`).catch((error: unknown) => {
      if (secret.optional === true) return new Map<string, string>();
      throw error;
    });
    for (const [name, encoded] of data) {
      const [path, bytes] = [join(folder, name), Buffer.from(encoded, 'base64')];
      // Another pod may be reading it.
      if (!bytes.equals(await readFile(path).catch(() => Buffer.alloc(0)))) {
        await writeFile(path, bytes, { mode: 0o600 });
      }
    }
  }

  /** Where any pod of the namespace mounts a Secret. */
  async #secretMounts(namespace: string): Promise<Map<string, string>> {
    const mounts = new Map<string, string>();
    for (const { spec } of await this.#pods(namespace)) {
      for (const { name, mountPath } of spec.containers.flatMap(({ volumeMounts = [] }) => volumeMounts)) {
        const secret = spec.volumes?.find((volume) => volume.name === name)?.secret;
        if (secret !== undefined) mounts.set(mountPath, this.secretFolder(namespace, secret.secretName));
      }
    }
    return mounts;
  }

  async #data(namespace: string, path: string): Promise<Map<string, string>> {
    const { data = {} } = await this.#kubernetes.call('GET', `/api/v1/namespaces/${namespace}/${path}`);
    return new Map(Object.entries(data as Record<string, string>));
  }

  async #variablesOf({ metadata }: Pod, { env = [], envFrom = [] }: Container): Promise<Map<string, string>> {
    const variables = new Map(Object.entries(OF_IMAGE));
    const configMap = (name: string) => this.#data(metadata.namespace, `configmaps/${name}`);
    for (const { configMapRef } of envFrom) {
      for (const entry of await configMap(configMapRef.name)) variables.set(...entry);
    }
    const fields: Record<string, string> = { 'metadata.name': metadata.name, 'metadata.namespace': metadata.namespace };
    for (const { name, value = '', valueFrom: { fieldRef, configMapKeyRef: key } = {} } of env) {
      if (key !== undefined) variables.set(name, (await configMap(key.name)).get(key.key)!);
      else variables.set(name, fieldRef === undefined ? value : fields[fieldRef.fieldPath]!);
    }
    return variables;
  }

  async #start(
    pod: Pod,
    container: Container,
    { names, mounts }: { names: Map<string, string>; mounts: Map<string, string> },
  ): Promise<GuardedProcess> {
    const variables = await this.#variablesOf(pod, container);
    const here = (text: string): string => withNames(withPaths(text, mounts), names);
    const [program, ...args] = [...(container.command ?? ['etcd-ops']), ...(container.args ?? [])].map((arg) =>
      here(arg.replaceAll(/\$\((\w+)\)/g, (whole, name: string) => variables.get(name) ?? whole)),
    );
    const home = join(this.#directory, pod.metadata.namespace, pod.metadata.uid);
    await mkdir(home, { recursive: true });
    const env = {
      // The image keeps its etcd off PATH, but these processes would find that of the tests.
      ETCD_OPS_PROOF_ETCD: 'none',
      ...Object.fromEntries([...variables].map(([name, value]) => [name, here(value)])),
      ...(mounts.has(TOKEN_PATH)
        ? { KUBECONFIG: await this.#writeKubeconfig(pod, join(home, `kubeconfig-${container.name}`)) }
        : {}),
      ETCD_OPS_DISK_RESERVE_BYTES: process.env['ETCD_OPS_DISK_RESERVE_BYTES'],
      ETCD_OPS_TEST_TIMEOUT_FACTOR: process.env['ETCD_OPS_TEST_TIMEOUT_FACTOR'],
      ETCD_OPS_SYSTEM_ROOT: process.env['ETCD_OPS_SYSTEM_ROOT'],
      PATH: process.env['PATH'],
      HOME: home,
      ETCD_OPS_TOOLS_DIR: toolsDirectory(),
      // Without the cache, each container would compile the program again.
      NODE_COMPILE_CACHE: serviceEnvironment()['NODE_COMPILE_CACHE'],
      ETCD_OPS_HTTP_HOST: this.#addressOf(pod),
    };
    const started =
      program === 'nats-server'
        ? await spawnGuarded(findBinary('nats-server', oldestAndNewestNats().at(-1))!, args, { env })
        : await spawnGuarded(process.execPath, [...SERVICE_NODE_FLAGS, programMain(), ...args], { env });
    this.started.push({ pod, container, process: started });
    return started;
  }

  /** Writes a kubeconfig with a token of the pod's service account, so that the chart's RBAC permissions apply. */
  async #writeKubeconfig({ metadata, spec }: Pod, path: string): Promise<string> {
    const account = `/api/v1/namespaces/${metadata.namespace}/serviceaccounts/${spec.serviceAccountName}`;
    const { status } = await this.#kubernetes.call('POST', `${account}/token`, { spec: {} });
    const config = JSON.parse(await readFile(this.#kubernetes.kubeconfig, 'utf8')) as { users: { user: object }[] };
    config.users[0]!.user = { token: (status as { token: string }).token };
    await writeFile(path, JSON.stringify(config));
    return path;
  }
}

function withPaths(text: string, mounts: ReadonlyMap<string, string>): string {
  return text.replaceAll(/(?<=^|[=\s,])\/[\w./-]+/g, (path) => {
    const mount = [...mounts.keys()].find((one) => path === one || path.startsWith(`${one}/`));
    return mount === undefined ? path : mounts.get(mount)! + path.slice(mount.length);
  });
}

function withNames(text: string, names: ReadonlyMap<string, string>): string {
  return [...names].reduce((changed, [name, address]) => changed.replaceAll(name, address), text);
}

/** `nats-config` lets the server listen on all addresses, and names paths that only the next container has. */
async function adaptNatsFiles(folders: ReadonlyMap<string, string>, address: string): Promise<void> {
  const folder = folders.get('config');
  if (folder === undefined) return;
  for (const name of (await readdir(folder)).filter((file) => file.endsWith('.conf'))) {
    const path = join(folder, name);
    const text = (await readFile(path, 'utf8')).replaceAll('"0.0.0.0:', `"${address}:`);
    const stored = text.replace('"/data"', JSON.stringify(folders.get('data')));
    await writeFile(path, stored.replaceAll('"/tls/', `"${folders.get('tls')}/`));
  }
}

async function completion(container: GuardedProcess): Promise<string> {
  await eventually(() => !container.running, WAIT);
  const { code } = await container.exited;
  if (code !== 0) throw new Error(`exit code ${code}: ${container.log()}`);
  return container.log();
}

async function untilProbesPass(container: Container, running: GuardedProcess, address: string): Promise<void> {
  // For a NATS node that finds no node of another kind, the startup probe's command is this request.
  const isNatsNode = container.name === 'nats' && container.startupProbe?.httpGet === undefined;
  const startupProbe = isNatsNode ? { httpGet: { path: '/healthz', port: 'monitor' } } : container.startupProbe;
  for (const probe of [startupProbe, container.readinessProbe, container.livenessProbe]) {
    if (probe?.httpGet === undefined) continue;
    const { path, port } = probe.httpGet;
    const number = container.ports?.find(({ name }) => name === port)?.containerPort ?? port;
    await eventually(async () => {
      if (!running.running) return true;
      const answer = await fetch(`http://${address}:${number}${path}`);
      if (!answer.ok) {
        throw new Error(`${container.name} ${path}: ${await answer.text()}\n${running.log().slice(-2_000)}`);
      }
      return (await answer.text()) !== '';
    }, WAIT);
    if (!running.running) throw new Error(`${container.name} has ended: ${running.log()}`);
  }
}
