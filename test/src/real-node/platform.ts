import { eventually } from '@etcd-ops/test-kit';
import { AGE_KEY } from '../fixture/index.ts';
import { pathOf, secret, type Status } from '../operator/installed-chart.ts';
import { commandOf, filledIn } from './manual-commands.ts';
import { STORE, type RealNode } from './start-node.ts';

export const WAIT = { timeoutMs: 600_000, intervalMs: 500 };
const CHART = 'deploy/helm/etcd-ops';
const RESTRICTED = { 'pod-security.kubernetes.io/enforce': 'restricted' };

/** A real node with the chart and its tenants. Resources are named `<namespace>/<plural>/<name>`. */
export class Platform {
  readonly node: RealNode;
  readonly #wait: typeof WAIT;

  constructor(node: RealNode, wait = WAIT) {
    this.#wait = wait;
    this.node = node;
  }

  /** Runs a command of helm.md. */
  async helm(beginning: string, more = ''): Promise<string> {
    return await this.node.shell(`${commandOf('helm', beginning)} ${more}`, {
      variables: { ENDPOINT: STORE.endpoint },
    });
  }

  /** Creates the namespace with a quota that rejects any container that does not specify all three resource amounts. */
  async createOwnNamespace(): Promise<void> {
    await this.node.shell(`${commandOf('helm', 'kubectl create namespace')}
      kubectl label namespace etcd-ops pod-security.kubernetes.io/enforce=restricted
      kubectl -n etcd-ops create quota platform --hard=requests.cpu=4,requests.memory=16Gi,limits.memory=64Gi
      cd ${STORE.keys} && ${commandOf('helm', 'kubectl -n etcd-ops create secret')}`);
  }

  /** Installs the chart of this checkout, or of another. */
  async install(checkout = '.', flags = ''): Promise<void> {
    const command = filledIn(commandOf('helm', 'helm install'), { [CHART]: `"$CHECKOUT"/${CHART}` });
    const variables = { ENDPOINT: STORE.endpoint, PUBLIC_KEY: AGE_KEY.recipient, CHECKOUT: checkout };
    await this.node.shell(`${command} ${flags}`, { variables });
    await this.helm('kubectl -n etcd-ops wait deployment');
    await this.helm('kubectl -n etcd-ops wait etcdstore');
  }

  /** Returns when all pods are of the new release, and ready. */
  async upgrade(flags = ''): Promise<void> {
    await this.helm('kubectl apply --server-side');
    await this.helm('helm upgrade etcd-ops', `--wait --timeout=15m ${flags}`);
  }

  /** Creates a namespace with the level `restricted`, a user `<namespace>-team` who may edit it, and the private key. */
  async addTenant(namespace: string): Promise<void> {
    await this.node.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace, labels: RESTRICTED } });
    await this.node.shell(
      `kubectl -n ${namespace} create rolebinding team --clusterrole=edit --user=${namespace}-team --dry-run=client -o json | kubectl apply -f -`,
    );
    await this.apply(namespace, secret('backup-key', { identity: AGE_KEY.identity }));
  }

  /** Applies objects with the tenant's permissions. */
  async apply(namespace: string, ...items: object[]): Promise<void> {
    const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
    await this.node.shell(`kubectl --as=${namespace}-team -n ${namespace} apply -f -`, { input });
  }

  async statusOf(resource: string): Promise<Status> {
    return (await this.node.get<{ status?: Status }>(pathOf(resource))).status ?? {};
  }

  /** Waits for a status. Fails with the last one, and at once when a task has ended otherwise. */
  async until(resource: string, isMet: (status: Status) => boolean): Promise<Status> {
    let status: Status = {};
    await eventually(async () => {
      status = await this.statusOf(resource);
      return isMet(status) || status.phase === 'Failed' || status.phase === 'Succeeded';
    }, this.#wait).catch(() => undefined);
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

  /** Waits for the plan of a task, and approves it. */
  async approve(resource: string): Promise<Status> {
    const status = await this.untilPhase(resource, 'AwaitingApproval');
    const [namespace, , name] = resource.split('/');
    await this.node.shell(
      `kubectl --as=${namespace}-team -n ${namespace} annotate etcdtask/${name} etcd-ops.io/approve=${status.plan!.id}`,
    );
    return status;
  }

  /** Runs etcdctl in the pod `<namespace>/<name>`. */
  async etcdctl(pod: string, words: string): Promise<string> {
    const [namespace, name] = pod.split('/');
    return (
      await this.node.shell(`kubectl -n ${namespace} exec ${name} -- etcdctl --command-timeout=2m ${words}`)
    ).trim();
  }

  /** Writes to the StatefulSet `etcd` of a namespace, and returns the revision. */
  async put(namespace: string, key: string, value: string): Promise<number> {
    const answer = await this.etcdctl(`${namespace}/etcd-0`, `put ${key} ${value} --write-out=json`);
    return (JSON.parse(answer) as { header: { revision: number } }).header.revision;
  }

  /** Waits until the backup `etcd` of a namespace can restore a revision. */
  async untilStored(namespace: string, revision: number): Promise<Status> {
    return await this.until(
      `${namespace}/etcdbackups/etcd`,
      ({ restorable }) => (restorable?.toRevision ?? 0) >= revision,
    );
  }

  /** `kubectl rollout status` may still see the status from before a restore. */
  async untilMembersReady(namespace: string, count = 3, name = 'etcd'): Promise<void> {
    await eventually(async () => {
      const pods = await this.podsOf(namespace, `app=${name}`);
      const isReady = ({ metadata, status }: Pod): boolean =>
        metadata.deletionTimestamp === undefined &&
        status.conditions?.some((one) => one.type === 'Ready' && one.status === 'True') === true;
      return pods.filter(isReady).length === count;
    }, WAIT);
  }

  async podsOf(namespace: string, selector: string): Promise<Pod[]> {
    const path = `/api/v1/namespaces/${namespace}/pods?labelSelector=${encodeURIComponent(selector)}`;
    return (await this.node.get<{ items: Pod[] }>(path)).items;
  }
}

export interface Pod {
  metadata: {
    name: string;
    namespace: string;
    uid: string;
    labels: Record<string, string>;
    deletionTimestamp?: string;
  };
  spec: { priorityClassName?: string; containers: { image: string }[] };
  status: {
    phase: string;
    podIP?: string;
    containerStatuses?: { name: string; restartCount: number; state: { terminated?: { reason: string } } }[];
    conditions?: { type: string; status: string }[];
  };
}
