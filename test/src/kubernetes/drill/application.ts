import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { PAUSE_IMAGE } from '../../real-node/node-images.ts';

export const PROVISIONER = 'disk.drill.example';
export const CLAIM_NAME = 'data-db-0';
/** The database ignores SIGTERM, so its claim outlives an accident by this time. */
const DATABASE_GRACE_SECONDS = 40;

/** The files of an application with its own namespace: a Helm chart, and a folder for `kubectl apply` with what the chart relies on. */
export class Application {
  readonly name: string;
  readonly chart: string;
  readonly folder: string;
  readonly #root: string;

  constructor(name: string, root: string) {
    this.name = name;
    this.#root = root;
    this.chart = join(root, 'chart');
    this.folder = join(root, 'base');
  }

  /** Writes the folder. Each `mode` changes a field of a cluster-wide object and of one in the namespace. */
  async writeFolder(mode: string): Promise<void> {
    const { name } = this;
    const rbac = 'rbac.authorization.k8s.io';
    const [wide, inside] = [{ name, labels: { mode } }, (own: string) => ({ name: own, namespace: name })];
    const items = [
      { apiVersion: 'v1', kind: 'Namespace', metadata: wide },
      { apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', metadata: wide, value: 1_000 },
      { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata: wide, provisioner: PROVISIONER },
      {
        apiVersion: `${rbac}/v1`,
        kind: 'ClusterRole',
        metadata: wide,
        rules: [{ apiGroups: [''], resources: ['nodes'], verbs: ['list'] }],
      },
      {
        apiVersion: `${rbac}/v1`,
        kind: 'ClusterRoleBinding',
        metadata: wide,
        roleRef: { apiGroup: rbac, kind: 'ClusterRole', name },
        subjects: [{ kind: 'ServiceAccount', ...inside('app') }],
      },
      { apiVersion: 'v1', kind: 'ServiceAccount', metadata: inside('app') },
      { apiVersion: 'v1', kind: 'ConfigMap', metadata: inside('worker'), data: { mode } },
      this.#workload('Deployment', 'worker', { envFrom: [{ configMapRef: { name: 'worker' } }] }),
    ];
    await write(join(this.folder, 'all.json'), { apiVersion: 'v1', kind: 'List', items });
  }

  /** Writes the chart. Its hook runs before each upgrade. Without the database, Kubernetes deletes its claim. */
  async writeChart(mode: string, { hasDatabase = true } = {}): Promise<void> {
    const database = this.#workload('StatefulSet', 'db', { volumeMounts: [{ name: 'data', mountPath: '/data' }] });
    const claim = { storageClassName: this.name, accessModes: ['ReadWriteOnce'] };
    Object.assign(database.spec.template.spec, { terminationGracePeriodSeconds: DATABASE_GRACE_SECONDS });
    Object.assign(database.spec, {
      persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' },
      volumeClaimTemplates: [
        { metadata: { name: 'data' }, spec: { ...claim, resources: { requests: { storage: '1Gi' } } } },
      ],
    });
    const hook = this.#job('migrate', { seconds: 1, mode });
    Object.assign(hook.metadata, { annotations: { 'helm.sh/hook': 'pre-install,pre-upgrade' } });
    const service = { type: 'NodePort', selector: { app: 'web' }, ports: [{ port: 80 }] };
    const objects = [
      hook,
      { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'web' }, stringData: { mode } },
      { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec: service },
      this.#workload('Deployment', 'web', { envFrom: [{ secretRef: { name: 'web' } }], env: environmentOf(mode) }),
      ...(hasDatabase ? [database] : []),
    ];
    await write(join(this.chart, 'Chart.yaml'), { apiVersion: 'v2', name: 'shop', version: '1.0.0' });
    await write(join(this.chart, 'templates', 'all.yaml'), ...objects);
  }

  /** Returns the file of a Job that runs for some seconds, and is then removed by its time to live. */
  async writeCharge(): Promise<string> {
    const job = this.#job('charge', { seconds: 5, mode: 'once' });
    Object.assign(job.spec, { ttlSecondsAfterFinished: 0 });
    await write(join(this.#root, 'charge.json'), job);
    return join(this.#root, 'charge.json');
  }

  #workload(kind: string, app: string, container: object) {
    const template = { metadata: { labels: { app } }, spec: this.#pod(container) };
    const metadata = { name: app, namespace: this.name };
    return { apiVersion: 'apps/v1', kind, metadata, spec: { selector: { matchLabels: { app } }, template } };
  }

  #job(name: string, { seconds, mode }: { seconds: number; mode: string }) {
    const pod = this.#pod({ command: ['sleep', String(seconds)], env: environmentOf(mode) });
    const spec = { template: { spec: { ...pod, restartPolicy: 'Never' } } };
    return { apiVersion: 'batch/v1', kind: 'Job', metadata: { name, namespace: this.name }, spec };
  }

  /** Admission refuses a pod whose PriorityClass or service account is missing. */
  #pod(container: object) {
    return {
      priorityClassName: this.name,
      serviceAccountName: 'app',
      terminationGracePeriodSeconds: 1,
      containers: [{ name: 'main', image: PAUSE_IMAGE, ...container }],
    };
  }
}

function environmentOf(mode: string): object[] {
  return [{ name: 'MODE', value: mode }];
}

/** JSON is YAML. With indentation it has no double braces, which Helm would take for a template. */
async function write(file: string, ...documents: object[]): Promise<void> {
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, documents.map((one) => JSON.stringify(one, undefined, 1)).join('\n---\n'));
}
