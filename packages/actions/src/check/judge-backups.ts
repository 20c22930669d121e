import type { EtcdOpsError, LostState, NewestOpens } from '@etcd-ops/core';
import {
  formatSpan,
  isInFuture,
  formatCount,
  formatDuration,
  formatNumberOf,
  type LocalizedText,
} from '@etcd-ops/texts';
import { describeLoss, describeLossZh, remedyOfLoss, remedyOfLossZh } from './describe-loss.ts';
import { fail, ok, skip, warn, type CheckFinding } from './check-finding.ts';

/** Facts read from the repository. */
export interface BackupFacts {
  cluster: string;
  nowMs: number;
  /** Undefined: there is none. `timeMs`: when the cluster was in that state; 0 when unknown. */
  newestFull?: { key: string; revision: number; timeMs: number; clusterId: string } | undefined;
  /** The newest restorable revision, and when it was captured; 0 when unknown. */
  end?: { revision: number; timeMs: number } | undefined;
  gaps: number;
  /** What was captured after `end` and cannot be restored. */
  later?: string | undefined;
  damaged: { key: string; reason: string }[];
  /** Undefined: no encrypted backup, or no full snapshot at all. */
  opens?: (NewestOpens & { hasIdentity: boolean }) | undefined;
  /** `to`: the last revision up to which the chain that begins with this full was proven against the cluster. */
  proven?: { full: string; to: number; timeMs: number } | undefined;
  /** The newest failed proof of a full, unless a newer proof of it succeeded. */
  failedProof?: { full: string; problem: string } | undefined;
  /** State of the live cluster, if it was asked and answered. */
  live?: { headRevision: number; clusterId: string } | undefined;
  /** States that the cluster lost at once; see `lostStates`. */
  lost?: LostState[];
  /** Objects of the newest timeline that are dated in the future. */
  future?: { key: string; timeMs: number }[];
  /** Expired objects that the store refused to delete. */
  refusedDeletions?: number;
}

export interface AgeLimits {
  maxAgeMs?: number | undefined;
  maxDeltaAgeMs?: number | undefined;
  maxProofAgeMs?: number | undefined;
}

export function judgeBackups(facts: BackupFacts, limits: AgeLimits): CheckFinding[] {
  const { newestFull, cluster } = facts;
  if (newestFull === undefined) {
    return [
      fail({
        id: 'backup.full',
        what: { en: 'newest full', zh: '最新的全量备份' },
        why: { en: `there is none of ${cluster}`, zh: `没有 ${cluster} 的全量备份` },
        remedy: {
          en: 'Check --bucket and --cluster-name; start `etcd-ops snapshot` if it never ran.',
          zh: '请检查 --bucket 和 --cluster-name；若从未运行过，请启动 `etcd-ops snapshot`。',
        },
        code: 'NO_BACKUP',
      }),
    ];
  }
  return [
    judgeFull(facts, newestFull, limits.maxAgeMs),
    judgeEnd(facts, limits.maxDeltaAgeMs),
    ...judgeDates(facts),
    judgeWhole(facts),
    ...judgeRetention(facts),
    ...judgeOrigin(facts, newestFull),
    ...judgeLoss(facts),
    ...judgeKey(facts),
    judgeProof(facts, limits.maxProofAgeMs),
  ];
}

/** Undefined when the time is unknown, or cannot be true. */
function ageOf(timeMs: number, nowMs: number): number | undefined {
  return timeMs === 0 || isInFuture(timeMs, nowMs) ? undefined : Math.max(0, nowMs - timeMs);
}

function beyond({ en, zh }: LocalizedText, word: string, limitMs: number): LocalizedText {
  return { en: `${en}; ${word} than ${formatDuration(limitMs)}`, zh: `${zh}；已超过 ${formatSpan(limitMs, 'zh')}` };
}

function agoZh(ageMs: number | undefined): string {
  return ageMs === undefined ? '时间未知' : `${formatSpan(ageMs, 'zh')}前`;
}

