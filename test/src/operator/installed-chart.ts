import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { eventually, S3Server, tempDir, type GuardedProcess } from '@etcd-ops/test-kit';
import { clientsOf, DEPLOY, type Clients } from '../deploy/helm-release.ts';
import { PodRunner, type Pod, type RunningPod } from '../deploy/run-pods.ts';
import { startKubernetes, type TestKubernetes } from '../kubernetes/start-kubernetes.ts';

export const OWN_NAMESPACE = 'etcd-ops';
export const ACCOUNT = { accessKeyId: 'AKIDOFTHEPLATFORM', secretAccessKey: 'first/secret+of-the-platform' };
export const WAIT = { timeoutMs: 180_000, intervalMs: 200 };
const LEASE = `/apis/coordination.k8s.io/v1/namespaces/${OWN_NAMESPACE}/leases/etcd-ops-operator`;
/** Short periods, so that no test has to wait for a default period. */
export const QUICK = { ETCD_OPS_SECRETS_REFRESH_MS: '2000', ETCD_OPS_OPERATOR_STATUS_PERIOD_MS: '1000' };

export interface Status {
  conditions?: { type: string; status: string; reason: string; message: string; observedGeneration: number }[];
  phase?: string;
  step?: string;
  message?: string;
  plan?: { id: string; revision: number; changes: string[]; pauseFirst?: string[] };
  restorable?: { timeline: number; fromRevision: number; toRevision: number };
  result?: Record<string, unknown>;
  [field: string]: unknown;
}

export interface ChartOptions {
  /** False: all periods are those of the chart. */
  isQuick?: boolean;
  preset?: 'recommended';
  /** Additional environment variables for all containers. */
  settings?: Record<string, string>;
}

/** The chart, installed on a real API server with a bucket. Its pods run as processes, each with the token of its own account. */
export class InstalledChart implements AsyncDisposable {
  readonly #started = new AsyncDisposableStack();
  readonly #processes = new Map<string, GuardedProcess>();
  #settings: Record<string, string> = {};
  #files = 0;
  directory!: string;
  kubernetes!: TestKubernetes;
  clients!: Clients;
  s3!: S3Server;
  pods!: PodRunner;
  nats!: RunningPod;
  operator!: RunningPod;
  readonly services = new Map<string, RunningPod>();

  static async start(options: ChartOptions = {}): Promise<InstalledChart> {
    const chart = new InstalledChart();
    try {
      await chart.#start(options);
      return chart;
    } catch (error) {
      await chart[Symbol.asyncDispose]();
      throw error;
    }
  }

  async #start({ isQuick = true, preset, settings }: ChartOptions): Promise<void> {
    const all = { scheduler: 2, watcher: 3, uploader: 2, 'garbage-collector': 1, maintainer: 1, restorer: 1 };
    this.#settings = { ...(isQuick && QUICK), ...settings };
    this.directory = this.#started.use(tempDir()).path;
    this.kubernetes = this.#started.use(await startKubernetes());
    this.clients = clientsOf(this.kubernetes, this.directory);
    this.s3 = this.#started.use(await S3Server.start({ accounts: [ACCOUNT], buckets: ['backups', 'other'] }));
    this.pods = this.#started.use(new PodRunner(this.kubernetes, join(this.directory, 'pods')));
    const { region, endpoint } = this.s3;
    const store = {
      bucket: 'backups',
      region,
      endpoint,
      accessKeyID: ACCOUNT.accessKeyId,
      secretAccessKey: ACCOUNT.secretAccessKey,
    };
    await this.clients.kubectl('apply', '-f', join(DEPLOY, 'kubernetes', 'namespace.yaml'));
    await this.clients.install(OWN_NAMESPACE, {
      store,
      preset,
      allowUnencrypted: true,
      fleet: { nats: { replicas: 1 } },
      // The tests' etcd servers listen on loopback addresses.
      operator: { outsideEndpoints: true },
    });
    this.nats = await this.#run('nats', 1);
    await this.nats.untilReady();
    await (await this.#run('apply', 1)).untilComplete();
    for (const [name, count] of Object.entries(all)) this.services.set(name, await this.#run(name, count));
    this.operator = await this.startOperator(0);
    for (const pod of this.services.values()) await pod.untilReady();
  }

  /** Starts one of the operator's two pods. Jobs reach the first. */
  async startOperator(index: 0 | 1): Promise<RunningPod> {
    const pod = await this.#run('operator', 2, index);
    await pod.untilReady();
    return pod;
  }

  /** Kills the operator, and starts it again as if its Lease had run out. */
  async killOperator(meanwhile?: () => Promise<unknown>): Promise<void> {
    await this.operator.kill();
    await meanwhile?.();
    await this.kubernetes.call('DELETE', LEASE).catch(() => undefined);
    this.operator = await this.startOperator(0);
  }

  /** Starts the keeper, and then NATS anew with an empty volume. */
  async loseNats(): Promise<void> {
    await this.#run('keeper', 1);
    await this.nats.kill();
    const [pod] = await this.pods.podsOf(OWN_NAMESPACE, 'nats', 1);
    const volume = pod!.spec.volumes!.find(({ persistentVolumeClaim }) => persistentVolumeClaim !== undefined);
    await rm(this.pods.folderOf(pod!, volume!), { recursive: true });
    this.nats = await this.#run('nats', 1);
  }

  async #run(component: string, count: number, index = 0): Promise<RunningPod> {
    const pod: Pod = (await this.pods.podsOf(OWN_NAMESPACE, component, count))[index]!;
    for (const container of pod.spec.containers) {
      container.env = [
        ...(container.env ?? []),
        ...Object.entries(this.#settings).map(([name, value]) => ({ name, value })),
      ];
    }
    const running = await this.pods.run(pod);
    for (const process of running.containers.values()) this.#processes.set(`${component} ${process.pid}`, process);
    return running;
  }

  logs(): [string, string][] {
    return [...this.#processes].map(([name, process]) => [`log of ${name}`, process.log()]);
  }

  /** `kubectl apply`, as a user who may edit the namespace and nothing else. */
  async apply(namespace: string, ...objects: object[]): Promise<string> {
    const file = join(this.directory, `manifest-${this.#files++}.json`);
    await writeFile(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }));
    return await this.kubectl(namespace, 'apply', '-f', file);
  }

