/**
 * Checks the free disk space on etcd's volumes for a restore or a member replacement. During planning, the required space is compared with
 * the capacity of each PersistentVolumeClaim. That capacity is only nominal, so a shortfall causes just a warning.
 *
 * The actual free space is measured before the members stop, and again when the volumes are restored. The task fails if the measured space
 * is too small, but not if a volume cannot be measured.
 */
import { WAL_FILE_BYTES } from '@etcd-ops/core';
import { formatBytes } from '@etcd-ops/texts';
import { taskCommand } from '../control/task-command.ts';
import { statefulSetNameOf, volumeOptionsOf } from '../resources/etcd-task.ts';
import type { PlannedMember } from '../resources/task-plan.ts';
import { TaskFailure, type TaskRun } from '../tasks/task-run.ts';
import { directoriesOf, neededSpace, WRITTEN, type NewDatabase } from '../volume-job/needed-space.ts';
import { MemberPods } from './member-pods.ts';
import type { StatefulSet } from './stateful-set.ts';
import { admitsSecondPod, capacityOf, claimsOf } from './volume-claims.ts';
import { isSettled, VolumeJobs, type JobsState, type MemberReport } from './volume-jobs.ts';

/** How much the WAL grows after a start. etcd starts with one WAL file, and keeps at least five (`--max-wals`). */
const LOG_GROWTH_BYTES = 4 * WAL_FILE_BYTES;

/** Returns the required space and the capacity of each volume, for the task's plan. `database` is undefined if its size is unknown. */
export async function planSpace(run: TaskRun, members: readonly PlannedMember[], database: NewDatabase | undefined) {
  const directories = members.flatMap(({ data, wal }) => directoriesOf(data, wal));
  const volumes = await Promise.all(
    [...Map.groupBy(directories, ({ location }) => location.claim)].map(async ([claim, onClaim]) => ({
      claim,
      neededBytes: database && neededSpace(onClaim, database),
      capacityBytes: await capacityOf(run, claim),
    })),
  );
  // Volumes with the same sizes share one sentence, so the key of a group is the end of that sentence.
  const volumesBySizes = Map.groupBy(volumes, ({ neededBytes, capacityBytes }) => {
    const need = neededBytes === undefined ? 'an unknown amount' : formatBytes(neededBytes);
    const capacity = capacityBytes === undefined ? 'unknown' : formatBytes(capacityBytes);
    return `needs ${need} of free space in addition to the old data, and its capacity is ${capacity}.`;
  });
  const sentences = [...volumesBySizes].map(([sentenceEnd, group]) => {
    const names = group.map(({ claim }) => claim).join(', ');
    const pluralSubject = volumesBySizes.size === 1 ? 'Each volume' : `Each of ${names}`;
    return `${group.length === 1 ? `The volume ${names}` : pluralSubject} ${sentenceEnd}`;
  });
  const warnings = volumes
    .filter(({ neededBytes = 0, capacityBytes = Infinity }) => neededBytes > capacityBytes)
    .map(
      ({ claim }) =>
        `The PersistentVolumeClaim ${claim} is too small. The task will fail, unless the disk is larger than the claim reports.`,
    );
  return { volumes, sentence: sentences.join(' '), warnings };
}

/** Measures the free disk space on the volumes of the members whose pods are running. Returns undefined until the measurement is done. */
export async function measureBesideMembers(run: TaskRun, set: StatefulSet): Promise<MemberReport[] | undefined> {
  const { members = [] } = run.status.plan ?? {};
  const nodes = new Map<string, string>();
  for (const { metadata, spec, status } of await new MemberPods(run.operator.api, set, members).existing()) {
    const member = members.find(({ pod }) => pod === metadata.name)!;
    if (status?.phase === 'Running' && spec?.nodeName !== undefined && (await admitsSecondPod(run, member))) {
      nodes.set(member.pod, spec.nodeName);
    }
  }
  const jobs = await new VolumeJobs(run).ensure('measure', set, nodes);
  return isSettled(run, jobs) ? jobs.reports : undefined;
}

/** Checks the disk space that was measured while the members ran. @throws TaskFailure if the new database does not fit on a disk. */
export async function refuseBeforeStop(
  run: TaskRun,
  reports: readonly MemberReport[],
  // `WRITTEN` stands for a database that needs no further space, so only the WAL is counted.
  database = WRITTEN,
): Promise<void> {
  for (const { claims, neededBytes, freeBytes, releasedBytes } of await spacePerDisk(run, reports, database)) {
    // `releasedBytes` is freed before the restore writes its data.
    if (freeBytes + releasedBytes >= neededBytes) continue;
    const sizes = `the new data and etcd's WAL need ${formatBytes(neededBytes)}, and ${formatBytes(freeBytes + releasedBytes)} would be free`;
    // If the restore rewrites the database, its final size is not known in advance.
    const estimateNote =
      database.unpackedBytes === undefined
        ? ''
        : ' The required space is an estimate. To try anyway, scale the StatefulSet to 0 first.';
    throw new TaskFailure(
      `There is not enough disk space on ${claims.join(', ')}: ${sizes}. ${adviseOnSpace(run, claims, reports)}${estimateNote}`,
    );
  }
}

/**
 * Returns the free space that will remain on the fullest restored volume after etcd has started, or undefined if that is unknown.
 * @throws TaskFailure if several members share a disk that is too small for all their WALs. The Jobs cannot detect this, because each Job
 * checks only one member.
 */
