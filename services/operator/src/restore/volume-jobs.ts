import { randomBytes } from 'node:crypto';
import { posix } from 'node:path';
import { environmentName, parseSecretPath } from '@etcd-ops/service-kit';
import { OWN_LABELS } from '../operator.ts';
import type { EtcdTask, PlannedMember, VolumePlace } from '../resources/etcd-task.ts';
import { GROUP, ownerReference } from '../resources/fields.ts';
import type { TaskRun } from '../tasks/task-run.ts';
import type { JobSettings } from '../volume-job/job-settings.ts';
import { etcdContainer, initialClusterOf } from './plan-members.ts';
import type { StatefulSet } from './stateful-set.ts';

type Step = JobSettings['jobStep'];

const TASK_LABEL = `${GROUP}/task`;
/** Also ends a Job whose pod never starts, while etcd is stopped. */
const JOB_SECONDS_MAX = { fill: 2 * 3_600, swap: 600 };
const ATTEMPTS = 3;
const REASON_LENGTH_MAX = 600;

interface Job {
  status?: { conditions?: { type: string; status: string; message?: string }[] };
}

interface JobPod {
  status?: { containerStatuses?: { state?: { terminated?: { message?: string } } }[] };
}

export interface JobsState {
  done: number;
  /** The first Job that has failed for good. */
  failed?: { name: string; why: string };
}

/** The Secret with which the Jobs of a task read its repository from the operator. */
export function accessSecretName({ metadata }: EtcdTask): string {
  return `etcd-ops-restore-${metadata.uid}`;
}

/** Names Jobs and folders. It differs between plans, so that what was restored for an earlier one is never taken as done. */
export function restoreId(run: TaskRun): string {
  return run.tag(`restore ${run.status.plan?.id}`);
}

/** The Jobs of a restore, one for each member and step. They belong to the task, and get no credential of the store. */
export class VolumeJobs {
  readonly #run: TaskRun;
  readonly #namespace: string;

  constructor(run: TaskRun) {
    this.#run = run;
    this.#namespace = run.task.metadata.namespace;
  }

  /** Creates the Jobs of a step that do not exist, and returns how far they are. */
  async ensure(step: Step, set: StatefulSet): Promise<JobsState> {
    const { api } = this.#run.operator;
    if (step === 'fill') await this.#ensureAccess();
    const state: JobsState = { done: 0 };
    for (const [index, member] of this.#members.entries()) {
      const name = this.#nameOf(step, index);
      const job =
        (await api.get<Job>(`${this.#jobs}/${name}`)) ??
        (await api.create<Job>(this.#jobs, this.#jobOf(name, step, member, set)));
      const reached = (type: string) =>
        job.status?.conditions?.find((one) => one.type === type && one.status === 'True');
      const failure = reached('Failed');
      if (reached('Complete') !== undefined) state.done++;
      else if (failure !== undefined) {
        const why = (await this.#lastWords(name)) ?? failure.message ?? 'unknown';
        state.failed ??= { name, why: why.replace(/\.?$/, '.') };
      }
    }
    return state;
  }

  async remove(name: string): Promise<void> {
    await this.#run.operator.api.delete(`${this.#jobs}/${name}`);
  }

  /** Their pods go with them: a finished pod would keep its claim from being deleted. */
  async removeAll(): Promise<void> {
    for (const step of ['fill', 'swap'] as const) {
      for (const index of this.#members.keys()) await this.remove(this.#nameOf(step, index));
    }
    await this.#run.operator.api.delete(this.#accessPath);
  }

  get #members(): PlannedMember[] {
    return this.#run.status.plan?.members ?? [];
  }

  get #jobs(): string {
    return `/apis/batch/v1/namespaces/${this.#namespace}/jobs`;
  }

  get #accessPath(): string {
    return `/api/v1/namespaces/${this.#namespace}/secrets/${accessSecretName(this.#run.task)}`;
  }

  #nameOf(step: Step, index: number): string {
    return `etcd-ops-${restoreId(this.#run)}-${step}-${index}`;
  }

