import { randomBytes } from 'node:crypto';
import { posix } from 'node:path';
import { formatInitialCluster, raisedTerm } from '@etcd-ops/core';
import { isKubernetesError } from '@etcd-ops/kubernetes/api';
import { environmentName, parseSecretPath } from '@etcd-ops/service-kit';
import { OWN_LABELS } from '../operator.ts';
import { volumeOptionsOf, type EtcdTask } from '../resources/etcd-task.ts';
import type { PlannedMember, VolumeLocation } from '../resources/task-plan.ts';
import { GROUP, ownerReference, type Metadata } from '../resources/fields.ts';
import { stepMs } from '../tasks/steps.ts';
import type { TaskRun } from '../tasks/task-run.ts';
import type { JobSettings } from '../volume-job/job-settings.ts';
import { parseReport, VOLUME_FULL, type VolumeReport } from '../volume-job/volume-report.ts';
import { hashKeptPasswords } from './check-passwords.ts';
import { etcdContainer } from './plan-members.ts';
import { jobResources } from './job-resources.ts';
import { asSentence, isQuotaUsedUp, isRefusedForGood, lastWarning, whyPodWaits } from './pod-trouble.ts';
import { restoredRepository } from './source/restored-repository.ts';
import { corePath, type Pod, type StatefulSet } from './stateful-set.ts';
import { chosenState } from '../tasks/moments.ts';

type Step = JobSettings['jobStep'];

const TASK_LABEL = `${GROUP}/task`;
/** The deadline also applies if a Job's pod never starts, which would otherwise leave etcd stopped indefinitely. */
const JOB_SECONDS_MAX = {
  probe: 1_800,
  fill: 2 * 3_600,
  swap: 600,
  join: 600,
  discard: 600,
  measure: 600,
  remove: 600,
};
const ATTEMPTS = { probe: 1, fill: 3, swap: 3, join: 3, discard: 1, measure: 1, remove: 1 };
/** The steps whose Jobs are optional. If the API server rejects such a Job, the task reports that and continues. */
const OPTIONAL_STEPS: ReadonlySet<Step> = new Set(['discard', 'measure', 'remove']);
/**
 * The default timeouts for optional Jobs, which are short because a restore or a member replacement is urgent. `blockedMs` applies to a Job
 * that is known to be blocked. `idleMs` is the upper limit for all Jobs.
 */
const DEFAULT_TIMEOUTS = { blockedMs: 30_000, idleMs: 120_000 };
/**
 * The time after which Kubernetes deletes a finished `measure` Job. This is needed because a task that is aborted during planning does not
 * delete its Jobs. Their pods would then block the deletion of the PersistentVolumeClaims.
 */
const MEASURE_TTL_SECONDS = 3_600;
const REPORT_FILE = '/tmp/report';

interface Job {
  metadata: Metadata;
  status?: { completionTime?: string; conditions?: { type: string; status: string; message?: string }[] };
}

export type MemberReport = VolumeReport & { member: PlannedMember; node: string | undefined };

/** Maps the pod of each member that needs a Job to the node where its volumes are mounted, or to undefined if they are not. */
export type JobNodes = ReadonlyMap<string, string | undefined>;

export interface JobsState {
  /** Number of Jobs that have neither completed nor failed. */
  open: number;
  /** What the completed Jobs have reported. */
  reports: MemberReport[];
  done: number;
  /** The time at which a Job most recently completed, or 0 if no Job has completed. */
  doneAtMs: number;
  /** Whether the container of a Job runs. */
  isRunning: boolean;
  /** The first Job that has failed permanently. */
  failed?: { name: string; why: string; member: PlannedMember; isOutOfSpace: boolean };
  /** Why the first blocked Job has no running pod. `isRefused` is true if waiting will not help. */
  blocked?: { why: string; isRefused: boolean };
}

/** Returns the name of the Secret that a task's Jobs use to read the backups from the operator. */
export function accessSecretName({ metadata }: EtcdTask): string {
  return `etcd-ops-restore-${metadata.uid}`;
}

