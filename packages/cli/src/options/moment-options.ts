import type { SelectionWords } from '@etcd-ops/undo/undelete';
import type { RestoreChanges } from '@etcd-ops/bus';
import type { OptionsOf, FlagsFor } from './define-command.ts';
import { boolean, choice, count, duration, optionalBoolean, text, texts, time, revision } from './flag.ts';
import { historyFlags } from './history-options.ts';

/** The flags that select a point in time. Only one of them may be given. */
const MOMENTS = [
  'revision',
  'time',
  'snapshot',
  'before-delete',
  'before-delete-prefix',
  'before-delete-namespace',
] as const;
const otherMomentFlags = (own: (typeof MOMENTS)[number]): string[] => MOMENTS.filter((name) => name !== own);

/** The help text of --allow-older, for every command that reads the newest state. */
export const OLDER_WILL_DO = {
  en: 'accept an older state if the latest cannot be restored because backups are missing or damaged',
  zh: '中间的备份缺失或损坏、较新的备份无法恢复时，接受仍可恢复的最新 revision',
};

/** The flags that select the point in time to restore. */
export const momentFlags = {
  revision: revision({
    section: 'point',
    behindAt: 'timeline',
    conflicts: otherMomentFlags('revision'),
    en: 'use this revision; 184467@2 means revision 184467 in timeline (backup history) 2',
    zh: '恢复到该 revision；184467@2 指时间线 2 的 revision',
  }),
  time: time({
    section: 'point',
    conflicts: otherMomentFlags('time'),
    en: 'use the newest revision known to exist at this time, such as 10m (ago), "yesterday 14:00", 2026-11-20T06:00:00Z',
    zh: '恢复到不晚于该时间的最后一个 revision，如 10分钟前、“昨天 14:00” 或 2026-11-20T06:00:00Z',
  }),
  snapshot: text({
    section: 'point',
    value: 'name',
    conflicts: otherMomentFlags('snapshot'),
    en: 'use this named backup, pin or full snapshot',
    zh: '已命名的备份或固定点，或全量备份的 key（见 list）',
  }),
  beforeDelete: text({
    section: 'point',
    form: 'verbatim',
    value: 'key',
    conflicts: otherMomentFlags('before-delete'),
    widened: { by: 'prefix', to: 'before-delete-prefix' },
    en: "the revision just before this key's most recent deletion; with --prefix, this flag works like --before-delete-prefix. Write binary keys as `etcdctl get --hex` prints them",
    zh: '恢复到该 key 最近一次被删除之前的最后一个 revision；另加不带值的 --prefix 时等同 --before-delete-prefix；非文本的 key 按 `etcdctl get --hex` 的输出填写',
  }),
  beforeDeletePrefix: text({
    section: 'point',
    form: 'verbatim',
    value: 'prefix',
    conflicts: otherMomentFlags('before-delete-prefix'),
    en: 'the revision just before the latest deletion of keys with this prefix',
    zh: '恢复到该前缀下最近一次删除之前的最后一个 revision',
  }),
  beforeDeleteNamespace: text({
    section: 'point',
    value: 'name',
    conflicts: otherMomentFlags('before-delete-namespace'),
    en: 'the revision just before the latest deletion of this Kubernetes namespace, or of objects in it',
    zh: '恢复到该 Kubernetes 命名空间（或其中的对象）最近一次被删除之前的最后一个 revision',
  }),
  timeline: count({ section: 'point', value: 'number', en: 'timeline (backup history) to use', zh: '选择时间线' }),
  allowOlder: boolean({
    section: 'point',
    conflicts: otherMomentFlags('time'),
    en: `${OLDER_WILL_DO.en}, or if the state at --time is unknown`,
    zh: `${OLDER_WILL_DO.zh}；--time 所指时间的状态未知时，接受此前最后一个已知状态`,
  }),
};

/** The flags that modify the data during a restore. */
export const changeFlags = {
  ...historyFlags,
  onlyPrefix: texts({
    section: 'change',
    value: 'prefix',
    lineOnly: true,
    en: "restore only the keys with this prefix, such as one tenant's, without history",
    zh: '只恢复以此开头的 key（如某个租户的数据），不含历史',
  }),
  bump: optionalBoolean({
    section: 'change',
    aliases: ['safe-bump'],
    defaultText: { en: 'on', zh: '开启' },
    en: 'bump the revision above any that old clients may have seen, and mark older revisions compacted; --no-bump keeps the revision and its history',
    zh: '把 revision 提升到旧客户端可能见过的最大值之上，并把更早的历史标记为已压缩；--no-bump 则保留 revision 及其历史',
  }),
  bumpRevision: count({
    section: 'change',
    value: 'revisions',
    en: 'bump the revision by exactly this number, as etcdutl does; requires --mark-compacted',
    zh: '将 revision 提升该数值，与 etcdutl 相同；需同时使用 --mark-compacted',
  }),
  markCompacted: boolean({
    section: 'change',
    en: 'mark everything below the bumped revision as compacted, so that watchers of the old history restart',
    zh: '把提升后的 revision 之前的历史标记为已压缩，使持有旧历史的 watch 重新开始',
  }),
  leases: choice(['renew', 'keep', 'drop'], {
    section: 'change',
    default: 'renew',
    en: "`renew` restarts each lease with its full TTL, `keep` uses the remaining TTL from etcd's last lease checkpoint, and `drop` removes the leases, so that their keys never expire",
    zh: 'renew：每个租约重新获得完整 TTL；keep：保留 checkpoint 记录的剩余时间；drop：不保留租约，其 key 永不过期',
  }),
  leaseUnknownTtl: duration({
    section: 'change',
    defaultText: { en: '60s', zh: '60s' },
    en: 'TTL for leases whose TTL is not in the backup',
    zh: '备份中没有记录 TTL 的租约所用的 TTL',
  }),
  clearAlarms: boolean({
    section: 'change',
    en: "has no effect, because a restore always clears etcd's alarms",
    zh: '不起作用，因为恢复总会清除 etcd 的告警',
  }),
} satisfies FlagsFor<Omit<RestoreChanges, 'leaseUnknownTtlSeconds' | 'safeBump'>>;

export const keepPasswordFlag = texts({
  section: 'change',
  value: '[user=]file',
  en: 'keep the current password of root, or of the named etcd user, instead of restoring the password in the backup. Give a file that contains the current password, or a restored data directory that has it',
  zh: '保存 root（或所指用户）当前密码的文件或已恢复的数据目录；该密码将取代备份中的密码',
});

export type MomentOptions = OptionsOf<typeof momentFlags> & {
  /** The Kubernetes objects that the user selected. A --before-delete without a value refers to the deletion of these objects. */
  beforeDeleteObjects?: Partial<SelectionWords>;
};
export type ChangeOptions = OptionsOf<typeof changeFlags>;
