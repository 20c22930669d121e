import { refuseCompactedHistory, settleChanges } from '@etcd-ops/actions/restore';
import {
  RESTORE_TASK_VERSION,
  restoreOptionsShape,
  type RestoreRequest,
  type RestoreTarget,
  type RestoreTask,
  type VerifyRequest,
  type VerifyTask,
} from '@etcd-ops/bus';
import { durationMs } from '@etcd-ops/core';
import { usage } from './request-errors.ts';
import { membersOfRequest, type MemberDefaults } from './request-members.ts';

/** How long a queued restore waits for a worker to start it. */
const START_WITHIN_MS = 15 * 60_000;

// These three options are left out, because `membersOfRequest` determines them.
const { dataDirs: _, initialCluster: __, token: ___, ...taskOptionsShape } = restoreOptionsShape;
type TaskOptions = Pick<RestoreTask, keyof typeof taskOptionsShape>;
/** The options that are copied unchanged from a request to its task. */
const COPIED_OPTIONS = Object.keys(taskOptionsShape) as (keyof TaskOptions)[];

type Moment = Pick<
  RestoreRequest,
  | 'revision'
  | 'time'
  | 'snapshot'
  | 'beforeDelete'
  | 'prefix'
  | 'beforeDeletePrefix'
  | 'beforeDeleteNamespace'
  | 'timeline'
  | 'allowOlder'
>;

/** Returns the point in time of a request, by default the newest state. Throws USAGE if the request specifies more than one. */
export function targetOfRequest(request: Moment): RestoreTarget {
  const { revision, timeline } = resolveRevisionField(request);
  const { time, snapshot, beforeDelete, beforeDeleteNamespace: namespace, prefix, allowOlder } = request;
  // `beforeDelete` with `prefix: true` is another way to write `beforeDeletePrefix`.
  const deletedPrefix = request.beforeDeletePrefix ?? (prefix === true ? beforeDelete : undefined);
  const key = prefix === true ? undefined : beforeDelete;
  if (request.beforeDeletePrefix !== undefined && beforeDelete !== undefined) {
    throw usage({
      en: 'Specify beforeDelete or beforeDeletePrefix, not both',
      zh: 'beforeDelete 与 beforeDeletePrefix 只能指定一个',
    });
  }
  if (prefix !== undefined && beforeDelete === undefined) {
    throw usage({
      en: 'prefix can be used only together with beforeDelete',
      zh: 'prefix 只能与 beforeDelete 一同使用',
    });
  }
  const givenMoments = [revision, time, snapshot, key, deletedPrefix, namespace].filter((value) => value !== undefined);
  if (givenMoments.length > 1) {
    throw usage({
      en: 'Specify only one of revision, time, snapshot, beforeDelete, beforeDeletePrefix and beforeDeleteNamespace',
      zh: 'revision、time、snapshot、beforeDelete、beforeDeletePrefix 和 beforeDeleteNamespace 只能指定一个',
    });
  }
  if (givenMoments.length > 0 && time === undefined && allowOlder === true) {
    throw usage({
      en: 'allowOlder applies only to the newest state and to a time, so it cannot be combined with this point in time. Remove one of the two from the request',
      zh: 'allowOlder 只适用于最新状态和 time：请去掉 allowOlder，或去掉所指定的时间点',
    });
  }
  const onTimeline = timeline === undefined ? {} : { timeline };
  if (revision !== undefined) return { kind: 'revision', revision, ...onTimeline };
  if (time !== undefined) return { kind: 'time', timeMs: Date.parse(time), ...onTimeline };
  if (key !== undefined) return { kind: 'before-delete', key, ...onTimeline };
  if (deletedPrefix !== undefined) return { kind: 'before-delete-prefix', prefix: deletedPrefix, ...onTimeline };
  if (namespace !== undefined) return { kind: 'before-delete-namespace', namespace, ...onTimeline };
  if (snapshot === undefined) return { kind: 'latest', ...onTimeline };
  if (timeline !== undefined) {
    throw usage({
      en: 'A snapshot already belongs to one timeline (backup history). Remove the field timeline from the request',
      zh: '快照已属于某条时间线：请去掉 timeline',
    });
  }
  return { kind: 'snapshot', key: snapshot };
}

/** The field `revision` is a number, or an object that also names a timeline. That timeline must agree with the field `timeline`. */
function resolveRevisionField({ revision, timeline }: Moment): Record<'revision' | 'timeline', number | undefined> {
  if (typeof revision !== 'object') return { revision, timeline };
  if (timeline === undefined || timeline === revision.timeline) return revision;
  throw usage({
    en: `The field revision specifies timeline ${revision.timeline}, but the field timeline is ${timeline}`,
    zh: `revision 指定的时间线是 ${revision.timeline}，而 timeline 是 ${timeline}`,
  });
}

/** Returns which backups a `verify` request covers. Throws USAGE if the request specifies more than one scope. */
export function scopeOfRequest({ revision, snapshot, all, timeline }: VerifyRequest): VerifyTask['scope'] {
  if ([revision, snapshot, all].filter((value) => value !== undefined).length > 1) {
    throw usage({
      en: 'Specify only one of the fields "revision", "snapshot" and "all"',
      zh: 'revision、snapshot 和 all 只能指定一个',
    });
  }
  const onTimeline = timeline === undefined ? {} : { timeline };
  if (revision !== undefined) return { kind: 'revision', revision, ...onTimeline };
  if (all === true) return { kind: 'all', ...onTimeline };
  if (timeline !== undefined) {
    throw usage({
      en: 'The field "timeline" can be used only together with the field "revision" or "all"',
      zh: 'timeline 需要与 revision 或 all 一同给出',
    });
  }
  return snapshot === undefined ? { kind: 'newest' } : { kind: 'snapshot', key: snapshot };
}

/** Builds the task of a restore request. Throws USAGE if the request has mutually exclusive options. */
export function taskOfRequest(
  request: RestoreRequest,
  id: string,
  createdAtMs: number,
  defaults: MemberDefaults = {},
): RestoreTask {
  const members = membersOfRequest(request, id, defaults);
  const { cluster, pool = 'any' } = request;
  const { to, options } = settleRequest(request);
  const startWithinMs = request.startWithin === undefined ? START_WITHIN_MS : durationMs(request.startWithin)!;
  return {
    version: RESTORE_TASK_VERSION,
    id,
    kind: 'restore',
    cluster,
    pool,
    requestId: id,
    createdAt: new Date(createdAtMs).toISOString(),
    startBefore: new Date(createdAtMs + startWithinMs).toISOString(),
    to,
    ...options,
    ...members,
  };
}

/** Returns the point in time and the options of a request, without its directories. Throws USAGE if options exclude each other. */
export function settleRequest(request: RestoreRequest): { to: RestoreTarget; options: TaskOptions } {
  const to = targetOfRequest(request);
  // `settleChanges` checks that the options can be combined, and determines this value.
  const { leaseUnknownTtlSeconds } = settleChanges(request);
  refuseCompactedHistory(request);
  const options: TaskOptions = {};
  for (const name of COPIED_OPTIONS) if (request[name] !== undefined) Object.assign(options, { [name]: request[name] });
  return { to, options: { ...options, ...(leaseUnknownTtlSeconds === undefined ? {} : { leaseUnknownTtlSeconds }) } };
}
