import type { CallView, Uses } from '../options/command-uses.ts';
import { isOn, KUBE_CONTEXT_SCOPE, when } from '../options/common-uses.ts';
import { defineCommand, type OptionsOf } from '../options/define-command.ts';
import { namesMomentOfFile } from '../options/keys-options.ts';
import { diffFlags } from './diff-flags.ts';
import { readsMoments, readsMomentsOrLive } from './moment-uses.ts';

/** `etcd-ops diff`: shows what changed between two points in time, or between a point in time and the running cluster. */
export const diffCommand = defineCommand({
  name: 'diff',
  task: 'look',
  summary: { en: 'show which keys changed between two points in time', zh: '比较两个时间点，列出变化的 key' },
  description: {
    en: 'Lists the keys that were created, changed and deleted between two points in time. Each point can be a time, a revision, a revision of a timeline (`184467@2`), `latest`, or `live` for the running cluster. A timeline is one unbroken history of revisions. If both points are in the same timeline, only the deltas between them are read. --values also restores a point in time into the cache.',
    zh: '列出从一个时间点到另一个时间点之间新建、修改和删除的 key。时间点可以是时间、revision、某时间线的 revision（`184467@2`）、`latest`，或表示当前集群的 `live`。同一时间线的两个 revision 之间只读取其间的增量备份；--values 会把时间点恢复到缓存。',
  },
  argument: {
    name: 'from',
    required: false,
    more: 1000,
    en: 'the earlier point in time (a time, a revision or a named backup), then the later one (default: `latest`), then a key or objects in kubectl syntax. Without a point in time, --from-file is compared with `live`',
    zh: '较早的时间点（时间、revision 或备份的名称），其后为较晚的时间点（默认 `latest`）；再其后可给出 key，或按 kubectl 的写法给出的对象。未给出时间点时，将 --from-file 与 `live` 比较',
  },
  flags: diffFlags,
  help: {
    about: {
      en: 'Lists the keys created, changed and deleted between two points in time. Each is a time, a revision, `latest`, or `live` for the running cluster.',
      zh: '列出两个时间点之间新建、修改和删除的 key。时间点可以是时间、revision、`latest`，或表示运行中集群的 `live`。',
    },
    flags: ['values', 'prefix', 'namespace', 'output'],
    instead: [
      { command: 'history', en: 'to see each individual change', zh: '想查看其间的每次变更' },
      { command: 'rollback', en: 'to undo the changes', zh: '要撤销这些变化' },
    ],
  },
  examples: [
    { command: 'etcd-ops diff 1h', en: 'the changes of the last hour', zh: '最近一小时的变化' },
    {
      command: 'etcd-ops diff 06:00 07:00 -n shop',
      en: 'the changes in one namespace between two times',
      zh: '某个命名空间在两个时间点之间的变化',
    },
    {
      command: 'etcd-ops diff 1h live --prefix /config/ --values',
      en: 'the running cluster compared with an hour ago, with values',
      zh: '比较运行中的集群与一小时前的值',
    },
    {
      command: 'etcd-ops diff --from-file nightly.db -n shop --kubeconfig admin.conf',
      en: 'what has changed since a snapshot, without access to etcd',
      zh: '无需访问 etcd，查看某个快照之后的变化',
    },
  ],
  uses: diffUses,
  flagScopes: [KUBE_CONTEXT_SCOPE],
  flagHint: (spelling) =>
    when(/^--(?:from|to|since|until|time)$/.test(spelling), {
      en: 'The points in time are arguments, as in `etcd-ops diff 10m latest`. ',
      zh: '时间点应写成位置参数，如 `etcd-ops diff 10m latest`。',
    }),
  exitCodes: [4, 5, 6, 8, 9, 12, 13],
  run: async (options, from, more) => {
    const { runDiff } = await import('./run-diff.ts');
    await runDiff(options, from, more);
  },
});

function diffUses({ options, words }: CallView<OptionsOf<typeof diffFlags>>): Uses {
  if (isOn(options, 'kubeconfig')) {
    const because = {
      en: 'with --kubeconfig, the API server is read instead of etcd',
      zh: '使用 --kubeconfig 时读取的是 API server',
    };
    return readsMoments(options, { idle: [{ sections: ['etcd'], because }] });
  }
  const isFileAlone = isOn(options, 'fromFile', 'dataDir') && !namesMomentOfFile(words[0]);
  const namesLive = words.slice(0, 2).some((word) => word.toLowerCase() === 'live');
  return readsMomentsOrLive(options, isFileAlone || namesLive, 'live');
}
