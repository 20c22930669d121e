import { failureOf, type Failure } from '@etcd-ops/bus';
import type { Surface } from '@etcd-ops/core';
import { isKubernetesError } from '@etcd-ops/kubernetes/api';
import { oneLine } from '@etcd-ops/texts';
import type { Condition } from '../resources/fields.ts';
import { failureOn, resourceSurface, withoutCommands } from './field-names.ts';

/** Maximum length of a condition's message. It is long enough for several problems with their commands. */
const MESSAGE_LENGTH_MAX = 6_000;
const SEE_BACKUP = '`kubectl describe etcdbackups` in this namespace shows what can be restored, and what to repair.';

/** A condition as a check returns it, before it gets its type, time and generation. */
export type Finding = Pick<Condition, 'status' | 'reason' | 'message'>;

/** Builds the `status.conditions` of a resource. A condition keeps its `lastTransitionTime` while its status is unchanged. */
export function buildConditions(
  findings: Readonly<Record<string, Finding>>,
  {
    before = [],
    generation,
    nowMs,
  }: { before: readonly Condition[] | undefined; generation: number | undefined; nowMs: number },
): Condition[] {
  return Object.entries(findings).map(([type, { status, reason, message }]) => {
    const old = before.find((one) => one.type === type);
    return {
      type,
      status,
      reason,
      message: message.slice(0, MESSAGE_LENGTH_MAX),
      lastTransitionTime: old?.status === status ? old.lastTransitionTime : timeOf(nowMs),
      observedGeneration: generation ?? 0,
    };
  });
}

export function conditionIn(
  status: { conditions?: Condition[] | undefined } | undefined,
  type: string,
): Condition | undefined {
  return status?.conditions?.find((one) => one.type === type);
}

/** Formats a time as Kubernetes does, in whole seconds. */
export function timeOf(time: number | string): string {
  return new Date(time).toISOString().replace(/\.\d+Z$/, 'Z');
}

/**
 * Describes a failure, and leaves out any advice that needs the `etcd-ops` command.
 * @param taskSurface Set for the message of an EtcdTask, which then refers the reader to the status of the EtcdBackup.
 */
export function describeFailure(failure: Failure, taskSurface?: Surface): string {
  const { code, message, remedy = '' } = failureOn(taskSurface ?? resourceSurface(), failure);
  const statusHint = taskSurface === undefined ? '' : SEE_BACKUP;
  const advice = remedy.includes('`etcd-ops ') ? `${withoutCommands(remedy)} ${statusHint}`.trim() : remedy;
  return `${code}: ${oneLine(message).replace(/\.?$/, '.')} ${advice}`.trimEnd();
}

/**
 * Describes an error for a status condition. The error's message is included only if it comes from etcd-ops or the API server, because
 * other messages may contain a secret.
 */
export function describeThrown(error: unknown, taskSurface?: Surface): string {
  return isKubernetesError(error) ? error.message : describeFailure(failureOf(error), taskSurface);
}