function judgeDates({ future = [], nowMs }: BackupFacts): CheckFinding[] {
  const [first] = future;
  if (first === undefined) return [];
  const others = future.length === 1 ? '' : ` (and ${formatCount(future.length - 1)} more)`;
  return [
    warn({
      id: 'backup.clock',
      what: { en: 'dates of backups', zh: '备份的日期' },
      why: {
        en: `${first.key} is dated ${formatSpan(first.timeMs - nowMs, 'en')} in the future${others}; such dates do not count for any age`,
        zh: `${first.key} 的日期在 ${formatSpan(first.timeMs - nowMs, 'zh')}之后（共 ${formatCount(future.length)} 个）；计算备份的时长时不采用这类日期`,
      },
      remedy: {
        en: 'Correct the clock of this host or of the one that backs up (NTP). Restore these backups by --revision, not by --time.',
        zh: '请校正本机或执行备份的主机的时钟（NTP）。恢复这些备份时请用 --revision，不要用 --time。',
      },
      code: 'STORE_CLOCK_SKEW',
    }),
  ];
}

function judgeRetention({ refusedDeletions = 0 }: BackupFacts): CheckFinding[] {
  if (refusedDeletions === 0) return [];
  return [
    warn({
      id: 'backup.retention',
      what: { en: 'retention', zh: '保留策略' },
      why: {
        en: `the store refused to delete ${formatNumberOf(refusedDeletions, 'expired object')}`,
        zh: `存储拒绝删除 ${formatCount(refusedDeletions)} 个过期对象`,
      },
      remedy: {
        en: 'Give the credentials of the daemon the right to delete, or wait until a lock ends; `etcd-ops gc plan` names them.',
        zh: '请为守护进程的凭据授予删除权限，或等待锁定到期；`etcd-ops gc plan` 会列出这些对象。',
      },
      code: 'STORE_DENIED',
    }),
  ];
}

function judgeFull(
  { nowMs }: BackupFacts,
  { key, revision, timeMs }: NonNullable<BackupFacts['newestFull']>,
  maxAgeMs: number | undefined,
): CheckFinding {
  const about = { id: 'backup.full', what: { en: 'newest full', zh: '最新的全量备份' } };
  const ageMs = ageOf(timeMs, nowMs);
  const age = ageMs === undefined ? 'of an unknown age' : `${formatDuration(ageMs)} old`;
  const why = {
    en: `${age}, revision ${formatCount(revision)}: ${key}`,
    zh: `${agoZh(ageMs)}，revision ${formatCount(revision)}：${key}`,
  };
  if (maxAgeMs === undefined || (ageMs !== undefined && ageMs <= maxAgeMs)) return ok({ ...about, why });
  return fail({
    ...about,
    why: ageMs === undefined ? why : beyond(why, 'older', maxAgeMs),
    remedy: {
      en: 'Look at `etcd-ops status`: it shows whether the daemon runs, and its last error.',
      zh: '请查看 `etcd-ops status`：它会显示守护进程是否在运行及其最近的错误。',
    },
    code: 'BACKUP_STALE',
  });
}

/** An idle cluster makes no deltas, so their age has no limit while etcd reports nothing that is missing. */
function judgeEnd({ end, nowMs, live }: BackupFacts, maxAgeMs: number | undefined): CheckFinding {
  const about = { id: 'backup.end', what: { en: 'newest change', zh: '最新的变更' } };
  if (end === undefined) return skip({ ...about, why: { en: 'nothing can be restored', zh: '没有可恢复的内容' } });
  const at = `up to revision ${formatCount(end.revision)}`;
  const missing = live === undefined ? undefined : live.headRevision - end.revision;
  if (missing !== undefined && missing <= 0) {
    return ok({
      ...about,
      why: { en: `${at}: all that etcd holds`, zh: `直到 revision ${formatCount(end.revision)}：包含 etcd 的全部数据` },
    });
  }
  const age = ageOf(end.timeMs, nowMs);
  const old = age === undefined ? 'at an unknown time' : `${formatDuration(age)} ago`;
  const behind = missing === undefined ? '' : `; etcd is ${formatCount(missing)} revisions further`;
  const why = {
    en: `${at}, captured ${old}${behind}`,
    zh: `直到 revision ${formatCount(end.revision)}，捕获时间：${agoZh(age)}${missing === undefined ? '' : `；etcd 已多出 ${formatCount(missing)} 个 revision`}`,
  };
  if (maxAgeMs === undefined || (age !== undefined && age <= maxAgeMs)) return ok({ ...about, why });
  return fail({
    ...about,
    why: beyond(why, 'older', maxAgeMs),
    remedy: {
      en: 'Look at `etcd-ops status`: it shows whether the cluster is watched, and whether deltas are written.',
      zh: '请查看 `etcd-ops status`：它会显示是否在捕获该集群、是否在写入增量备份。',
    },
    code: 'BACKUP_STALE',
  });
}

