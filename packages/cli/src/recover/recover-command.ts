import { UsageError } from '@etcd-ops/texts';
import type { CallView, Uses } from '../options/command-uses.ts';
import { idleIf, isOn, POD_IMAGE_SCOPE, when } from '../options/common-uses.ts';
import { defineCommand, flagName, type OptionsOf } from '../options/define-command.ts';
import { clusterFlags, recoverFlags } from './recover-flags.ts';
import { inheritedByRecover } from './recover-inherits.ts';

/** Checks that only `recover cluster` is given a restore point such as --time, and that `cluster` and `undo` have --ssh. */
function checkFlagsOfAction(action: string | undefined, options: Readonly<Record<string, unknown>>): void {
  // Find the first flag of `recover cluster` that does not have its default value.
  const [restoreOption] =
    Object.entries(clusterFlags).find(([key, { defaultValue }]) => (options[key] ?? defaultValue) !== defaultValue) ??
    [];
  if (action !== 'cluster' && restoreOption !== undefined) {
    const flag = `--${flagName(restoreOption)}`;
    const message = { en: `recover ${action} does not accept ${flag}`, zh: `recover ${action} 不接受 ${flag}` };
    const remedy = {
      en: 'To restore the cluster to a specific point in time, use `etcd-ops recover cluster`.',
      zh: '`etcd-ops recover cluster` 可以回到指定的状态。',
    };
    throw new UsageError([{ message, remedy }]);
  }
  if ((action === 'cluster' || action === 'undo') && options['ssh'] === undefined) {
    const message = { en: `recover ${action} needs a host of the cluster`, zh: `recover ${action} 需要集群的一台主机` };
    const remedy = {
      en: 'Add --ssh user@host. If you have no ssh access, use `etcd-ops restore` to create the data directories.',
      zh: '请加上 --ssh user@host。没有 ssh 时，可用 `etcd-ops restore` 生成数据目录。',
    };
    throw new UsageError([{ message, remedy }]);
  }
}

