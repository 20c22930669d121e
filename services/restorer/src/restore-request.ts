import { settleChanges } from '@etcd-ops/actions/restore';
import {
  restoreOptionsShape,
  type RestoreRequest,
  type RestoreTarget,
  type RestoreTask,
  type VerifyRequest,
  type VerifyTask,
  versionOfRestore,
} from '@etcd-ops/bus';
import { durationMs, EtcdOpsError, type LocalizedText, parseInitialCluster } from '@etcd-ops/core';

/** Member name for a request without members: etcd's own default. */
const DEFAULT_MEMBER = 'default';
const DEFAULT_PEER_URL = 'http://localhost:2380';
/** How long a request waits for a restorer of its pool. */
const START_WITHIN_MS = 15 * 60_000;
const REMEDY = {
  en: 'docs/internals/MESSAGES.md lists the fields of each request.',
  zh: 'docs/internals/MESSAGES.md 列出了各请求的字段。',
};

const { dataDirs: _, initialCluster: __, ...taskOptionsShape } = restoreOptionsShape;
type TaskOptions = Pick<RestoreTask, keyof typeof taskOptionsShape>;
/** Options that a task takes over unchanged. */
const OPTIONS = Object.keys(taskOptionsShape) as (keyof TaskOptions)[];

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

/** @throws EtcdOpsError USAGE when more than one moment is named. */
export function targetOfRequest(request: Moment): RestoreTarget {
  const {
    revision,
    time,
    snapshot,
    beforeDelete,
    beforeDeleteNamespace: namespace,
    prefix,
    timeline,
    allowOlder,
  } = request;
  const below = request.beforeDeletePrefix ?? (prefix === true ? beforeDelete : undefined);
  const key = prefix === true ? undefined : beforeDelete;
  if (request.beforeDeletePrefix !== undefined && beforeDelete !== undefined) {
    throw usage({
      en: 'Name beforeDelete or beforeDeletePrefix, not both',
      zh: 'beforeDelete 与 beforeDeletePrefix 只能指定一个',
    });
  }
  if (prefix !== undefined && beforeDelete === undefined) {
    throw usage({
      en: 'prefix says what beforeDelete means; name it, too',
      zh: 'prefix 用于说明 beforeDelete 的含义；请同时指定 beforeDelete',
    });
  }
  const named = [revision, time, snapshot, key, below, namespace].filter((value) => value !== undefined);
  if (named.length > 1) {
    throw usage({
      en: 'Name one of revision, time, snapshot, beforeDelete, beforeDeletePrefix and beforeDeleteNamespace',
      zh: 'revision、time、snapshot、beforeDelete、beforeDeletePrefix 和 beforeDeleteNamespace 只能指定一个',
    });
  }
  if (named.length > 0 && allowOlder === true) {
    throw usage({
      en: 'allowOlder applies only to the newest state: remove it, or the moment',
      zh: 'allowOlder 只适用于最新状态：请去掉它，或去掉所指定的时刻',
    });
  }
  const onTimeline = timeline === undefined ? {} : { timeline };
  if (revision !== undefined) return { kind: 'revision', revision, ...onTimeline };
  if (time !== undefined) return { kind: 'time', timeMs: Date.parse(time), ...onTimeline };
  if (key !== undefined) return { kind: 'before-delete', key, ...onTimeline };
  if (below !== undefined) return { kind: 'before-delete-prefix', prefix: below, ...onTimeline };
  if (namespace !== undefined) return { kind: 'before-delete-namespace', namespace, ...onTimeline };
  if (snapshot === undefined) return { kind: 'latest', ...onTimeline };
  if (timeline !== undefined) {
    throw usage({
      en: 'A snapshot already belongs to one timeline: remove the timeline',
      zh: '快照已属于某条时间线：请去掉 timeline',
    });
  }
  return { kind: 'snapshot', key: snapshot };
}

/**
 * Which chains a request refers to.
 * @throws EtcdOpsError USAGE when it names more than one thing.
 */