function judgeWhole({ gaps, damaged, later, end }: BackupFacts): CheckFinding {
  const about = { id: 'backup.whole', what: { en: 'chains', zh: '备份链' } };
  if (damaged.length > 0) {
    const [first] = damaged;
    return fail({
      ...about,
      why: {
        en: `${damaged.length} damaged, among them ${first!.key}: ${first!.reason}`,
        zh: `${damaged.length} 个对象已损坏，其中有 ${first!.key}（${first!.reason}）`,
      },
      remedy: {
        en: '`etcd-ops verify` lists all of them, and what can be restored without them.',
        zh: '`etcd-ops verify` 会列出全部损坏的对象，以及不用它们还能恢复什么。',
      },
      code: 'OBJECT_DAMAGED',
    });
  }
  if (later !== undefined) {
    return fail({
      ...about,
      why: {
        en: `they end at revision ${formatCount(end?.revision ?? 0)}, but more was captured: ${later}`,
        zh: `止于 revision ${formatCount(end?.revision ?? 0)}，但捕获过更多数据（${later}）`,
      },
      remedy: {
        en: 'Bring the missing objects back, or take a full snapshot (`etcd-ops snapshot --once`) while the cluster still runs.',
        zh: '请找回缺失的对象，或趁集群仍在运行时做一次全量备份（`etcd-ops snapshot --once`）。',
      },
      code: 'NEWEST_NOT_RESTORABLE',
    });
  }
  if (gaps === 0) return ok({ ...about, why: { en: 'without a gap', zh: '没有缺口' } });
  return warn({
    ...about,
    why: {
      en: `${gaps} ${gaps === 1 ? 'gap' : 'gaps'}: revisions in there cannot be restored`,
      zh: `有 ${gaps} 个缺口：其中的 revision 无法恢复`,
    },
    remedy: {
      en: '`etcd-ops list` shows them; after a new full snapshot, new revisions are restorable again.',
      zh: '`etcd-ops list` 会显示这些缺口；新的全量备份之后，新的 revision 即可再次恢复。',
    },
    code: 'REVISION_NOT_RESTORABLE',
  });
}

function judgeOrigin({ live }: BackupFacts, { clusterId }: NonNullable<BackupFacts['newestFull']>): CheckFinding[] {
  if (live === undefined) return [];
  const about = { id: 'backup.origin', what: { en: 'cluster of the backups', zh: '备份所属的集群' } };
  if (live.clusterId === clusterId) {
    return [
      ok({
        ...about,
        why: { en: `is the one at the endpoints, ${clusterId}`, zh: `正是 endpoint 上的集群 ${clusterId}` },
      }),
    ];
  }
  return [
    fail({
      ...about,
      why: {
        en: `the newest full is of the cluster ${clusterId}, at the endpoints is ${live.clusterId}`,
        zh: `最新的全量备份属于集群 ${clusterId}，而 endpoint 上的是 ${live.clusterId}`,
      },
      remedy: {
        en: 'Check --endpoints and --cluster-name; give each cluster a repository of its own.',
        zh: '请检查 --endpoints 和 --cluster-name；每个集群应使用自己的仓库。',
      },
      code: 'ETCD_WRONG_CLUSTER',
    }),
  ];
}

function judgeLoss({ lost = [] }: BackupFacts): CheckFinding[] {
  return lost.map((one) =>
    fail({
      id: 'backup.loss',
      what: { en: 'sudden loss', zh: '数据骤减' },
      why: { en: describeLoss(one), zh: describeLossZh(one) },
      remedy: { en: remedyOfLoss(one), zh: remedyOfLossZh(one) },
      code: 'KEYS_LOST',
    }),
  );
}

