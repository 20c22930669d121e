import type { CallView, Uses } from '../options/command-uses.ts';
import { idleHistoryFlags, idleIf, isOn, STORE_BESIDE_FILE, when } from '../options/common-uses.ts';
import { defineCommand, type OptionsOf } from '../options/define-command.ts';
import { READ_BACKUPS, STORE_VIEW } from '../options/inherited-flags.ts';
import { needlessWord, valueFor } from '../options/near-misses.ts';
import { restoreFlags } from './restore-flags.ts';

/**
 * `etcd-ops restore`: builds a data directory, using only the backup store. Its flags and defaults are compatible with etcdctl, and with
 * those in the README of the Go etcd-ops.
 */
export const restoreCommand = defineCommand({
  name: 'restore',
  task: 'recover',
  summary: {
    en: 'restore a lost cluster from the backups, to any point in time',
    zh: '从备份重建已丢失的集群，可恢复到任意时间点',
  },
  description: {
    en: 'Restores the newest state, a revision or a time into a new etcd data directory. Needs only the store.',
    zh: '把最新状态、某个 revision 或某个时间恢复到新的 etcd 数据目录。只需要存储，不需要其他任何服务。',
  },
  flags: restoreFlags,
  help: {
    flags: ['dataDir', 'time', 'snapshot', 'plan', 'initialCluster', 'allMembers'],
    instead: [
      {
        command: 'recover cluster',
        en: 'to restore all members of a cluster on their hosts',
        zh: '要在各主机上恢复集群的全部成员',
      },
      {
        command: 'recover quorum',
        en: 'to keep the newest writes of a surviving member or disk',
        zh: '仍有成员或其磁盘幸存时：可保住最新的写入',
      },
      {
        command: 'undelete',
        en: 'when the cluster works, but keys were deleted',
        zh: '集群仍在运行，只是 key 被删除时',
      },
      { command: 'list', en: 'to see which points in time can be restored', zh: '想查看可以恢复到哪些时间点' },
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
      zh: '查看恢复到较早时间点的计划',
    },
    {
      command: 'etcd-ops restore --from-file snapshot.db --data-dir restored',
      en: 'a file from `etcdctl snapshot save`',
      zh: '从 etcdctl snapshot save 的文件恢复',
    },
    {
      command: 'etcd-ops restore --cluster-name prod --data-dir restored --before-delete-prefix /registry/pods/',
      en: 'the state before a mass deletion',
      zh: '恢复到批量删除之前',
    },
    {
      command:
        'etcd-ops restore --cluster-name prod --data-dir m1.etcd --name m1 --initial-cluster m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380',
      en: 'restore one of three members',
      zh: '三节点集群中的一个成员',
    },
    {
      command:
        'etcd-ops restore --cluster-name prod --all-members --data-dir restored/{name} --owner etcd:etcd --start-files start --initial-cluster m1=https://10.0.0.1:2380,m2=https://10.0.0.2:2380,m3=https://10.0.0.3:2380',
      en: 'restore all three members, with start files',
      zh: '一次恢复三个成员，并生成启动文件',
    },
    {
      command: 'etcd-ops restore --cluster-name prod --data-dir /var/lib/etcd --replace --time 14:00',
      en: 'restore a stopped single-member etcd in place',
      zh: '就地恢复已停止的单成员 etcd',
    },
    {
      command: 'etcd-ops restore --cluster-name prod --data-dir standby.etcd --for-mirror prod',
      en: 'a second cluster, which `etcd-ops mirror` then keeps in sync',
      zh: '恢复出第二个集群，随后由 `etcd-ops mirror` 保持一致',
    },
    {
      command: 'etcd-ops restore --layout gardener --bucket backups --cluster-name prod--etcd-main --data-dir restored',
      en: 'backups of gardener’s etcd-backup-restore, with leases and revisions unchanged',
      zh: '从 gardener etcd-backup-restore 的备份恢复，租约与 revision 保持不变',
    },
    {
      command: 'etcd-ops restore --cluster-name prod --time 2026-11-20T06:00:00Z --to-file snapshot.db',
      en: 'a snapshot file for the restore procedure of k3s, Talos or OpenShift',
      zh: '生成快照文件，供 k3s、Talos 或 OpenShift 自身的恢复流程使用',
    },
    {
      command: 'etcd-ops restore --cluster-name prod --files-to / --identity-file files-key.txt',
      en: "restore this host's certificates, keys and manifests to their original paths",
      zh: '把本机的证书、密钥和清单放回原处',
    },
  ],
  uses: restoreUses,
  flagScopes: [
    { options: ['startDataDir', 'clientUrls', 'etcdImage', 'cacert', 'cert', 'key'], needs: ['startFiles'] },
    { options: ['filesHost', 'filesOverwrite'], needs: ['filesTo'] },
    { options: ['allowOtherCluster'], needs: ['replace'] },
    { options: ['fromVersion'], needs: ['fromFile'] },
  ],
  inherits: () => ({ ...READ_BACKUPS, ...STORE_VIEW }),
  strayWords: [
    needlessWord,
    valueFor('snapshotFile', '--from-file'),
    valueFor('url', '--bucket'),
    valueFor('revision', '--revision'),
    valueFor('time', '--time'),
    valueFor('path', '--data-dir'),
    valueFor('name', '--snapshot'),
  ],
  purpose: ({ plan }) => (plan ? 'routine' : 'restore'),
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

function restoreUses({ options }: CallView<OptionsOf<typeof restoreFlags>>): Uses {
  const destinations = { options: ['filesTo', 'toFile', 'dataDir'], otherwise: `${options.name}.etcd` };
  const isAll = isOn(options, 'allMembers') && !isOn(options, 'dataDir');
  return {
    repository: when(!isOn(options, 'fromFile'), 'finds'),
    flushes: !isOn(options, 'fromFile'),
    writes: when(!isOn(options, 'plan'), isAll ? { options: [], otherwise: '{name}.etcd' } : destinations),
    idle: [
      ...idleIf(isOn(options, 'filesTo'), {
        sections: ['member', 'change'],
        options: [
          'fromFile',
          'beforeDelete',
          'beforeDeleteNamespace',
          'allowOlder',
          'verify',
          'skipHashCheck',
          'maxFetchers',
        ],
        because: { en: '--files-to does not restore etcd data', zh: '--files-to 不恢复 etcd 的数据' },
      }),
      ...idleIf(isOn(options, 'toFile'), {
        options: ['name', 'initialClusterToken', 'initialAdvertisePeerUrls', 'memberConfig'],
        because: { en: 'a snapshot file has no members', zh: '快照文件中没有成员信息' },
      }),
      ...idleIf(isOn(options, 'allMembers'), {
        options: ['name'],
        because: { en: '--all-members restores every member', zh: '--all-members 会恢复每个成员' },
      }),
      ...idleIf(isOn(options, 'fromFile') && !isOn(options, 'filesTo'), STORE_BESIDE_FILE),
      ...idleHistoryFlags(options),
    ],
  };
}
