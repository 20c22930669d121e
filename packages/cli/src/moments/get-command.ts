import type { CallView, Uses } from '../options/command-uses.ts';
import { idleIf, isOn } from '../options/common-uses.ts';
import { defineCommand, type OptionsOf } from '../options/define-command.ts';
import { getFlags } from './get-flags.ts';
import { CACHE_KEYS, readsMomentsOrLive } from './moment-uses.ts';

/** `etcd-ops get`: reads keys and values at any point in time, with the flags and formats of `etcdctl get`. */
export const getCommand = defineCommand({
  name: 'get',
  task: 'look',
  summary: { en: 'read keys and values at any point in time', zh: '读取任意时间点的 key 与 value' },
  description: {
    en: 'Reads keys from the backups, a snapshot file or the data directory of a stopped etcd. It has the flags and output formats of `etcdctl get`, and needs no running etcd. The first run restores the point in time into a cache, so later runs are fast. Binary values are escaped on a terminal, and written unchanged to a file or pipe.',
    zh: '从备份、快照文件或已停止的数据目录中读取 key，参数与输出格式同 `etcdctl get`，无需 etcd。首次调用会把该时间点恢复到缓存，之后只读取所需内容。在终端上，非文本字节会被转义；写入文件或管道时保持原样。',
  },
  argument: {
    name: 'key',
    required: false,
    more: 1000,
    en: 'a key and an optional range end (exclusive), or objects in kubectl syntax; write binary bytes as \\x2f, the way `etcdctl get --hex` prints them',
    zh: '一个 key，其后可再给出结束 key（不含），或按 kubectl 的写法给出的对象；非文本字节写作 \\x2f，与 `etcdctl get --hex` 的输出相同',
  },
  flags: getFlags,
  help: {
    about: {
      en: 'Reads keys as they were at any point in time, with the flags and formats of `etcdctl get`. Needs only the backups or a snapshot file.',
      zh: '读取任意时间点的 key，参数与输出格式同 `etcdctl get`。只需要备份或快照文件。',
    },
    flags: ['time', 'snapshot', 'prefix', 'namespace', 'keysOnly', 'live', 'fromFile'],
    instead: [
      { command: 'history', en: 'to see each change of a key', zh: '想查看某个 key 的每次变更' },
      { command: 'undelete', en: 'to restore deleted keys', zh: '要把被删除的 key 写回集群' },
    ],
  },
  examples: [
    {
      command: 'etcd-ops get /config/limits --time "yesterday 14:00"',
      en: 'the value that a key had yesterday',
      zh: '某个 key 当时的值',
    },
    {
      command: 'etcd-ops get --prefix /config/ --keys-only --before-delete',
      en: 'the keys before their deletion',
      zh: '删除之前有哪些 key',
    },
    {
      command: 'etcd-ops get deploy -n shop --time 1h -o yaml',
      en: 'Kubernetes objects an hour ago, as in kubectl',
      zh: '一小时前的 Kubernetes 对象，形式同 kubectl',
    },
    {
      command: 'etcd-ops get --prefix /config/ --from-file snapshot.db -w json',
      en: 'read a file from `etcdctl snapshot save`, and print JSON',
      zh: '从 etcdctl snapshot save 的文件读取，JSON 输出',
    },
  ],
  uses: getUses,
  exitCodes: [4, 5, 6, 9, 12, 13],
  run: async (options, argument, more) => {
    const { runGet } = await import('./run-get.ts');
    await runGet(options, argument === undefined ? [] : [argument, ...more]);
  },
});

function getUses({ options }: CallView<OptionsOf<typeof getFlags>>): Uses {
  const uses: Uses = isOn(options, 'live') ? { etcd: 'alone' } : readsMomentsOrLive(options, false, '--live');
  const idle = [
    ...(uses.idle ?? []),
    ...idleIf(isOn(options, 'live'), {
      options: [...CACHE_KEYS, 'destination', 'layout', 'identityFile', 'identityCommand', 'storeAsOf'],
      because: { en: '--live reads no backups', zh: '--live 不读取备份' },
    }),
    ...idleIf(isOn(options, 'countOnly'), {
      options: ['keysOnly', 'printValueOnly', 'hex', 'limit', 'sortBy', 'order'],
      because: { en: '--count-only prints no keys', zh: '--count-only 不输出 key' },
    }),
    ...idleIf(options.output !== 'simple', {
      options: ['printValueOnly'],
      because: { en: 'it applies only to the output format `simple`', zh: '它只适用于 simple 格式' },
    }),
  ];
  return { ...uses, idle };
}
