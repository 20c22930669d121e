import { KUBE_CONTEXT_SCOPE } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { WRITE_BACK } from '../options/inherited-flags.ts';
import { undoUses } from '../undelete/undo-uses.ts';
import { rollbackFlags } from './rollback-flags.ts';

export const rollbackCommand = defineCommand({
  name: 'rollback',
  task: 'recover',
  summary: {
    en: 'roll back a prefix, namespace or Helm release to a point in time',
    zh: '把某个前缀、命名空间或 Helm release 回滚到过去的时间点',
  },
  description: {
    en: 'Returns the selected keys to a point in time: it restores keys that were deleted since then, reverts keys that were changed, and deletes keys that were created. It shows the plan with diffs and asks for confirmation. Before it writes, it pins the backup of the current state to protect that backup from deletion. At the end, it prints the command that undoes the rollback. Other keys and concurrent writes are never overwritten. Exit code 8 means that some keys could not be rolled back. After an interruption, run the same command again.',
    zh: '恢复该时间点之后被删除的内容，还原被修改的内容，删除新建的内容。先显示带差异的计划并固定现状，确认后写入，最后输出可撤销本次回滚的命令。绝不改动其他 key，也不覆盖并发写入。退出码 8 表示有内容未能恢复原状。中断后重新执行同一命令即可完成。',
  },
  argument: {
    name: 'key',
    required: false,
    more: 1000,
    en: 'one or more keys, or objects in kubectl syntax',
    zh: '一个或多个 key，或按 kubectl 的写法给出的对象',
  },
  flags: rollbackFlags,
  help: {
    about: {
      en: 'Returns selected keys of the running cluster to a point in time: it restores deleted keys, reverts changed keys, and deletes new keys. It shows a plan, asks for confirmation, and prints the command that undoes the rollback.',
      zh: '使运行中集群的一部分回到过去的时间点：找回被删除的，还原被修改的，删除新建的。先显示计划并请求确认，最后给出撤销本次回滚的命令。',
    },
    flags: ['time', 'snapshot', 'prefix', 'namespace', 'release', 'lastChange', 'plan'],
    instead: [
      {
        command: 'undelete',
        en: 'to restore deleted keys without changing other keys',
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
      en: 'return a Helm release to its state before a bad upgrade',
      zh: '把 Helm release 回滚到升级出错之前',
    },
    {
      command: 'etcd-ops rollback deploy/web -n shop --last-change',
      en: 'undo the newest edit of one object',
      zh: '撤销某个对象最近一次修改',
    },
    {
      command: 'etcd-ops rollback --from-file nightly.db -n shop --kubeconfig admin.conf --no-pin',
      en: 'roll back to a snapshot file, without access to etcd',
      zh: '无需访问 etcd，回滚到某个快照文件',
    },
  ],
  uses: ({ options }) => undoUses(options, ['leaseUnknownTtl']),
  flagScopes: [KUBE_CONTEXT_SCOPE],
  inherits: () => WRITE_BACK,
  purpose: () => 'repair',
  exitCodes: [4, 5, 6, 8, 9, 12, 13],
  run: async (options, argument, more) => {
    const { runRollback } = await import('./run-rollback.ts');
    await runRollback(options, argument === undefined ? [] : [argument, ...more]);
  },
});
