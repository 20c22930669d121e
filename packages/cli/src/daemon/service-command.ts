import { PROCESSES } from '@etcd-ops/texts/parse';
import { defineCommand } from '../options/define-command.ts';
import { verbOfOtherTool } from '../options/near-misses.ts';

/** Defines `etcd-ops service NAME`, which runs one service as a separate process, configured by `ETCD_OPS_*` environment variables. */
export const serviceCommand = defineCommand({
  name: 'service',
  task: 'fleet',
  summary: { en: 'run one service as its own process', zh: '以独立进程运行一个服务' },
  description: {
    en: 'Runs one service of a fleet as its own process, configured by ETCD_OPS_* environment variables (see docs/SETTINGS.md).',
    zh: '像大规模部署那样，以独立进程运行一个服务。通过 ETCD_OPS_* 环境变量配置。',
  },
  argument: { name: 'name', required: true, choices: PROCESSES, en: 'the service to run', zh: '要运行的服务' },
  flags: {},
  help: {
    flags: [],
    instead: [{ command: 'up', en: 'to run all services in one process', zh: '要在一个进程中运行全部服务' }],
  },
  examples: [
    {
      command: 'ETCD_OPS_NATS_URL=nats://10.0.0.5:4222 etcd-ops service watcher',
      en: "a watcher, which captures etcd's changes",
      zh: '运行一个 watcher，由它捕获 etcd 的变更',
    },
    {
      command: 'ETCD_OPS_NATS_URL=nats://10.0.0.5:4222 etcd-ops service uploader',
      en: 'an uploader, which uploads the backups',
      zh: '运行一个 uploader，由它保存备份',
    },
    {
      command: 'ETCD_OPS_NATS_URL=nats://10.0.0.5:4222 etcd-ops service scheduler',
      en: 'a scheduler, which starts backups and maintenance',
      zh: '运行一个 scheduler，由它发起任务',
    },
  ],
  strayWords: [verbOfOtherTool],
  exitCodes: [10],
  run: async (_, name) => {
    const { runService } = await import('./run-process.ts');
    // The cast is safe, because the parser accepts only the listed choices.
    await runService(name as (typeof PROCESSES)[number]);
  },
});
