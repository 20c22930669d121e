import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { KubernetesObject, TestKubernetes } from '../start-kubernetes.ts';
import { PROVISIONER } from './application.ts';
import { phaseOf } from './cluster-state.ts';

type Call = TestKubernetes['call'];

const PERIOD_MS = 250;
const HEARTBEAT_MS = 10_000;
const VOLUMES = '/api/v1/persistentvolumes';

export function at(object: KubernetesObject | undefined, path: string): unknown {
  return path
    .split('.')
    .reduce<unknown>((value, name) => (value as Record<string, unknown> | undefined)?.[name], object);
}

export async function itemsOf(call: Call, path: string): Promise<KubernetesObject[]> {
  return (await call('GET', path))['items'] as KubernetesObject[];
}

/** Repeats the work of a controller. A pass that fails, as on a conflict or a restart of the API server, is followed by the next. */
export function keepDoing(pass: () => Promise<void>): AsyncDisposable {
  const ended = new AbortController();
  const running = (async () => {
    for (; !ended.signal.aborted; await delay(PERIOD_MS)) await pass().catch(() => undefined);
  })();
  return { [Symbol.asyncDispose]: () => (ended.abort(), running) };
}

/**
 * Makes a folder and a volume for each claim of a namespace, and deletes both when the volume is released with the policy Delete.
 * Source: `shouldDelete` in sig-storage-lib-external-provisioner, controller/controller.go.
 */
export async function provision(call: Call, { namespace, disks }: { namespace: string; disks: string }): Promise<void> {
  const volumes = (await itemsOf(call, VOLUMES)).filter((one) => at(one, 'spec.storageClassName') === namespace);
  for (const volume of volumes) {
    if (phaseOf(volume) !== 'Released' || at(volume, 'spec.persistentVolumeReclaimPolicy') !== 'Delete') continue;
    await rm(join(disks, volume.metadata.name), { recursive: true, force: true });
    await call('DELETE', `${VOLUMES}/${volume.metadata.name}`);
  }
  for (const claim of await itemsOf(call, `/api/v1/namespaces/${namespace}/persistentvolumeclaims`)) {
    const name = `pvc-${claim.metadata.uid}`;
    if (at(claim, 'spec.volumeName') !== undefined || volumes.some(({ metadata }) => metadata.name === name)) continue;
    await mkdir(join(disks, name), { recursive: true });
    await call('POST', VOLUMES, {
      metadata: { name, annotations: { 'pv.kubernetes.io/provisioned-by': PROVISIONER } },
      spec: {
        storageClassName: namespace,
        accessModes: ['ReadWriteOnce'],
        capacity: { storage: '1Gi' },
        persistentVolumeReclaimPolicy: 'Delete',
        claimRef: { namespace, name: claim.metadata.name, uid: claim.metadata.uid },
        hostPath: { path: join(disks, name), type: 'Directory' },
      },
    });
  }
}

/** Simulates the scheduler and the kubelet for the pods of one namespace, if there is no real node. */
export class ImitatedNode {
  readonly #call: Call;
  readonly #name: string;
  #beatMs = 0;

  constructor(call: Call, namespace: string) {
    this.#call = call;
    this.#name = namespace;
  }

  async pass(): Promise<void> {
    if (Date.now() - this.#beatMs > HEARTBEAT_MS) await this.#beat();
    const pods = `/api/v1/namespaces/${this.#name}/pods`;
    for (const pod of await itemsOf(this.#call, pods)) await this.#advance(pod, `${pods}/${pod.metadata.name}`);
  }

  async #beat(): Promise<void> {
    const metadata = { name: this.#name };
    const conditions = [{ type: 'Ready', status: 'True', lastHeartbeatTime: new Date().toISOString() }];
    if (this.#beatMs === 0) await this.#call('POST', '/api/v1/nodes', { metadata });
    this.#beatMs = Date.now();
    await this.#call('PUT', `/api/v1/nodes/${this.#name}/status`, { metadata, status: { conditions } });
  }

  async #advance(pod: KubernetesObject, path: string): Promise<void> {
    const { name, uid, deletionTimestamp } = pod.metadata;
    if (deletionTimestamp !== undefined) {
      const options = { gracePeriodSeconds: 0, preconditions: { uid } };
      if (Date.parse(deletionTimestamp) <= Date.now()) await this.#call('DELETE', path, options);
    } else if (at(pod, 'spec.nodeName') === undefined) {
      const binding = { metadata: { name }, target: { kind: 'Node', name: this.#name } };
      if (await this.#canStart(pod)) await this.#call('POST', `${path}/binding`, binding);
    } else if (phaseOf(pod) === 'Pending') {
      const conditions = [{ type: 'Ready', status: 'True', lastTransitionTime: new Date().toISOString() }];
      const status = { phase: 'Running', conditions, startTime: new Date().toISOString() };
      await this.#call('PUT', `${path}/status`, { ...pod, status });
    } else if (phaseOf(pod) === 'Running') {
      const [, seconds = Infinity] = containerOf(pod).command ?? [];
      if (Date.now() < Date.parse(String(at(pod, 'status.startTime'))) + Number(seconds) * 1_000) return;
      await this.#call('PUT', `${path}/status`, { ...pod, status: { phase: 'Succeeded' } });
    }
  }

  /** A pod needs its claims bound, and the ConfigMaps and Secrets of its environment. */
  async #canStart(pod: KubernetesObject): Promise<boolean> {
    const find = (path: string) => this.#call('GET', `/api/v1/namespaces/${this.#name}/${path}`).catch(() => undefined);
    for (const { configMapRef, secretRef } of containerOf(pod).envFrom ?? []) {
      const path = configMapRef === undefined ? `secrets/${secretRef!.name}` : `configmaps/${configMapRef.name}`;
      if ((await find(path)) === undefined) return false;
    }
    const volumes = (at(pod, 'spec.volumes') ?? []) as { persistentVolumeClaim?: { claimName: string } }[];
    for (const { claimName } of volumes.flatMap((one) => one.persistentVolumeClaim ?? [])) {
      const claim = await find(`persistentvolumeclaims/${claimName}`);
      if (claim === undefined || phaseOf(claim) !== 'Bound' || claim.metadata.deletionTimestamp) return false;
    }
    return true;
  }
}

interface Container {
  command?: string[];
  envFrom?: Partial<Record<'configMapRef' | 'secretRef', { name: string }>>[];
}

function containerOf(pod: KubernetesObject): Container {
  return (at(pod, 'spec.containers') as Container[])[0]!;
}
