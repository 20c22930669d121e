import { execFile } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import {
  eventually,
  findBinary,
  freePorts,
  spawnGuarded,
  type CertificateFiles,
  type GuardedProcess,
} from '@etcd-ops/test-kit';
import type { Pod } from '../deploy/run-pods.ts';
import { untilServing } from '../fixture/index.ts';
import { WAIT, type InstalledChart } from './installed-chart.ts';

export const MEMBER_HOSTS = ['127.0.0.10', '127.0.0.11', '127.0.0.12'];
/** A finalizer that simulates the kubelet, which keeps a pod until its containers have exited. */
const RUNNING = 'test.etcd-ops.io/running';
const MOUNT = '/var/run/etcd';

/** Does the work of a node for the StatefulSet `etcd` of a namespace and for the Jobs that restore it, each step when a test says so. */
export class EtcdNode implements AsyncDisposable {
  readonly #chart: InstalledChart;
  readonly #namespace: string;
  readonly #tls: CertificateFiles;
  readonly #ports: number[];
  readonly #members = new Map<string, GuardedProcess>();

  /** The password of root, once authentication is enabled. */
  password: string | undefined;

  private constructor(chart: InstalledChart, namespace: string, tls: CertificateFiles, ports: number[]) {
    this.#chart = chart;
    this.#namespace = namespace;
    this.#tls = tls;
    this.#ports = ports;
  }

  static async create(chart: InstalledChart, namespace: string, tls: CertificateFiles): Promise<EtcdNode> {
    return new EtcdNode(chart, namespace, tls, await freePorts(2));
  }

  get endpoints(): string[] {
    return MEMBER_HOSTS.map((host) => `https://${host}:${this.#ports[0]}`);
  }

