import { age, NONE, text, wide, type Columns } from './cells.ts';
import { timeSince } from './durations.ts';
import type { Fields } from './fields.ts';

interface PodState {
  ready: string;
  status: string;
  /** The statuses of the containers that are included in the column `Restarts`. */
  counted: readonly Fields[];
}

const stateCache = new WeakMap<Fields, PodState>();

/** The columns that `kubectl get` shows for pods. */
export const POD_COLUMNS: Columns = {
  Ready: (pod) => stateOf(pod).ready,
  Status: (pod) => stateOf(pod).status,
  Restarts: (pod, nowMs) => {
    const { counted } = stateOf(pod);
    const restarts = counted.reduce((sum, container) => sum + container.number('restartCount'), 0);
    const finishTimes = counted.map((container) => container.text('lastState.terminated.finishedAt'));
    const lastFinishedAt = finishTimes.sort().at(-1) ?? '';
    return restarts === 0 || lastFinishedAt === ''
      ? String(restarts)
      : `${restarts} (${timeSince(lastFinishedAt, nowMs)} ago)`;
  },
  Age: age,
  IP: wide(text('status.podIP', NONE)),
  Node: wide(text('spec.nodeName', NONE)),
  'Nominated Node': wide(text('status.nominatedNodeName', NONE)),
  'Readiness Gates': wide((pod) => {
    const gates = pod.texts('spec.readinessGates', 'conditionType');
    return gates.length === 0 ? NONE : `${gates.filter((gate) => pod.meets(gate)).length}/${gates.length}`;
  }),
};

/** Returns the status summary of a pod. It is cached, because three columns need it. */
function stateOf(pod: Fields): PodState {
  if (!stateCache.has(pod)) stateCache.set(pod, summarize(pod));
  return stateCache.get(pod)!;
}

/** Computes the status, readiness and restarts of a pod, as printPod in kubernetes/pkg/printers/internalversion does. */
function summarize(pod: Fields): PodState {
  const declaredInits = pod.list('spec.initContainers');
  const sidecars = declaredInits.filter((one) => one.text('restartPolicy') === 'Always').map((one) => one.text('name'));
  const isSidecar = (container: Fields): boolean => sidecars.includes(container.text('name'));
  const hasSucceeded = (container: Fields): boolean =>
    container.has('state.terminated') && container.number('state.terminated.exitCode') === 0;

  // Init containers start in order, so those after the first unfinished container are ignored.
  const inits = pod.list('status.initContainerStatuses');
  const blockingIndex = inits.findIndex((one) => !hasSucceeded(one) && !(isSidecar(one) && one.isTrue('started')));
  const reachedInits = blockingIndex === -1 ? inits : inits.slice(0, blockingIndex + 1);
  const passedInits = blockingIndex === -1 ? inits : inits.slice(0, blockingIndex);
  const isInitialized = blockingIndex === -1 || pod.meets('Initialized');
  const containers = isInitialized ? pod.list('status.containerStatuses') : [];
  const running = containers.filter((one) => reasonOf(one) === '' && one.isTrue('ready') && one.has('state.running'));
  const readySidecars = passedInits.filter((one) => isSidecar(one) && !hasSucceeded(one) && one.isTrue('ready'));

  // Each of the following rules overrides the ones before it.
  const phase = pod.text('status.phase');
  let status = pod.text('status.reason') || phase;
  if (pod.condition('PodScheduled').text('reason') === 'SchedulingGated') status = 'SchedulingGated';
  if (blockingIndex !== -1) {
    const reason = reasonOf(inits[blockingIndex]!);
    status = `Init:${reason === '' || reason === 'PodInitializing' ? `${blockingIndex}/${declaredInits.length}` : reason}`;
  }
  status = containers.map(reasonOf).find((reason) => reason !== '') ?? status;
  if (status === 'Completed' && running.length > 0) status = pod.meets('Ready') ? 'Running' : 'NotReady';
  if (pod.isDeleting && pod.text('status.reason') === 'NodeLost') status = 'Unknown';
  else if (pod.isDeleting && phase !== 'Succeeded' && phase !== 'Failed') status = 'Terminating';

  return {
    ready: `${running.length + readySidecars.length}/${pod.list('spec.containers').length + sidecars.length}`,
    status,
    counted: isInitialized ? [...reachedInits.filter(isSidecar), ...containers] : reachedInits,
  };
}

/** Returns the reason why a container is waiting or has terminated, or '' if there is none. */
function reasonOf(container: Fields): string {
  const ended = container.at('state.terminated');
  const reason = container.text('state.waiting.reason') || ended.text('reason');
  if (reason !== '' || !ended.has()) return reason;
  return ended.number('signal') === 0 ? `ExitCode:${ended.number('exitCode')}` : `Signal:${ended.number('signal')}`;
}
