import { GROUP } from '../resources/fields.ts';
import { corePath, type Pod } from '../restore/stateful-set.ts';
import type { TaskRun } from '../tasks/task-run.ts';

/**
 * The finalizer that keeps one member stopped. A StatefulSet cannot scale down an arbitrary pod, so the operator adds this finalizer and
 * deletes the pod. The containers stop, but the pod object remains, so the controller cannot recreate the pod.
 */
const FINALIZER = `${GROUP}/replace-member`;

export async function findPod(run: TaskRun): Promise<Pod | undefined> {
  return await run.operator.api.get<Pod>(podPath(run));
}

/** Takes the next step in stopping the member's pod. Returns true once the containers have stopped and the pod cannot be recreated. */
export async function stopPod(run: TaskRun): Promise<boolean> {
  const pod = await findPod(run);
  if (pod === undefined) {
    return false;
  }
  const { finalizers = [], deletionTimestamp, deletionGracePeriodSeconds } = pod.metadata;
  if (deletionTimestamp !== undefined) {
    // The kubelet sets the grace period to 0 when the containers have ended. If the pod was deleted before it got the finalizer, Kubernetes
    // refuses to add one. The finalizer is then added to the recreated pod.
    return finalizers.includes(FINALIZER) && deletionGracePeriodSeconds === 0;
  }
  if (!finalizers.includes(FINALIZER)) {
    await setFinalizers(run, pod, [...finalizers, FINALIZER]);
  }
  await run.operator.api.delete(podPath(run));
  return false;
}

/** Removes the finalizer, so that the StatefulSet recreates the pod. */
export async function releasePod(run: TaskRun): Promise<void> {
  const pod = await findPod(run);
  if (pod?.metadata.finalizers?.includes(FINALIZER) === true) {
    await setFinalizers(
      run,
      pod,
      pod.metadata.finalizers.filter((one) => one !== FINALIZER),
    );
  }
}

async function setFinalizers(
  run: TaskRun,
  { metadata: { resourceVersion } }: Pod,
  finalizers: string[],
): Promise<void> {
  await run.operator.api.patch(podPath(run), { metadata: { finalizers, resourceVersion } });
}

function podPath({ task }: TaskRun): string {
  return `${corePath(task.metadata.namespace, 'pods')}/${task.spec.replaceMember!.podName}`;
}