  async kubectl(namespace: string, ...args: string[]): Promise<string> {
    return await this.clients.kubectl(`--as=${namespace}-team`, `--namespace=${namespace}`, ...args);
  }

  async addTenant(namespace: string): Promise<void> {
    await this.kubernetes.call('POST', '/api/v1/namespaces', { metadata: { name: namespace } });
    await this.kubernetes.call('POST', `/apis/rbac.authorization.k8s.io/v1/namespaces/${namespace}/rolebindings`, {
      metadata: { name: 'team' },
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'edit' },
      subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: `${namespace}-team` }],
    });
    await eventually(
      () => this.may(`${namespace}-team`, { namespace, verb: 'create', group: 'etcd-ops.io', resource: 'etcdtasks' }),
      WAIT,
    );
  }

  async may(user: string, resourceAttributes: Record<string, string>): Promise<boolean> {
    const review = { spec: { user, resourceAttributes } };
    const { status } = await this.kubernetes.call('POST', '/apis/authorization.k8s.io/v1/subjectaccessreviews', review);
    return (status as { allowed: boolean }).allowed;
  }

  /** Waits for a status of `<namespace>/<plural>/<name>`. Fails with the last one. */
  async until(resource: string, isMet: (status: Status) => boolean): Promise<Status> {
    let status: Status = {};
    await eventually(async () => {
      status = ((await this.kubernetes.call('GET', pathOf(resource)))['status'] ?? {}) as Status;
      // A task that has ended changes no more.
      return isMet(status) || status.phase === 'Failed' || status.phase === 'Succeeded';
    }, WAIT).catch(() => undefined);
    if (!isMet(status)) throw new Error(`${resource} has the status ${JSON.stringify(status, undefined, 2)}`);
    return status;
  }

  /** Waits for the reason of the condition Ready. */
  async untilReady(resource: string, reason = 'Current'): Promise<Status> {
    return await this.until(resource, ({ conditions = [] }) =>
      conditions.some((one) => one.type === 'Ready' && one.reason === reason),
    );
  }

  async untilPhase(resource: string, phase: string): Promise<Status> {
    return await this.until(resource, (status) => status.phase === phase);
  }

  /** Waits for a plan other than `before`, and approves it. */
  async approve(resource: string, before?: string): Promise<Status> {
    const status = await this.until(resource, ({ phase, plan }) => phase === 'AwaitingApproval' && plan?.id !== before);
    const [namespace = '', , name = ''] = resource.split('/');
    await this.kubectl(
      namespace,
      'annotate',
      '--overwrite',
      'etcdtask',
      name,
      `etcd-ops.io/approve=${status.plan!.id}`,
    );
    return status;
  }

  /** Makes it look as if the operator had been killed before it could record what it did. Without changes, the status is lost. */
  async rewind(resource: string, changes: Status | undefined): Promise<void> {
    // The last write of a killed operator may still arrive.
    await eventually(async () => {
      const task = await this.kubernetes.call('GET', pathOf(resource));
      await this.kubernetes.call('PUT', `${pathOf(resource)}/status`, {
        ...task,
        status: changes && { ...(task['status'] as Status), ...changes },
      });
    }, WAIT);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#started.disposeAsync();
  }
}

export function pathOf(resource: string): string {
  return `/apis/etcd-ops.io/v1alpha1/namespaces/${resource}`;
}

export function manifest(kind: 'EtcdStore' | 'EtcdBackup' | 'EtcdTask', name: string, spec: object): object {
  return { apiVersion: 'etcd-ops.io/v1alpha1', kind, metadata: { name }, spec };
}

export function secret(name: string, values: Record<string, string | Buffer>): object {
  const data = Object.entries(values).map(([key, value]) => [key, Buffer.from(value).toString('base64')]);
  return { apiVersion: 'v1', kind: 'Secret', metadata: { name }, data: Object.fromEntries(data) };
}
