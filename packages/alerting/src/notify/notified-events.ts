import {
  clusterOfTask,
  deadLetterSchema,
  isCancelledJob,
  isRepeatedTask,
  readSuccess,
  taskResultSchema,
  taskSchema,
  type DeletionAlarm,
  type NotifiedEvent,
  type TaskResult,
  type TaskSummary,
} from '@etcd-ops/bus';
import { describeProblem, failedTaskProblem, judgeProblem, type HealthProblem } from '@etcd-ops/health';
import { tryParseJson } from '@etcd-ops/core';
import { formatTime, type LocalizedText, withCommandPrefix } from '@etcd-ops/texts';
import { alertKey } from '../problems/causes.ts';
import { TEXT_LENGTH_MAX, renderProblem, type Wording } from './wording.ts';

/** An event with its text in both languages. If the event causes a problem, the description of the problem is appended to `text`. */
export type LocalizedEvent = Omit<NotifiedEvent, 'text' | 'problem'> & { text: LocalizedText; problem?: HealthProblem };

/** Returns the notification events for a task result. Their ids depend only on the result, so a redelivery gives the same ids. */
export function eventsOfResult(text: string): LocalizedEvent[] {
  const result = taskResultSchema.safeParse(tryParseJson(text)).data;
  return result === undefined || isCancelledJob(result) ? [] : describeResult(result);
}

function describeResult(result: TaskResult): LocalizedEvent[] {
  const { taskId, kind: taskKind, cluster, finishedAt: at, failure, attempt } = result;
  const base = { at, cluster, taskId, taskKind };
  if (!result.ok) {
    // Send nothing if the task is a retry of a failed task. The first failure was already reported, and the scheduler keeps retrying until
    // the task succeeds.
    if (isRepeatedTask(taskId)) return [];
    const text = {
      en: `The ${taskKind} task of ${cluster} failed after ${attempt} attempts.`,
      zh: `${cluster} 的 ${taskKind} 任务在尝试 ${attempt} 次后失败。`,
    };
    const event = { ...base, id: `failure/${cluster}/${taskId}`, what: 'failure' as const, text };
    if (failure === undefined) return [event];
    return [{ ...event, failure, problem: failedTaskProblem({ ...failure, of: taskKind, at }) }];
  }
  // `readSuccess` returns an empty summary for a task of another kind, so at most one of these has content.
  const [full, delta] = [readSuccess('full', result), readSuccess('delta', result)];
  return [
    ...(full.alarms ?? delta.alarms ?? []).map((alarm) => eventOfAlarm(alarm, base)),
    ...(delta.starts ?? []).flatMap((start) => eventOfStart(start, base)),
    ...proofsThatFailed(full, readSuccess('verify', result)).map((facts, index): LocalizedEvent => ({
      ...base,
      id: `proof/${cluster}/${taskId}/${index}`,
      what: 'proof',
      text: heading(cluster, at),
      problem: { id: 'proof-failed', facts },
    })),
    ...eventsOfLoss(full, base),
  ];
}

/** Returns the events for a dead letter. Only unreadable tasks are reported here, because other failures are in the task history. */
export function eventsOfDead(
  text: string,
  { subject, sequence }: { subject: string; sequence: number },
): LocalizedEvent[] {
  const letter = deadLetterSchema.safeParse(tryParseJson(text)).data;
  if (letter === undefined || taskSchema.safeParse(letter.task).success) return [];
  const cluster = clusterOfTask(subject);
  const event: LocalizedEvent = {
    id: `dead-letter/${sequence}/${letter.deadAt}`,
    what: 'dead-letter',
    at: letter.deadAt,
    ...(cluster === undefined ? {} : { cluster }),
    text: {
      en: `A queued task on the NATS subject ${letter.subject} could not be read and was skipped: ${letter.cause.message}`,
      zh: `${letter.subject} 上的一个任务无法读取，已被跳过：${letter.cause.message}`,
    },
    failure: letter.cause,
  };
  return [event];
}

type TaskFields = Pick<NotifiedEvent, 'at' | 'taskId' | 'taskKind'> & { cluster: string };

function heading(cluster: string, at: string): LocalizedText {
  return { en: `${cluster}, ${formatTime(at)}:`, zh: `${cluster}，${formatTime(at)}：` };
}

function eventOfAlarm(deletion: DeletionAlarm, base: TaskFields): LocalizedEvent {
  const { cluster } = base;
  const { id, at, timeline, isLastOfHour = false } = deletion;
  const { en, zh } = heading(cluster, at);
  const limitReached = {
    en: `${en} The hourly limit of deletion alarms has been reached. Run \`etcd-ops deleted\` to see further deletions.`,
    zh: `${zh}本小时的告警数已达上限，之后的删除请查看 \`etcd-ops deleted\`。`,
  };
  return {
    ...base,
    id: `deletion/${cluster}/${timeline}/${id}`,
    what: 'deletion',
    text: isLastOfHour ? limitReached : { en, zh },
    problem: { id: 'deletion', facts: deletion },
    deletion,
  };
}

