import { boolean, bytes, choice, count, duration, text } from './flag.ts';
import { fieldWithDefault } from './spec-fields.ts';

/** Schedules of the tasks of a cluster, for `snapshot` and `cluster add`. */
export const scheduleFlags = {
  schedule: text({
    ...fieldWithDefault('snapshots.schedule'),
    section: 'schedule',
    form: 'ascii',
    value: 'cron',
    en: 'cron schedule of full snapshots: five fields, six with seconds first, @daily, @every 20m, ...',
    zh: '全量备份计划：5 段 cron（或带秒的 6 段）、@hourly、@daily、@every 20m 等',
  }),
  deltaSnapshotPeriod: duration({
    ...fieldWithDefault('snapshots.deltaPeriodMs'),
    section: 'schedule',
    en: 'interval between deltas (incremental backups); 0 turns them off',
    zh: '增量备份间隔；0 表示关闭增量备份',
  }),
  deltaSnapshotMemoryLimit: bytes({
    ...fieldWithDefault('snapshots.deltaBytesMax'),
    section: 'schedule',
    en: 'upload a delta early once the captured changes reach this size',
    zh: '待写入的变更达到该大小时提前生成增量备份',
  }),
  defragSchedule: text({
    ...fieldWithDefault('defrag.schedule'),
    off: { value: 'never', field: 'defrag.enabled', to: false, otherwise: true },
    section: 'schedule',
    form: 'ascii',
    value: 'cron',
    aliases: ['defragmentation-schedule'],
    en: "cron schedule of defragmentation; 'never' turns it off",
    zh: 'etcd 碎片整理计划；never 表示关闭',
  }),
  defragWindow: duration({
    field: 'defrag.windowMs',
    section: 'schedule',
    defaultText: { en: 'no limit', zh: '不限' },
    en: 'length of the defragmentation window that starts at each time in --defrag-schedule; if the cluster is unhealthy, the defragmentation is retried during this time',
    zh: '从 --defrag-schedule 开始允许碎片整理的时长；在此期间，集群不健康时会重试',
  }),
  defragThreshold: count({
    field: 'defrag.minReclaimPercent',
    section: 'schedule',
    value: 'percent',
    defaultText: { en: '20', zh: '20' },
    en: 'defragment a member if at least this percentage of its database file is unused',
    zh: '成员的数据库文件中空闲部分达到该百分比时才进行碎片整理',
  }),
  etcdKeepHistory: duration({
    field: 'compaction.keepMs',
    section: 'schedule',
    defaultText: { en: 'off, which leaves compaction to etcd or Kubernetes', zh: '关闭，由 etcd 或 Kubernetes 压缩' },
    en: "compact etcd's history once it is backed up and older than this",
    zh: '压缩 etcd 自身早于该时长且已备份的历史',
  }),
  etcdKeepRevisions: count({
    field: 'compaction.keepRevisions',
    section: 'schedule',
    value: 'revisions',
    defaultText: { en: 'off, which leaves compaction to etcd or Kubernetes', zh: '关闭，由 etcd 或 Kubernetes 压缩' },
    en: "compact etcd's history once it is backed up, keeping this many of the latest revisions",
    zh: '压缩 etcd 自身已备份的历史，保留最新的这么多个 revision',
  }),
  proofSchedule: text({
    ...fieldWithDefault('proof.schedule'),
    off: { value: 'never', field: 'proof.enabled', to: false },
    section: 'schedule',
    form: 'ascii',
    value: 'cron',
    en: "cron schedule of test restores, which restore the latest full snapshots with their deltas, and compare the result with the cluster's data; 'never' turns them off",
    zh: '恢复测试的 cron 计划：恢复最新的备份链并与集群内容比较；never 表示关闭',
  }),
  clusterWitnesses: choice(['follower', 'free', 'off'], {
    ...fieldWithDefault('proof.witnesses'),
    section: 'schedule',
    en: 'which hashes to record from etcd to verify the backups. `free` records only the hashes that etcd computes during compaction (3.5.5 and later). `follower` also requests a hash from a follower if etcd has computed none. Such a request is sent at most once an hour, and only in clusters of three or more members. `off` records none',
    zh: '验证备份时向成员请求哪些哈希：free：仅压缩留下的哈希（etcd 3.5.5 起）；follower：没有时可由三成员以上集群的一个 follower 计算，每小时至多一次；off：不询问',
  }),
  mergeDeltas: boolean({
    field: 'merging.enabled',
    section: 'schedule',
    default: true,
    en: 'merge small deltas into one file per five minutes, then per hour, then per day',
    zh: '将 5 分钟、1 小时、1 天内的小增量备份合并为大的',
  }),
  timezone: text({
    field: 'timezone',
    section: 'schedule',
    form: 'ascii',
    value: 'zone',
    defaultText: { en: "the host's time zone", zh: '本机时区' },
    en: 'time zone of the cron schedules and of --keep-..., such as Asia/Shanghai; a schedule can set its own: "CRON_TZ=UTC 0 3 * * *"',
    zh: '各项计划与 --keep-... 规则的时区，如 Asia/Shanghai；计划中也可自带："CRON_TZ=UTC 0 3 * * *"',
  }),
};

export const gcPeriodFlag = {
  garbageCollectionPeriod: duration({
    ...fieldWithDefault('retention.gcPeriodMs'),
    section: 'retention',
    en: 'how often to check whether garbage collection is due; garbage collection runs after a new full snapshot, and when a grace period ends',
    zh: '检查是否需要清理备份的计划；实际清理在新的全量备份之后，以及已标记对象的宽限期结束后进行',
  }),
};
