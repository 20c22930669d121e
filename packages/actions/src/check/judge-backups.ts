import { type ErrorCode, type EtcdOpsError, renderOn, type Remedy } from '@etcd-ops/core';
import { accidentId } from '@etcd-ops/undo/deletions';
import { formatCount, formatSpan, formatTime, type HealthLevel, type LocalizedText } from '@etcd-ops/texts';
import {
  credibleAgeMs,
  judgeRepository,
  kindOf,
  type AlarmPin,
  type BackupFacts,
  type HealthProblem,
  type ProblemId,
  type RepositoryContext,
} from '@etcd-ops/health';
import { fail, findingOfFailure, ok, skip, warn, type CheckFinding } from './check-finding.ts';

export interface BackupsContext extends RepositoryContext {
  /** The level of the outcome "the backups are current". */
  current?: HealthLevel;
}

/** The subjects that `check` reports about the backups, by finding id, in the order of the report. */
const SUBJECTS = {
  'backup.full': { en: 'newest full snapshot', zh: '最新的全量备份' },
  'backup.end': { en: 'newest change', zh: '最新的变更' },
  'backup.clock': { en: 'dates of backups', zh: '备份的日期' },
  'backup.whole': { en: 'backup chains', zh: '备份链' },
  'backup.retention': { en: 'retention', zh: '保留策略' },
  'backup.origin': { en: 'cluster of the backups', zh: '备份所属的集群' },
  'backup.loss': { en: 'sudden data loss', zh: '数据骤减' },
  'backup.key': { en: 'decryption key', zh: '解密密钥' },
  'backup.proof': { en: 'test restore', zh: '恢复测试' },
} satisfies Record<string, LocalizedText>;
type FindingId = keyof typeof SUBJECTS;

/** Maps each problem of a repository to the id, level and error code that `check` reports. Monitoring scripts depend on these values. */
export const REPORTED_AS: Partial<Record<ProblemId, readonly [FindingId, typeof fail, ErrorCode]>> = {
  'no-backup': ['backup.full', fail, 'NO_BACKUP'],
  'full-old': ['backup.full', fail, 'BACKUP_STALE'],
  'not-stored': ['backup.end', fail, 'BACKUP_STALE'],
  'clocks-differ': ['backup.clock', warn, 'STORE_CLOCK_SKEW'],
  'future-dates': ['backup.clock', warn, 'STORE_CLOCK_SKEW'],
  damaged: ['backup.whole', fail, 'OBJECT_DAMAGED'],
  'newest-not-restorable': ['backup.whole', fail, 'NEWEST_NOT_RESTORABLE'],
  gap: ['backup.whole', warn, 'REVISION_NOT_RESTORABLE'],
  'task-fails': ['backup.retention', warn, 'STORE_DENIED'],
  'other-cluster': ['backup.origin', fail, 'ETCD_WRONG_CLUSTER'],
  'keys-lost': ['backup.loss', fail, 'KEYS_LOST'],
  'cluster-replaced': ['backup.loss', fail, 'KEYS_LOST'],
  'key-wrong': ['backup.key', fail, 'IDENTITY_MISSING'],
  'proof-failed': ['backup.proof', fail, 'PROOF_FAILED'],
  'not-proven': ['backup.proof', fail, 'BACKUP_STALE'],
};

/**
 * Returns the results of `etcd-ops check` for the backups, grouped by the topics in `SUBJECTS`. Each problem of a topic becomes a warning
 * or a failure. For a topic without problems, the result says what was observed, such as the age of the newest full snapshot.
 */
