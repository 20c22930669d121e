import { when } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { v2Flags } from './v2-flags.ts';

/** `etcd-ops v2 export|migrate`: reads keys of etcd's old API, which no v3 backup includes. */
export const v2Command = defineCommand({
  name: 'v2',
  task: 'recover',
  summary: { en: 'read keys of the old v2 API, or write them into v3', zh: '读取旧 v2 API 的 key，或写入 v3' },
  description: {
    en: 'Reads the keys of the v2 API, which etcd 3.5 and earlier store outside the database. v3 backups do not include these keys, and etcd 3.6 drops them. `export` prints the v2 keys in a data directory. `migrate` writes them into a v3 cluster under the same names, and skips keys that already exist; keys with a TTL get a lease. Stop the old etcd or copy its data directory first, or the last writes may be missing.',
    zh: 'etcd 3.5 及更早版本把 v2 API 的 key 保存在数据库之外，因此 v3 备份不包含它们，3.6 会丢弃它们。export 从数据目录读取：最新的 raft 快照及其后的日志。migrate 以相同名称写入 v3 集群，已存在的 key 不会被覆盖；会过期的 key 使用租约。请先停止该 etcd 或复制其数据目录，否则可能缺少最后的写入。',
  },
  argument: {
    name: 'action',
    required: true,
    choices: ['export', 'migrate'],
    more: 1,
    en: 'export or migrate, then the data directory',
    zh: '操作及数据目录：export 或 migrate',
  },
  flags: v2Flags,
  help: {
    about: {
      en: 'Reads the keys of the v2 API from the data directory of a stopped etcd. v3 backups do not include them, and etcd 3.6 drops them.',
      zh: '从已停止的 etcd 的数据目录读取 v2 API 的 key。v3 备份不包含它们，etcd 3.6 会将其丢弃。',
    },
    flags: ['walDir'],
    actions: {
      export: {
        argument: '<data-dir>',
        summary: { en: 'print the v2 keys', zh: '输出 v2 的 key' },
        about: {
          en: 'Prints the keys of the v2 API from the data directory of a stopped etcd.',
          zh: '输出已停止的 etcd 的数据目录中 v2 API 的 key。',
        },
        flags: ['walDir', 'output'],
      },
      migrate: {
        argument: '<data-dir>',
        summary: { en: 'write the v2 keys into a v3 cluster', zh: '把 v2 的 key 写入 v3 集群' },
        about: {
          en: 'Writes the keys of the v2 API into a v3 cluster under the same names, and skips keys that already exist. Keys with a TTL get a lease. Stop the old etcd first, or the last writes may be missing.',
          zh: '以相同名称把 v2 API 的 key 写入 v3 集群，已存在的 key 不会被覆盖；会过期的 key 使用租约。请先停止旧的 etcd，否则可能缺少最后的写入。',
        },
        flags: ['endpoints', 'toPrefix', 'plan', 'walDir'],
      },
    },
  },
  examples: [
    {
      command: 'etcd-ops v2 export /var/lib/etcd -o json',
      en: 'print all keys of the v2 API as JSON',
      zh: '导出全部 v2 key，JSON 输出',
    },
    {
      command: 'etcd-ops v2 migrate /var/lib/etcd.copy --endpoints https://10.0.0.1:2379',
      en: 'write the v2 keys into a v3 cluster',
      zh: '写入 v3',
    },
    {
      command: 'etcd-ops v2 migrate /var/lib/etcd.copy --to-prefix /v2 --plan',
      en: 'show what would be written under a prefix',
      zh: '查看将写入某个前缀下的内容',
    },
  ],
  uses: ({ options, words: [action] }) => {
    if (action === 'migrate') return { etcd: 'alone', writes: when(!options.plan, 'etcd') };
    const because = { en: 'export reads only the data directory', zh: 'export 只读取数据目录' };
    return { idle: [{ sections: ['etcd'], because }] };
  },
  flagScopes: [{ options: ['toPrefix', 'plan'], actions: ['migrate'] }],
  exitCodes: [3, 4, 8],
  run: async (options, action, [dataDir]) => {
    const { runV2 } = await import('./run-v2.ts');
    await runV2(options, action as 'export' | 'migrate', dataDir);
  },
});