function judgeKey({ opens }: BackupFacts): CheckFinding[] {
  if (opens === undefined || !opens.encrypted) return [];
  const about = { id: 'backup.key', what: { en: 'key', zh: '密钥' } };
  if (opens.opens) return [ok({ ...about, why: { en: 'opens the newest backup', zh: '可以解密最新的备份' } })];
  if (!opens.hasIdentity) {
    const why = {
      en: `the newest backup is encrypted to ${opens.recipients.join(', ')}; no --identity-file to try`,
      zh: `最新的备份为 ${opens.recipients.join('、')} 加密；没有可尝试的 --identity-file`,
    };
    return [skip({ ...about, why })];
  }
  return [
    fail({
      ...about,
      why: { en: opens.reason ?? 'it cannot decrypt the newest backup', zh: '无法解密最新的备份' },
      remedy: {
        en: 'Find the identity of a recipient named before you need it; without one these backups are lost.',
        zh: '请在需要之前找到某个接收者的私钥；没有私钥，这些备份将无法使用。',
      },
      code: 'IDENTITY_MISSING',
    }),
  ];
}

function judgeProof({ proven, failedProof, nowMs }: BackupFacts, maxAgeMs: number | undefined): CheckFinding {
  const about = { id: 'backup.proof', what: { en: 'proof', zh: '验证' } };
  if (failedProof !== undefined) {
    return fail({
      ...about,
      why: {
        en: `the proof of ${failedProof.full} failed: ${failedProof.problem}`,
        zh: `${failedProof.full} 验证失败（${failedProof.problem}）`,
      },
      remedy: {
        en: 'See "A proof failed" in docs/operations/retention.md.',
        zh: '请参阅 docs/operations/retention.md 中关于验证失败的一节。',
      },
      code: 'PROOF_FAILED',
    });
  }
  if (proven === undefined) {
    const found = {
      ...about,
      why: { en: 'no chain was ever proven', zh: '从未验证过任何备份链' },
      remedy: {
        en: 'Run a restorer with proofs on, or `etcd-ops verify --prove --newest --record`.',
        zh: '请运行开启了验证的 restorer，或执行 `etcd-ops verify --prove --newest --record`。',
      },
      code: 'BACKUP_STALE' as const,
    };
    return maxAgeMs === undefined ? warn(found) : fail(found);
  }
  const age = ageOf(proven.timeMs, nowMs);
  const why = {
    en: `the chain of ${proven.full} was proven to revision ${formatCount(proven.to)}, ${age === undefined ? 'at a date in the future' : `${formatDuration(age)} ago`}`,
    zh: `${proven.full} 的备份链已验证到 revision ${formatCount(proven.to)}，${age === undefined ? '日期在未来' : agoZh(age)}`,
  };
  if (age === undefined) {
    const remedy = {
      en: 'Correct the clocks (NTP), and prove it again: `etcd-ops verify --prove --newest --record`.',
      zh: '请校正时钟（NTP）后重新验证：`etcd-ops verify --prove --newest --record`。',
    };
    return (maxAgeMs === undefined ? warn : fail)({ ...about, why, remedy, code: 'BACKUP_STALE' });
  }
  if (maxAgeMs === undefined || age <= maxAgeMs) return ok({ ...about, why });
  return fail({
    ...about,
    why: beyond(why, 'longer ago', maxAgeMs),
    remedy: {
      en: 'See `etcd-ops status` for the last proof; `etcd-ops verify --prove --newest --record` makes one.',
      zh: '`etcd-ops status` 会显示最近一次验证；`etcd-ops verify --prove --newest --record` 可立即验证。',
    },
    code: 'BACKUP_STALE',
  });
}

/** Findings for a store that cannot be read: the state of the backups is unknown. */
export function unknownBackups(error: EtcdOpsError): CheckFinding[] {
  return [
    skip({
      id: 'backup.full',
      what: { en: 'backups', zh: '备份' },
      why: { en: `they cannot be read: ${error.message}`, zh: `无法读取（${error.message}）` },
    }),
  ];
}
