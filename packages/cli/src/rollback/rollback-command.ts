import { KUBE_CONTEXT_SCOPE } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { WRITE_BACK } from '../options/inherited-flags.ts';
import { undoUses } from '../undelete/undo-uses.ts';
import { rollbackFlags } from './rollback-flags.ts';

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
  flags: rollbackFlags,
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