function eventsOfLoss(
  { lostKeys: keyCounts, otherCluster: clusterIds }: TaskSummary<'full'>,
  base: TaskFields,
): LocalizedEvent[] {
  const { cluster, taskId, at } = base;
  const event = (id: string, problem: HealthProblem): LocalizedEvent => {
    return { ...base, id: `loss/${id}/${cluster}/${taskId}`, what: 'fork', text: heading(cluster, at), problem };
  };
  return [
    keyCounts && event('keys', { id: 'keys-lost', facts: { keys: keyCounts.now, keysBefore: keyCounts.before } }),
    clusterIds &&
      event('cluster', {
        id: 'cluster-replaced',
        facts: { clusterId: clusterIds.now, clusterIdBefore: clusterIds.before },
      }),
  ].filter((loss) => loss !== undefined);
}

/** Returns the event for a new start of the capture. Only a gap or a fork is reported. */
function eventOfStart(
  { cause, timeline, revision, after, compacted }: NonNullable<TaskSummary<'delta'>['starts']>[number],
  base: TaskFields,
): LocalizedEvent[] {
  const { cluster, at } = base;
  const id = `${cause}/${cluster}/${timeline}/${revision}`;
  if (cause === 'gap') {
    const { en, zh } = heading(cluster, at);
    const withCompaction = {
      en: `${en} etcd had compacted up to revision ${compacted}.`,
      zh: `${zh}etcd 已压缩至 revision ${compacted}。`,
    };
    const problem: HealthProblem = {
      id: 'gap',
      facts: { count: 1, after: after ?? 0, before: revision, endedAt: base.at },
    };
    return [{ ...base, id, what: 'gap', text: compacted === undefined ? { en, zh } : withCompaction, problem }];
  }
  if (cause !== 'fork') return [];
  const text = {
    en: `The history of the cluster ${cluster} has diverged from the changes captured up to revision ${after}, so the cluster was restored or replaced. Backups continue in a new backup history (timeline). Timeline ${timeline} begins at revision ${revision}`,
    zh: `集群 ${cluster} 与已捕获至 revision ${after} 的历史发生分叉，说明它已被恢复或替换。备份在新的备份历史（时间线）中继续。时间线 ${timeline} 从 revision ${revision} 开始`,
  };
  return [{ ...base, id, what: 'fork', text }];
}

/** Returns the details of each failed test restore or edge proof, and of any damage that a verification has found. */
function proofsThatFailed(
  { edge }: TaskSummary<'full'>,
  { verdict, damage, proofs = [] }: TaskSummary<'verify'>,
): Extract<HealthProblem, { id: 'proof-failed' }>['facts'][] {
  if (edge?.verdict === 'failed') {
    const en = 'a full snapshot does not match the previous full snapshot plus its deltas';
    return [{ reason: { en, zh: '一个全量备份与前一个全量备份加增量备份得到的状态不一致' } }];
  }
  // A test restore that failed on damaged data is left out if the damage itself is reported below.
  const failedRestores = proofs
    .filter((proof) => proof.verdict === 'failed' && !(proof.isDamaged === true && damage !== undefined))
    .map(({ to, outcome }) => {
      const bootProblem = outcome?.failure?.problem;
      const differs = {
        en: `the data restored from the backups up to revision ${to} does not match the hash recorded from etcd`,
        zh: `从备份恢复至 revision ${to} 的数据与从 etcd 记录的哈希不一致`,
      };
      return { reason: bootProblem === undefined ? differs : { en: bootProblem, zh: bootProblem } };
    });
  if (damage !== undefined) return [...failedRestores, { damage }];
  if (failedRestores.length > 0 || (verdict !== 'failed' && verdict !== 'damaged')) return failedRestores;
  // The verification failed without naming a cause.
  return [{ reason: { en: `the verification ended with the verdict ${verdict}`, zh: `验证结果为 ${verdict}` } }];
}

/** Renders an event in the language of the notifications. An event with a lasting problem also gets the key of its alert. */
export function renderEvent({ text, problem, ...event }: LocalizedEvent, wording: Wording): NotifiedEvent {
  const { cluster } = event;
  const head = text[wording.language];
  if (problem === undefined) return { ...event, text: withCommandPrefix(head).slice(0, TEXT_LENGTH_MAX) };
  const judged = judgeProblem(problem, Date.parse(event.at));
  const { id, command, manual, severity, message } = describeProblem(judged, { ...wording, cluster });
  const fullText = withCommandPrefix(`${head} ${renderProblem(judged, cluster, wording)}`).slice(0, TEXT_LENGTH_MAX);
  const alertFields = isUserRequest(event) ? {} : ({ key: alertKey({ cluster, problem }), state: 'open' } as const);
  return { ...event, text: fullText, problem: { id, command, manual, severity, message, ...alertFields } };
}

/**
 * Returns whether a user requested the task. When a user's task fails, no lasting problem remains. The failure is therefore sent as a
 * one-time event, and no resolved notification follows.
 */
export function isUserRequest({ taskKind = '' }: Pick<NotifiedEvent, 'taskKind'>): boolean {
  return ['restore', 'undelete', 'rollback'].includes(taskKind);
}
