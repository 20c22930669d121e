import { isOn, POD_IMAGE_SCOPE, when } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { BACKUPS_AND_ETCD } from '../options/inherited-flags.ts';
import { valueFor } from '../options/near-misses.ts';
import { membersFlags } from './members-flags.ts';

const ACTIONS = ['add', 'promote', 'remove', 'update', 'move-leader'] as const;

/** `etcd-ops members`: shows the members of a cluster, or of all clusters of a fleet, and changes them. */
export const membersCommand = defineCommand({
  name: 'members',
  task: 'monitor',
  summary: { en: 'show the members and their health; add or remove one', zh: '查看成员及其健康状况；添加或移除成员' },
  description: {
    en: 'Shows every member, including members that are not in --endpoints: role, version, database size, quota, raft index, latency, alarms and HashKV. It also shows how many more members can fail without losing quorum, and what to do about each problem. With --nats or --state-dir, it shows all clusters of a fleet or daemon. The actions change one cluster, and need an etcd user with the root role. Each action shows its effect on the quorum, and is refused if the cluster would lose quorum. A full snapshot is taken before the voting members change. An interrupted action can be resumed. A new member is a non-voting learner until you promote it. Exit code 8 means that the cluster does not respond or its quorum could not be confirmed; 11 means that the members have different data.',
    zh: '显示所有成员（包括 --endpoints 未列出的）：角色、版本、空间、配额、raft index、延迟、告警、HashKV，还能再故障几个成员，以及每个问题的处理办法；使用 --nats 或 --state-dir 时显示其中每个集群。操作只更改一个集群的成员：先说明对法定人数的影响，拒绝会使其丧失的更改，更改投票成员前先做全量备份；中断后重复执行即可继续；需要具有 root 角色的用户。新成员在 promote 之前没有投票权。集群无响应或无法证明达到法定人数时退出码为 8，成员数据不一致时为 11。',
  },
  argument: {
    name: 'action',
    required: false,
    choices: ['list', ...ACTIONS],
    defaultChoice: 'list',
    more: 1,
    en: 'add, promote, remove, update or move-leader, followed by the member; without an action, the members are listed',
    zh: '操作及成员：add、promote、remove、update 或 move-leader；不给出时显示成员',
  },
  flags: membersFlags,
  help: {
    about: {
      en: 'Shows every member with its role, database size and alarms, how many more members can fail, and what to do about each problem.',
      zh: '显示每个成员的角色、空间与告警，还可容忍几个成员故障，以及每个问题的处理办法。',
    },
    flags: ['endpoints', 'watch'],
    instead: [
      { command: 'recover member', en: 'to replace a member that is lost or damaged', zh: '要更换丢失或损坏的成员' },
    ],
    actions: {
      add: {
        argument: '<name>',
        summary: { en: 'add a member as a non-voting learner', zh: '添加成员（不参与投票的 learner）' },
        about: {
          en: 'Adds a member as a learner, which replicates the data but does not vote. Start the member, then run `members promote`.',
          zh: '以 learner 身份添加成员：它复制数据，但没有投票权。启动后请执行 `members promote`。',
        },
        flags: ['peerUrls', 'startFiles', 'clientUrls', 'plan'],
        instead: [
          {
            command: 'recover member',
            en: 'to replace a member that is lost or damaged',
            zh: '要更换丢失或损坏的成员',
          },
        ],
      },
      promote: {
        argument: '<name>',
        summary: { en: 'promote a learner to a voting member', zh: '把 learner 提升为投票成员' },
        about: {
          en: 'Waits until a learner has caught up, compares its data with the other members, takes a backup, and promotes it to a voting member.',
          zh: '等待 learner 完成数据同步，与其他成员比较，先做备份，再赋予其投票权。',
        },
        flags: ['timeout', 'backup', 'plan'],
      },
      remove: {
        argument: '<name>',
        summary: { en: 'remove a member', zh: '移除成员' },
        about: {
          en: 'Takes a backup and removes a member. It refuses if the cluster would lose its quorum.',
          zh: '先做备份，再移除成员。若会使集群失去法定人数则拒绝。',
        },
        flags: ['plan', 'backup', 'yes'],
        instead: [
          {
            command: 'recover member',
            en: 'when the member should rejoin with fresh data',
            zh: '该成员还要以全新数据重新加入时',
          },
        ],
      },
      update: {
        argument: '<name>',
        summary: { en: 'change the peer URLs of a member', zh: '更改成员的 peer 地址' },
        about: {
          en: 'Takes a backup, and changes the URLs at which the other members reach a member.',
          zh: '先做备份，再更改其他成员访问该成员所用的地址。',
        },
        flags: ['peerUrls', 'plan', 'backup', 'yes'],
      },
      'move-leader': {
        argument: '<name>',
        summary: { en: 'make a member the leader', zh: '让某个成员成为 leader' },
        about: { en: 'Transfers the leadership to a voting member.', zh: '把 leader 身份移交给某个有投票权的成员。' },
        flags: ['plan', 'yes'],
      },
    },
  },
  examples: [
    { command: 'etcd-ops members', en: 'on a host that runs the daemon', zh: '在守护进程所在的主机上' },
    {
      command: 'etcd-ops members --endpoints https://10.0.0.1:2379 --cacert ca.crt --cert client.crt --key client.key',
      en: 'list all members through one endpoint',
      zh: '通过其中一个成员查看全部成员',
    },
    { command: 'etcd-ops members --watch', en: 'refresh continuously', zh: '持续刷新' },
    {
      command: 'etcd-ops members --nats nats://nats:4222 -o json',
      en: 'the members of every cluster in a fleet, as JSON',
      zh: '所有集群的成员，JSON 输出',
    },
    {
      command: 'etcd-ops members add m4 --peer-urls https://10.0.0.4:2380 --start-files start',
      en: 'add a member, with files to start it',
      zh: '添加一个成员，并生成其启动文件',
    },
    { command: 'etcd-ops members promote m4', en: 'make m4 a voting member', zh: '让 m4 获得投票权' },
    { command: 'etcd-ops members remove m2 --plan', en: 'show whether m2 can be removed', zh: '能否移除 m2？' },
    { command: 'etcd-ops members remove m2', en: 'remove m2', zh: '移除 m2' },
    {
      command: 'etcd-ops members update m2 --peer-urls https://10.0.0.9:2380',
      en: 'm2 has a new address',
      zh: 'm2 的地址已更改',
    },
    {
      command: 'etcd-ops members move-leader m2',
      en: "before you restart the leader's host",
      zh: '重启 leader 所在主机之前',
    },
  ],
  uses: ({ options, words: [action = 'list'] }) => ({
    etcd: 'alone',
    fleet: 'all-clusters',
    asksRecordedMembers: true,
    backsUpFirst: action !== 'list' && isOn(options, 'backup'),
    writes: when(action !== 'list' && !options.plan, 'etcd'),
  }),
  flagScopes: [
    { options: ['watch'], actions: ['list'] },
    { sections: ['member'], actions: ['add'] },
    { options: ['peerUrls'], actions: ['add', 'update'] },
    { options: ['timeout'], actions: ['promote'] },
    { options: ['backup'], actions: ['promote', 'remove', 'update'] },
    { options: ['plan'], actions: ['add', 'promote', 'remove', 'update', 'move-leader'] },
    POD_IMAGE_SCOPE,
  ],
  inherits: () => BACKUPS_AND_ETCD,
  strayWords: [valueFor('address', '--endpoints')],
  exitCodes: [7, 8, 10, 11],
  run: async (options, action, [member]) => {
    if (action !== undefined && action !== 'list') {
      const { runChange } = await import('./run-change.ts');
      return await runChange(options, action as (typeof ACTIONS)[number], member);
    }
    const { runMembers } = await import('./run-members.ts');
    await runMembers(options);
  },
});
