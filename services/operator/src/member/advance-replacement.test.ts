import { clientUrlOf, ModelEtcd, type ModelMember } from '@etcd-ops/actions/members/testing';
import { KubernetesError } from '@etcd-ops/kubernetes/api';
import { expect, test } from 'vitest';
import type { Operator } from '../operator.ts';
import type { EtcdTask } from '../resources/etcd-task.ts';
import { APPROVAL } from '../resources/task-plan.ts';
import type { Metadata } from '../resources/fields.ts';
import { reportLine } from '../restore/testing/volume-lines.ts';
import { TaskRun } from '../tasks/task-run.ts';
import { advanceReplacement } from './advance-replacement.ts';

const LOST = { state: 'lost' } as const;
const MEASURED = { metadata: { uid: 'measure' }, status: { conditions: [{ type: 'Complete', status: 'True' }] } };
const ALL_CALLS = ['full', 'stop', 'remove m3', 'add m3', 'job', 'start m3', 'promote m3'];

/** A namespace whose pod `etcd-3` runs the member `m3` of a model. The calls of that model also show what happens to the pod. */
class Namespace {
  readonly etcd: ModelEtcd;
  task = {
    metadata: { name: 'one', namespace: 'shop', uid: 'task' },
    spec: { backupName: 'etcd', replaceMember: { podName: 'etcd-3' } },
  } as EtcdTask;
  pod: Partial<Metadata> = { name: 'etcd-3' };
  jobEnd = 'Complete';
  /** With this, the pod runs on a node, where a Job has measured its volume. */
  freeBytes: number | undefined;
  nowMs = Date.UTC(2026, 0);
  /** The request to Kubernetes after this many is lost. */
  callsToOutage = Infinity;
  readonly #replicas: number;
  #job: object | undefined;
  #idOnVolume: string | undefined;

  constructor(etcd: ModelEtcd) {
    this.etcd = etcd;
    this.#replicas = etcd.members.length;
  }

  /** Runs the operator, the kubelet and the controller in turn, up to a phase or step. */
  async runTo(state: string): Promise<void> {
    for (let turn = 0; turn < 80; turn++) {
      const surroundings = {
        operator: this.#operator(),
        cluster: () => ({ name: 'etcd' }) as never,
        reportedMembers: () => [],
        isRefusedWriter: () => false,
        takeTurn: () => undefined,
        savedAt: { ms: -Infinity },
      };
      await advanceReplacement(new TaskRun(structuredClone(this.task), surroundings)).catch((error: unknown) => {
        if (!(error instanceof KubernetesError)) {
          throw error;
        }
      });
      this.nowMs += 10_000;
      this.#runPod();
      const { phase, step, finishedAt } = this.task.status ?? {};
      if (phase === state || step === state) {
        return;
      }
      if (finishedAt !== undefined) {
        break;
      }
    }
    expect.fail(JSON.stringify(this.task.status));
  }

  async approve(): Promise<void> {
    await this.runTo('AwaitingApproval');
    this.task.metadata.annotations = { [APPROVAL]: this.task.status!.plan!.id };
  }

