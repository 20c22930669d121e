import type { Failure, FoundDamage } from '@etcd-ops/bus';
import type { Remedy, ClockSkew } from '@etcd-ops/core';
import { formatCount, formatNumberOf, formatSpan, type LocalizedText } from '@etcd-ops/texts';
import { withDetailsOf, withReasonZh } from '@etcd-ops/texts/failures';
import { describeDamage } from './describe-damage.ts';
import { describeCause, problemKind } from './problem-kind.ts';

const BROKEN_PAGE = 'restore.md#the-newest-state-cannot-be-restored';
const CHECK_PAGE = 'monitoring.md#check-everything-check';
const PROVE = ['verify', '--prove', '--newest', '--record'];

/** A check of `etcd-ops check` that did not pass. This data is never sent to another process, so it can contain ready-made texts. */
interface CheckFailure {
  /** The id of the check that did not pass, such as `etcd.quorum`. */
  check: string;
  message: LocalizedText;
  remedy: Remedy;
}

export interface GapFacts {
  timeline?: number;
  after: number;
  before?: number | undefined;
  /** When the backups resumed. */
  endedAt?: string | undefined;
}

const CHECK_KIND = problemKind<CheckFailure>({
  page: CHECK_PAGE,
  describe: ({ check, message, remedy }) => ({
    message,
    advice: remedy,
    lead: { en: 'Then check again:', zh: '然后重新检查：' },
    command: check.startsWith('recovery.') ? ['check', '--recovery'] : ['check'],
  }),
});

