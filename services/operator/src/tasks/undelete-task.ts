import {
  applyUndelete,
  kubeTargetFlags,
  oldDiskSteps,
  pauseSteps,
  planUndelete,
  policySteps,
  releaseSteps,
  requestFields,
  stepSentence,
  summarizeNeeds,
  undeleteFailure,
  type UndeleteRequest,
  type VolumeReport,
} from '@etcd-ops/actions/undelete';
import { sentWarningsOn } from '@etcd-ops/core';
import type { TaskSpec } from '../resources/etcd-task.ts';
import type { LiveChange } from './live-change.ts';
import { momentFields } from './moments.ts';

/**
 * Converts a task's spec into a request to the restorer service. A few fields are renamed. For example, the spec's `names` becomes the
 * request's `objectName`.
 */
export function requestOfTask(spec: Omit<NonNullable<TaskSpec['undelete']>, 'from'>): UndeleteRequest {
  const { namespaces, kinds, names, registryPrefix, since, ...fields } = spec;
  return requestFields({
    ...fields,
    namespace: namespaces,
    kind: kinds,
    objectName: names,
    // A request takes times in UTC only.
    since: since && new Date(since).toISOString(),
    registryPrefix: registryPrefix && [registryPrefix],
  });
}

/** Returns why an undelete cannot be applied to this etcd even with the user's approval, or undefined if it can be applied. */
export function obstacleOf({ otherCluster }: { otherCluster?: { backups: string; live: string } }): string | undefined {
  return (
    otherCluster &&
    `The backups belong to the cluster ${otherCluster.backups}, but this etcd is the cluster ${otherCluster.live}.`
  );
}

/**
 * Lists the first steps of a plan: protecting PersistentVolumes whose disks are about to be deleted (`endangered`), binding the other
 * PersistentVolumes again, and cancelling deletions that are still pending.
 */
export function volumeChanges({
  volumes = [],
  pendingDeletions = [],
}: VolumeReport): { action: string; key: string }[] {
  return [
    ...volumes.map(({ key, state }) => ({ action: state === 'endangered' ? 'keep' : 'bind', key })),
    ...pendingDeletions
      .filter(({ action }) => action === 'cancel')
      .map(({ key }) => ({ action: 'cancel-deletion', key })),
  ];
}

/** Returns warnings about what the user still has to handle, such as terminating namespaces and missing references. */
export function needWarnings(result: Parameters<typeof summarizeNeeds>[0] & VolumeReport): string[] {
  const { terminating = [], holders = [], missingReferences = [] } = summarizeNeeds(result);
  return [
    ...terminating.map((name) => `The namespace ${name} is still being deleted.`),
    ...holders.map(
      ({ name, finalizers }) =>
        `${name} blocks the deletion of its namespace with the finalizer ${finalizers.join(', ')}.`,
    ),
    ...missingReferences.map((name) => `The restored objects refer to ${name}, which does not exist.`),
    ...[...pauseSteps(result), ...oldDiskSteps(result, []), ...policySteps(result)].map(stepSentence),
  ];
}

/**
 * Asks the restorer service to plan or apply an `undelete` task. Between planning and applying, `advanceLiveChange` waits for the user's
 * approval.
 */
export const UNDELETE: LiveChange = {
  kind: 'undelete',
  async ask(run, context, approved) {
    const { from, ...spec } = run.task.spec.undelete!;
    const request = { ...requestOfTask(spec), ...(await momentFields(run, from)) };
    const { moment, result, confirmation } = await (approved === undefined
      ? planUndelete(request, context)
      : applyUndelete({ request, confirmation: approved }, context));
    const { returns, leftOut, written } = result;
    return {
      confirmation,
      timeline: moment.timeline,
      revision: result.revision,
      changes: [...volumeChanges(result), ...returns],
      leftOut,
      warnings: [
        ...sentWarningsOn(run.surface, moment),
        ...needWarnings(result),
        ...releaseSteps(result, kubeTargetFlags(request)).map(stepSentence),
      ],
      obstacle: obstacleOf(result),
      failure: undeleteFailure(result),
      written,
    };
  },
};
