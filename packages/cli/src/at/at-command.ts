import { readsMoments } from '../moments/moment-uses.ts';
import { backupReadFlags } from '../options/backup-read-options.ts';
import { defineCommand } from '../options/define-command.ts';
import { text } from '../options/flag.ts';
import { progressFlags } from '../options/general-flags.ts';
import { cacheFlags, fileSourceFlags } from '../options/keys-options.ts';
import { encryptionAtRestFlags, kubernetesFlags } from '../options/kubernetes-options.ts';
import { momentFlags } from '../options/moment-options.ts';
import { remoteReadFlags } from '../options/nats-options.ts';

const atFlags = {
  ...momentFlags,
  ...encryptionAtRestFlags,
  registryPrefix: kubernetesFlags.registryPrefix,
  etcdBinary: text({
    value: 'program',
    defaultText: {
      en: 'the installed etcd closest to the version of the backup, or else the etcd that runs on this host',
      zh: '已安装且与备份版本最接近的 etcd，否则为本机正在运行的 etcd',
    },
    en: 'the etcd binary to start when the program is etcdctl',
    zh: '为 etcdctl 启动的 etcd',
  }),
  ...fileSourceFlags,
  ...remoteReadFlags,
  ...cacheFlags,
  ...backupReadFlags,
  ...progressFlags,
};

/** `etcd-ops at`: runs the usual Kubernetes and etcd clients against a point in time in the backups. */
export const atCommand = defineCommand({
  name: 'at',
  task: 'look',
  summary: {
    en: 'run kubectl, Helm, k9s or etcdctl against a past state',
    zh: '针对过去的状态运行 kubectl、Helm、k9s 或 etcdctl',
  },
  description: {
    en: "Runs a program against the cluster as it was at a point in time, and exits with the program's exit code. Without a program, it opens a shell. kubectl, Helm and k9s connect to a read-only Kubernetes API that is served from the backups, so neither an API server nor the cluster is needed. etcdctl connects to a temporary etcd that is started on a restored copy; writes to that copy are discarded. The command overrides any environment variables that would connect these programs to the running cluster.",
    zh: '针对集群过去的状态运行一个程序，并以该程序的退出码结束。未给出程序时打开一个 shell。kubectl、Helm 与 k9s 连接到基于备份的只读 Kubernetes API，无需 API server，也无需集群。etcdctl 连接到在恢复结果上启动的本机 etcd，对它的写入会被丢弃。使这些程序指向运行中集群的环境变量都会被替换。',
  },
  argument: {
    name: 'moment',
    required: false,
    en: 'a time (10m, "yesterday 14:00"), a revision or a named backup; default: latest',
    zh: '时间（10分钟前、“昨天 14:00”）、revision 或备份的名称；默认为 latest',
  },
  runsProgram: true,
  flags: atFlags,
  help: {
    about: {
      en: 'Runs kubectl, Helm, k9s, etcdctl or a shell against a past state of the cluster. Needs only the backups, and changes nothing.',
      zh: '针对集群过去的状态运行 kubectl、Helm、k9s、etcdctl 或 shell。只需要备份，不做任何修改。',
    },
    flags: ['beforeDeleteNamespace', 'encryptionConfig', 'fromFile'],
    instead: [
      { command: 'diff', en: 'to see what has changed since then', zh: '想查看此后有哪些变更' },
      { command: 'undelete', en: 'to restore deleted objects', zh: '要把被删除的对象写回集群' },
    ],
  },
  examples: [
    {
      command: 'etcd-ops at "yesterday 14:00" -- kubectl get pods -n shop -o wide',
      en: 'list the pods as they were yesterday',
      zh: '当时的 Pod',
    },
    {
      command: 'etcd-ops at --before-delete-namespace shop -- k9s',
      en: 'browse the cluster just before a namespace was deleted',
      zh: '命名空间被删除之前的集群',
    },
    {
      command: 'etcd-ops at 10m',
      en: 'open a shell on the state of ten minutes ago',
      zh: '打开 shell，访问十分钟前的状态',
    },
    {
      command: 'etcd-ops at 1h -- helm get values shop -n shop',
      en: 'show the values that a Helm release had an hour ago',
      zh: '某个 release 一小时前的 values',
    },
    {
      command: 'etcd-ops at 10m -- etcdctl get /config/ --prefix',
      en: 'read keys with etcdctl, also without Kubernetes',
      zh: '用 etcdctl 读取 key，也适用于非 Kubernetes 的 etcd',
    },
  ],
  uses: ({ options }) => ({ ...readsMoments(options), findsApiServerKeys: true }),
  exitCodes: [4, 5, 6, 9, 12, 13],
  run: async (options, argument, program) => {
    const { runAt } = await import('./run-at.ts');
    return await runAt(options, argument, program);
  },
});