  /** Three members that demand client certificates. The data directory is the root of the volume. The token decides the cluster id. */
  statefulSet(podManagementPolicy: 'Parallel' | 'OrderedReady', token = 'shop'): object {
    const [client, peer] = [
      `https://127.0.0.1$(INDEX):${this.#ports[0]}`,
      `http://127.0.0.1$(INDEX):${this.#ports[1]}`,
    ];
    const { caFile, certFile, keyFile } = this.#tls;
    const etcd = {
      name: 'etcd',
      image: 'etcd',
      args: [
        ...[
          '--name=$(POD)',
          `--data-dir=${MOUNT}`,
          `--initial-cluster-token=${token}`,
          '--unsafe-no-fsync',
          '--bcrypt-cost=4',
        ],
        `--initial-cluster=${MEMBER_HOSTS.map((host, index) => `etcd-${index}=http://${host}:${this.#ports[1]}`).join(',')}`,
        ...[`--listen-client-urls=${client}`, `--advertise-client-urls=${client}`],
        ...[`--listen-peer-urls=${peer}`, `--initial-advertise-peer-urls=${peer}`],
        ...[`--trusted-ca-file=${caFile}`, `--cert-file=${certFile}`, `--key-file=${keyFile}`, '--client-cert-auth'],
      ],
      env: [
        { name: 'POD', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
        { name: 'INDEX', valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } } },
      ],
      volumeMounts: [{ name: 'data', mountPath: MOUNT }],
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    };
    const securityContext = { runAsNonRoot: true, runAsUser: 1001, seccompProfile: { type: 'RuntimeDefault' } };
    const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    return {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata: { name: 'etcd', labels: { 'argocd.argoproj.io/instance': 'shop' } },
      spec: {
        replicas: MEMBER_HOSTS.length,
        podManagementPolicy,
        selector: { matchLabels: { app: 'etcd' } },
        template: {
          metadata: { labels: { app: 'etcd' }, finalizers: [RUNNING] },
          spec: { securityContext, containers: [etcd] },
        },
        volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
      },
    };
  }

  dataDirOf(pod: string): string {
    return join(this.#chart.directory, 'pods', this.#namespace, 'claims', `data-${pod}`);
  }

  /** Runs the pods of the StatefulSet once it has created them. */
  async startMembers(): Promise<void> {
    for (const { metadata, spec } of await this.#await(
      'app=etcd',
      (pod) => pod.metadata.deletionTimestamp === undefined,
    )) {
      const { name } = metadata;
      await mkdir(this.dataDirOf(name), { recursive: true, mode: 0o700 });
      const args = spec.containers[0]!.args!.map((arg) =>
        arg.replace('$(POD)', name).replace('$(INDEX)', name.at(-1)!).replace(MOUNT, this.dataDirOf(name)),
      );
      this.#members.set(name, await spawnGuarded(findBinary('etcd', '3.5')!, args));
    }
    const auth = this.password === undefined ? {} : { auth: { username: 'root', password: this.password } };
    await untilServing(this.endpoints, { tls: this.#tls, ...auth });
  }

  /** Gives the pods the addresses of their members. */
  async reportAddresses(): Promise<void> {
    for (const [index, podIP] of MEMBER_HOSTS.entries()) {
      await this.#change(`etcd-${index}`, '/status', (pod) => ({ ...pod, status: { ...pod.status, podIP } }));
    }
  }

  /** Does all that an approved restore needs. */
  async passRestore(): Promise<void> {
    await this.passProbe();
    await this.stopMembers();
    for (const step of ['fill', 'swap'] as const) {
      await Promise.all((await this.jobPods(step)).map((pod) => this.complete(pod)));
    }
    await this.startMembers();
    await this.reportAddresses();
  }

  /** Ends the pods once they are deleted. */
  async stopMembers(): Promise<void> {
    const pods = await this.#await('app=etcd', (pod) => pod.metadata.deletionTimestamp !== undefined);
    await this[Symbol.asyncDispose]();
    for (const { metadata } of pods) {
      await this.#change(metadata.name, '', (pod) => ({ ...pod, metadata: { ...pod.metadata, finalizers: [] } }));
    }
  }

  /** Returns the pods of the Jobs of a step, when each member has one. */
  async jobPods(step: 'probe' | 'fill' | 'swap' | 'discard'): Promise<Pod[]> {
    return await this.#await(
      'etcd-ops.io/task',
      ({ metadata, spec }) => spec.containers[0]!.name === step && !metadata.deletionTimestamp,
    );
  }

  /** Lets the Jobs that a restore tries first succeed. */
  async passProbe(): Promise<void> {
    await Promise.all((await this.jobPods('probe')).map((pod) => this.complete(pod)));
  }

  /** Runs the pod of a Job, and reports its success. */
  async complete(pod: Pod): Promise<void> {
    await (await this.#chart.pods.run(pod)).untilComplete();
    await this.#change(pod.metadata.name, '/status', (now) => ({
      ...now,
      status: { ...now.status, phase: 'Succeeded' },
    }));
  }

  async etcdctl(...args: string[]): Promise<string> {
    return (await this.#etcdctl(args)).stdout;
  }

  async changePassword(password: string): Promise<void> {
    const running = this.#etcdctl(['user', 'passwd', 'root', '--interactive=false']);
    running.child.stdin?.end(`${password}\n`);
    await running;
    this.password = password;
  }

  #etcdctl(args: readonly string[]) {
    const { caFile, certFile, keyFile } = this.#tls;
    const flags = [
      `--endpoints=${this.endpoints.join(',')}`,
      `--cacert=${caFile}`,
      `--cert=${certFile}`,
      `--key=${keyFile}`,
    ];
    if (this.password !== undefined) flags.push(`--user=root:${this.password}`);
    const etcdctl = join(dirname(findBinary('etcd', '3.5')!), 'etcdctl');
    return promisify(execFile)(etcdctl, [...flags, '--command-timeout=60s', '--dial-timeout=60s', ...args], {
      env: {},
    });
  }

  /** Returns the revision of the write. */
  async put(key: string, value: string): Promise<number> {
    return (JSON.parse(await this.etcdctl('put', key, value, '-wjson')) as { header: { revision: number } }).header
      .revision;
  }

  async get(key: string): Promise<string> {
    return (await this.etcdctl('get', key, '--print-value-only')).trim();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#members.values()].map((member) => member.kill()));
  }

  async #await(selector: string, isWanted: (pod: Pod) => boolean): Promise<Pod[]> {
    const path = `/api/v1/namespaces/${this.#namespace}/pods?labelSelector=${encodeURIComponent(selector)}`;
    let pods: Pod[] = [];
    await eventually(async () => {
      pods = ((await this.#chart.kubernetes.call('GET', path))['items'] as Pod[]).filter(isWanted);
      return pods.length === MEMBER_HOSTS.length;
    }, WAIT);
    return pods;
  }

  /** Controllers write the same pod, so a conflict is no failure. */
  async #change(
    name: string,
    part: string,
    change: (pod: { metadata: object; status?: object }) => object,
  ): Promise<void> {
    const path = `/api/v1/namespaces/${this.#namespace}/pods/${name}`;
    const { call } = this.#chart.kubernetes;
    await eventually(async () => await call('PUT', path + part, change(await call('GET', path))), WAIT);
  }
}