export function judgeBackups(facts: BackupFacts, context: BackupsContext): CheckFinding[] {
  // An old or missing test restore affects the exit code only if the user has specified a maximum age for test restores.
  const isReported = ({ id }: HealthProblem): boolean =>
    id !== 'not-proven' || context.limits?.maxProofAgeMs !== undefined;
  const problems = judgeRepository(facts, context).filter(isReported);
  return (Object.keys(SUBJECTS) as FindingId[]).flatMap((id) => {
    const topicProblems = problems.filter((problem) => REPORTED_AS[problem.id]?.[0] === id);
    // Without a full snapshot, there is nothing to observe.
    const observed = facts.newestFull === undefined ? undefined : OBSERVATIONS[id]?.(facts, context);
    const about = { id, what: SUBJECTS[id] };
    if (topicProblems.length === 0) {
      return observed === undefined ? [] : [observed.level({ ...about, why: observed.why })];
    }
    return topicProblems.map((problem) => {
      const [, level, code] = REPORTED_AS[problem.id]!;
      const { message, advice, command } = kindOf(problem.id).describe(problem.facts);
      // For stale backups, the observed age is added to the message. `slice` removes the message's final full stop.
      const detail = code === 'BACKUP_STALE' ? observed?.why : undefined;
      const why = {
        en: `${message.en.slice(0, -1)}${detail === undefined ? '' : ` (${detail.en})`}`,
        zh: `${message.zh.slice(0, -1)}${detail === undefined ? '' : `（${detail.zh}）`}`,
      };
      const remedy: Remedy = (say) => {
        const [{ en, zh }, commandLine] = [renderOn(advice, say), say.command(...command)];
        // Do not advise running `check`, which is the command that the user has just run.
        if (command[0] === 'check') return { en, zh };
        return { en: `${en} ${commandLine}.`, zh: `${zh}${commandLine}。` };
      };
      return level({ ...about, why, remedy, code });
    });
  });
}

/** What a topic reports if it has no problem. `level` is the function that builds the finding, such as `ok` or `skip`. */
interface Observation {
  level: typeof ok;
  why: LocalizedText;
}

/** The observation for each topic. They are called only if there is a full snapshot. Undefined means that the topic is left out. */
const OBSERVATIONS: Partial<
  Record<FindingId, (facts: BackupFacts, context: BackupsContext) => Observation | undefined>
> = {
  'backup.full': ({ newestFull }, { nowMs }) => {
    const { key, revision, timeMs } = newestFull!;
    const ageMs = credibleAgeMs(timeMs, nowMs);
    const age = ageMs === undefined ? 'of an unknown age' : `${formatSpan(ageMs, 'en')} old`;
    const count = formatCount(revision);
    const why = { en: `${age}, revision ${count}: ${key}`, zh: `${ago(ageMs).zh}，revision ${count}：${key}` };
    return { level: ok, why };
  },

  'backup.end': ({ end }, { nowMs, live, current }) => {
    if (end === undefined) return { level: skip, why: { en: 'nothing can be restored', zh: '没有可恢复的内容' } };
    const upTo = {
      en: `up to revision ${formatCount(end.revision)}`,
      zh: `直到 revision ${formatCount(end.revision)}`,
    };
    if (live !== undefined && live.headRevision <= end.revision) {
      return {
        level: ok,
        why: { en: `${upTo.en}, which is etcd's current revision`, zh: `${upTo.zh}：包含 etcd 的全部数据` },
      };
    }
    const revisionsAhead = live && formatCount(live.headRevision - end.revision);
    const { en, zh } = ago(credibleAgeMs(end.timeMs, nowMs));
    const why = {
      en: `${upTo.en}, captured ${en}${revisionsAhead === undefined ? '' : `; etcd is ${revisionsAhead} revisions ahead`}`,
      zh: `${upTo.zh}，捕获时间：${zh}${revisionsAhead === undefined ? '' : `；etcd 已多出 ${revisionsAhead} 个 revision`}`,
    };
    return { level: current === 'warning' || current === 'critical' ? warnBehind : ok, why };
  },

  'backup.whole': () => ({ level: ok, why: { en: 'no gaps', zh: '没有缺口' } }),

  'backup.origin': (_, { live }) =>
    live && {
      level: ok,
      why: {
        en: `matches the cluster at the endpoints, ${live.clusterId}`,
        zh: `正是 endpoint 上的集群 ${live.clusterId}`,
      },
    },

  // `opens` is the result of trying to decrypt the newest backup. A wrong key is a problem, so here a failure means that no key was given.
  'backup.key': ({ opens }) => {
    if (opens?.encrypted !== true) return undefined;
    if (opens.opens) return { level: ok, why: { en: 'decrypts the newest backup', zh: '可以解密最新的备份' } };
    const why = {
      en: `the newest backup is encrypted to ${opens.recipients.join(', ')}; give --identity-file to test decryption`,
      zh: `最新的备份为 ${opens.recipients.join('、')} 加密；给出 --identity-file 可测试解密`,
    };
    return { level: skip, why };
  },

  'backup.proof': ({ proven, sealed, hasUnreadableProof }, { nowMs }) => {
    if (proven === undefined && hasUnreadableProof === true) {
      return {
        level: warnUntested,
        why: {
          en: 'unknown, because the result of a test restore cannot be read',
          zh: '未知，因为恢复测试的记录无法读取',
        },
      };
    }
    if (proven === undefined) {
      // `sealed` is set if the backups are encrypted.
      const needsKey =
        sealed === undefined
          ? { en: '', zh: '' }
          : { en: ', and a test restore needs the private key', zh: '，且恢复测试需要私钥' };
      return {
        level: warnUntested,
        why: {
          en: `no backup has passed a test restore yet${needsKey.en}`,
          zh: `还没有备份通过恢复测试${needsKey.zh}`,
        },
      };
    }
    const ageMs = credibleAgeMs(proven.timeMs, nowMs);
    const when = ageMs === undefined ? { en: 'at a date in the future', zh: '日期在未来' } : ago(ageMs);
    const why = {
      en: `the snapshot ${proven.full} with its deltas passed up to revision ${formatCount(proven.to)}, ${when.en}`,
      zh: `${proven.full} 的备份链已验证到 revision ${formatCount(proven.to)}，${when.zh}`,
    };
    return { level: ageMs === undefined ? warnUntested : ok, why };
  },
};

