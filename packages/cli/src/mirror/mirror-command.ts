import type { CallView, Uses } from '../options/command-uses.ts';
import { isOn, when } from '../options/common-uses.ts';
import { defineCommand, type OptionsOf } from '../options/define-command.ts';
import { MIRROR_ACTIONS, type MirrorAction, PIN_WORD } from '../options/mirror-options.ts';
import { checkMirrorPrefixes } from '../options/mirror-prefix.ts';
import { valueFor } from '../options/near-misses.ts';
import { mirrorCommandFlags } from './mirror-flags.ts';

export const mirrorCommand = defineCommand({
  name: 'mirror',
  task: 'recover',
  summary: {
    en: 'replicate this cluster to a second etcd, live or with a delay',
    zh: '把本集群复制到另一个 etcd：实时同步，或延迟一段时间',
  },
  description: {
    en: 'Copies the keys of a cluster that etcd-ops backs up into another etcd (the target), and then replicates every change, including deletions. It reads the backups, and receives new changes from the running daemon, so it needs no access to the source cluster. The replication position is stored in the target together with the changes, so an interrupted mirror resumes exactly where it stopped. With --from-repository, it reads only the backups, updates the target once, and exits.',
    zh: '将 etcd-ops 所备份集群的 key 复制到另一个 etcd，并持续同步之后的每次变更，包括删除。无需访问源集群：只读取备份与守护进程的事件流。同步位置与变更一起保存在目标中，中断后从原处继续。--from-repository 只需要备份：使目标达到某个状态后即退出。',
  },
  argument: {
    name: 'action',
    required: false,
    choices: MIRROR_ACTIONS,
    defaultChoice: 'run',
    more: 1_000,
    en: 'run (the default); status; pause and resume; skip REVISION...; promote [REVISION or PIN]: end the mirror at that revision, at --time, or by default at the newest revision; compare: list keys that differ',
    zh: 'run（默认）；status；pause 与 resume；skip REVISION...：跳过这些 revision；promote [REVISION 或固定点]：到该处或 --time（默认最新）后结束；compare：列出不一致的 key',
  },
  flags: mirrorCommandFlags,
  help: {
    about: {
      en: 'Copies the keys of a cluster into a second etcd, and then replicates every change. After an interruption, it resumes where it stopped.',
      zh: '把集群的 key 复制到另一个 etcd，并持续同步之后的每次变更。中断后从原处继续。',
    },
    flags: ['toEndpoints', 'delay', 'prefix', 'fromCluster'],
    instead: [{ command: 'copy', en: 'to copy the backups into another store', zh: '要把备份复制到另一个存储' }],
    actions: {
      status: {
        summary: { en: 'show the replication progress', zh: '显示目标的同步进度' },
        about: {
          en: 'Shows the state of a mirror, as recorded in the target.',
          zh: '显示镜像记录在目标中的状态。',
        },
        flags: ['toEndpoints', 'mirrorName', 'output'],
      },
      pause: {
        summary: { en: 'stop applying changes', zh: '暂停应用变更' },
        about: {
          en: 'Keeps the target at its current revision until you run `mirror resume`.',
          zh: '让目标停在当前 revision，直到执行 `mirror resume`。',
        },
        flags: ['toEndpoints', 'mirrorName'],
      },
      resume: {
        summary: { en: 'continue after a pause', zh: '暂停后继续' },
        about: { en: 'Lets a paused mirror apply changes again.', zh: '让已暂停的镜像继续应用变更。' },
        flags: ['toEndpoints', 'mirrorName'],
      },
      skip: {
        argument: '[revision...]',
        summary: { en: 'skip a mistaken change before it is replicated', zh: '在误操作被同步之前将其跳过' },
        about: {
          en: 'Skips revisions that a delayed or paused mirror has not applied yet.',
          zh: '跳过延迟或暂停的镜像尚未应用的 revision。',
        },
        flags: ['toEndpoints', 'deletionsBelow', 'mirrorName'],
      },
      promote: {
        argument: '[revision]',
        summary: { en: 'end the mirror, so that clients can use the target', zh: '结束镜像，以便客户端改用目标' },
        about: {
          en: 'Brings the target to a revision or time, by default the newest, and ends the mirror there.',
          zh: '使目标到达某个 revision 或时间（默认最新），并在该处结束镜像。',
        },
        flags: ['toEndpoints', 'time', 'wait', 'mirrorName'],
      },
      compare: {
        summary: { en: 'list the keys that differ', zh: '列出不一致的 key' },
        about: {
          en: 'Compares the target with the source, and lists the keys that differ.',
          zh: '比较目标与源，列出不一致的 key。',
        },
        flags: ['toEndpoints', 'repair', 'mirrorName'],
      },
    },
  },
  examples: [
    {
      command: 'etcd-ops mirror --cluster-name prod --to-endpoints https://10.1.0.1:2379',
      en: 'replicate prod, on the host of its daemon',
      zh: '在守护进程所在主机上持续跟随 prod',
    },
    {
      command: 'etcd-ops mirror --delay 1h --to-endpoints https://10.1.0.1:2379',
      en: 'stay an hour behind',
      zh: '始终落后一小时',
    },
    {
      command: 'etcd-ops mirror --from-cluster --endpoints https://10.0.0.1:2379 --to-endpoints https://10.1.0.1:2379',
      en: 'replicate a cluster that is not backed up',
      zh: '跟随一个没有备份的集群',
    },
    {
      command:
        'etcd-ops mirror --from-repository --bucket /var/backups/etcd --cluster-name prod --to-endpoints https://10.1.0.1:2379',
      en: 'update the target to the newest backup, for a cron job',
      zh: '使目标达到最新备份的状态，适合 crontab',
    },
    {
      command: 'etcd-ops mirror status --to-endpoints https://10.1.0.1:2379',
      en: 'show the replication progress',
      zh: '查看目标的同步进度',
    },
    {
      command: 'etcd-ops mirror pause --to-endpoints https://10.1.0.1:2379',
      en: 'keep the target at its current revision',
      zh: '让目标停在当前位置',
    },
    {
      command: 'etcd-ops mirror resume --to-endpoints https://10.1.0.1:2379',
      en: 'resume the replication',
      zh: '继续跟随源集群',
    },
    {
      command: 'etcd-ops mirror skip 184467 --cluster-name prod --to-endpoints https://10.1.0.1:2379',
      en: 'skip a mistaken change before it is replicated',
      zh: '在误操作到达之前将其跳过',
    },
    {
      command: 'etcd-ops mirror promote --to-endpoints https://10.1.0.1:2379',
      en: 'catch up, then end the mirror',
      zh: '追上源集群后结束镜像',
    },
    {
      command: 'etcd-ops mirror promote --time "today 09:00" --to-endpoints https://10.1.0.1:2379',
      en: 'end the mirror at a time before an accident',
      zh: '在事故发生前的时间点结束',
    },
    {
      command: 'etcd-ops mirror compare --to-endpoints https://10.1.0.1:2379',
      en: 'list the keys that differ',
      zh: '列出不一致的 key',
    },
  ],
  check: checkMirrorPrefixes,
  uses: mirrorUses,
  flagScopes: [
    { options: ['wait'], actions: ['promote', 'compare'] },
    { options: ['replace'], actions: ['run', 'resume', 'compare'] },
    { options: ['foreignWrites', 'comparePeriod', 'http'], actions: ['run'] },
  ],
  strayWords: [valueFor('address', '--to-endpoints')],
  exitCodes: [4, 5, 6, 7, 8, 9, 10, 11, 12, 13],
  run: async (options, action, words) => {
    const { runMirrorCommand } = await import('./mirror-actions.ts');
    await runMirrorCommand(options, (action ?? 'run') as MirrorAction, words);
  },
});

/** Declares what this call needs, so that the shared code finds the backups and the source etcd before `run` is called. */
function mirrorUses({ options, words }: CallView<OptionsOf<typeof mirrorCommandFlags>>): Uses {
  const [action = 'run', promoteAt = ''] = words;
  const isFromCluster = isOn(options, 'fromCluster');
  const isWriting = action !== 'status' && (action !== 'compare' || isOn(options, 'repair'));
  // A time, a snapshot or a pin's name can be resolved to a revision only in the backups.
  const promoteNeedsBackups = action === 'promote' && (isOn(options, 'time', 'snapshot') || PIN_WORD.test(promoteAt));
  return {
    // Actions other than these use only the mirror's record in the target etcd, so they need no backups.
    repository: when(!isFromCluster && (promoteNeedsBackups || ['run', 'compare'].includes(action)), 'finds'),
    etcd: when(isFromCluster, 'of-backups'),
    writes: when(isWriting, { options: ['toEndpoints'] }),
    // `promote` works without a repository, but reads the repository if one is specified.
    flushes: true,
    logs: action === 'run',
  };
}