export const recoverCommand = defineCommand({
  name: 'recover',
  task: 'recover',
  summary: {
    en: 'repair a cluster: a full database, a lost member, a lost quorum',
    zh: '修复集群：数据库已满、成员丢失、失去法定人数',
  },
  description: {
    en: "Repairs an etcd cluster. (To compact backups, use `compact`.) Use `space` when the database is full: it takes a full snapshot, compacts the history that is already backed up, defragments each member, disarms the alarm and tests a write. Use `member <name>...` to replace lost or damaged members with the data of a healthy leader; it prints the commands to run on their hosts. Use `quorum` when most members are lost: it first backs up the data of any surviving member. Once all old members are stopped, it restores the newest state, from the backups or the old data directories. It creates a data directory for each member of the new cluster, either on this host or through the restorer service on the member's host. It compares the members once they are running. With --ssh, `member` and `quorum` also perform the steps on the hosts. `cluster` restores all members to a point in time over ssh, and `undo` puts the old data back. Every action shows its plan first, and can be resumed after an interruption. New backups use the same compression and encryption as the existing ones. An etcd user with the root role is required. Exits with code 3 if there is nothing to do.",
    zh: '修复运行中的 etcd；`compact` 处理的是备份。space（数据库已满）：先做全量备份，再压缩（compact）etcd 中已备份的历史，逐个成员进行碎片整理，解除告警并测试写入。member <名称>...：用完好的 leader 的数据更换丢失或损坏的成员，并给出要在其主机上执行的命令。quorum（多数成员丢失）：先备份存活成员的最后状态；所有旧成员停止后，把备份或其数据目录中最新的状态恢复为包含全部成员的新集群（由各主机上的 restorer 或在本机进行），并在其运行后比较数据。使用 --ssh 时，member 与 quorum 还会完成各主机上的步骤；cluster 以同样的方式让全部成员回到备份中的某个状态，undo 则放回旧数据。执行前先显示计划；中断后重复执行同一命令即可继续。新备份沿用已有备份的文件压缩算法和加密方式。需要具有 root 角色的 etcd 用户。无事可做时退出码为 3。',
  },
  argument: {
    name: 'action',
    required: true,
    choices: ['space', 'member', 'quorum', 'cluster', 'undo'],
    more: 7,
    en: 'what to repair: space, member (followed by one or more names), quorum or cluster; or undo',
    zh: '要修复的问题：space、member（加一个或多个成员名）、quorum 或 cluster；或 undo',
  },
  flags: recoverFlags,
  help: {
    about: {
      en: 'Repairs an etcd cluster. Each action shows its plan, asks for confirmation, and can be resumed after an interruption. `etcd-ops status` shows which action you need.',
      zh: '修复 etcd 集群。每种修复都先显示计划并请求确认，中断后可以继续。`etcd-ops status` 会指出需要哪一种。',
    },
    flags: ['ssh', 'plan', 'yes'],
    instead: [
      { command: 'undelete', en: 'when the cluster works, but keys were deleted', zh: '集群正常，只是 key 被删除时' },
      {
        command: 'restore',
        en: 'to restore an earlier point in time as a new cluster',
        zh: '要把较早的时间点恢复为新集群',
      },
    ],
    actions: {
      space: {
        summary: { en: 'the database is full, or you want to defragment it now', zh: '数据库已满，或想立即整理碎片' },
        about: {
          en: 'Frees space in a database that has reached its quota: takes a backup, compacts the history that is backed up, defragments each member, disarms the NOSPACE alarm, and tests a write. No current key is deleted. Below 80 % of the quota, it only defragments.',
          zh: '释放已满的数据库：先备份，再压缩（compact）etcd 中已备份的历史，逐个成员整理碎片，解除 NOSPACE 告警并测试写入。不删除任何现存的 key。低于配额的 80 % 时只做碎片整理。',
        },
        flags: ['plan', 'yes', 'defragment', 'endpoints'],
        instead: [{ command: 'usage', en: 'to see which keys fill the database', zh: '想知道哪些 key 占满了数据库' }],
      },
      member: {
        argument: '<name>...',
        summary: {
          en: 'a member is lost or damaged, but the cluster has quorum',
          zh: '有成员丢失或损坏，多数成员仍在运行',
        },
        about: {
          en: 'Replaces lost or damaged members with the data of a healthy leader. It restarts them over --ssh or prints the commands to do so, waits until they have caught up, and makes them voting members again.',
          zh: '用完好的 leader 的数据更换丢失或损坏的成员：通过 --ssh 重启它们或给出相应命令，等待数据同步完成，再恢复其投票权。',
        },
        flags: ['ssh', 'plan', 'startFiles', 'startDataDir', 'memberConfig', 'peerUrls', 'timeout', 'yes'],
        instead: [
          { command: 'recover quorum', en: 'when most members are lost', zh: '多数成员已丢失时' },
          { command: 'members add', en: 'to make the cluster larger', zh: '要扩大集群' },
        ],
      },
      quorum: {
        summary: { en: 'most or all members are lost', zh: '多数或全部成员已丢失' },
        about: {
          en: 'Builds a new cluster from the newest available state, which comes from a surviving member, its disk, or the backups. With --ssh, it performs all steps on the hosts. Otherwise it writes a script for each host.',
          zh: '用现存最新的状态（幸存的成员、其磁盘或备份）建立新集群。使用 --ssh 时完成各主机上的全部步骤；否则为每台主机生成脚本。',
        },
        flags: ['ssh', 'plan', 'startFiles', 'memberConfig', 'stopped', 'fromDataDir'],
        instead: [
          { command: 'recover member', en: 'when most members are still running', zh: '多数成员仍在运行时' },
          { command: 'recover cluster', en: 'to restore an earlier point in time', zh: '要恢复到较早的时间点' },
        ],
      },
      cluster: {
        summary: { en: 'restore all members to a point in time', zh: '把全部成员恢复到某个时间点' },
        about: {
          en: 'Restores all members to a point in time, by default the newest backup. Over ssh, it prepares the data on each host, stops etcd and the API servers, swaps the data, starts them, and checks the result. The old data is kept.',
          zh: '让全部成员回到备份中的某个时间点，默认为最新。它通过 ssh 在各主机上准备数据，停止 etcd 与 API server，更换数据后重新启动，并检查结果。旧数据会保留。',
        },
        flags: ['ssh', 'time', 'revision', 'snapshot', 'fromFile', 'stopped', 'plan', 'yes'],
        instead: [
          { command: 'recover quorum', en: 'to keep the newest writes on the disks', zh: '要保留磁盘上最新的写入' },
        ],
      },
      undo: {
        summary: { en: 'go back to the data from before a recovery', zh: '放回恢复之前的数据' },
        about: {
          en: 'Undoes the last recover cluster or recover quorum that ran with --ssh, even if it was interrupted. Each host gets its old data back, and the recovered data is kept next to it.',
          zh: '撤销最近一次带 --ssh 的 recover cluster 或 recover quorum，包括被中断的。各主机换回旧数据，新数据保留在旁边。',
        },
        flags: ['ssh', 'stopped', 'plan', 'yes'],
        instead: [{ command: 'rollback', en: 'to undo changes to keys', zh: '要撤销对 key 的变更' }],
      },
    },
  },
  examples: [
    {
      command: 'etcd-ops recover space',
      en: 'etcd says "database space exceeded"',
      zh: 'etcd 报告 "database space exceeded"',
    },
    { command: 'etcd-ops recover member m3 --ssh admin@cp1', en: 'the disk of m3 is lost', zh: 'm3 的磁盘损坏' },
    {
      command: 'etcd-ops recover quorum --ssh admin@cp1',
      en: 'two of three members are lost',
      zh: '三个成员丢失了两个',
    },
    {
      command: 'etcd-ops recover space --plan',
      en: 'show what would be compacted and freed',
      zh: '查看将压缩哪些历史、释放多少空间',
    },
    {
      command: 'etcd-ops recover space --endpoints 10.0.0.1:2379 --bucket /var/backups/etcd --cluster-name prod',
      en: 'without a daemon on this host',
      zh: '本机没有守护进程时',
    },
    { command: 'etcd-ops recover member m3 --plan', en: 'show the steps first', zh: '先查看步骤' },
    {
      command: 'etcd-ops recover member m3 --peer-urls https://10.0.0.9:2380',
      en: 'move m3 to another host',
      zh: 'm3 换到另一台主机',
    },
    { command: 'etcd-ops recover quorum --plan', en: 'show the steps first', zh: '先查看步骤' },
    {
      command: 'etcd-ops recover quorum --stopped m2,m3 --from-data-dir m1.etcd',
      en: 'the hosts of m2 and m3 are shut down; recover from a copy of the data directory of m1',
      zh: 'm2、m3 的主机已停机；保留 m1 数据副本中的写入',
    },
    { command: 'etcd-ops recover cluster --time 10m --ssh admin@cp1', en: 'go back ten minutes', zh: '回到十分钟前' },
    {
      command: 'etcd-ops recover cluster --ssh admin@cp1 --plan',
      en: 'show the hosts and the steps',
      zh: '查看各主机与步骤',
    },
    {
      command: 'etcd-ops recover cluster --from-file snapshot.db --ssh admin@cp1',
      en: 'from a snapshot file',
      zh: '从快照文件恢复',
    },
    {
      command: 'etcd-ops recover undo --ssh admin@cp1',
      en: 'the wrong point in time was restored',
      zh: '选错了时间点',
    },
    { command: 'etcd-ops recover undo --ssh admin@cp1 --plan', en: 'show the steps first', zh: '先查看步骤' },
    {
      command: 'etcd-ops recover undo --ssh admin@cp1 --stopped m3',
      en: 'the host of m3 is shut down',
      zh: 'm3 的主机已停机',
    },
  ],
  uses: recoverUses,
  flagScopes: [
    { options: ['peerUrls'], actions: ['member'] },
    { options: ['hash'], actions: ['member', 'space'] },
    { options: ['defragment', 'skipDiskCheck'], actions: ['space'] },
    { options: ['dataDir', 'fromDataDir', 'pools'], actions: ['quorum'] },
    {
      options: ['startFiles', 'startDataDir', 'memberConfig', 'clientUrls', 'etcdImage', 'owner'],
      actions: ['member', 'quorum'],
    },
    { options: ['initialCluster'], actions: ['quorum', 'cluster', 'undo'] },
    { options: ['sudoPasswordFile'], needs: ['ssh'] },
    { options: ['allowOlder'], actions: ['quorum', 'cluster', 'undo'] },
    POD_IMAGE_SCOPE,
  ],
  inherits: inheritedByRecover,
  purpose: () => 'restore',
  exitCodes: [3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13],
  run: async (options, action, members) => {
    checkFlagsOfAction(action, options);
    const { ssh } = options;
    if (ssh !== undefined && (action === 'cluster' || action === 'quorum' || action === 'undo')) {
      const { runRebuild } = await import('./run-on-hosts.ts');
      return await runRebuild(action, { ...options, ssh });
    }
    if (ssh !== undefined && action === 'member' && members.length > 0) {
      const { runReplacement } = await import('./run-on-hosts.ts');
      return await runReplacement(members, { ...options, ssh });
    }
    if (action === 'quorum') {
      const { runRecoverQuorum } = await import('./run-quorum.ts');
      return await runRecoverQuorum(options);
    }
    // These two actions back up the running cluster, so they drop --store-as-of and use the store as it is now.
    const { storeAsOf: _, ...withoutAsOf } = options;
    if (action === 'member') {
      const { runRecoverMember } = await import('./run-member.ts');
      return await runRecoverMember(withoutAsOf, members);
    }
    const { runRecoverSpace } = await import('./run-space.ts');
    await runRecoverSpace(withoutAsOf);
  },
});

