import { CONSOLE_SCOPE } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { valueFor } from '../options/near-misses.ts';
import { upFlags } from './up-flags.ts';

export const upCommand = defineCommand({
  name: 'up',
  task: 'backup',
  summary: { en: 'back up several clusters in one process', zh: '在一个进程中备份配置文件里的多个集群' },
  description: {
    en: 'Backs up all clusters listed in a YAML file, in one process, with a private NATS server or an existing one. The file is reloaded when it changes, and on SIGHUP; an invalid file is ignored. On SIGTERM, it uploads the last deltas and exits.',
    zh: '在一个进程中为 YAML 文件中的所有集群运行全部服务，使用内置或指定的 NATS。SIGHUP 或文件变化会热加载；文件有误时保持原状。SIGTERM 会写完最后的增量备份。',
  },
  flags: upFlags,
  help: {
    flags: ['config', 'preset', 'check', 'ui', 'http'],
    instead: [
      {
        command: 'snapshot',
        en: 'to back up one cluster, with flags instead of a file',
        zh: '只有一个集群，且想用参数代替文件',
      },
      { command: 'apply', en: 'when the services run as separate processes', zh: '各服务以独立进程运行时' },
    ],
  },
  examples: [
    {
      command: 'etcd-ops up --config clusters.yaml --preset recommended',
      en: 'back up all clusters in the file',
      zh: '备份文件中的所有集群',
    },
    {
      command: 'etcd-ops up --config clusters.yaml --ui --write-clusters staging',
      en: 'also serve the web console, and allow it to change one cluster',
      zh: '同时提供控制台，仅可修改一个集群',
    },
    { command: 'etcd-ops up --config clusters.yaml --check', en: 'check the file', zh: '检查配置文件' },
  ],
  uses: ({ options }) => ({ logs: !options.check, isDaemon: true }),
  flagScopes: [CONSOLE_SCOPE],
  strayWords: [valueFor('yamlFile', '--config')],
  exitCodes: [8, 9, 10, 12],
  run: async (options) => {
    const { runUp } = await import('./run-up.ts');
    await runUp(options, options.ui ? (await import('../ui/with-console.ts')).withConsole(options) : undefined);
  },
});