export async function freeBytesAfterStart(run: TaskRun, reports: readonly MemberReport[]): Promise<number | undefined> {
  const freeBytesPerDisk = (await spacePerDisk(run, reports, WRITTEN)).map(({ claims, neededBytes, freeBytes }) => {
    if (freeBytes >= neededBytes) return freeBytes - neededBytes;
    const sizes = `etcd would need ${formatBytes(neededBytes)} more, but only ${formatBytes(freeBytes)} would be free`;
    throw new TaskFailure(
      `There is not enough disk space on ${claims.join(', ')}: ${sizes}. ${adviseOnSpace(run, claims)}`,
    );
  });
  return freeBytesPerDisk.length === 0 ? undefined : Math.min(...freeBytesPerDisk);
}

/** Warns after a restore that has left too little disk space for etcd's WAL to reach its usual size. */
export function describeLowSpace(run: TaskRun): string[] {
  const { freeBytes = Infinity } = run.status.result ?? {};
  if (freeBytes >= LOG_GROWTH_BYTES) return [];
  return [
    `A volume has only about ${formatBytes(freeBytes)} left, and etcd's WAL will grow by ${formatBytes(LOG_GROWTH_BYTES)} or more. Enlarge the volume soon, or remove the old data: ${removalCommand(run)}.`,
  ];
}

/** Describes a Job that has failed, with advice if its volume is too full. */
export function describeFailedJob(
  run: TaskRun,
  { name, why, member, isOutOfSpace }: NonNullable<JobsState['failed']>,
): string {
  return `The Job ${name} failed: ${why}${isOutOfSpace ? ` ${adviseOnSpace(run, claimsOf(member))}` : ''}`;
}

/** Returns the command that creates a `removeOldData` task for the volumes of this task. */
export function removalCommand({ task: { metadata, spec }, status: { plan } }: TaskRun): string {
  const { jobs, container, dataDir, memberName, peerUrl } = volumeOptionsOf(spec);
  const replicas = plan?.wasStopped === true ? plan.members?.length : undefined;
  const removeOldData = {
    statefulSetName: statefulSetNameOf(spec)!,
    replicas,
    jobs,
    container,
    dataDir,
    memberName,
    peerUrl,
  };
  return taskCommand({ ...metadata, name: spec.backupName }, { removeOldData });
}

/** Returns advice on freeing disk space. Without `reports`, it is unknown whether the volumes contain old data. */
function adviseOnSpace(run: TaskRun, claims: readonly string[], reports?: readonly MemberReport[]): string {
  const { metadata, spec } = run.task;
  const kubectl = `kubectl -n ${metadata.namespace}`;
  const oldBytes = reports
    ?.filter(({ member }) => claimsOf(member).some((claim) => claims.includes(claim)))
    .flatMap(({ oldData }) => oldData)
    .reduce((sum, { bytes }) => sum + bytes, 0);
  const podName = spec.replaceMember?.podName;
  return [
    `Free up space on that disk, or enlarge the claim if its storage class allows that: \`${kubectl} edit pvc ${claims.join(' ')}\`.`,
    oldBytes !== 0 &&
      `You can also remove ${oldBytes === undefined ? 'any data' : `the ${formatBytes(oldBytes)}`} that earlier tasks have left on the volume: ${removalCommand(run)}.`,
    podName !== undefined &&
      `You can also discard this member's data, and continue with an empty volume: \`${kubectl} delete ${claimsOf(
        run.status.plan!.members![0]!,
      )
        .map((claim) => `pvc/${claim}`)
        .join(' ')} pod/${podName}\`.`,
    'Then create this task again.',
  ]
    .filter((sentence) => sentence !== false)
    .join(' ');
}

/** Adds up the required space for each measured disk. The local volumes of several members may share one disk. */
async function spacePerDisk(run: TaskRun, reports: readonly MemberReport[], database: NewDatabase) {
  const measured = [];
  for (const { member, node, atMs, directories } of reports) {
    // A report lists its directories in the order of `directoriesOf`.
    for (const [index, { location, content }] of directoriesOf(member.data, member.wal).entries()) {
      const { disk, freeBytes, totalBytes, releasedBytes } = directories[index]!;
      if (freeBytes === undefined) continue;
      // Assume that several volumes share a disk only if the disk is larger than the PersistentVolumeClaim. Comparing device ids is not
      // enough, because volumes with separate quotas may report the same device.
      const mayBeShared = totalBytes > ((await capacityOf(run, location.claim)) ?? Infinity);
      const key = mayBeShared ? `${node} ${disk}` : location.claim;
      measured.push({ key, claim: location.claim, content, atMs, freeBytes, releasedBytes });
    }
  }
  return [...Map.groupBy(measured, ({ key }) => key).values()].map((onDisk) => ({
    claims: [...new Set(onDisk.map(({ claim }) => claim))],
    neededBytes: neededSpace(onDisk, database),
    // Use the measurement of the Job that finished last, because only that one includes the data that all other Jobs wrote.
    freeBytes: onDisk.toSorted((left, right) => right.atMs - left.atMs)[0]!.freeBytes,
    releasedBytes: onDisk.reduce((sum, { releasedBytes }) => sum + releasedBytes, 0),
  }));
}
