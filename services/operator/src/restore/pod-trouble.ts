import { stripVTControlCharacters } from 'node:util';
import type { KubernetesApi } from '@etcd-ops/kubernetes/api';
import type { Metadata } from '../resources/fields.ts';
import { corePath, type Pod } from './stateful-set.ts';

const REASON_LENGTH_MAX = 600;
/** The waiting reasons that a kubelet reports for a container that is starting normally. */
const STARTING_REASONS = new Set(['ContainerCreating', 'PodInitializing']);

interface Event {
  metadata: Metadata;
  message?: string;
  lastTimestamp?: string | null;
}

/** Returns the newest warning Event of an object. A controller reports only in Events why it cannot create a pod. */
export async function lastWarning(api: KubernetesApi, { namespace, uid }: Metadata): Promise<string | undefined> {
  const selector = encodeURIComponent(`involvedObject.uid=${uid},type=Warning`);
  const events = await api.list<Event>(`${corePath(namespace, 'events')}?fieldSelector=${selector}`);
  const timeOf = ({ lastTimestamp, metadata }: Event): string => lastTimestamp ?? metadata.creationTimestamp ?? '';
  const message = events.toSorted((left, right) => timeOf(left).localeCompare(timeOf(right))).at(-1)?.message;
  return message && asSentence(message.replace(/^(?:\(combined from similar events\): )?Error creating: /, ''));
}

/** Returns why a pod is not ready; undefined if it is, or if nothing is known to be wrong. */
export async function whyPodWaits(api: KubernetesApi, { metadata, status = {} }: Pod): Promise<string | undefined> {
  const unscheduled = status.conditions?.find((one) => one.type === 'PodScheduled' && one.status === 'False');
  if (unscheduled?.message !== undefined) return asSentence(unscheduled.message);
  const containers = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
  // Describe the first container that is not ready. Without one, `name` is undefined.
  const { name, state, lastState } =
    containers.find((one) => one.ready === false || one.state?.waiting !== undefined) ?? {};
  const { reason, message } = state?.waiting ?? {};
  const logHint = `Its log: \`kubectl -n ${metadata.namespace} logs ${metadata.name} -c ${name}\`.`;
  const termination = state?.terminated ?? (reason === 'CrashLoopBackOff' ? lastState?.terminated : undefined);
  if (termination !== undefined) {
    const exitText = `the container ${name} exited with code ${termination.exitCode} (${termination.reason}).`;
    return `${reason ?? 'Terminated'}: ${exitText} ${logHint}`;
  }
  if (reason !== undefined && !STARTING_REASONS.has(reason)) {
    return asSentence(message ? `${reason}: ${message}` : reason);
  }
  // A volume that cannot be attached or mounted leaves the container in ContainerCreating.
  if (status.phase === 'Pending') {
    return await lastWarning(api, metadata);
  }
  // Read the pod's Events, because the output of a failed probe appears only there.
  return name && `${(await lastWarning(api, metadata)) ?? `The container ${name} is not ready yet.`} ${logHint}`;
}

/** Returns whether an admission rule has rejected a request permanently. An exhausted quota is temporary: it frees up as pods end. */
export function isRefusedForGood(message: string): boolean {
  return /is forbidden|denied the request|denied request|is invalid/.test(message) && !isQuotaUsedUp(message);
}

export function isQuotaUsedUp(message: string): boolean {
  return /exceeded quota|status unknown for quota/.test(message);
}

/** Turns a message into one line of limited length that ends with a punctuation mark. */
export function asSentence(text: string): string {
  const line = stripVTControlCharacters(text).replaceAll(/\s+/g, ' ').trim();
  // When shortening a long text, keep its end as well as its beginning. A failed probe names the cause at the end of its output.
  const half = REASON_LENGTH_MAX / 2;
  return (line.length > REASON_LENGTH_MAX ? `${line.slice(0, half)} ... ${line.slice(-half)}` : line).replace(
    /(?<![.!?])$/,
    '.',
  );
}