/** Declares what this call needs, and which flags have no effect (`idle`). The shared code prepares those things before `run`. */
function recoverUses({ options, words: [action] }: CallView<OptionsOf<typeof recoverFlags>>): Uses {
  const idle = idleIf(action !== 'quorum' && action !== 'cluster', {
    options: [
      'keepHistory',
      'quotaBackendBytes',
      'storeAsOf',
      'timeline',
      ...(action === 'undo' ? [] : ['resume', 'restart']),
    ],
    because: {
      en: 'only recover quorum and cluster restore a database',
      zh: '只有 recover quorum 和 cluster 才会恢复数据库',
    },
  });
  // These actions work through etcd's API. All others, below, work on the hosts over ssh.
  if (action === 'space' || (!isOn(options, 'ssh') && (action === 'member' || action === 'quorum'))) {
    const because = { en: 'this command does not connect to the hosts', zh: '本次执行不操作主机' };
    idle.push({ options: ['ssh', 'allowOtherCluster'], because });
    return {
      repository: 'finds',
      etcd: 'of-backups',
      fleet: 'one-cluster',
      flushes: true,
      logsInOnHosts: true,
      backsUpFirst: action !== 'quorum',
      writes: when(!isOn(options, 'plan'), 'etcd'),
      idle,
    };
  }
  idle.push({
    options: [
      'endpoints',
      'startFiles',
      'startDataDir',
      'memberConfig',
      'clientUrls',
      'etcdImage',
      'owner',
      'dataDir',
      'pools',
    ],
    because: { en: 'with --ssh, the settings of each host apply', zh: '使用 --ssh 时，以各主机自己的设置为准' },
  });
  const readsRepository = !isOn(options, 'fromFile');
  return {
    repository: when(readsRepository, 'finds'),
    etcd: 'if-named',
    flushes: readsRepository,
    logsInOnHosts: true,
    idle,
  };
}
