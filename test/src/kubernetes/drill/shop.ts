import type { Random } from '@etcd-ops/core';
import { eventually } from '@etcd-ops/test-kit';
import type { KubernetesObject, TestKubernetes } from '../start-kubernetes.ts';
import { PATIENCE } from './cluster-state.ts';

export const FINALIZER = 'drill.example/hold';
export const DEFINITIONS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';

interface Kind {
  apiVersion: string;
  kind: string;
  plural: string;
}

const kindOf = (apiVersion: string, kind: string, plural = `${kind.toLowerCase()}s`): Kind => ({
  apiVersion,
  kind,
  plural,
});
export const WIDGET = kindOf('drill.example/v1', 'Widget');
/** The second has the name of a built-in kind that is never restored. */
export const CUSTOM_KINDS = [WIDGET, kindOf('drill.example/v1', 'Address', 'ipaddresses')] as const;
export const CONFIG_MAP = kindOf('v1', 'ConfigMap');
export const SECRET = kindOf('v1', 'Secret');
export const DEPLOYMENT = kindOf('apps/v1', 'Deployment');

export function definitionOf({ apiVersion, kind, plural }: Kind): KubernetesObject {
  const [group] = apiVersion.split('/');
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const additionalPrinterColumns = [{ name: 'Size', type: 'integer', jsonPath: '.spec.size' }];
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      scope: 'Namespaced',
      names: { kind, plural },
      versions: [{ name: 'v1', served: true, storage: true, schema, additionalPrinterColumns }],
    },
  };
}

type Fields = Record<string, unknown>;

/** Fills one namespace with random objects, as its users and operators would. */
export class Shop {
  readonly namespace: string;
  readonly #call: TestKubernetes['call'];
  readonly #random: Random;
  #volumes = 0;

  constructor(namespace: string, { call }: TestKubernetes, random: Random) {
    this.namespace = namespace;
    this.#call = call;
    this.#random = random;
  }

  pathOf({ apiVersion, plural }: Kind, name?: string): string {
    const base = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`;
    return `${base}/namespaces/${this.namespace}/${plural}${name === undefined ? '' : `/${name}`}`;
  }

  async open(): Promise<void> {
    await this.#call('POST', '/api/v1/namespaces', { metadata: { name: this.namespace } });
    await eventually(() => this.#call('GET', this.pathOf(kindOf('v1', 'ServiceAccount'), 'default')), PATIENCE);
  }

  /** Always a Deployment `web` with history, a Secret `password`, a ConfigMap `settings` and a Widget `main`; the rest by chance. */
  async fill(): Promise<void> {
    const widget = await this.make(WIDGET, 'main', { spec: { size: 1, ratio: 0.5, text: '小麦粉\n', none: [] } });
    await this.make(CONFIG_MAP, 'settings', { data: { mode: this.#word() } });
    await this.make(SECRET, 'password', { stringData: { password: this.#word() } });
    await this.#edit(this.pathOf(SECRET, 'password'), () => ({ stringData: { password: this.#word() } }));
    const web = await this.deploy('web', this.#chance() ? widget : undefined);
    await this.#roll('web');
    const owners = [widget, web];
    const extras = [
      () => this.statefulSet('db'),
      () => this.#finishedJob(),
      () => this.#serviceAccount(),
      () => this.make(CUSTOM_KINDS[1], 'gateway', { spec: { size: 2 } }),
      () => this.make(kindOf('v1', 'Service'), 'web', { spec: this.#nodePort() }),
      () => this.make(kindOf('v1', 'Pod'), 'alone', { spec: templateOf('alone').spec }),
      () => this.make(kindOf('apps/v1', 'DaemonSet'), 'agent', { spec: workloadOf('agent') }),
      () => this.make(CONFIG_MAP, 'held', { metadata: { finalizers: [FINALIZER] } }),
      () => this.make(kindOf('resource.k8s.io/v1', 'ResourceClaimTemplate'), 'gpu', { spec: { spec: {} } }),
    ];
    for (const extra of extras) if (this.#random.fraction() < 0.7) await extra();
    for (let count = this.#random.integer(1, 5); count > 0; count--) {
      const kind = this.#random.pick([SECRET, CONFIG_MAP, WIDGET]);
      owners.push(await this.make(kind, `owned-${count}`, { metadata: ownedBy(this.#random.pick(owners)) }));
    }
  }

  async make(kind: Kind, name: string, { metadata, ...fields }: Fields): Promise<KubernetesObject> {
    const object = {
      apiVersion: kind.apiVersion,
      kind: kind.kind,
      metadata: { name, ...(metadata as Fields) },
      ...fields,
    };
    return await this.#call('POST', this.pathOf(kind), object);
  }

  /** Pods never become ready here, so only the strategy Recreate finishes a rollout. */
  async deploy(name: string, owner?: KubernetesObject): Promise<KubernetesObject> {
    const spec = { ...workloadOf(name, this.#word()), replicas: 1, strategy: { type: 'Recreate' } };
    return await this.make(DEPLOYMENT, name, { metadata: owner === undefined ? {} : ownedBy(owner), spec });
  }

  async #roll(name: string): Promise<void> {
    const path = this.pathOf(DEPLOYMENT, name);
    const hasRevision = async (revision: number): Promise<boolean> => {
      const { annotations = {} } = (await this.#call('GET', path)).metadata as { annotations?: Fields };
      return annotations['deployment.kubernetes.io/revision'] === String(revision);
    };
    const revisions = this.#random.integer(2, 3);
    for (let revision = 1; revision <= revisions; revision++) {
      await eventually(() => hasRevision(revision), PATIENCE);
      const isLast = revision === revisions;
      const change = isLast ? { paused: this.#chance() } : { template: templateOf(name, this.#word()) };
      await this.#edit(path, ({ spec }) => ({ spec: { ...(spec as Fields), ...change } }));
    }
  }

  /** With a volume of its own, which is retained or not. */
  async statefulSet(name: string): Promise<void> {
    const storageClassName = this.namespace;
    const disk = `${this.namespace}-${++this.#volumes}`;
    const access = { accessModes: ['ReadWriteOnce'], storageClassName };
    await this.#call('POST', '/api/v1/persistentvolumes', {
      metadata: { name: disk, annotations: { 'pv.kubernetes.io/provisioned-by': 'disk.drill.example' } },
      spec: {
        ...access,
        capacity: { storage: '1Gi' },
        persistentVolumeReclaimPolicy: this.#random.pick(['Retain', 'Retain', 'Delete']),
        csi: { driver: 'disk.drill.example', volumeHandle: disk },
      },
    });
    const claim = { metadata: { name: 'data' }, spec: { ...access, resources: { requests: { storage: '1Gi' } } } };
    const persistentVolumeClaimRetentionPolicy = { whenDeleted: this.#random.pick(['Retain', 'Delete']) };
    await this.make(kindOf('apps/v1', 'StatefulSet'), name, {
      spec: {
        ...workloadOf(name),
        serviceName: name,
        volumeClaimTemplates: [claim],
        persistentVolumeClaimRetentionPolicy,
      },
    });
  }

