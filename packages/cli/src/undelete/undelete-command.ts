import { KUBE_CONTEXT_SCOPE } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { WRITE_BACK } from '../options/inherited-flags.ts';
import { undeleteFlags } from './undelete-flags.ts';
import { undoUses } from './undo-uses.ts';

export const undeleteCommand = defineCommand({
  name: 'undelete',
  task: 'recover',
  summary: { en: 'restore deleted keys or Kubernetes objects', zh: '找回被删除的 key 或 Kubernetes 对象' },
  description: {
    en: 'Compares the running cluster with an earlier point in time, by default the state just before the most recent deletion. It shows the plan, writes the missing keys after you confirm, and reads them back to verify them. Exit code 8 means that some keys were not restored. Newer values are overwritten only with --overwrite. After an interruption, run the same command again.',
    zh: '将某个时间点与运行中的集群比较，列出将恢复的内容，确认后写入并回读。退出码 8 表示有内容未能恢复。除非指定 --overwrite，否则绝不覆盖此后写入的内容。未指定时间点时，自动查找删除之前的时间点。中断后重新执行同一命令即可完成。',
  },
  argument: {
    name: 'key',
    required: false,
    more: 1000,
    en: 'one or more keys, or objects in kubectl syntax; write binary bytes as \\x2f, the way `etcdctl get --hex` prints them',
    zh: '一个或多个 key，或按 kubectl 的写法给出的对象；非文本字节写作 \\x2f，与 `etcdctl get --hex` 的输出相同',
  },
  flags: undeleteFlags,
  help: {
    about: {
      en: 'Restores deleted keys in the running cluster, as they were just before the deletion. It shows a plan and asks for confirmation. Existing keys are not changed.',
      zh: '把被删除的 key 按删除前一刻的样子写回运行中的集群。先显示计划并请求确认。现存的 key 保持不变。',
    },
    flags: ['prefix', 'namespace', 'deletion', 'since', 'plan', 'overwrite', 'yes'],
    instead: [
      { command: 'deleted', en: 'to find out what was deleted', zh: '想知道删除了什么' },
      { command: 'rollback', en: 'when keys were also changed or created by mistake', zh: '还有 key 被误改或误建时' },
      { command: 'restore', en: 'when the cluster itself is lost', zh: '整个集群已丢失时' },
    ],
  },
  examples: [
    {
      command: 'etcd-ops undelete --prefix /config/ --plan',
      en: 'show which keys under a prefix would be restored',
      zh: '查看某个前缀下将找回哪些 key',
    },
    {
      command: 'etcd-ops undelete --namespace shop',
      en: 'restore a Kubernetes namespace',
      zh: '找回一个 Kubernetes 命名空间',
    },
    {
      command: 'etcd-ops undelete --deletion 41-16c7',
      en: 'undo one deletion that `etcd-ops deleted` lists',
      zh: '撤销 `etcd-ops deleted` 列出的某次删除',
    },
    {
      command: 'etcd-ops undelete --from-file nightly.db --namespace shop',
      en: 'restore from a file of `etcdctl snapshot save`',
      zh: '从 `etcdctl snapshot save` 的文件中找回',
    },
    {
      command:
        'etcd-ops undelete --namespace shop --kind configmap,secret --time 2026-11-20T06:00:00Z --overwrite --cluster-name prod',
      en: 'ConfigMaps and Secrets as of 06:00',
      zh: '恢复到六点时的配置',
    },
    {
      command:
        'etcd-ops undelete --prefix /config/ --cluster-name prod --write-username fixer --write-password-file pw',
      en: 'plain keys, in a cluster with authentication enabled',
      zh: '任意 key；集群启用了用户认证',
    },
    {
      command: 'etcd-ops undelete --namespace shop --cluster-name prod -o yaml > shop.yaml',
      en: 'print the objects as manifests, without changing the cluster',
      zh: '输出为清单文件，不做任何写入',
    },
    {
      command:
        'etcd-ops undelete --namespace shop --time 1h --cluster-name prod --kubeconfig staging.conf --to-namespace shop-copy',
      en: 'copy a namespace into another cluster',
      zh: '在另一个集群中创建命名空间的副本',
    },
  ],
  uses: ({ options }) => undoUses(options, ['allowOtherCluster']),
  flagScopes: [KUBE_CONTEXT_SCOPE],
  inherits: () => WRITE_BACK,
  purpose: () => 'repair',
  exitCodes: [4, 5, 6, 8, 9, 12, 13],
  run: async (options, argument, more) => {
    const { runUndelete } = await import('./run-undelete.ts');
    await runUndelete(options, argument === undefined ? [] : [argument, ...more]);
  },
});