const warnBehind: Observation['level'] = (facts) =>
  warn({
    ...facts,
    remedy: (say) => ({
      en: `${say.command('status')} shows why the backups may be behind.`,
      zh: `${say.command('status')} 会说明备份可能落后的原因。`,
    }),
    code: 'BACKUP_STALE',
  });

const warnUntested: Observation['level'] = (facts) =>
  warn({
    ...facts,
    remedy: (say) => ({
      en: `A daemon runs a test restore once a day. To run one now: ${say.command('verify', '--prove', '--newest', '--record')}.`,
      zh: `守护进程每天执行一次恢复测试；${say.command('verify', '--prove', '--newest', '--record')} 可立即执行。`,
    }),
    code: 'BACKUP_STALE',
  });

function ago(ageMs: number | undefined): LocalizedText {
  if (ageMs === undefined) return { en: 'at an unknown time', zh: '时间未知' };
  return { en: `${formatSpan(ageMs, 'en')} ago`, zh: `${formatSpan(ageMs, 'zh')}前` };
}

/** Returns the finding for the backups in a store that cannot be listed, which another finding reports. */
export function unknownBackups(): CheckFinding {
  return skip({ id: 'backup.full', what: { en: 'backups', zh: '备份' }, why: { en: 'unknown', zh: '未知' } });
}

export function unreadableBackups(error: EtcdOpsError): CheckFinding {
  return fail({ ...findingOfFailure(error), id: 'backup.full', what: unknownBackups().what });
}

/** Fails `check --deletions` for each active alarm about a large deletion. An alarm's pin is its only record in the store. */
export function judgeDeletions(pins: readonly AlarmPin[]): CheckFinding[] {
  const about = { id: 'backup.deletion', what: { en: 'deletions', zh: '删除告警' } };
  if (pins.length === 0) {
    return [ok({ ...about, why: { en: 'no deletion alarm is open', zh: '没有未处理的删除告警' } })];
  }
  return pins.map(({ id, at, pin }) =>
    fail({
      ...about,
      why: {
        en: `the deletion ${id} of ${formatTime(at)} raised an alarm`,
        zh: `${formatTime(at)} 的删除 ${id} 触发了告警`,
      },
      remedy: (say) => ({
        en: `${say.command('deleted')} shows the deletion, and ${say.command('undelete', '--deletion', accidentId(id))} undoes it. If the deletion was intended, ${say.command('unpin', pin)} clears the alarm.`,
        zh: `${say.command('deleted')} 可查看这次删除，${say.command('undelete', '--deletion', accidentId(id))} 可将其撤销。若属有意删除，可用 ${say.command('unpin', pin)} 消除告警。`,
      }),
      code: 'DELETION_ALARM',
    }),
  );
}
