import { defineCommand } from '../options/define-command.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { outputFlags } from '../options/general-flags.ts';
import { findingFlags } from '../options/nats-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';

/** `etcd-ops unpin`: removes a pin. */
export const unpinCommand = defineCommand({
  name: 'unpin',
  task: 'maintain',
  summary: { en: 'remove a pin', zh: '取消固定' },
  description: {
    en: 'Removes a pin, so that retention decides about its backups again. Removes no backup itself.',
    zh: '取消一个 pin：此后其所保留的备份仅由保留策略决定。本命令不会删除任何备份。',
  },
  argument: {
    name: 'id',
    required: true,
    en: 'the name or id of the pin as `list` shows it, or the last eight letters of the id',
    zh: 'list 显示的 pin 名称或 id，或 id 的最后八位',
  },
  flags: { ...repositoryFlags, ...findingFlags, ...destinationFlags, ...outputFlags },
  help: {
    flags: ['bucket', 'clusterName'],
    instead: [{ command: 'list', en: 'to see the pins and their ids', zh: '想查看全部 pin 及其 id' }],
  },
  examples: [
    { command: 'etcd-ops unpin before-upgrade', en: 'by its name', zh: '按名称取消' },
    { command: 'etcd-ops unpin 0123abcd', en: 'by the end of its id', zh: '按 id 的末尾取消' },
    {
      command: 'etcd-ops unpin 0123abcd --bucket /var/backups/etcd --cluster-name prod',
      en: 'without a daemon',
      zh: '无需守护进程',
    },
  ],
  exitCodes: [9],
  run: async (options, id) => {
    const { runUnpin } = await import('../retention/run-pin.ts');
    await runUnpin(options, id ?? '');
  },
});
