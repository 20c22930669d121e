import { formatBytes } from '@etcd-ops/texts';
import type { PlannedMember, TaskPlan } from '../resources/task-plan.ts';
import type { StatefulSet } from '../restore/stateful-set.ts';
import type { JobsState } from '../restore/volume-jobs.ts';

/** Plans a `removeOldData` task from what its Jobs found. The plan names each folder, so a folder created later is never removed. */
export function planRemoval(set: StatefulSet, members: PlannedMember[], jobs: JobsState) {
  const podTemplateText = JSON.stringify(set.spec.template.spec);
  const warnings: string[] = [];
  const folders: NonNullable<TaskPlan['folders']> = [];
  for (const {
    member: { pod },
    oldData,
    hasData,
    unlisted,
  } of jobs.reports) {
    // A folder is also needed if the pod template names it, because etcd may then use it.
    for (const { name, bytes, isNeeded = podTemplateText.includes(name) } of oldData) {
      if (isNeeded) {
        warnings.push(
          `The folder ${name} on the volume of ${pod} is kept, because etcd or an unfinished restore needs it.`,
        );
      } else folders.push({ pod, name, bytes });
    }
    if (!hasData && oldData.length > 0) {
      warnings.push(`${pod} has no other data: the folders of old data are the only etcd data on its volume.`);
    }
    if (unlisted > 0) {
      warnings.push(`${pod} has ${unlisted} more folders of old data. Create another task to remove them.`);
    }
  }
  const unreportedPods = members
    .map(({ pod }) => pod)
    .filter((pod) => !jobs.reports.some(({ member }) => member.pod === pod));
  if (unreportedPods.length > 0) {
    warnings.push(`The old data of ${unreportedPods.join(', ')} could not be listed. ${describeObstacle(jobs)}`);
  }
  const names = [...new Set(folders.map(({ name }) => name))];
  const size = formatBytes(folders.reduce((sum, { bytes }) => sum + bytes, 0));
  const what = names.length === 1 ? names[0] : `${names.length} folders of old data`;
  return {
    summary: `Permanently deletes ${what} from the volumes of ${set.metadata.name}, which frees ${size}. etcd is not stopped.${warnings.length === 0 ? '' : ` ${warnings.at(-1)}`}`,
    changes: folders.map(({ pod, name, bytes }) => `delete ${name} of ${pod} (${formatBytes(bytes)})`),
    warnings: warnings.length === 0 ? undefined : warnings,
    statefulSetUid: set.metadata.uid,
    wasStopped: set.spec.replicas === 0,
    members,
    folders,
  } satisfies Omit<TaskPlan, 'id'>;
}

/** Explains why some Jobs of the task have not completed, and what the user can do. */
export function describeObstacle({ failed, blocked }: JobsState): string {
  const why =
    failed === undefined
      ? (blocked?.why ?? 'No Job reported its result before the timeout.')
      : `The Job ${failed.name} failed: ${failed.why}`;
  return `${why} Use removeOldData.jobs to set the resources of the Jobs. If the Jobs cannot mount a volume while etcd uses it, scale the StatefulSet to 0 first.`;
}
