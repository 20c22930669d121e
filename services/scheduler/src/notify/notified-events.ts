import {
  clusterOfTask,
  deadLetterSchema,
  taskResultSchema,
  taskSchema,
  type DeletionAlarm,
  type NotifiedEvent,
  type TaskResult,
} from '@etcd-ops/bus';
import { deletionInWords, formatTime, shellLine, type Language, type LocalizedText } from '@etcd-ops/texts';
import {
  alarmsOf,
  chainProofs,
  edgeVerdict,
  lossOf,
  startsOf,
  type LossFacts,
  type StartFact,
} from '../result-facts.ts';

type Described = Omit<NotifiedEvent, 'text'> & { text: LocalizedText };

/** The notifications that a line of the history causes. Their ids follow from the line alone, so a repeated line causes the same ones. */
export function eventsOfResult(text: string, language: Language): NotifiedEvent[] {
  const result = taskResultSchema.safeParse(parse(text)).data;
  return result === undefined ? [] : describeResult(result).map((event) => inLanguage(event, language));
}

function describeResult(result: TaskResult): Described[] {
  const { taskId, kind: taskKind, cluster, finishedAt: at, failure, attempt } = result;
  const base = { at, cluster, taskId, taskKind };
  if (!result.ok) {
    const why = failure === undefined ? '' : `: ${failure.message}`;
    const text = {
      en: `The task ${taskKind} of ${cluster} was given up after ${attempt} attempts${why}`,
      zh: `${cluster} 的 ${taskKind} 任务在尝试 ${attempt} 次后被放弃${why}`,
    };
    const event = { ...base, id: `failure/${cluster}/${taskId}`, what: 'failure' as const, text };
    return [failure === undefined ? event : { ...event, failure }];
  }
  return [
    ...alarmsOf(result).map((alarm) => eventOfAlarm(alarm, base)),
    ...startsOf(result).flatMap((start) => eventOfStart(start, base)),
    ...proofsThatFailed(result).map((text, index) => ({
      ...base,
      id: `proof/${cluster}/${taskId}/${index}`,
      what: 'proof' as const,
      text,
    })),
    ...eventsOfLoss(lossOf(result), base),
  ];
}

/** Tasks that were given up appear in the history; only unreadable ones are reported here. */
export function eventsOfDead(
  text: string,
  language: Language,
  { subject, sequence }: { subject: string; sequence: number },
): NotifiedEvent[] {
  const letter = deadLetterSchema.safeParse(parse(text)).data;
  if (letter === undefined || taskSchema.safeParse(letter.task).success) return [];
  const cluster = clusterOfTask(subject);
  const event: Described = {
    id: `dead-letter/${sequence}/${letter.deadAt}`,
    what: 'dead-letter',
    at: letter.deadAt,
    ...(cluster === undefined ? {} : { cluster }),
    text: {
      en: `A task on ${letter.subject} could not be read and was put aside: ${letter.cause.message}`,
      zh: `${letter.subject} 上的一个任务无法读取，已被搁置：${letter.cause.message}`,
    },
    failure: letter.cause,
  };
  return [inLanguage(event, language)];
}

type Base = Pick<NotifiedEvent, 'at' | 'taskId' | 'taskKind'> & { cluster: string };

function eventOfAlarm(deletion: DeletionAlarm, base: Base): Described {
  const { cluster } = base;
  const { id, timeline, pinnedUntil, isLastOfHour = false } = deletion;
  const [what, at, command] = [deletionInWords(deletion), formatTime(deletion.at), shellLine(deletion.command)];
  const until = pinnedUntil && formatTime(pinnedUntil);
  const en = [
    `Deleted in ${cluster} at ${at}: ${what.en}.`,
    until === undefined ? 'The state before is not pinned.' : `The state before is pinned until ${until}.`,
    ...(isLastOfHour ? ['The limit of alarms for an hour is reached: see `etcd-ops deleted` for further ones.'] : []),
    `To undo it: ${command}`,
  ];
  const zh = [
    `${cluster} 于 ${at} 删除了：${what.zh}。`,
    until === undefined ? '删除前的状态未被固定。' : `删除前的状态已固定至 ${until}。`,
    ...(isLastOfHour ? ['本小时的告警数已达上限，之后的删除请查看 `etcd-ops deleted`。'] : []),
    `撤销命令：${command}`,
  ];
  const text = { en: en.join(' '), zh: zh.join('') };
  return { ...base, id: `deletion/${cluster}/${timeline}/${id}`, what: 'deletion', text, deletion };
}