/** The problems of the stored backups. */
export const REPOSITORY_PROBLEMS = {
  /** `isOfServices` is true if the command has read the store, but the services cannot. */
  'store-unreadable': problemKind<{ failure: Failure; isOfServices?: boolean }>({
    page: 'monitoring.md#backups-stand-still',
    describe: ({ failure, isOfServices = false }) => {
      const { cause, remedy } = describeCause(failure);
      const { en, zh } = isOfServices
        ? { en: 'The backup services cannot read the store', zh: '备份服务无法读取存储' }
        : { en: 'The backups cannot be read from here', zh: '无法从本机读取备份' };
      return {
        message: { en: `${en}: ${cause.en}.`, zh: `${zh}：${cause.zh}。` },
        advice: remedy,
        lead: { en: 'Then test the store:', zh: '然后检查存储：' },
        command: ['check', '--no-etcd'],
      };
    },
  }),

  'no-backup': problemKind({
    page: 'monitoring.md#the-backups-are-gone',
    describe: () => ({
      message: {
        en: 'The store holds no full snapshot of this cluster, so nothing can be restored.',
        zh: '存储中没有该集群的全量备份，因此无法恢复。',
      },
      advice: {
        en: 'Check --bucket and --cluster-name, and that the disk of the store is mounted. If the backups are lost or were never started, run `etcd-ops snapshot --once` on the backup host. To list what the store contains:',
        zh: '请检查 --bucket 和 --cluster-name，并确认存储的磁盘已挂载。若备份已丢失或从未开始，请在执行备份的主机上运行 `etcd-ops snapshot --once`。查看其中的内容：',
      },
      command: ['list'],
    }),
  }),

  /** `isUnavailable` is set if the store refuses to return the file, which may be intact. */
  damaged: problemKind<{ count: number; key: string; reason: string; isUnavailable?: true }>({
    page: BROKEN_PAGE,
    describe: ({ count, key, reason, isUnavailable }) => ({
      message: {
        en: `${formatNumberOf(count, 'backup file')} ${count === 1 ? 'is' : 'are'} ${isUnavailable ? 'unreadable' : 'damaged'}, including ${key}: ${reason}.`,
        zh: `${formatCount(count)} 个备份文件${isUnavailable ? '无法读取' : '已损坏'}，${withDetailsOf(reason, `其中有 ${key}`)}。`,
      },
      advice: {
        en: 'List all affected files, and what can be restored without them:',
        zh: '列出全部受影响的文件，以及不用它们还能恢复什么：',
      },
      command: [isUnavailable ? 'list' : 'verify'],
    }),
  }),

  /** `later` describes what was captured after `revision`. `isDiverged` means that several histories follow that revision. */
  'newest-not-restorable': problemKind<{ revision: number; later?: string; isDiverged?: true }>({
    page: BROKEN_PAGE,
    describe: ({ revision, later, isDiverged }) =>
      isDiverged
        ? {
            message: {
              en: `Two writers uploaded different histories after revision ${formatCount(revision)}, as when an upload of the previous host arrives after etcd was restored. A restore of the newest state requires you to choose between them.`,
              zh: `两个写入方在 revision ${formatCount(revision)} 之后上传了不同的历史，例如 etcd 恢复之后，前一台主机的上传才到达。恢复最新状态时需要从中选择。`,
            },
            advice: {
              en: 'The next full snapshot shows which history etcd continues, and a running daemon takes it by itself. To see the histories:',
              zh: '下一个全量备份会表明 etcd 延续的是哪段历史，运行中的守护进程会自行完成该备份。查看这些历史：',
            },
            command: ['restore', '--plan'],
            page: 'diverged.md#two-histories',
          }
        : {
            message: {
              en: `The backups can be restored only up to revision ${formatCount(revision)}, although later changes were captured: ${later}.`,
              zh: `备份只能恢复到 revision ${formatCount(revision)}，${withDetailsOf(later ?? '', '之后捕获的变更缺失或不可用')}。`,
            },
            advice: (say) => ({
              en: `Copy the missing files back into the store, or take a full snapshot (${say.command('snapshot', '--once', '--like-daemon')}) while the cluster is still running. To see what is missing:`,
              zh: `请找回缺失的对象，或趁集群仍在运行时做一次全量备份（${say.command('snapshot', '--once', '--like-daemon')}）。查看缺失的内容：`,
            }),
            command: ['list'],
          },
  }),

  'other-cluster': problemKind<{ stored: string; live: string }>({
    page: 'diverged.md#two-clusters-one-repository',
    describe: ({ stored, live }) => ({
      message: {
        en: `The newest full snapshot belongs to the cluster ${stored}, but the endpoints lead to the cluster ${live}.`,
        zh: `最新的全量备份属于集群 ${stored}，而 endpoint 上的是 ${live}。`,
      },
      advice: {
        en: 'This is expected after a restore, until the next full snapshot is uploaded. If the daemon reports REPOSITORY_IN_USE, fix that error first, because no snapshot is uploaded until then. If etcd was not restored, check --endpoints and --cluster-name, and give each cluster its own repository. To see which cluster the backups belong to:',
        zh: '恢复之后、下一次全量备份存入之前，出现此情况属于正常。报告 REPOSITORY_IN_USE 的守护进程不会存入备份，请先按该错误的建议处理。若 etcd 未曾恢复，请检查 --endpoints 和 --cluster-name；每个集群应使用自己的仓库。查看这些备份的来源：',
      },
      command: ['info'],
    }),
  }),

  'key-wrong': problemKind<{ reason?: string | undefined }>({
    page: 'encryption.md#the-key-is-missing',
    describe: ({ reason }) => ({
      message: {
        en: `The given key cannot decrypt the newest backup${reason === undefined ? '' : `: ${reason}`}.`,
        zh: '给出的私钥无法解密最新的备份。',
      },
      advice: {
        en: 'Find a matching private key now, because these backups cannot be restored without one. To list the public keys (recipients) that they are encrypted to:',
        zh: '请立即找到匹配的私钥；没有私钥，这些备份将无法恢复。查看加密所用的公钥（接收者）：',
      },
      command: ['info'],
    }),
  }),

  'full-old': problemKind<{ limitMs: number }>({
    page: 'monitoring.md#backups-stand-still',
    describe: ({ limitMs }) => ({
      message: {
        en: `The newest full snapshot is older than ${formatSpan(limitMs, 'en')}, or its age is unknown.`,
        zh: `最新的全量备份已超过 ${formatSpan(limitMs, 'zh')}，或时间未知。`,
      },
      advice: {
        en: 'Check whether the daemon is running, and which errors it reports:',
        zh: '查看守护进程是否在运行以及哪里出错：',
      },
      command: ['status'],
    }),
  }),

  'check-fails': CHECK_KIND,

  /**
   * `damage` is set if the test restore failed because backup files are damaged. Damage has no problem id of its own, because alerts and
   * the exit code of `check` depend on the id `proof-failed`.
   */
  'proof-failed': problemKind<{ reason?: LocalizedText | undefined; damage?: FoundDamage | undefined }>({
    page: 'proofs.md#a-proof-failed',
    describe: ({ reason, damage }) =>
      damage !== undefined
        ? describeDamage(damage)
        : {
            message: {
              en: `A test restore did not produce a working copy of the cluster${reason === undefined ? '' : `: ${reason.en.replace(/\.$/, '')}`}.`,
              zh: `${withReasonZh('恢复测试未得到可用的集群副本', reason)}。`,
            },
            advice: (say) => ({
              en: `Take a full snapshot while the cluster is still running (${say.command('snapshot', '--once', '--like-daemon')}). Then run a test restore:`,
              zh: `请趁集群仍在运行时做一次全量备份（${say.command('snapshot', '--once', '--like-daemon')}），然后执行恢复测试：`,
            }),
            command: PROVE,
          },
  }),

  'not-proven': problemKind<{ limitMs: number }>({
    page: 'proofs.md#test-the-backups-by-hand',
    describe: ({ limitMs }) => ({
      message: {
        en: `No successful test restore is on record for the last ${formatSpan(limitMs, 'en')}.`,
        zh: `最近 ${formatSpan(limitMs, 'zh')}内没有恢复测试成功的记录。`,
      },
      advice: { en: 'Run a test restore of the newest backups now:', zh: '请立即对最新的备份执行恢复测试：' },
      command: PROVE,
    }),
  }),

  /**
   * Revisions are missing from the backups. `after` and `before` are the revisions on either side of the newest gap. `timeline` is set only
   * if that gap is in one of the cluster's earlier timelines.
   */
  gap: problemKind<GapFacts & { count: number }>({
    page: 'retention.md#lost-backups',
    describe: ({ count, timeline, after, before }) => {
      const [from, to] = [formatCount(after), before === undefined ? undefined : formatCount(before)];
      return {
        message: {
          en: `The backups have ${formatNumberOf(count, 'gap')}: the revisions ${to === undefined ? `after ${from}` : `between ${from} and ${to}`}${timeline === undefined ? '' : ` of timeline ${timeline}`} cannot be restored.`,
          zh: `备份中有 ${formatCount(count)} 个缺口：${timeline === undefined ? '' : `时间线 ${timeline} 中 `}${to === undefined ? `${from} 之后` : `${from} 与 ${to} 之间`}的 revision 无法恢复。`,
        },
        advice: (say) => ({
          en: `The backups of those revisions were deleted or never made. This warning clears when the missing files are copied back or expire, or when you run ${say.command('gc', 'apply', '--accept-losses')}. If a state that you had pinned (protected from deletion) was lost, remove its pin with \`etcd-ops unpin\`. To list the restorable ranges:`,
          zh: `它们已被删除或从未被捕获。从副本复制回来、超出保留期或执行 ${say.command('gc', 'apply', '--accept-losses')} 后，此警告结束；丢失的固定点需用 \`etcd-ops unpin\` 解除。查看可恢复的范围：`,
        }),
        command: ['list'],
      };
    },
  }),

  'clocks-differ': problemKind<ClockSkew>({
    page: 'restore.md#a-wrong-clock',
    describe: ({ host, aheadSeconds }) => {
      const seconds = formatCount(Math.abs(aheadSeconds));
      return {
        message: {
          en: `The clock of ${host} is ${seconds} s ${aheadSeconds > 0 ? 'ahead of' : 'behind'} the clock of the store.`,
          zh: `${host} 的时钟比存储${aheadSeconds > 0 ? '快' : '慢'} ${seconds} 秒。`,
        },
        advice: {
          en: 'Either clock may be wrong, so synchronise both (NTP). Backups made while the clocks differed may have wrong times, so select them by revision instead of by time.',
          zh: '两者都可能不准，请同步两边的时钟（NTP）。这段时间内的状态请按 revision 选择，不要按时间。',
        },
        lead: { en: 'Compare the clocks on that host:', zh: '在该主机上比较时钟：' },
        command: ['check'],
      };
    },
  }),

  'future-dates': problemKind<{ count: number; key: string }>({
    page: CHECK_PAGE,
    describe: ({ count, key }) => ({
      message: {
        en: `${formatNumberOf(count, 'backup')} ${count === 1 ? 'is' : 'are'} dated in the future, including ${key}.`,
        zh: `${formatCount(count)} 个备份的日期在未来，其中有 ${key}。`,
      },
      advice: {
        en: 'Correct the clock of this host or of the backup host (NTP), and restore these backups with --revision instead of --time. To list their dates:',
        zh: '请校正本机或执行备份的主机的时钟（NTP）。恢复这些备份时请用 --revision，不要用 --time。查看其日期：',
      },
      command: ['list'],
    }),
  }),

  'check-warns': CHECK_KIND,
};
