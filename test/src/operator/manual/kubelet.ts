import { rm } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually, type GuardedProcess } from '@etcd-ops/test-kit';
import { PodRunner, type Pod } from '../../deploy/run-pods.ts';
import type { KubernetesObject, TestKubernetes } from '../../kubernetes/start-kubernetes.ts';
import { QUICK, WAIT } from '../installed-chart.ts';
import { claimFolder, startEtcdPod } from './etcd-pod.ts';

/** A kubelet keeps a pod until its containers have ended. */
const RUNNING = 'test.etcd-ops.io/running';
const POLL_MS = 100;
const RESTART_MS = 1_000;

interface Started {
  processes: GuardedProcess[];
  untilReady: () => Promise<void>;
}

/** Runs every pod of the cluster as processes, reports its state, and stops it when it is deleted. So rollouts and Jobs go on by themselves. */
export class Kubelet implements AsyncDisposable {
  readonly pods: PodRunner;
  /** By `<namespace>/<pod>`: the latest processes. */
  readonly processes = new Map<string, GuardedProcess[]>();
  readonly addresses = new Map<string, string>();
  readonly #kubernetes: TestKubernetes;
  readonly #directory: string;
  /** By uid: aborted when the pod is deleted. */
  readonly #lives = new Map<string, AbortController>();
  /** Processes that are not started again. */
  readonly #broken = new Set<GuardedProcess>();
  readonly #timer: NodeJS.Timeout;