  async #finishedJob(): Promise<void> {
    const { spec } = templateOf('migrate');
    const job = kindOf('batch/v1', 'Job');
    await this.make(job, 'migrate', { spec: { template: { spec: { ...spec, restartPolicy: 'Never' } } } });
    const pods = this.pathOf(kindOf('v1', 'Pod'));
    await eventually(async () => {
      const [pod] = (await this.#call('GET', `${pods}?labelSelector=job-name%3Dmigrate`))[
        'items'
      ] as KubernetesObject[];
      await this.#call('PUT', `${pods}/${pod!.metadata.name}/status`, { ...pod, status: { phase: 'Succeeded' } });
    }, PATIENCE);
    const statusOf = async () => (await this.#call('GET', this.pathOf(job, 'migrate')))['status'] as Fields;
    await eventually(async () => 'completionTime' in (await statusOf()), PATIENCE);
  }

  async #serviceAccount(): Promise<void> {
    await this.make(kindOf('v1', 'ServiceAccount'), 'app', {});
    const metadata = { annotations: { 'kubernetes.io/service-account.name': 'app' } };
    await this.make(SECRET, 'token', { metadata, type: 'kubernetes.io/service-account-token' });
    await eventually(async () => 'data' in (await this.#call('GET', this.pathOf(SECRET, 'token'))), PATIENCE);
  }

  #nodePort(): Fields {
    return {
      type: 'NodePort',
      selector: { app: 'web' },
      ports: [{ port: 80, protocol: this.#random.pick(['TCP', 'UDP']) }],
    };
  }

  /** Tries again when a controller wrote first. */
  async #edit(path: string, change: (object: KubernetesObject) => Fields): Promise<void> {
    const fields = change(await this.#call('GET', path));
    await eventually(async () => this.#call('PUT', path, { ...(await this.#call('GET', path)), ...fields }), PATIENCE);
  }

  #chance(): boolean {
    return this.#random.fraction() < 0.5;
  }

  #word(): string {
    return this.#random.bytes(4).toString('hex');
  }
}

function templateOf(app: string, tag = '1') {
  return {
    metadata: { labels: { app } },
    spec: { containers: [{ name: app, image: `example.invalid/${app}:${tag}` }] },
  };
}

function workloadOf(app: string, tag?: string): Fields {
  return { selector: { matchLabels: { app } }, template: templateOf(app, tag) };
}

function ownedBy({ apiVersion, kind, metadata: { name, uid } }: KubernetesObject): Fields {
  return { ownerReferences: [{ apiVersion, kind, name, uid }] };
}