/**
 * Returns the id in the names of a task's Jobs and folders. It changes when the task is planned again, so that data of an earlier plan is
 * never reused.
 */
export function restoreId(run: TaskRun): string {
  return run.tag(`restore ${run.status.plan?.id}`);
}

/** Returns the time since a Job of the current step last completed. Under a resource quota, the Jobs may run one after the other. */
export function idleMs(run: TaskRun, { doneAtMs }: JobsState): number {
  return Math.min(stepMs(run), run.operator.context.clock.now() - doneAtMs);
}

/** Returns whether all Jobs have ended, or the remaining Jobs have exceeded the timeouts in `timeouts`. */
export function isSettled(run: TaskRun, jobs: JobsState, timeouts = DEFAULT_TIMEOUTS): boolean {
  const blocked = jobs.isRunning ? undefined : jobs.blocked;
  const limitMs = blocked === undefined ? timeouts.idleMs : timeouts.blockedMs;
  return jobs.open === 0 || blocked?.isRefused === true || idleMs(run, jobs) > limitMs;
}

/** Manages the Jobs on etcd's volumes, one for each member and step. The EtcdTask owns them, and they get no credentials for the store. */
export class VolumeJobs {
  readonly #run: TaskRun;
  readonly #namespace: string;
  readonly #members: readonly PlannedMember[];

  constructor(run: TaskRun, members = run.status.plan?.members ?? []) {
    this.#members = members;
    this.#run = run;
    this.#namespace = run.task.metadata.namespace;
  }

