import { asOfFlags } from '../options/as-of-option.ts';
import { defineCommand } from '../options/define-command.ts';
import { boolean, choice, count } from '../options/flag.ts';
import { outputFlags, progressFlags, yesFlags } from '../options/general-flags.ts';
import { memberFlags, ownerFlags } from '../options/member-options.ts';
import { identityFlags } from '../options/packing-options.ts';
import { changeFlags, momentFlags } from '../options/moment-options.ts';
import { adoptingFlags } from '../options/layout-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';

/** `etcd-ops ensure`: checks the data directory before etcd starts, and restores it if necessary. */
export const ensureCommand = defineCommand({
  name: 'ensure',
  task: 'recover',
  summary: {
    en: 'check a data directory before etcd starts; restore it if broken',
    zh: 'etcd 启动前检查数据目录，缺失或损坏时恢复',
  },
  description: {
    en: 'Checks what etcd will read: log, raft snapshot, database pages, and the revision against the newest backup. Restores a missing, empty or broken directory, after moving a broken one to `<data-dir>.broken-<time>`. Refuses that of another cluster or of a running etcd. For ExecStartPre, init containers and manual use.',
    zh: '按 etcd 的读取方式检查数据目录：WAL、raft 快照、数据库页、与最新备份的 revision。健康则保持不变；缺失或为空则恢复；损坏则移到 <data-dir>.broken-<时间> 后恢复；属于其他集群或正在运行的 etcd 则拒绝。适用于 ExecStartPre、init 容器和手动执行。',
  },
  flags: {
    quick: boolean({ en: 'skip reading every page of the database', zh: '不逐页检查数据库' }),
    check: boolean({
      aliases: ['dry-run'],
      en: 'only check: exit code 0 if etcd can start, 4 if a restore is needed',
      zh: '只检查：可启动返回 0，需要恢复返回 4',
    }),
    allowNew: boolean({
      en: 'accept no data and no backup: etcd starts a new cluster',
      zh: '既无数据也无备份时允许 etcd 新建集群',
    }),
    allowOlder: boolean({
      en: 'accept an older state if the newest cannot be restored because objects are missing or damaged',
      zh: '即使中间的备份缺失或损坏、较新的备份无法恢复，也恢复到仍可恢复的最新 revision',
    }),
    allMembersLost: boolean({
      en: 'restore one of several members; only when all are lost and all are restored to the same --revision',
      zh: '恢复多成员集群中的这一个：所有成员的数据都已丢失，并都恢复到同一 --revision',
    }),
    allowOtherCluster: boolean({
      en: 'restore the newest backups even if they are from another cluster of the same name',
      zh: '即使最新备份属于同名的另一个集群，也用它恢复',
    }),
    revision: count({
      section: 'point',
      value: 'revision',
      behindAt: 'timeline',
      defaultText: { en: 'the newest', zh: '最新' },
      en: 'revision to restore if needed; the same for all members',
      zh: '需要恢复时使用的 revision：所有成员必须相同',
    }),
    timeline: momentFlags.timeline,
    ...changeFlags,
    initialClusterState: choice(['new', 'existing'], {
      section: 'member',
      default: 'new',
      en: 'like etcd; existing: keep an empty directory empty, for a new member of a running cluster',
      zh: '与 etcd 的同名参数相同；existing：空目录保持为空，用于加入运行中集群的新成员',
    }),
    ...memberFlags,
    ...ownerFlags,
    ...identityFlags,
    ...repositoryFlags,
    ...asOfFlags,
    ...adoptingFlags,
    ...yesFlags,
    ...outputFlags,
    ...progressFlags,
  },
  help: {
    about: {
      en: 'Checks a data directory before etcd starts. It restores one that is missing or empty, and one that is broken after moving it aside. It is meant for ExecStartPre and init containers.',
      zh: '在 etcd 启动前检查数据目录：缺失或为空则恢复，损坏则先移到一旁再恢复。适用于 ExecStartPre 和 init 容器。',
    },
    flags: ['dataDir', 'check', 'allowNew', 'quick', 'yes'],
    instead: [
      { command: 'recover member', en: 'when the other members still run', zh: '其他成员仍在运行时' },
      { command: 'restore', en: 'to restore an earlier moment by hand', zh: '要手动恢复到较早的时刻' },
    ],
  },
  examples: [
    {
      command: 'etcd-ops ensure --data-dir /var/lib/etcd --bucket /var/backups/etcd --cluster-name prod --yes',
      en: 'in ExecStartPre of etcd.service, or in an init container',
      zh: '用作 etcd.service 的 ExecStartPre 或 init 容器',
    },
    {
      command: 'etcd-ops ensure --data-dir /var/lib/etcd --bucket /var/backups/etcd --cluster-name prod --check',
      en: 'only look',
      zh: '只检查',
    },
    {
      command: 'etcd-ops ensure --data-dir /var/lib/etcd --cluster-name prod --allow-new --yes',
      en: 'also on the first start, when there is no backup yet',
      zh: '首次启动、尚无备份时也适用',
    },
  ],
  exitCodes: [4, 5, 6, 7, 9, 12, 13],
  run: async (options) => {
    const { runEnsure } = await import('../ensure/run-ensure.ts');
    await runEnsure(options);
  },
});
