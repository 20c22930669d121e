import { EtcdOpsError, type BehaviourName, type BehaviourResult } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { failureLine } from '@etcd-ops/texts/failures';
import { fail, ok, skip, warn, type CheckFinding } from './check-finding.ts';

/** The result of the full probe, which tests each object store behaviour that backups rely on, such as range reads and paging. */
export interface BehaviourFacts {
  /** The key prefix of the probe's test objects. */
  prefix: string;
  results: BehaviourResult[];
  /** True if all test objects were deleted after the probe. */
  isClean: boolean;
}

interface BehaviourTexts {
  what: LocalizedText;
  /** Describes what breaks if a store does not support this behaviour. */
  breaks: LocalizedText;
  /** The advice to show if an optional behaviour is missing. A missing optional behaviour causes a warning instead of a failure. */
  advice?: LocalizedText;
}

const OTHER_STORE = {
  en: 'Check the permissions of the credentials, and any proxy or gateway between this host and the store. If neither is the cause, use another store.',
  zh: '请检查凭证的权限，以及本机与存储之间的代理或网关。若原因不在于此，请改用其他存储。',
};

export const WITHOUT_CONDITIONS = {
  en: 'Standby daemons are safe to use with this store, because choosing the active daemon does not need conditional writes. Run the init command on one host at a time, and do not start a second daemon without --standby.',
  zh: '备用守护进程是安全的，因为选举不依赖条件写入。请逐台主机运行 init，并且不要启动不带 --standby 的第二个守护进程。',
};

const BEHAVIOURS: Record<BehaviourName, BehaviourTexts> = {
  read: {
    what: { en: 'range reads', zh: '按范围读取' },
    breaks: { en: 'no backup can be restored', zh: '任何备份都无法恢复' },
  },
  replace: {
    what: { en: 'replacing an object', zh: '覆盖对象' },
    breaks: {
      en: 'a running daemon can be mistaken for a stopped one, and backups that are in use can lose their protection from deletion',
      zh: '运行中的守护进程可能被误判为已停止，正在使用的备份也可能失去保护而被删除',
    },
    advice: {
      en: 'Run only one daemon for each repository. If the bucket uses object locks, turn on versioning.',
      zh: '请让每个仓库只有一个守护进程。使用锁定时请开启版本控制。',
    },
  },
  conditional: {
    what: { en: 'conditional writes', zh: '条件写入' },
    breaks: {
      en: "two concurrent daemons can overwrite each other's objects",
      zh: '两个并发的守护进程可能互相覆盖对象',
    },
    advice: WITHOUT_CONDITIONS,
  },
  listing: {
    what: { en: 'listing of new objects', zh: '列出新对象' },
    breaks: {
      en: 'a restore misses the newest backups, and retention can delete backups that were just pinned (marked to be kept)',
      zh: '恢复会漏掉最新的备份，保留策略可能删除刚刚固定的备份',
    },
  },
  deletion: {
    what: { en: 'deletion', zh: '删除对象' },
    breaks: { en: 'retention frees no space, and the unpin command fails', zh: '保留策略无法释放空间，unpin 会失败' },
    advice: {
      en: 'Give the credentials permission to delete objects, or remove old backups by other means.',
      zh: '请授予凭证删除权限，或用其他方式删除旧备份。',
    },
  },
  order: {
    what: { en: 'order of listings', zh: '列表的顺序' },
    breaks: { en: 'backups and clusters cannot be listed', zh: '无法列出备份和集群' },
  },
  paging: {
    what: { en: 'paging of listings', zh: '列表的分页' },
    breaks: {
      en: 'the newest backups are not found in a repository with more than 1,000 objects',
      zh: '对象超过 1,000 个的仓库会看不到最新的备份',
    },
  },
  large: {
    what: { en: 'large objects', zh: '大对象' },
    breaks: { en: 'full snapshots fail or are damaged', zh: '全量备份会失败或损坏' },
  },
  versions: {
    what: { en: 'versions', zh: '版本' },
    breaks: {
      en: 'a deleted or replaced backup cannot be recovered, and --store-as-of is refused',
      zh: '被删除或覆盖的备份无法找回，--store-as-of 会被拒绝',
    },
    advice: {
      en: 'To protect the backups against stolen credentials, use a bucket with versioning: docs/operations/locked-buckets.md.',
      zh: '要防范凭证被盗，请使用开启了版本控制的 bucket，见 docs/zh/operations/locked-buckets.md。',
    },
  },
  locks: {
    what: { en: 'locks of single objects', zh: '锁定单个对象' },
    breaks: { en: 'protect and --extend-locks fail', zh: 'protect 和 --extend-locks 会失败' },
    advice: {
      en: 'To prevent even administrators from deleting backups, use a bucket with object locks: docs/operations/locked-buckets.md.',
      zh: '要防止管理员删除备份，请使用开启了锁定的 bucket，见 docs/zh/operations/locked-buckets.md。',
    },
  },
};

const ANSWERS: Record<BehaviourResult['answer'], LocalizedText> = {
  yes: { en: 'yes', zh: '是' },
  no: { en: 'no', zh: '否' },
  unknown: { en: 'unknown', zh: '未知' },
};

/** Returns a finding for each tested behaviour, and one more if some test objects could not be deleted. */
export function judgeBehaviours({ prefix, results, isClean }: BehaviourFacts): CheckFinding[] {
  const leftovers = skip({
    id: 'store.probe.cleanup',
    what: { en: 'test objects', zh: '测试对象' },
    why: {
      en: `some test objects below ${prefix} could not be deleted; a later check tries again`,
      zh: `${prefix} 下有对象未能删除；之后的检查会再次尝试`,
    },
  });
  return [...results.map(judgeBehaviour), ...(isClean ? [] : [leftovers])];
}

function judgeBehaviour(result: BehaviourResult): CheckFinding {
  const { name, answer } = result;
  const { what, breaks, advice } = BEHAVIOURS[name];
  const reason = reasonOf(result);
  const why = {
    en: `${ANSWERS[answer].en}${reason ? `: ${reason.en}` : ''}. Without this feature, ${breaks.en}`,
    zh: `${ANSWERS[answer].zh}${reason ? `：${reason.zh}` : ''}。缺少它时，${breaks.zh}`,
  };
  const finding = { id: `store.probe.${name}`, what, why };
  if (answer !== 'no') return { ...(answer === 'yes' ? ok : skip)(finding), answer };
  return {
    ...(advice === undefined ? fail : warn)({ ...finding, remedy: advice ?? OTHER_STORE, code: 'STORE_UNSAFE' }),
    answer,
  };
}

/** Explains an answer other than yes. `seen` is what the store did, and `lacks` names a prerequisite whose test did not pass. */
function reasonOf({ seen, lacks }: BehaviourResult): LocalizedText | undefined {
  if (lacks === undefined) return seen instanceof EtcdOpsError ? failureLine(seen) : seen;
  const { what } = BEHAVIOURS[lacks];
  return { en: `not tried, because this test depends on "${what.en}"`, zh: `未尝试，因为它依赖“${what.zh}”` };
}
