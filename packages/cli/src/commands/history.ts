import { asOfFlags } from '../options/as-of-option.ts';
import { defineCommand } from '../options/define-command.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { boolean, count, time, revision } from '../options/flag.ts';
import { outputFlags, progressFlags } from '../options/general-flags.ts';
import { fileSourceFlags, keysFlags, repositoryFlagsBesideKeys } from '../options/keys-options.ts';
import { encryptionAtRestFlags, kubernetesFlags } from '../options/kubernetes-options.ts';
import { adoptingFlags } from '../options/layout-options.ts';
import { liveFlag } from '../options/live-options.ts';
import { findingDaemonFlags, remoteReadFlags } from '../options/nats-options.ts';
import { identityFlags } from '../options/packing-options.ts';
import { upToPinFlags } from '../options/pin-options.ts';

/** `etcd-ops history`: lists every revision that changed a key. */
export const historyCommand = defineCommand({
  name: 'history',
  task: 'look',
  summary: { en: 'show every revision that touched a key', zh: '列出修改过某个 key 的所有 revision' },
  description: {
    en: 'Lists the puts and deletions of a key or prefix, oldest first, as far back as the backups go: time, size, lease, and with --diff the change. `<` before a time means that the revision is older. Reads deltas, and fulls only for what no delta holds.',
    zh: '按时间先后列出某个 key（或某前缀下所有 key）的每次写入与删除，直到备份所及的最早时刻：发生时间、value 大小、租约，加 --diff 可查看内容变化。`<` 之后的时间表示该 revision 在此之前已存在。只读取增量备份，增量中没有的部分才读取全量；不执行恢复。',
  },
  argument: {
    name: 'key',
    required: false,
    more: 1000,
    en: 'a key, or objects as for kubectl',
    zh: '一个 key，或按 kubectl 的写法给出的对象',
  },
  flags: {
    ...keysFlags,
    ...kubernetesFlags,
    ...encryptionAtRestFlags,
    diff: boolean({ en: 'show what changed in the value', zh: '显示 value 的变化' }),
    showAll: boolean({
      en: 'with --namespace, also list the routine of controllers, and every one of many like changes',
      zh: '与 --namespace 同用时，同时列出控制器的例行变更，以及大量同类变更中的每一次',
    }),
    fields: boolean({
      default: true,
      en: 'for Kubernetes objects, show the changed fields and the program that changed them; --no-fields is quicker',
      zh: '对 Kubernetes 对象显示被修改的字段及修改它们的程序；--no-fields 更快',
    }),
    since: time({ section: 'point', en: 'changes after this time', zh: '只列出该时间之后的修改' }),
    time: time({ section: 'point', conflicts: ['revision'], en: 'changes up to this time', zh: '只列到该时间' }),
    snapshot: { ...upToPinFlags.snapshot, conflicts: ['revision', 'timeline', 'time', 'nats'] },
    revision: revision({
      section: 'point',
      behindAt: 'timeline',
      en: 'changes up to this revision',
      zh: '只列到该 revision',
    }),
    timeline: count({
      section: 'point',
      value: 'number',
      defaultText: { en: 'the newest', zh: '最新' },
      en: 'timeline to show',
      zh: '显示该时间线的历史',
    }),
    ...liveFlag({
      conflicts: ['time', 'revision', 'timeline', 'from-file', 'data-dir', 'nats'],
      en: 'also what the running cluster at --endpoints has beyond the backups',
      zh: '同时列出 --endpoints 指定的运行中集群里尚未备份的修改',
    }),
    ...fileSourceFlags,
    ...remoteReadFlags,
    ...identityFlags,
    ...repositoryFlagsBesideKeys,
    ...asOfFlags,
    ...findingDaemonFlags,
    ...destinationFlags,
    ...adoptingFlags,
    ...outputFlags,
    ...progressFlags,
  },
  help: {
    about: {
      en: 'Lists the writes and deletions of a key or prefix, oldest first, as far back as the backups go.',
      zh: '按时间先后列出某个 key 或前缀的每次写入与删除，直到备份所及的最早时刻。',
    },
    flags: ['since', 'diff', 'prefix', 'namespace', 'live'],
    instead: [
      { command: 'diff', en: 'to compare two moments', zh: '想比较两个时刻' },
      { command: 'deleted', en: 'to list only deletions', zh: '只想列出删除' },
    ],
  },
  examples: [
    { command: 'etcd-ops history /config/limits --diff', en: 'all changes of a key', zh: '某个 key 的全部变更' },
    {
      command: 'etcd-ops history --prefix /config/ --since 2h',
      en: 'the changes below a prefix in two hours',
      zh: '某个前缀下两小时内的变更',
    },
    {
      command: 'etcd-ops history deploy/web -n shop',
      en: 'who changed an object, and which fields',
      zh: '谁修改了某个对象的哪些字段',
    },
  ],
  exitCodes: [4, 6, 9, 13],
  run: async (options, argument, more) => {
    const { runHistory } = await import('../moments/run-history.ts');
    const { withPinnedRevision } = await import('../store/read-moment-word.ts');
    await runHistory(await withPinnedRevision(options), argument === undefined ? [] : [argument, ...more]);
  },
});
