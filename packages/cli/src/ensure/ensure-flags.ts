import { asOfFlags } from '../options/as-of-option.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { boolean, choice, count, directory } from '../options/flag.ts';
import { outputFlags, progressFlags, yesFlags } from '../options/general-flags.ts';
import { memberFlags, ownerFlags } from '../options/member-options.ts';
import { identityFlags } from '../options/packing-options.ts';
import { changeFlags, momentFlags } from '../options/moment-options.ts';
import { adoptingFlags } from '../options/layout-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';

export const ensureFlags = {
  quick: boolean({ en: 'skip reading every page of the database', zh: '不逐页检查数据库' }),
  check: boolean({
    aliases: ['dry-run'],
    en: 'only check: exit code 0 if etcd can start, 4 if a restore is needed',
    zh: '只检查：可启动返回 0，需要恢复返回 4',
  }),
  allowNew: boolean({
    en: 'if there is neither data nor a backup, let etcd start a new cluster',
    zh: '既无数据也无备份时允许 etcd 新建集群',
  }),
  allowOlder: boolean({
    en: 'restore an older state if missing or damaged backup files prevent a restore of the newest state',
    zh: '即使中间的备份缺失或损坏、较新的备份无法恢复，也恢复到仍可恢复的最新 revision',
  }),
  allMembersLost: boolean({
    en: 'restore one member of a multi-member cluster; use this only if all members are lost. Restore every member to the same --revision',
    zh: '恢复多成员集群中的这一个：所有成员的数据都已丢失，并都恢复到同一 --revision',
  }),
  allowOtherCluster: boolean({
    en: 'continue even if the backups are from a different cluster; an intact data directory is still kept',
    zh: '即使备份属于另一个集群也继续；完好的数据目录仍会保留',
  }),
  revision: count({
    section: 'point',
    value: 'revision',
    behindAt: 'timeline',
    defaultText: { en: 'the newest', zh: '最新' },
    en: 'revision to restore if a restore is needed; must be the same for all members',
    zh: '需要恢复时使用的 revision：所有成员必须相同',
  }),
  // These flags are accepted only on the command line. Otherwise an environment variable that was meant for `etcd-ops restore` could make
  // `ensure`, which runs unattended, restore a past state instead of the latest backup.
  snapshot: { ...momentFlags.snapshot, conflicts: ['revision', 'timeline'], lineOnly: true },
  timeline: momentFlags.timeline,
  ...changeFlags,
  initialClusterState: choice(['new', 'existing'], {
    section: 'member',
    default: 'new',
    en: 'as in etcd; with `existing`, an empty data directory is not restored, so that a new member can join a running cluster',
    zh: '与 etcd 的同名参数相同；existing：空目录保持为空，用于加入运行中集群的新成员',
  }),
  stateDir: directory({
    defaultText: { en: 'found automatically', zh: '自动查找' },
    en: "state directory of this host's daemon; a restore includes the changes that the daemon has not uploaded",
    zh: '本机守护进程的状态目录；恢复时会包含守护进程尚未上传的变更',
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
};

export type EnsureOptions = OptionsOf<typeof ensureFlags>;
