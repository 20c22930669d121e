import { positionKey } from '@etcd-ops/bus';
import { EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import { KubernetesError } from '@etcd-ops/kubernetes/api';
import { advanceRemoval } from '../../old-data/advance-removal.ts';
import type { Operator } from '../../operator.ts';
import type { EtcdTask } from '../../resources/etcd-task.ts';
import { APPROVAL } from '../../resources/task-plan.ts';
import { TaskFailure, TaskRun, TaskWaits, type TaskSurroundings } from '../../tasks/task-run.ts';
import type { NewDatabase } from '../../volume-job/needed-space.ts';
import { advanceRestore } from '../advance-restore.ts';
import type { Pod, StatefulSet } from '../stateful-set.ts';

export const MEMBERS = [0, 1, 2];
const REVISION = 50;
const BUMP = 1_000;
const OWN_ENDPOINT = 'http://etcd-0.etcd.shop.svc:2379';
const HISTORY = { quotaSource: 'given', compactRevision: -1, keptBy: 'all' };
const OVER_QUOTA = { ...HISTORY, bytes: 1, overQuota: 'live-keys' };

interface Job {
  metadata: { name: string; uid: string };
  spec: { template: { spec: { containers: { env: { name: string; value: string }[] }[]; volumes: object[] } } };
  status?: { conditions: { type: string; status: string }[] };
}

/**
 * A model of a namespace with an etcd StatefulSet and a task that restores it. Nothing happens by itself: the test decides which pod or Job
 * ends next. Each request of the operator is checked against the model's state, and `violations` lists the requests that came too early.
 */
export class ModelCluster {
  readonly violations: string[] = [];
  readonly volumes = MEMBERS.map(() => ({ isProbed: false, isFilled: false, data: 'old' }));
  readonly pods = new Map<string, Pod>();
  readonly jobs = new Map<string, Job>();
  /** The messages of the events of any object. */
  readonly warnings: string[] = [];
  readonly set: StatefulSet;
  task = {
    metadata: { name: 'back', namespace: 'shop', uid: 'task', resourceVersion: '1' },
    spec: { backupName: 'etcd', restore: { statefulSetName: 'etcd', to: { revision: REVISION } } },
  } as EtcdTask;
  nowMs = Date.UTC(2026, 0);
  /** Where the backup says that its etcd is. */
  endpoint = OWN_ENDPOINT;
  /** The facts of the error LOSS_OPEN, with which the restorers refuse to plan the newest state. */
  openLoss: Record<string, number | string> | undefined;
  /** Another cluster writes the repository of the backup. */
  isRefused = false;
  /** Whether two histories have the revision to restore, so that only the name of a state selects it. */
  hasDiverged = false;
  /** The etcd that the check of the restore finds at an endpoint. Other endpoints lead nowhere. */
  readonly routes = new Map<string, string>();
  /** What the restorers expect of the restore. */
  database: NewDatabase | undefined;
  /** Each PersistentVolumeClaim. */
  claim: object = {};
  /** The last line of a Job that completes. */
  lineOf: (step: string, member: number) => string | undefined = () => undefined;
  obstacle:
    | 'another task runs'
    | 'pods are refused'
    | 'Jobs are refused'
    | 'a claim is missing'
    | 'no pin is stored'
    | 'the key is missing'
    | 'the keys exceed the quota'
    | 'the StatefulSet is gone'
    | undefined;
  readonly pins = new Set<number>();
  /** The subjects of all requests to the services. */
  readonly requests: string[] = [];
  /** Changes what the operator finds around it. */
  adapt = (surroundings: TaskSurroundings): TaskSurroundings => surroundings;
  /** The newest revision of etcd, which rises as long as a member has a pod. */
  head = 100;
  /** The newest revision in the backups. Later revisions stay in NATS until a requested delta is uploaded. */
  #stored = 90;
  #approvedUid: string | undefined;
  #isProbeExcused = false;
  #nodes: readonly string[] = [];
  /** They outlive their Jobs, as pods do for a while. */
  readonly #jobPods = new Map<string, Pod>();
  #callsToOutage = Infinity;

  constructor(podManagementPolicy: string) {
    const etcd = {
      name: 'etcd',
      args: ['--data-dir=/data', '--initial-advertise-peer-urls=http://$(POD).etcd:2380'],
      env: [{ name: 'POD', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }],
      volumeMounts: [{ name: 'data', mountPath: '/data' }],
    };
    this.set = {
      metadata: { name: 'etcd', namespace: 'shop', uid: 'set', resourceVersion: '1', generation: 1 },
      spec: {
        replicas: MEMBERS.length,
        podManagementPolicy,
        volumeClaimTemplates: [{ metadata: { name: 'data' } }],
        template: { spec: { containers: [etcd] } },
      },
    };
    for (const member of MEMBERS) this.#addPod(`etcd-${member}`);
  }

  get isOver(): boolean {
    return this.task.status?.phase === 'Failed' || this.task.status?.phase === 'Succeeded';
  }

  /** Runs the operator once. It loses its connection after `calls` requests. */
  async reconcile(calls = Infinity): Promise<void> {
    if (this.isOver) return;
    if (this.pods.size > 0 && this.task.status?.raisedRevision === undefined) this.head++;
    this.#callsToOutage = calls;
    try {
      const advance = this.task.spec.restore === undefined ? advanceRemoval : advanceRestore;
      await advance(new TaskRun(structuredClone(this.task), this.adapt(this.#surroundings())));
    } catch (error) {
      const mayPass = error instanceof TaskWaits || isEtcdOpsError(error, 'STORE_UNREACHABLE');
      if (error instanceof TaskFailure) this.task.status = { phase: 'Failed', message: error.message };
      else if (!mayPass && this.#callsToOutage >= 0) throw error;
    }
  }

  approve(): void {
    const { phase, plan } = this.task.status ?? {};
    if (phase !== 'AwaitingApproval') return;
    this.task.metadata.annotations = { [APPROVAL]: plan!.id };
    this.#approvedUid = plan!.statefulSetUid;
    for (const volume of this.volumes) volume.isProbed = false;
  }

  /** Lets the present pods run on these nodes. */
  runOn(nodes: readonly string[]): void {
    for (const [member, nodeName] of nodes.entries()) {
      Object.assign(this.pods.get(`etcd-${member}`)!, { spec: { nodeName }, status: { phase: 'Running' } });
    }
    this.#nodes = nodes;
  }

  /** Gives a Job a pod in that phase, with that last line. */
  setJobPod(job: Job, phase: string, message = ''): void {
    const { name, uid } = job.metadata;
    const pod = {
      metadata: { name: `${name}-abcde`, ownerReferences: [{ uid }] },
      spec: { nodeName: this.#nodes[Number(name.at(-1))] },
      status: { phase, containerStatuses: [{ state: { terminated: { message } } }] },
    } as Pod;
    this.#jobPods.set(name, pod);
  }

  scale(replicas: number): void {
    this.set.spec.replicas = replicas;
    this.set.metadata.generation!++;
  }

  /** Puts another StatefulSet of the same name in its place, which adopts the pods. */
  replaceSet(): void {
    this.set.metadata.uid += '+';
    for (const name of this.pods.keys()) this.#addPod(name);
  }

  /** Gives etcd another data directory, which no earlier approval covers. */
  moveData(): void {
    this.set.spec.template.spec.containers[0]!.args![0] = '--data-dir=/data/moved';
    this.#approvedUid = undefined;
    // Jobs that only probe change nothing.
    this.#isProbeExcused = true;
  }

  /**
   * Runs the StatefulSet controller once. Unless pods are managed in parallel, it handles only one pod, because no member is ready without
   * a quorum.
   */
  runController(): void {
    const { metadata, spec } = this.set;
    this.set.status = { observedGeneration: metadata.generation! };
    for (const member of spec.podManagementPolicy === 'Parallel' ? MEMBERS : [spec.replicas === 0 ? 2 : 0]) {
      const pod = this.pods.get(`etcd-${member}`);
      if (spec.replicas !== 0 && pod === undefined) this.#addPod(`etcd-${member}`);
      if (spec.replicas === 0 && pod !== undefined) pod.metadata.deletionTimestamp = 'now';
    }
  }

  /** Lets every part except the operator take its next step, without a failure. */
  advanceOthers(): void {
    this.approve();
    this.runController();
    for (const member of MEMBERS) {
      this.endPod(member);
      this.endJob(member, 'Complete');
    }
  }

  endPod(member: number): void {
    if (this.pods.get(`etcd-${member}`)?.metadata.deletionTimestamp !== undefined) this.pods.delete(`etcd-${member}`);
  }

  /** Returns the step of the Job, if the member has one that runs. */
  endJob(member: number, type: 'Complete' | 'Failed'): string | undefined {
    const job = [...this.jobs.values()].find((one) => isRunning(one) && one.metadata.name.endsWith(`-${member}`));
    if (job === undefined) return undefined;
    job.status = { conditions: [{ type, status: 'True' }] };
    const step = settingOf(job, 'STEP')!;
    const effect = {
      probe: { isProbed: true },
      fill: { isFilled: true },
      swap: { data: 'new' },
      discard: { isFilled: false },
    }[step];
    if (type === 'Complete') this.setJobPod(job, 'Succeeded', this.lineOf(step, member));
    if (type === 'Complete') Object.assign(this.volumes[member]!, effect);
    return step;
  }

  get #hasSource(): boolean {
    return this.task.spec.restore?.source !== undefined;
  }

  #addPod(name: string): void {
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'etcd', uid: this.set.metadata.uid }];
    this.pods.set(name, { metadata: { name, namespace: 'shop', uid: name, resourceVersion: '1', ownerReferences } });
  }

  #require(action: string, conditions: Record<string, boolean>): void {
    for (const [condition, isTrue] of Object.entries(conditions)) {
      if (!isTrue) this.violations.push(`${action} before ${condition}`);
    }
  }

  #requireStopAllowed(): void {
    this.#require('etcd was stopped', {
      'this StatefulSet was approved': this.#approvedUid === this.set.metadata.uid,
      'every probe had passed': this.volumes.every(({ isProbed }) => isProbed),
      'the moment was pinned': this.#hasSource || this.pins.has(REVISION),
      'the task had its finalizer': this.task.metadata.finalizers?.length === 1,
    });
  }

  #requireStartAllowed(): void {
    this.#require('etcd was started', {
      'this StatefulSet was approved': this.#approvedUid === this.set.metadata.uid,
      'all volumes had the same data': new Set(this.volumes.map(({ data }) => data)).size === 1,
      'all Jobs had ended': ![...this.jobs.values()].some(isRunning),
    });
  }

  #createJob(job: Job): Job {
    const { name } = job.metadata;
    const [step, member] = [settingOf(job, 'STEP'), `etcd-${name.at(-1)}`];
    const claims = JSON.stringify(job.spec.template.spec.volumes).match(/data-etcd-\d/g) ?? [];
    const mayRunBeside = step === 'probe' || step === 'measure' || step === 'remove';
    this.#require(`the ${step} of ${member} began`, {
      'it had the right volume': claims.join() === (step === 'probe' ? '' : `data-${member}`),
      'this StatefulSet was approved':
        this.#approvedUid === this.set.metadata.uid || step === 'measure' || (step === 'probe' && this.#isProbeExcused),
      'all members had stopped': mayRunBeside || (this.pods.size === 0 && this.set.spec.replicas === 0),
      'the last state was pinned':
        mayRunBeside || this.#hasSource || this.pins.has(this.head) === (this.endpoint === OWN_ENDPOINT),
      'all volumes were filled': step !== 'swap' || this.volumes.every(({ isFilled }) => isFilled),
      'the restore was given up': step !== 'discard' || this.volumes.every(({ data }) => data === 'old'),
      'it knew its member and revisions':
        step !== 'fill' ||
        ['MEMBER', 'TIMELINE', 'REVISION', 'BUMP_REVISION'].map((one) => settingOf(job, one)).join() ===
          [
            member,
            2,
            REVISION,
            (this.#hasSource ? this.task.status!.raisedRevision! : this.head + BUMP) - REVISION,
          ].join(),
    });
    this.#jobPods.delete(name);
    const conditions = [{ type: 'Complete', status: 'False' }];
    return this.jobs.set(name, { ...job, metadata: { name, uid: name }, status: { conditions } }).get(name)!;
  }

  #answerOfRestorer(subject: string, request: Record<string, number>): object {
    const { revision = 'snapshot' in request ? REVISION : this.#stored, timeline = 2, safeBump } = request;
    if (this.hasDiverged && request['revision'] === REVISION) {
      throw new EtcdOpsError('PROOF_FAILED', { message: 'two histories have that revision' });
    }
    if (subject.endsWith('.plan') && this.openLoss !== undefined && request['timeline'] === undefined) {
      throw new EtcdOpsError('LOSS_OPEN', { message: 'a timeline must be chosen', facts: this.openLoss });
    }
    if (subject.endsWith('.plan') && request['time'] !== undefined && request['allowOlder'] === undefined) {
      throw new EtcdOpsError('TIME_UNCERTAIN', { message: 'the model knows no times' });
    }
    if (subject.endsWith('.pin') && this.isRefused) {
      throw new EtcdOpsError('REPOSITORY_IN_USE', { message: { en: 'in use', zh: '使用中' } });
    }
    if (subject.endsWith('.pin') && this.obstacle === 'no pin is stored') {
      throw new EtcdOpsError('STORE_UNREACHABLE', { message: 'the store is down' });
    }
    if (subject.endsWith('.snapshot')) {
      this.#stored = this.head;
      return { id: 'delta', outcome: 'accepted' };
    }
    if (subject.endsWith('.list')) {
      return { cluster: 'etcd', ranges: [], fulls: [], deltas: { count: 0, bytes: 0 } };
    }
    if (subject.endsWith('.pin')) this.pins.add(revision);
    if (safeBump && !this.#hasSource) {
      this.#require('the raise was planned', { 'its moment was known': revision === REVISION });
    }
    const bumped = safeBump && { by: this.#stored + BUMP - revision, revision: this.#stored + BUMP };
    const plan = { cluster: 'etcd', full: 'full', cutFull: false, deltas: [], bytesToFetch: 0, expectedDbBytes: 0 };
    const database =
      this.obstacle === 'the keys exceed the quota' ? OVER_QUOTA : this.database && { ...HISTORY, ...this.database };
    return { ...plan, id: 'pin', timeline, revision, bumped, database, warnings: [] };
  }

  /** Shows the event stream and the uploader's position. Each revision is one message. */
  #bus(): object {
    const info = async () => ({ config: {}, state: { messages: this.head - this.#stored, last_seq: this.head } });
    const get = async (key: string) => {
      const [revision, updatedAt] = [this.#stored, new Date(this.nowMs).toISOString()];
      const position = { version: 1, timeline: 2, revision, sequence: revision, digest: '0'.repeat(64), updatedAt };
      const text = JSON.stringify(position);
      return ['etcd', 'test'].some((name) => key === positionKey(name))
        ? { key, operation: 'PUT', string: () => text }
        : null;
    };
    return { jsm: async () => ({ streams: { info } }), js: { views: { kv: async () => ({ get }) } } };
  }

  #surroundings(): TaskSurroundings {
    const remote =
      <Args extends unknown[]>(answer: (...args: Args) => unknown) =>
      async (...args: Args): Promise<unknown> => {
        if (--this.#callsToOutage < 0) throw new KubernetesError(503, 'no answer');
        return structuredClone(answer(...args));
      };
    const nameIn = (path: string): string => path.split('/').at(-1)!;
    const api = {
      list: remote((path: string) =>
        path.includes('/events') ? this.warnings.map((message) => ({ message })) : [...this.#jobPods.values()],
      ),
      get: remote((path: string) => {
        if (path.includes('/statefulsets/')) return this.obstacle === 'the StatefulSet is gone' ? undefined : this.set;
        if (path.endsWith('claims/data-etcd-2') && this.obstacle === 'a claim is missing') return undefined;
        if (path.includes('claims/')) return this.claim;
        return /\/(?:pods|jobs)\//.test(path) ? (this.pods.get(nameIn(path)) ?? this.jobs.get(nameIn(path))) : {};
      }),
      create: remote((path: string, body: Job) => {
        if (path.endsWith('/jobs') && this.obstacle === 'Jobs are refused') {
          throw new KubernetesError(403, 'it is forbidden');
        }
        if (path.endsWith('/jobs')) return this.#createJob(body);
        if (path.includes('/pods') && this.obstacle === 'pods are refused') throw new KubernetesError(403, 'a policy');
        if (this.pods.has(body.metadata.name)) throw new KubernetesError(409, 'it exists');
        if (path.endsWith('dryRun=All')) return body;
        this.#requireStartAllowed();
        this.#require('a pod was created', {
          'it had its own volume': JSON.stringify(body).includes(`"claimName":"data-${body.metadata.name}"`),
          'the controller needed that help': this.set.spec.podManagementPolicy !== 'Parallel',
        });
        return this.#addPod(body.metadata.name);
      }),
      delete: remote((path: string) => {
        const pod = this.pods.get(nameIn(path));
        if (pod === undefined) return this.jobs.delete(nameIn(path));
        this.#requireStopAllowed();
        return (pod.metadata.deletionTimestamp = 'now');
      }),
      patch: remote((_: string, { spec, metadata }: { spec?: { replicas: number }; metadata?: object }) => {
        if (spec === undefined) return Object.assign(this.task, { metadata: { ...this.task.metadata, ...metadata } });
        if (spec.replicas === 0) this.#requireStopAllowed();
        else this.#requireStartAllowed();
        return this.scale(spec.replicas);
      }),
    };
    const request = async (subject: string, body: string): Promise<object> => {
      this.requests.push(subject);
      const text = JSON.stringify(this.#answerOfRestorer(subject, JSON.parse(body) as Record<string, number>));
      return { string: () => text };
    };
    const operator = {
      api,
      signal: new AbortController().signal,
      settings: { operatorUrl: 'https://operator.invalid' },
      backups: { list: () => [] },
      events: { record: () => undefined },
      statuses: { replace: remote((_: unknown, task: EtcdTask) => (this.task = task)) },
      context: {
        clock: { now: () => this.nowMs, sleep: async () => undefined },
        logger: { info: () => undefined },
        bus: this.#bus(),
        ops: { nc: { request } },
        etcd: {
          accessOf: async (cluster: { endpoints: string[] }) => {
            const endpoints = cluster.endpoints.flatMap((endpoint) => this.routes.get(endpoint) ?? []);
            if (endpoints.length > 0) return { endpoints };
            throw new EtcdOpsError('ETCD_UNREACHABLE', { message: 'the model has no etcd' });
          },
        },
      },
    } as unknown as Operator;
    const encryption = this.obstacle === 'the key is missing' ? {} : undefined;
    const cluster = { name: 'etcd', endpoints: [this.endpoint], snapshots: { deltaPeriodMs: 10_000 }, encryption };
    return {
      operator,
      cluster: () => cluster as never,
      reportedMembers: () => [],
      isRefusedWriter: () => this.isRefused,
      takeTurn: () => {
        if (this.obstacle === 'another task runs') throw new TaskWaits('Another task runs.');
      },
      savedAt: { ms: -Infinity },
    };
  }
}

function isRunning({ status }: Job): boolean {
  return status?.conditions[0]?.status !== 'True';
}

export function settingOf({ spec }: Job, name: string): string | undefined {
  return spec.template.spec.containers[0]!.env.find((one) => one.name.endsWith(`_JOB_${name}`))?.value;
}