  #metadataOf(name: string) {
    const { task } = this.#run;
    return {
      name,
      labels: { ...OWN_LABELS, [TASK_LABEL]: task.metadata.name },
      ownerReferences: [ownerReference(task)],
    };
  }

  async #ensureAccess(): Promise<void> {
    const { api, certificate } = this.#run.operator;
    if ((await api.get(this.#accessPath)) !== undefined) return;
    await api.create(`/api/v1/namespaces/${this.#namespace}/secrets`, {
      metadata: this.#metadataOf(accessSecretName(this.#run.task)),
      stringData: { token: randomBytes(32).toString('hex'), 'ca.crt': certificate },
    });
  }

  /** The end of the log of a Job's last pod. */
  async #lastWords(job: string): Promise<string | undefined> {
    const pods = await this.#run.operator.api.list<JobPod>(
      `/api/v1/namespaces/${this.#namespace}/pods?labelSelector=job-name%3D${job}`,
    );
    const messages = pods.flatMap(({ status }) => status?.containerStatuses?.[0]?.state?.terminated?.message ?? []);
    return messages.at(-1)?.trim().split('\n').at(-1)?.slice(0, REASON_LENGTH_MAX);
  }

  #jobOf(name: string, step: Step, member: PlannedMember, set: StatefulSet): object {
    const { task, operator } = this.#run;
    const { nodeSelector, tolerations, imagePullSecrets, affinity, securityContext: ofPod } = set.spec.template.spec;
    const ofEtcd = etcdContainer(set, task.spec.restore!).securityContext;
    const mounts = new Mounts();
    const settings = {
      jobStep: step,
      jobId: restoreId(this.#run),
      jobDataDir: mounts.ofClaim('data', member.data),
      jobWalDir: member.wal && mounts.ofClaim('wal', member.wal),
      ...(step === 'fill' ? this.#fillSettings(member, mounts) : {}),
    };
    mounts.add('tmp', '/tmp', { emptyDir: {} });
    const metadata = this.#metadataOf(name);
    const container = {
      name: step,
      image: operator.settings.operatorImage,
      args: ['service', 'volume-job'],
      env: Object.entries(settings).flatMap(([key, value]) =>
        // The kubelet would replace `$(NAME)`.
        value === undefined ? [] : { name: environmentName(key), value: String(value).replaceAll('$', '$$$$') },
      ),
      workingDir: '/tmp',
      volumeMounts: mounts.mounts,
      resources: { requests: { cpu: '100m', memory: '128Mi' }, limits: { cpu: '2', memory: '1Gi' } },
      securityContext: securityOf({ ...ofPod, ...ofEtcd }, ofEtcd),
      terminationMessagePolicy: 'FallbackToLogsOnError',
    };
    const pod = {
      restartPolicy: 'Never',
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      securityContext: ofPod,
      nodeSelector,
      tolerations,
      imagePullSecrets,
      affinity: affinity?.nodeAffinity && { nodeAffinity: affinity.nodeAffinity },
      containers: [container],
      volumes: mounts.volumes,
    };
    return {
      metadata,
      spec: {
        backoffLimit: ATTEMPTS - 1,
        activeDeadlineSeconds: JOB_SECONDS_MAX[step],
        // Two pods at once would work on the same directory.
        podReplacementPolicy: 'Failed',
        template: { metadata: { labels: metadata.labels }, spec: pod },
      },
    };
  }

  #fillSettings(
    member: PlannedMember,
    mounts: Mounts,
  ): Partial<Record<keyof JobSettings, string | number | undefined>> {
    const { task, status, operator } = this.#run;
    const { timeline, revision = 0, clusterToken } = status.plan ?? {};
    const cluster = this.#run.cluster();
    const identity = parseSecretPath(cluster.identityFile ?? '');
    const items = [{ key: identity?.key, path: 'identity' }];
    return {
      jobSourceUrl: `${operator.settings.operatorUrl.replace(/\/$/, '')}/${this.#namespace}/${task.metadata.name}`,
      jobAccessDir: mounts.add('access', '/access', { secret: { secretName: accessSecretName(task) } }),
      jobIdentityFile:
        identity && `${mounts.add('identity', '/identity', { secret: { secretName: identity.name, items } })}/identity`,
      jobCluster: cluster.name,
      jobTimeline: timeline,
      jobRevision: revision,
      jobBumpRevision: (status.raisedRevision ?? 0) - revision,
      jobMember: member.name,
      jobInitialCluster: initialClusterOf(this.#members),
      jobClusterToken: clusterToken,
    };
  }
}

/**
 * The Job runs as etcd does, so that etcd can use its files. Without a user in the StatefulSet, etcd has that of its image, which is not
 * known here: the Job is then root, and gives the files to the owner of the old ones.
 */
function securityOf(
  { runAsUser, runAsNonRoot }: { runAsUser?: number; runAsNonRoot?: boolean },
  ofEtcd: object | undefined,
): object {
  const isRoot = runAsUser === 0 || (runAsUser === undefined && runAsNonRoot !== true);
  return {
    ...ofEtcd,
    // The image names its user, and a kubelet cannot tell by a name that it is not root.
    runAsUser: isRoot ? 0 : (runAsUser ?? 1000),
    privileged: false,
    allowPrivilegeEscalation: false,
    readOnlyRootFilesystem: true,
    capabilities: { drop: ['ALL'], ...(isRoot ? { add: ['CHOWN', 'DAC_OVERRIDE', 'FOWNER'] } : {}) },
  };
}

/** The volumes of a Job's pod. Claims are mounted at paths of our own, because etcd's may hide files of our image. */
class Mounts {
  readonly volumes: object[] = [];
  readonly mounts: object[] = [];
  readonly #volumeOfClaim = new Map<string, string>();

  add(name: string, mountPath: string, source: object): string {
    this.volumes.push({ name, ...source });
    this.mounts.push({ name, mountPath });
    return mountPath;
  }

  /** Returns the path of the place in the Job's container. */
  ofClaim(purpose: string, { path, claim, mountPath: inEtcd, subPath }: VolumePlace): string {
    const name = this.#volumeOfClaim.get(claim) ?? purpose;
    // A pod that has one claim as two volumes does not start.
    if (name === purpose) this.volumes.push({ name, persistentVolumeClaim: { claimName: claim } });
    this.#volumeOfClaim.set(claim, name);
    const mountPath = `/volumes/${purpose}`;
    this.mounts.push({ name, mountPath, subPath });
    return posix.join(mountPath, posix.relative(inEtcd, path));
  }
}