  #runPod(): void {
    const { pod, etcd } = this;
    if (pod.deletionGracePeriodSeconds === 0 && pod.finalizers?.length === 0) {
      this.pod = { name: 'etcd-3' };
      if (this.#idOnVolume === etcd.member(3).id.toString(16)) {
        etcd.start(3);
      }
    } else if (pod.deletionGracePeriodSeconds !== undefined && pod.deletionGracePeriodSeconds > 0) {
      pod.deletionGracePeriodSeconds -= 10;
      if (pod.deletionGracePeriodSeconds === 0) {
        etcd.calls.push('stop');
        etcd.member(3).state = 'silent';
      }
    }
  }

  #get(path: string): object | undefined {
    const etcd = {
      name: 'etcd',
      args: ['--name=m$(N)', '--data-dir=/data', '--initial-advertise-peer-urls=http://m$(N).invalid:2380'],
      env: [{ name: 'N', valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } } }],
      volumeMounts: [{ name: 'data', mountPath: '/data' }],
    };
    const spec = {
      replicas: this.#replicas,
      ordinals: { start: 1 },
      podManagementPolicy: 'Parallel',
      volumeClaimTemplates: [{ metadata: { name: 'data' } }],
      template: { spec: { containers: [etcd] } },
    };
    const objects = {
      statefulsets: { metadata: { name: 'etcd', uid: 'set' }, spec },
      pods: {
        metadata: this.pod,
        ...(this.freeBytes !== undefined && { spec: { nodeName: 'a' }, status: { phase: 'Running' } }),
      },
      persistentvolumeclaims: { metadata: {} },
      jobs: path.includes('-measure-') ? MEASURED : this.#job,
    };
    return objects[path.split('/').at(-2) as keyof typeof objects];
  }

  #operator(): Operator {
    const remote =
      <Args extends unknown[]>(answer: (...args: Args) => unknown) =>
      async (...args: Args): Promise<unknown> => {
        if (this.callsToOutage-- === 0) {
          throw new KubernetesError(503, 'no answer');
        }
        return structuredClone(answer(...args));
      };
    const { calls } = this.etcd;
    const state = { terminated: { message: reportLine({ freeBytes: this.freeBytes }) } };
    const measuring = {
      metadata: { ownerReferences: [MEASURED.metadata] },
      status: { phase: 'Succeeded', containerStatuses: [{ state }] },
    };
    const api = {
      list: remote((path: string) => (path.includes('/pods') ? [measuring] : [])),
      get: remote((path: string) => this.#get(path)),
      create: remote((_: string, job: object) => {
        calls.push(this.pod.deletionGracePeriodSeconds === 0 ? 'job' : 'job beside the pod');
        this.#idOnVolume =
          this.jobEnd === 'Complete' ? /MEMBER_ID","value":"(\w+)/.exec(JSON.stringify(job))![1] : undefined;
        return (this.#job = { metadata: {}, status: { conditions: [{ type: this.jobEnd, status: 'True' }] } });
      }),
      delete: remote((path: string) =>
        path.includes('/jobs/')
          ? (this.#job = undefined)
          : Object.assign(this.pod, { deletionTimestamp: 'now', deletionGracePeriodSeconds: 30 }),
      ),
      patch: remote((path: string, { metadata }: { metadata: object }) => {
        Object.assign(path.includes('/pods/') ? this.pod : this.task.metadata, metadata);
        return this.task;
      }),
    };
    const request = async (subject: string): Promise<object> => {
      if (subject.endsWith('.snapshot')) {
        calls.push('full');
      }
      const job = {
        id: 'full',
        kind: 'full',
        cluster: 'etcd',
        acceptedAt: new Date(0),
        attempts: 0,
        outcome: 'accepted',
      };
      return {
        string: () =>
          JSON.stringify({ ...job, state: calls.includes('full') ? 'done' : 'unknown', summary: { revision: 100 } }),
      };
    };
    return {
      api,
      signal: new AbortController().signal,
      settings: {},
      events: { record: () => undefined },
      statuses: { replace: remote((_: unknown, task: EtcdTask) => (this.task = task)) },
      context: {
        clock: { now: () => this.nowMs },
        logger: { info: () => undefined },
        ops: { nc: { request } },
        etcd: { accessOf: async () => ({ endpoints: [clientUrlOf(1)] }) },
      },
    } as unknown as Operator;
  }
}

test.for<Partial<ModelMember>>([LOST, { state: 'silent' }, { data: 2 }])(
  'a member with %j is replaced only after the approval',
  async (member) => {
    using etcd = new ModelEtcd([{}, {}, member]);
    const namespace = new Namespace(etcd);
    await namespace.runTo('AwaitingApproval');
    await namespace.approve();
    expect(etcd.calls).toEqual([]);
    await namespace.runTo('Succeeded');
    expect(etcd.calls).toEqual(ALL_CALLS);
  },
);

test('whichever request is lost, each change is made once', async () => {
  for (let calls = 0, isLost = true; isLost; calls++) {
    using etcd = new ModelEtcd([{}, {}, LOST]);
    const namespace = new Namespace(etcd);
    await namespace.approve();
    namespace.callsToOutage = calls;
    await namespace.runTo('Succeeded');
    expect(etcd.calls).toEqual(ALL_CALLS);
    isLost = namespace.callsToOutage < 0;
  }
});

test.for<[Partial<ModelMember>[], RegExp]>([
  [[{}, {}, {}], /m3 is healthy/],
  [[{}, {}, { state: 'hidden' }], /it is running/],
  [[{}, LOST, LOST], /needs a quorum.*"restore":\{"statefulSetName":"etcd"/],
  [[{}, LOST, {}], /might not keep a quorum/],
  [[{}, {}], /etcd-3 is not among them/],
])('there is no plan for the members %j', async ([members, why]) => {
  using etcd = new ModelEtcd(members);
  await expect(new Namespace(etcd).approve()).rejects.toThrow(why);
});

test('a member that is back after the approval is left alone, and a second loss needs a new plan', async () => {
  using etcd = new ModelEtcd([{}, {}, LOST, {}, {}]);
  const namespace = new Namespace(etcd);
  await namespace.approve();
  etcd.member(5).state = 'lost';
  await namespace.approve();
  expect(namespace.task.status?.plan?.changes).toContainEqual(expect.stringContaining('remove the lost m5'));
  etcd.member(3).state = 'runs';
  await namespace.runTo('Failed');
  expect(etcd.calls).toEqual(['full']);
});

test.for<[string, string, (namespace: Namespace) => unknown]>([
  ['is deleted', 'Add', ({ task }) => (task.metadata.deletionTimestamp = 'now')],
  ['is deleted', 'Swap', ({ task }) => (task.metadata.deletionTimestamp = 'now')],
  ['has a failed Job', 'Swap', (namespace) => (namespace.jobEnd = 'Failed')],
  ['copies other data', 'Swap', ({ etcd }) => (etcd.copied = 2)],
])('a task that %s in %s releases the pod, and another one completes its work', async ([, step, trouble]) => {
  using etcd = new ModelEtcd([{}, {}, LOST]);
  const [first, second] = [new Namespace(etcd), new Namespace(etcd)];
  await first.approve();
  await first.runTo(step);
  trouble(first);
  await first.runTo('Failed');
  expect([first.pod, etcd.calls.includes('promote m3')]).toEqual([{ name: 'etcd-3' }, false]);
  etcd.copied = undefined;
  await second.approve();
  await second.runTo('Succeeded');
  expect(etcd.voters.map(({ state, data }) => `${state} ${data}`)).toEqual(['runs 1', 'runs 1', 'runs 1']);
});

test('an approved plan that has other words is carried out', async () => {
  using etcd = new ModelEtcd([{}, {}, LOST]);
  const namespace = new Namespace(etcd);
  await namespace.approve();
  namespace.task.status!.plan!.changes = ['reworded'];
  await namespace.runTo('Succeeded');
  expect(etcd.calls).toEqual(ALL_CALLS);
});

test.for([
  [0, 'Succeeded', ALL_CALLS, /is a voting member again/],
  [1, 'Failed', ['full'], /not enough disk space.*delete pvc\/data-etcd-3 pod\/etcd-3.*Nothing was changed/],
] as const)(
  'with a volume that lacks %i bytes for the copy, the task has %s',
  async ([lacking, phase, calls, message]) => {
    using etcd = new ModelEtcd([{ dbBytes: 30_000_000 }, {}, { data: 2 }]);
    const namespace = new Namespace(etcd);
    await namespace.approve();
    const { summary, volumes } = namespace.task.status!.plan!;
    expect(summary).toContain('The volume data-etcd-3 needs 175 MB');
    namespace.freeBytes = volumes![0]!.neededBytes! - lacking;
    await namespace.runTo(phase);
    expect([etcd.calls, namespace.task.status?.message]).toEqual([calls, expect.stringMatching(message)]);
  },
);
