import { defineCommand } from '../options/define-command.ts';
import { restoreFlags } from './restore-flags.ts';

/**
 * `etcd-ops restore`: builds a data directory from the store alone. Flags and defaults are those of the README of the Go etcd-ops and of etcdctl.
 */
export const restoreCommand = defineCommand({
  name: 'restore',
  task: 'recover',
  summary: {
    en: 'rebuild a lost cluster from the backups, as of any moment',
    zh: '从备份重建已丢失的集群，可恢复到任意时刻',
  },
  description: {
    en: 'Restores the newest state, a revision or a time into a new etcd data directory. Needs only the store.',
    zh: '把最新状态、某个 revision 或某个时间恢复到新的 etcd 数据目录。只需要存储，不需要其他任何服务。',
  },
  flags: restoreFlags,
  help: {
    flags: ['dataDir', 'time', 'snapshot', 'plan', 'initialCluster', 'allMembers', 'startFiles', 'safeBump'],
    instead: [
      {
        command: 'recover quorum',
        en: 'when a member or its disk survives: it saves the newest writes',
        zh: '仍有成员或其磁盘幸存时：可保住最新的写入',
      },
      {
        command: 'undelete',
        en: 'when the cluster runs, and only keys are gone',
        zh: '集群仍在运行，只是 key 被删除时',
      },
      { command: 'list', en: 'to see which moments can be restored', zh: '想查看可以恢复到哪些时刻' },
    ],
  },
  examples: [
    {
      command: 'etcd-ops restore --bucket /var/backups/etcd --cluster-name prod --data-dir /var/lib/etcd-restored',
      en: 'the newest state',
      zh: '恢复最新状态',
    },
    {
      command: 'etcd-ops restore --time "yesterday 14:00" --data-dir restored --plan',
      en: 'show what a restore to an earlier time would do',
      zh: '查看恢复到较早时刻的计划',
    },
    {
      command: 'etcd-ops restore --from-file snapshot.db --data-dir restored',
      en: 'a file of `etcdctl snapshot save`',
      zh: '从 etcdctl snapshot save 的文件恢复',
    },
    {
      command:
        'etcd-ops restore --cluster-name prod --data-dir restored --before-delete-prefix /registry/pods/ --safe-bump',
      en: 'the moment before a mass deletion, with a revision that makes controllers reload',
      zh: '恢复到批量删除之前，并让所有控制器重新同步',
    },
    {
      command:
        'etcd-ops restore --cluster-name prod --data-dir m1.etcd --name m1 --initial-cluster m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380',
      en: 'one member of three',
      zh: '三节点集群中的一个成员',
    },
    {
      command:
        'etcd-ops restore --cluster-name prod --all-members --data-dir restored/{name} --owner etcd:etcd --start-files start --initial-cluster m1=https://10.0.0.1:2380,m2=https://10.0.0.2:2380,m3=https://10.0.0.3:2380',
      en: 'all three members, with files to start them',
      zh: '一次恢复三个成员，并生成启动文件',
    },
    {
      command: 'etcd-ops restore --cluster-name prod --data-dir /var/lib/etcd --replace --time 14:00',
      en: 'take a stopped single etcd back in place',
      zh: '让已停止的单成员 etcd 就地回到过去',
    },
    {
      command: 'etcd-ops restore --cluster-name prod --data-dir standby.etcd --for-mirror prod',
      en: 'a second cluster, which `etcd-ops mirror` then keeps equal',
      zh: '恢复出第二个集群，随后由 `etcd-ops mirror` 保持一致',
    },
    {
      command: 'etcd-ops restore --layout gardener --bucket backups --cluster-name prod--etcd-main --data-dir restored',
      en: 'backups of gardener’s etcd-backup-restore, with leases and revisions unchanged',
      zh: '从 gardener etcd-backup-restore 的备份恢复，租约与 revision 保持不变',
    },
    {
      command: 'etcd-ops restore --cluster-name prod --time 2026-11-20T06:00:00Z --safe-bump --to-file snapshot.db',
      en: 'a snapshot file for the restore procedure of k3s, Talos or OpenShift',
      zh: '生成快照文件，供 k3s、Talos 或 OpenShift 自身的恢复流程使用',
    },
    {
      command: 'etcd-ops restore --cluster-name prod --files-to / --identity-file files-key.txt',
      en: "this host's certificates, keys and manifests, back in place",
      zh: '把本机的证书、密钥和清单放回原处',
    },
  ],
  purpose: ({ plan }) => (plan === true ? 'routine' : 'restore'),
  exitCodes: [4, 5, 6, 7, 9, 12, 13],
  run: async (options) => {
    if (options.replace) {
      const { runInPlace } = await import('./run-in-place.ts');
      return await runInPlace(options);
    }
    const { runRestore } = await import('./run-restore.ts');
    if (options.filesTo === undefined) return await runRestore(options);
    const { runRestoreFiles } = await import('./restore-files.ts');
    await runRestoreFiles({ ...options, filesTo: options.filesTo });
  },
});