  /** Creates the missing Jobs of a step, and returns the progress of all its Jobs. With `nodes`, only the listed members get a Job. */
  async ensure(step: Step, set: StatefulSet, nodes?: JobNodes): Promise<JobsState> {
    const { api } = this.#run.operator;
    if (readsBackups(step)) await this.#ensureAccessSecret();
    const state: JobsState = { open: 0, reports: [], done: 0, doneAtMs: 0, isRunning: false };
    const reportBlocked = (what: string, why: string | undefined): void => {
      if (why !== undefined) state.blocked ??= { why: `${what}: ${why}`, isRefused: isRefusedForGood(why) };
    };
    const jobs = new Map<PlannedMember, Job>();
    for (const [index, member] of this.#members.entries()) {
      if (nodes?.has(member.pod) === false) continue;
      const name = this.#jobName(step, index);
      const job = await api.get<Job>(`${this.#jobsPath}/${name}`);
      try {
        const target = { member, node: nodes?.get(member.pod) };
        jobs.set(member, job ?? (await api.create<Job>(this.#jobsPath, this.#buildJob(name, step, target, set))));
      } catch (error) {
        // An exhausted quota is not a permanent failure, because the Jobs of the previous step may still count against the quota.
        if (!isKubernetesError(error, 400, 403, 422) || !(isQuotaUsedUp(error.message) || OPTIONAL_STEPS.has(step))) {
          throw error;
        }
        reportBlocked(`The Job ${name} cannot be created`, asSentence(error.message));
        state.open++;
      }
    }
    // Read the pods after the Jobs, so that the pod of each completed Job already contains the Job's report.
    const taskPods = jobs.size === 0 ? [] : await this.#pods();
    for (const [member, { metadata, status: { conditions = [], completionTime = '' } = {} }] of jobs) {
      const { name } = metadata;
      const pods = taskPods.filter((pod) => pod.metadata.ownerReferences?.some(({ uid }) => uid === metadata.uid));
      const trueCondition = (type: string) => conditions.find((one) => one.type === type && one.status === 'True');
      if (trueCondition('Complete') !== undefined) {
        state.done++;
        state.doneAtMs = Math.max(state.doneAtMs, Date.parse(completionTime) || 0);
        const succeeded = pods.filter(({ status }) => status?.phase === 'Succeeded');
        const report = parseReport(lastLine(succeeded));
        if (report !== undefined) state.reports.push({ ...report, member, node: succeeded[0]?.spec?.nodeName });
        continue;
      }
      // A full volume counts as a failure at once, although the Job may have attempts left.
      const isOutOfSpace = lastLine(pods)?.includes(VOLUME_FULL) === true;
      const failure = trueCondition('Failed');
      const pending = pods.find(({ status }) => status?.phase === 'Pending');
      if (failure !== undefined || isOutOfSpace) {
        state.failed ??= {
          name,
          why: asSentence(lastLine(pods) ?? failure?.message ?? 'unknown'),
          member,
          isOutOfSpace,
        };
        continue;
      }
      state.open++;
      if (pods.some(({ status }) => status?.phase === 'Running')) state.isRunning = true;
      else if (pending !== undefined) {
        reportBlocked(`The pod ${pending.metadata.name} is pending`, await whyPodWaits(api, pending));
      } else if (pods.length === 0) reportBlocked(`The Job ${name} has no pod`, await lastWarning(api, metadata));
    }
    return state;
  }

  async remove(name: string): Promise<void> {
    await this.#run.operator.api.delete(`${this.#jobsPath}/${name}`);
  }

  async removeStep(step: Step): Promise<void> {
    for (const index of this.#members.keys()) await this.remove(this.#jobName(step, index));
  }

  /** Deletes the task's Jobs, their pods and their Secret. Even a finished pod would keep its claim from being deleted. */
  async removeAll(): Promise<void> {
    for (const step of ['probe', 'measure', 'fill', 'swap', 'discard'] as const) await this.removeStep(step);
    await this.#run.operator.api.delete(this.#accessSecretPath);
  }

  /** Returns whether a pod of the given step is still running. A pod may keep running for a while after its Job is deleted. */
  async isRunning(step: Step): Promise<boolean> {
    const isOfStep = (pod: string) => this.#members.some((_, index) => pod.startsWith(this.#jobName(step, index)));
    return (await this.#pods()).some(({ metadata, status }) => status?.phase === 'Running' && isOfStep(metadata.name));
  }

  async #pods(): Promise<Pod[]> {
    const selector = encodeURIComponent(`${TASK_LABEL}=${this.#run.task.metadata.name}`);
    return await this.#run.operator.api.list<Pod>(`${corePath(this.#namespace, 'pods')}?labelSelector=${selector}`);
  }

  get #jobsPath(): string {
    return `/apis/batch/v1/namespaces/${this.#namespace}/jobs`;
  }

  get #accessSecretPath(): string {
    return `/api/v1/namespaces/${this.#namespace}/secrets/${accessSecretName(this.#run.task)}`;
  }

  #jobName(step: Step, index: number): string {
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

  async #ensureAccessSecret(): Promise<void> {
    const { api, certificate } = this.#run.operator;
    if ((await api.get(this.#accessSecretPath)) !== undefined) return;
    const hashes = await hashKeptPasswords(this.#run);
    await api.create(`/api/v1/namespaces/${this.#namespace}/secrets`, {
      metadata: this.#metadataOf(accessSecretName(this.#run.task)),
      stringData: { token: randomBytes(32).toString('hex'), 'ca.crt': certificate, passwords: JSON.stringify(hashes) },
    });
  }

  #buildJob(
    name: string,
    step: Step,
    { member, node }: { member: PlannedMember; node: string | undefined },
    set: StatefulSet,
  ): object {
    const { task, status, operator } = this.#run;
    const {
      nodeSelector,
      tolerations,
      priorityClassName,
      imagePullSecrets,
      affinity,
      securityContext: podSecurity,
    } = set.spec.template.spec;
    const options = volumeOptionsOf(task.spec);
    const defaultResources = jobResources(
      etcdContainer(set, options),
      step === 'fill' ? status.plan?.databaseBytes : 0,
    );
    const { resources = defaultResources, podLabels, podAnnotations, ...placement } = options.jobs ?? {};
    const etcdSecurity = etcdContainer(set, options).securityContext;
    // The probe needs no volumes. A measurement on a given node runs beside etcd, so it must only read.
    const mounts = new Mounts(step === 'probe' ? 'none' : step === 'measure' && node !== undefined ? 'read' : 'write');
    const plannedFolders = status.plan?.folders?.flatMap((folder) => (folder.pod === member.pod ? folder.name : []));
    const settings = {
      jobStep: step,
      jobId: restoreId(this.#run),
      jobDataDir: mounts.ofClaim('data', member.data),
      jobWalDir: member.wal && mounts.ofClaim('wal', member.wal),
      jobReportFile: REPORT_FILE,
      jobFolders: (step === 'remove' ? plannedFolders : task.spec.removeOldData?.folders)?.join(),
      jobDatabaseBytes: status.plan?.databaseBytes,
      jobMemberId: status.joining?.memberId,
      jobClusterId: status.joining?.clusterId,
      ...(readsBackups(step) ? this.#backupSettings(member, mounts) : {}),
    };
    mounts.add('tmp', '/tmp', { emptyDir: {} });
    const metadata = this.#metadataOf(name);
    const container = {
      name: step,
      image: operator.settings.operatorImage,
      args: ['service', 'volume-job'],
      env: Object.entries(settings).flatMap(([key, value]) =>
        // Dollar signs are escaped, because the kubelet would expand `$(NAME)`.
        value === undefined ? [] : { name: environmentName(key), value: String(value).replaceAll('$', '$$$$') },
      ),
      workingDir: '/tmp',
      volumeMounts: mounts.mounts,
      resources,
      securityContext: jobSecurityContext({ ...podSecurity, ...etcdSecurity }, etcdSecurity),
      terminationMessagePath: REPORT_FILE,
      terminationMessagePolicy: 'FallbackToLogsOnError',
    };
    const pod = {
      restartPolicy: 'Never',
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      securityContext: podSecurity,
      nodeSelector,
      tolerations,
      priorityClassName,
      imagePullSecrets,
      affinity: affinity?.nodeAffinity && { nodeAffinity: affinity.nodeAffinity },
      ...placement,
      ...(node !== undefined && { affinity: affinityTo(node) }),
      containers: [container],
      volumes: mounts.volumes,
    };
    return {
      metadata,
      spec: {
        backoffLimit: ATTEMPTS[step] - 1,
        activeDeadlineSeconds: JOB_SECONDS_MAX[step],
        ttlSecondsAfterFinished: step === 'measure' ? MEASURE_TTL_SECONDS : undefined,
        // Replace a pod only after it has ended. Otherwise two pods could work on the same directory at once.
        podReplacementPolicy: 'Failed',
        template: {
          metadata: { labels: { ...podLabels, ...metadata.labels }, annotations: podAnnotations },
          spec: pod,
        },
      },
    };
  }

  /** Returns the settings of the Jobs that read backups, and adds the Secrets that they need to `mounts`. */
  #backupSettings(
    member: PlannedMember,
    mounts: Mounts,
  ): Partial<Record<keyof JobSettings, string | number | undefined>> {
    const { task, status, operator } = this.#run;
    const { timeline, revision = 0, clusterToken } = status.plan ?? {};
    const cluster = restoredRepository(this.#run);
    const identitySecret = parseSecretPath(cluster.identityFile ?? '');
    const identityItems = [{ key: identitySecret?.key, path: 'identity' }];
    return {
      jobSourceUrl: `${operator.settings.operatorUrl.replace(/\/$/, '')}/${this.#namespace}/${task.metadata.name}`,
      jobAccessDir: mounts.add('access', '/access', { secret: { secretName: accessSecretName(task) } }),
      jobIdentityFile:
        identitySecret &&
        `${mounts.add('identity', '/identity', { secret: { secretName: identitySecret.name, items: identityItems } })}/identity`,
      jobPasswordsFile: status.plan?.keptPasswords && '/access/passwords',
      jobCluster: cluster.name,
      jobTimeline: timeline,
      jobRevision: revision,
      jobState: chosenState(this.#run),
      jobBumpRevision: (status.raisedRevision ?? revision) - revision,
      // Derive the raft term from the step's start time in the task's status, so that all members get the same term.
      jobRaftTerm: raisedTerm(Date.parse(status.stepStartedAt ?? this.#run.now())),
      jobMember: member.name,
      jobInitialCluster: formatInitialCluster(this.#members),
      jobClusterToken: clusterToken,
    };
  }
}

/**
 * Returns an affinity that schedules a pod on the given node. This is needed because additional pods can mount a ReadWriteOnce volume only
 * on the node where it is already mounted. `nodeName` is not used, because it would assign the pod to the node even if the node is lost.
 */
function affinityTo(node: string): object {
  const nodeSelectorTerms = [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: [node] }] }];
  return { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } };
}

function readsBackups(step: Step): boolean {
  return step === 'probe' || step === 'fill';
}

/** Returns the end of the last pod's log. For a pod that the kernel has killed, only a reason such as OOMKilled is available. */
function lastLine(pods: readonly Pod[]): string | undefined {
  const { message, reason } =
    pods.flatMap(({ status }) => status?.containerStatuses?.[0]?.state?.terminated ?? []).at(-1) ?? {};
  if (reason === 'OOMKilled') return 'The Job ran out of memory. Raise the limit in restore.jobs.resources';
  return message?.trim().split('\n').at(-1) ?? reason;
}

/**
 * Returns a security context with etcd's user, so that etcd can use the files that the Job writes. If the StatefulSet sets no user, etcd
 * runs as the user of its image, which the operator cannot see. The Job then runs as root, and gives the new files the same owner as the
 * old files.
 */
function jobSecurityContext(
  { runAsUser, runAsNonRoot }: { runAsUser?: number; runAsNonRoot?: boolean },
  etcdSecurity: object | undefined,
): object {
  const isRoot = runAsUser === 0 || (runAsUser === undefined && runAsNonRoot !== true);
  return {
    ...etcdSecurity,
    // The uid is set explicitly, because the image specifies its user by name, and a kubelet cannot verify that a named user is not root.
    runAsUser: isRoot ? 0 : (runAsUser ?? 1000),
    privileged: false,
    allowPrivilegeEscalation: false,
    readOnlyRootFilesystem: true,
    capabilities: { drop: ['ALL'], ...(isRoot ? { add: ['CHOWN', 'DAC_OVERRIDE', 'FOWNER'] } : {}) },
  };
}

/**
 * How a Job mounts the PersistentVolumeClaims. With `none`, the Job mounts empty directories instead, so it can run on any node. With
 * `read`, the kubelet leaves the files' SELinux label unchanged (`makeMounts` in kubelet_pods.go). Changing the label would lock a running
 * etcd out of its files.
 */
type ClaimAccess = 'none' | 'read' | 'write';

/** The volumes of a Job's pod. The claims are not mounted at etcd's own paths, where they could hide files of the etcd-ops image. */
class Mounts {
  readonly volumes: object[] = [];
  readonly mounts: object[] = [];
  readonly #volumeOfClaim = new Map<string, string>();
  readonly #access: ClaimAccess;

  constructor(access: ClaimAccess) {
    this.#access = access;
  }

  add(name: string, mountPath: string, source: object): string {
    this.volumes.push({ name, ...source });
    this.mounts.push({ name, mountPath });
    return mountPath;
  }

  /** Mounts the PersistentVolumeClaim that contains a directory, and returns the path of that directory in the Job's container. */
  ofClaim(purpose: string, { path, claim, mountPath: etcdMountPath, subPath }: VolumeLocation): string {
    const name = this.#volumeOfClaim.get(claim) ?? purpose;
    const mode = this.#access === 'read' && { readOnly: true };
    const source =
      this.#access === 'none' ? { emptyDir: {} } : { persistentVolumeClaim: { claimName: claim, ...mode } };
    // Add each claim only once, because a pod that lists the same claim as two volumes does not start.
    if (name === purpose) this.volumes.push({ name, ...source });
    this.#volumeOfClaim.set(claim, name);
    const mountPath = `/volumes/${purpose}`;
    this.mounts.push({ name, mountPath, subPath, ...mode });
    return posix.join(mountPath, posix.relative(etcdMountPath, path));
  }
}
