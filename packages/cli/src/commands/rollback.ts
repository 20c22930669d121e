import type { RollbackRequestOptions } from '@etcd-ops/bus';
import { defineCommand, type FlagsFor } from '../options/define-command.ts';
import { boolean, choice, duration, list, text } from '../options/flag.ts';
import { kubeconfigFlags } from '../options/kubeconfig-options.ts';
import { liveWriteFlags } from '../options/live-write-options.ts';
import type { ConvertedRollbackOption } from '../rollback/rollback-options.ts';
import type { ConvertedOption } from '../undelete/undelete-options.ts';

const { time } = liveWriteFlags;

/** `etcd-ops rollback`: makes part of the live cluster equal to a past moment. */
export const rollbackCommand = defineCommand({
  name: 'rollback',
  task: 'recover',
  summary: {
    en: 'take a prefix, namespace or Helm release back to a past moment',
    zh: '把某个前缀、命名空间或 Helm release 回滚到过去的时刻',
  },
  description: {
    en: 'Restores what was deleted, reverts what was changed, and deletes what was created since the moment. It shows the plan with diffs, pins the present, writes after confirmation, and prints the command that undoes it. Other keys and concurrent writes are never touched. Exit code 8 means that something is not as it was. After an interruption, run the same command again.',
    zh: '恢复该时刻之后被删除的内容，还原被修改的内容，删除新建的内容。先显示带差异的计划并固定现状，确认后写入，最后输出可撤销本次回滚的命令。绝不改动其他 key，也不覆盖并发写入。退出码 8 表示有内容未能恢复原状。中断后重新执行同一命令即可完成。',
  },
  argument: {
    name: 'key',
    required: false,
    more: 1000,
    en: 'one or more keys, or objects as for kubectl',
    zh: '一个或多个 key，或按 kubectl 的写法给出的对象',
  },
  flags: {
    plan: boolean({ aliases: ['dry-run'], en: 'show the plan, and write nothing', zh: '只显示计划，不写入' }),
    lastChange: boolean({
      lineOnly: true,
      conflicts: [
        'revision',
        'time',
        'snapshot',
        'before-delete',
        'before-delete-prefix',
        'before-delete-namespace',
        'timeline',
      ],
      en: 'undo the newest change of one key or object; a new status does not count as a change',
      zh: '撤销单个 key 或对象的最近一次变更；仅 status 的更新不算变更',
    }),
    release: text({
      value: 'name',
      lineOnly: true,
      en: 'this Helm release of --namespace, with its records and its cluster-wide objects',
      zh: '--namespace 中的该 Helm release，含其记录与集群级对象',
    }),
    allowDelete: list({
      value: 'kinds',
      lineOnly: true,
      en: 'confirm deleting claims, volumes, namespaces, definitions, or encrypted (Secrets and ConfigMaps whose finalizers are hidden); --yes does not confirm that',
      zh: '确认删除 claims（PVC）、volumes（PV）、namespaces、definitions（CRD）或 encrypted（看不到 finalizer 的加密 Secret 与 ConfigMap）；--yes 不包含此项确认',
    }),
    keep: list({
      value: 'kinds',
      lineOnly: true,
      en: 'do not delete these, named as for --allow-delete, nor what they would go with',
      zh: '不删除这些内容（写法同 --allow-delete），也不删除会连带删除它们的对象',
    }),
    pin: boolean({
      default: true,
      lineOnly: true,
      en: 'pin the present before the first write; with --no-pin, the rollback cannot be undone',
      zh: '首次写入前固定现状；使用 --no-pin 时回滚无法撤销',
    }),
    pinFor: duration({ default: '7d', en: 'how long the present stays pinned', zh: '现状保持固定的时长' }),
    ...kubeconfigFlags({
      en: 'read and write through the API server of this kubeconfig instead of etcd; restored objects get new uids',
      zh: '通过该 kubeconfig 的 API server 而非 etcd 读写；恢复的对象会获得新的 uid',
    }),
    generated: boolean({
      en: 'include what controllers make (pods, endpoint slices, jobs of cron jobs), events and leases; --kind or naming the keys includes them, too',
      zh: '同时回滚控制器生成的对象（Pod、EndpointSlice、CronJob 的 Job）以及事件和租约；指定 --kind 或 key 时同样如此',
    }),
    leasedKeys: choice(['renew', 'leave-out'], {
      en: 'keys with a lease are rolled back, with a new lease if theirs has ended, or are left alone; by default, only those that another live lease has taken since are left alone',
      zh: '绑定租约的 key：一并回滚（原租约已结束时绑定新租约），或保持不变；默认只保留此后被其他有效租约占用的 key',
    }),
    wait: duration({
      default: '2m',
      en: 'how long to wait for the backups to reach the present, and for finalizers',
      zh: '等待备份追上现状以及等待 finalizer 的最长时间',
    }),
    output: choice(['table', 'json'], {
      short: 'o',
      aliases: ['write-out'],
      section: 'general',
      default: 'table',
      en: 'format of the plan and the result',
      zh: '计划与结果的输出格式',
    }),
    ...liveWriteFlags,
    time: { ...time, textOption: 'timeText' },
  } satisfies FlagsFor<Omit<RollbackRequestOptions, ConvertedOption | ConvertedRollbackOption>>,
  help: {
    about: {
      en: 'Makes a part of the running cluster equal to a past moment: it restores what was deleted, reverts what was changed, and deletes what was created. It shows a plan, asks first, and prints the command that undoes it.',
      zh: '使运行中集群的一部分回到过去的时刻：找回被删除的，还原被修改的，删除新建的。先显示计划并请求确认，最后给出撤销本次回滚的命令。',
    },
    flags: ['time', 'snapshot', 'prefix', 'namespace', 'release', 'lastChange', 'plan'],
    instead: [
      {
        command: 'undelete',
        en: 'to bring back deleted keys and leave all others alone',
        zh: '只想找回被删除的 key，其余保持不变',
      },
      { command: 'diff', en: 'to see what has changed', zh: '想查看发生了哪些变化' },
    ],
  },
  examples: [
    {
      command: 'etcd-ops rollback --prefix /tenants/a/ --time 20m --plan',
      en: 'show what has changed for one tenant in 20 minutes',
      zh: '查看某个租户 20 分钟内的变化',
    },
    {
      command: 'etcd-ops rollback --release shop -n shop --time "today 09:00"',
      en: 'a Helm release as it was before a bad upgrade',
      zh: '把 Helm release 回滚到升级出错之前',
    },
    {
      command: 'etcd-ops rollback deploy/web -n shop --last-change',
      en: 'undo the newest edit of one object',
      zh: '撤销某个对象最近一次修改',
    },
    {
      command: 'etcd-ops rollback --from-file nightly.db -n shop --kubeconfig admin.conf --no-pin',
      en: 'back to a snapshot file, without access to etcd',
      zh: '无需访问 etcd，回滚到某个快照文件',
    },
  ],
  exitCodes: [4, 5, 6, 8, 9, 12, 13],
  run: async (options, argument, more) => {
    const { runRollback } = await import('../rollback/run-rollback.ts');
    await runRollback(options, argument === undefined ? [] : [argument, ...more]);
  },
});
