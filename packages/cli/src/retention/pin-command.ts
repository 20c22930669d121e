import { MAINTAINS_BACKUPS } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { count } from '../options/flag.ts';
import { outputFlags } from '../options/general-flags.ts';
import { findingFlags } from '../options/nats-options.ts';
import { identityFlags } from '../options/packing-options.ts';
import { pinFlags } from '../options/pin-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';

/** `etcd-ops pin`: keeps a restore point regardless of the retention policy. */
export const pinCommand = defineCommand({
  name: 'pin',
  task: 'maintain',
  summary: { en: 'keep a point in time regardless of retention', zh: '固定一个时间点，不受保留策略影响' },
  description: {
    en: 'Keeps the full snapshot and deltas that are needed to restore a point in time, until the pin expires or `unpin` removes it. A time is converted to a revision when you create the pin. Pins are small objects in the repository, and `list` shows them.',
    zh: '保留时间点所需的全量与增量备份，直到 pin 到期或被 `unpin` 取消。时间会立即换算为 revision。pin 是仓库中的一个小对象：所有清理都会遵守，`list` 会显示。',
  },
  argument: {
    name: 'point',
    required: true,
    en: 'a revision, a time such as 2026-11-20T06:00:00Z, latest, or a full snapshot as `list` shows it',
    zh: 'revision、时间（如 2026-11-20T06:00:00Z）、latest，或 list 中的全量备份名称',
  },
  flags: {
    ...pinFlags,
    timeline: count({ value: 'number', en: 'timeline to use', zh: '选择时间线' }),
    ...repositoryFlags,
    ...findingFlags,
    ...destinationFlags,
    ...identityFlags,
    ...outputFlags,
  },
  help: {
    flags: ['name', 'reason', 'until'],
    instead: [
      {
        command: 'protect',
        en: "to keep it even if the store's credentials are stolen",
        zh: '要防止持有存储凭证的人将其删除',
      },
    ],
  },
  examples: [
    {
      command: 'etcd-ops pin latest --name before-upgrade',
      en: 'name the newest backed-up state, and keep it until `unpin`',
      zh: '为最新已保存的状态命名并保留，直到执行 `unpin`',
    },
    {
      command: 'etcd-ops pin "yesterday 14:00" --reason audit --until 30d',
      en: 'keep a point in time for a month',
      zh: '把某个时间点保留一个月',
    },
    {
      command: 'etcd-ops pin 184467 --reason audit --bucket /var/backups/etcd --cluster-name prod',
      en: 'without a daemon',
      zh: '无需守护进程',
    },
  ],
  uses: () => ({ ...MAINTAINS_BACKUPS, flushes: true, writes: 'repository', copiesOffsite: 'pins' }),
  exitCodes: [5, 6, 9],
  run: async (options, point) => {
    const { runPin } = await import('./run-pin.ts');
    await runPin(options, point ?? '');
  },
});