  constructor(kubernetes: TestKubernetes, directory: string) {
    this.#kubernetes = kubernetes;
    this.#directory = directory;
    this.pods = new PodRunner(kubernetes, directory);
    const events = kubernetes.watch('/api/v1/pods');
    this.#timer = setInterval(() => {
      for (const { type, object } of events.splice(0)) this.#notice(object as unknown as Pod, type === 'DELETED');
    }, POLL_MS);
  }

  /** Members lose their data. They start again without it, or stay down until their pods are replaced. */
  async loseVolumes(namespace: string, pods: readonly string[], then: 'start' | 'stay down'): Promise<void> {
    const processes = pods.flatMap((pod) => this.processes.get(`${namespace}/${pod}`) ?? []);
    for (const one of processes) this.#broken.add(one);
    await Promise.all(processes.map((one) => one.kill()));
    for (const pod of pods) await rm(claimFolder(this.#directory, namespace, `data-${pod}`), { recursive: true });
    if (then === 'start') for (const one of processes) this.#broken.delete(one);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#timer);
    for (const life of this.#lives.values()) life.abort();
    await Promise.all([...this.processes.values()].flat().map((one) => one.kill()));
    await this.pods[Symbol.asyncDispose]();
  }

  #notice(pod: Pod, isGone: boolean): void {
    const { uid, name, deletionTimestamp } = pod.metadata;
    if (isGone || deletionTimestamp !== undefined) return this.#lives.get(uid)?.abort();
    if (this.#lives.has(uid)) return;
    const life = new AbortController();
    this.#lives.set(uid, life);
    this.#live(pod, life.signal).catch((error: unknown) => process.stderr.write(`${name}: ${String(error)}\n`));
  }

  async #live(pod: Pod, deleted: AbortSignal): Promise<void> {
    const { namespace, name } = pod.metadata;
    const finalize = (change: (before: string[]) => string[]) =>
      this.#change(pod, '', ({ metadata }) => ({
        metadata: { ...metadata, finalizers: change((metadata['finalizers'] ?? []) as string[]) },
      }));
    await finalize((before) => (deleted.aborted ? before : [...before, RUNNING]));
    await eventually(async () => deleted.aborted || (await this.#hasSecrets(pod)), { ...WAIT, intervalMs: RESTART_MS });
    const gone = new Promise((resolve) => deleted.addEventListener('abort', resolve));
    while (!deleted.aborted) {
      const { processes, untilReady } = await this.#start(pod);
      this.processes.set(`${namespace}/${name}`, processes);
      const isJob = pod.metadata.labels['job-name'] !== undefined;
      if (!isJob) {
        untilReady()
          .then(() => this.#report(pod, 'Running', { running: {} }))
          .catch(() => undefined);
      }
      await Promise.race([gone, ...processes.map(({ exited }) => exited)]);
      await Promise.all(processes.map((one) => one.stop()));
      if (isJob && !deleted.aborted) {
        const exitCode = (await processes[0]!.exited).code ?? 137;
        const terminated = {
          exitCode,
          reason: exitCode === 0 ? 'Completed' : 'Error',
          message: processes[0]!.log().slice(-2_000),
        };
        await this.#report(pod, exitCode === 0 ? 'Succeeded' : 'Failed', { terminated });
        break;
      }
      while (!deleted.aborted) {
        await sleep(RESTART_MS);
        if (!processes.some((one) => this.#broken.has(one))) break;
      }
    }
    await finalize((before) => before.filter((one) => one !== RUNNING));
  }

  async #start(pod: Pod): Promise<Started> {
    if (pod.spec.containers[0]!.name === 'etcd') {
      return {
        processes: [await startEtcdPod(pod, this.#kubernetes, this.#directory)],
        untilReady: () => Promise.resolve(),
      };
    }
    const period = { name: 'ETCD_OPS_OPERATOR_STATUS_PERIOD_MS', value: QUICK.ETCD_OPS_OPERATOR_STATUS_PERIOD_MS };
    const containers = pod.spec.containers.map((one) => ({ ...one, env: [...(one.env ?? []), period] }));
    const running = await this.pods.run({ ...pod, spec: { ...pod.spec, containers } });
    this.addresses.set(pod.metadata.name, running.address);
    return { processes: [...running.containers.values()], untilReady: () => running.untilReady() };
  }

  /** Fails while a volume cannot be mounted, or a name of NATS would not resolve. */
  async #hasSecrets({ metadata: { namespace }, spec }: Pod): Promise<boolean> {
    const { call } = this.#kubernetes;
    for (const { secret } of spec.volumes ?? []) {
      if (secret === undefined || secret.optional === true) continue;
      await call('GET', `/api/v1/namespaces/${namespace}/secrets/${secret.secretName}`);
    }
    if (spec.subdomain !== 'nats-nodes') return true;
    const { spec: wanted, status } = await call('GET', `/apis/apps/v1/namespaces/${namespace}/statefulsets/nats`);
    return (status as { replicas: number }).replicas === (wanted as { replicas: number }).replicas;
  }

  async #report(pod: Pod, phase: string, state: object): Promise<void> {
    const ready = phase === 'Running';
    const containerStatuses = pod.spec.containers.map(({ name, image }) => ({
      name,
      image,
      imageID: '',
      ready,
      restartCount: 0,
      state,
    }));
    const initContainerStatuses = pod.spec.initContainers?.map(({ name, image }) => ({
      name,
      image,
      imageID: '',
      ready,
      restartCount: 0,
      state: { terminated: { exitCode: 0 } },
    }));
    const conditions = [{ type: 'Ready', status: ready ? 'True' : 'False' }];
    await this.#change(pod, '/status', ({ status }) => ({
      status: { ...(status as object), phase, conditions, containerStatuses, initContainerStatuses },
    }));
  }

  /** Controllers write the same pod, so a conflict is no failure. */
  async #change({ metadata }: Pod, part: string, change: (now: KubernetesObject) => object): Promise<void> {
    const path = `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}`;
    const { call } = this.#kubernetes;
    await eventually(async () => {
      const now = await call('GET', path).catch(() => undefined);
      if (now?.metadata.uid === metadata.uid) await call('PUT', path + part, { ...now, ...change(now) });
      return true;
    }, WAIT);
  }
}