function eventsOfLoss({ keys, cluster: ids }: LossFacts, base: Base): Described[] {
  const { cluster, taskId } = base;
  const event = (id: string, { en, zh }: LocalizedText): Described => ({
    ...base,
    id: `loss/${id}/${cluster}/${taskId}`,
    what: 'fork',
    text: {
      en: `${en}. What was backed up before stays restorable: see \`etcd-ops check\``,
      zh: `${zh}。此前备份的内容仍可恢复，见 \`etcd-ops check\``,
    },
  });
  return [
    keys &&
      event('keys', {
        en: `Most keys of ${cluster} are gone: ${keys.now} of ${keys.before} are left`,
        zh: `${cluster} 的大部分 key 已消失：${keys.before} 个中仅剩 ${keys.now} 个`,
      }),
    ids &&
      event('cluster', {
        en: `The endpoints of ${cluster} now belong to another cluster: ${ids.now}, before ${ids.before}`,
        zh: `${cluster} 的 endpoint 现在属于另一个集群：${ids.now}，此前为 ${ids.before}`,
      }),
  ].filter((one) => one !== undefined);
}

function eventOfStart({ cause, timeline, revision, after, compacted }: StartFact, base: Base): Described[] {
  const { cluster } = base;
  const id = `${cause}/${cluster}/${timeline}/${revision}`;
  if (cause === 'gap') {
    const text = {
      en: `Revisions of ${cluster} are lost between ${after} and ${revision}${compacted === undefined ? '' : `; etcd had compacted up to revision ${compacted}`}`,
      zh: `${cluster} 在 ${after} 与 ${revision} 之间的 revision 已丢失${compacted === undefined ? '' : `；etcd 已压缩至 revision ${compacted}`}`,
    };
    return [{ ...base, id, what: 'gap', text }];
  }
  if (cause !== 'fork') return [];
  const text = {
    en: `The cluster ${cluster} does not continue from what was captured up to revision ${after}: it was restored or replaced, and timeline ${timeline} begins at revision ${revision}`,
    zh: `集群 ${cluster} 与已捕获至 revision ${after} 的历史不连续：它已被恢复或替换，时间线 ${timeline} 从 revision ${revision} 开始`,
  };
  return [{ ...base, id, what: 'fork', text }];
}

function proofsThatFailed(result: TaskResult): LocalizedText[] {
  const { cluster, summary } = result;
  if (edgeVerdict(result) === 'failed') {
    const en = `A full snapshot of ${cluster} differs from the state that the previous full and its deltas give`;
    return [{ en, zh: `${cluster} 的一个全量快照与前一个全量快照加增量备份得到的状态不一致` }];
  }
  if (result.kind !== 'verify') return [];
  const chains = chainProofs(result)
    .filter(({ verdict }) => verdict === 'failed')
    .map(({ to, unusable }) =>
      typeof unusable === 'string'
        ? { en: `A test restore of ${cluster} failed. ${unusable}`, zh: `${cluster} 的恢复演练失败。${unusable}` }
        : {
            en: `A chain of ${cluster} up to revision ${to} differs from the hash that the cluster gave`,
            zh: `${cluster} 至 revision ${to} 的备份链与集群给出的哈希不一致`,
          },
    );
  if (chains.length > 0) return chains;
  const { verdict } = summary;
  if (verdict !== 'failed' && verdict !== 'damaged') return [];
  return [
    {
      en: `Verification of the backups of ${cluster} ended with: ${verdict}`,
      zh: `${cluster} 的备份校验结果为：${verdict}`,
    },
  ];
}

function inLanguage(event: Described, language: Language): NotifiedEvent {
  return { ...event, text: event.text[language].slice(0, 4_096) };
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