export function scopeOfRequest({ revision, snapshot, all, timeline }: VerifyRequest): VerifyTask['scope'] {
  if ([revision, snapshot, all].filter((value) => value !== undefined).length > 1) {
    throw usage({ en: 'Name one of revision, snapshot and all', zh: 'revision、snapshot 和 all 只能指定一个' });
  }
  const onTimeline = timeline === undefined ? {} : { timeline };
  if (revision !== undefined) return { kind: 'revision', revision, ...onTimeline };
  if (all === true) return { kind: 'all', ...onTimeline };
  if (timeline !== undefined) {
    throw usage({ en: 'timeline needs revision, or all', zh: 'timeline 需要与 revision 或 all 一同给出' });
  }
  return snapshot === undefined ? { kind: 'newest' } : { kind: 'snapshot', key: snapshot };
}

/**
 * Builds the task of a request.
 * @throws EtcdOpsError USAGE naming options that exclude each other.
 */
export function taskOfRequest(request: RestoreRequest, id: string, createdAtMs: number): RestoreTask {
  const initialCluster = request.initialCluster ?? `${DEFAULT_MEMBER}=${DEFAULT_PEER_URL}`;
  const members = new Set(parseInitialCluster(initialCluster).map(({ name }) => name));
  const dataDirs = dataDirsOf(request, members);
  if (request.snapshotFile === true && (dataDirs.length > 1 || dataDirs[0]?.walDir !== undefined)) {
    throw usage({
      en: 'A snapshot file needs one directory, and no walDir',
      zh: '快照文件只需要一个目录，且不能有 walDir',
    });
  }
  const { cluster, pool = 'any' } = request;
  const { to, options } = settleRequest(request);
  const startWithinMs = request.startWithin === undefined ? START_WITHIN_MS : durationMs(request.startWithin)!;
  const task: Omit<RestoreTask, 'version'> = {
    id,
    kind: 'restore',
    cluster,
    pool,
    requestId: id,
    createdAt: new Date(createdAtMs).toISOString(),
    startBefore: new Date(createdAtMs + startWithinMs).toISOString(),
    to,
    ...options,
    dataDirs,
    initialCluster,
  };
  return { version: versionOfRestore(task), ...task };
}

/**
 * The moment and the options of a request, without its directories.
 * @throws EtcdOpsError USAGE naming options that exclude each other.
 */
export function settleRequest(request: RestoreRequest): { to: RestoreTarget; options: TaskOptions } {
  const to = targetOfRequest(request);
  const { leaseUnknownTtlSeconds } = settleChanges(request);
  const options: TaskOptions = { token: request.token };
  for (const name of OPTIONS) if (request[name] !== undefined) Object.assign(options, { [name]: request[name] });
  return { to, options: { ...options, ...(leaseUnknownTtlSeconds === undefined ? {} : { leaseUnknownTtlSeconds }) } };
}

function dataDirsOf({ dataDir, dataDirs }: RestoreRequest, members: ReadonlySet<string>): RestoreTask['dataDirs'] {
  if (dataDirs !== undefined && dataDir !== undefined) {
    throw usage({ en: 'Name dataDir or dataDirs, not both', zh: 'dataDir 与 dataDirs 只能指定一个' });
  }
  if (dataDirs !== undefined) {
    const foreign = dataDirs.find(({ member }) => !members.has(member));
    if (foreign === undefined) return dataDirs;
    throw usage({
      en: `dataDirs names ${foreign.member}, and initialCluster has ${[...members].join(', ')}`,
      zh: `dataDirs 中有 ${foreign.member}，而 initialCluster 的成员是 ${[...members].join('、')}`,
    });
  }
  if (dataDir === undefined) {
    throw usage({ en: 'Name the data directory to restore into', zh: '请指定要恢复到的数据目录' });
  }
  const [member] = members;
  if (member === undefined || members.size !== 1) {
    throw usage({
      en: 'With several members, say in dataDirs whose directory it is',
      zh: '有多个成员时，请在 dataDirs 中说明目录属于哪个成员',
    });
  }
  return [{ member, dataDir }];
}

function usage(message: LocalizedText): EtcdOpsError {
  return new EtcdOpsError('USAGE', { message, remedy: REMEDY });
}
