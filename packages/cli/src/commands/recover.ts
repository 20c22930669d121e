import { asOfFlags } from '../options/as-of-option.ts';
import { defineCommand } from '../options/define-command.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { boolean, choice, directory, duration, type Flag, list, text } from '../options/flag.ts';
import { outputFlags, progressFlags, yesFlags } from '../options/general-flags.ts';
import { joinFlags } from '../options/join-options.ts';
import { natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { identityFlags } from '../options/packing-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { historyFlags } from '../options/history-options.ts';

function forQuorum<Value>({ section: _section, en, zh, ...flag }: Flag<Value>): Flag<Value> {
  return { ...flag, en: `quorum: ${en}`, zh: `quorum：${zh}` };
}

/** `etcd-ops recover space|member|quorum`: repairs a live cluster, or one that lost its majority. */
export const recoverCommand = defineCommand({
  name: 'recover',
  task: 'recover',
  summary: {
    en: 'repair a cluster: a full database, a lost member, a lost quorum',
    zh: '修复集群：数据库已满、成员丢失、失去法定人数',
  },
  description: {
    en: 'Repairs a running etcd; `compact` works on backups. space, when the database is full: takes a full, compacts the history that is in the backups, defragments each member, disarms the alarm and tests a write. member <name>...: replaces lost or damaged members with the data of a sound leader, and prints the commands for their hosts. quorum, when most members are lost: backs up what a live member still has and, once all old members are stopped, restores the newest state of the backups or their data directories for all members of a new cluster, through the restorers on their hosts or here, and compares them once they run. Shows its plan first, and continues after an interruption. Backups are compressed and encrypted as before. Needs an etcd user with the role root. Exit code 3: nothing to do.',
    zh: '修复运行中的 etcd；`compact` 处理的是备份。space（数据库已满）：先做全量备份，再压缩备份中已有的历史，逐个成员进行碎片整理，解除告警并测试写入。member <名称>...：用完好的 leader 的数据更换丢失或损坏的成员，并给出要在其主机上执行的命令。quorum（多数成员丢失）：先备份存活成员的最后状态；所有旧成员停止后，把备份或其数据目录中最新的状态恢复为包含全部成员的新集群（由各主机上的 restorer 或在本机进行），并在其运行后比较数据。执行前先显示计划；中断后重复执行同一命令即可继续。压缩与加密方式与已有备份相同。需要具有 root 角色的 etcd 用户。无事可做时退出码为 3。',
  },
  argument: {
    name: 'action',
    required: true,
    choices: ['space', 'member', 'quorum'],
    more: 7,
    en: 'what to repair: space, member (with one name or several) or quorum',
    zh: '要修复的问题：space、member（加一个或多个成员名）或 quorum',
  },
  flags: {
    plan: boolean({
      aliases: ['dry-run'],
      en: 'show what would be done',
      zh: '只显示将要做的事',
      notInFile: true,
    }),
    peerUrls: list({
      value: 'urls',
      defaultText: { en: 'its previous ones', zh: '原地址' },
      en: 'member: its URLs for the other members; needed if an interrupted call has removed it; for several, name=url',
      zh: 'member：其他成员访问它的地址；上次执行在移除后中断时需要给出；多个成员写作 name=url',
      notInFile: true,
    }),
    timeout: duration({
      default: '30m',
      en: 'member, quorum: time for the hosts to start etcd, and for copying the data',
      zh: 'member、quorum：等待各主机启动 etcd 并完成数据同步的最长时间',
    }),
    hash: choice(['auto', 'always', 'never'], {
      default: 'auto',
      bare: 'always',
      en: 'member, space: compare the members by HashKV; auto does, except for space above 100 MB',
      zh: 'member、space：用 HashKV 比较各成员；auto 会比较，但 space 在数据库超过 100 MB 时跳过',
    }),
    ...joinFlags,
    clientUrls: {
      ...joinFlags.clientUrls,
      en: 'client URLs of the new member; quorum: name=url for each member',
      zh: '新成员的客户端地址；quorum：每个成员写作 name=url',
    },
    initialCluster: text({
      section: 'member',
      value: 'members',
      defaultText: { en: 'as a live member reports them', zh: '存活成员给出的成员列表' },
      en: 'quorum: all members of the new cluster: name=peer-url,...',
      zh: 'quorum：新集群的全部成员：name=peer-url,...',
    }),
    stopped: list({
      section: 'member',
      value: 'members',
      en: 'member, quorum: members that give no answer, and whose hosts are off for certain; quorum: also old URLs at which only a proxy listens',
      zh: 'member、quorum：没有响应、且已确认其主机停机的成员；quorum：也可给出只有代理在监听的旧 URL',
      notInFile: true,
    }),
    dataDir: directory({
      section: 'member',
      defaultText: { en: 'recovered-<id>/{name}', zh: 'recovered-<id>/{name}' },
      en: 'quorum: data directories to create on this host; through restorers, on each host, by default inside --start-data-dir',
      zh: 'quorum：在本机生成各成员数据目录的位置；由 restorer 恢复时位于各主机，默认在 --start-data-dir 内部',
    }),
    fromDataDir: list({
      section: 'member',
      value: 'paths',
      defaultText: { en: 'those at --start-data-dir on this host', zh: '本机上位于 --start-data-dir 的目录' },
      en: 'quorum: data directories of stopped members, or copies; the newest is used if it has more than the backups',
      zh: 'quorum：已停止成员的数据目录或其副本；若其中最新的比备份更新，则使用它',
      notInFile: true,
    }),
    pools: list({
      section: 'member',
      value: 'member=pool',
      defaultText: { en: 'the name of each member', zh: '各成员的名称' },
      en: 'quorum with --nats: ETCD_OPS_RESTORE_POOL of the restorer on the host of each member',
      zh: 'quorum 配合 --nats：各成员主机上 restorer 的 ETCD_OPS_RESTORE_POOL',
      notInFile: true,
    }),
    keepHistory: forQuorum(historyFlags.keepHistory),
    quotaBackendBytes: forQuorum(historyFlags.quotaBackendBytes),
    ...identityFlags,
    ...etcdFlags,
    ...repositoryFlags,
    storeAsOf: { ...forQuorum(asOfFlags.storeAsOf), section: 'store', conflicts: [] },
    stateDir: directory({
      section: 'daemon',
      defaultText: { en: '<bucket>/.etcd-ops/<cluster>', zh: '<bucket>/.etcd-ops/<cluster>' },
      en: 'state directory of the daemon',
      zh: '守护进程的状态目录',
    }),
    ...natsFlags,
    nats: {
      ...natsFlags.nats,
      defaultText: { en: 'the daemon of --state-dir, or none', zh: '--state-dir 的守护进程；没有则直接备份' },
      en: 'NATS of the fleet that backs up the cluster, such as nats://host:4222: takes its configuration from there, backs up and restores through its services',
      zh: '备份该集群的整套服务所用的 NATS，如 nats://host:4222：从中读取集群配置，并由其服务备份与恢复',
    },
    ...natsOpsFlags,
    ...yesFlags,
    ...outputFlags,
    ...progressFlags,
  },
  examples: [
    {
      command: 'etcd-ops recover space --bucket /var/backups/etcd --cluster-name prod',
      en: 'etcd says "database space exceeded"',
      zh: 'etcd 报告 "database space exceeded"',
    },
    {
      command: 'etcd-ops recover member m3 --bucket /var/backups/etcd --cluster-name prod --start-files start',
      en: 'the disk of m3 is lost',
      zh: 'm3 的磁盘损坏',
    },
    {
      command: 'etcd-ops recover quorum --bucket /var/backups/etcd --cluster-name prod --start-files start',
      en: 'two of three members are lost',
      zh: '三个成员丢失了两个',
    },
  ],
  exitCodes: [3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13],
  run: async (options, action, members) => {
    if (action === 'quorum') {
      const { runRecoverQuorum } = await import('../recover/run-quorum.ts');
      return await runRecoverQuorum(options);
    }
    // These two back up the running cluster, so they need the store as it is.
    const { storeAsOf: _, ...present } = options;
    if (action === 'member') {
      const { runRecoverMember } = await import('../recover/run-member.ts');
      return await runRecoverMember(present, members);
    }
    const { runRecoverSpace } = await import('../recover/run-space.ts');
    await runRecoverSpace(present);
  },
});
