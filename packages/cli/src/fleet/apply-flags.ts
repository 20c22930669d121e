import type { OptionsOf } from '../options/define-command.ts';
import { boolean, count, duration } from '../options/flag.ts';
import { outputFlags } from '../options/general-flags.ts';
import { natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { presetFlags } from '../options/preset-option.ts';
import { upFlags } from '../up/up-flags.ts';

export const applyFlags = {
  config: upFlags.config,
  replicas: count({
    defaultText: { en: 'unchanged; 1 for a new fleet', zh: '保持现有数量；新建时为 1' },
    en: 'replicas of each NATS stream; use 3 with three NATS nodes',
    zh: '每个流的副本数：三节点 NATS 用 3',
  }),
  prune: boolean({
    en: 'stop backing up clusters that are not in the file; their backups are kept',
    zh: '不再备份文件中没有的集群；已有备份保留',
  }),
  console: boolean({
    en: 'also create the storage that the console (`service gateway`) needs for users, ended sessions and the audit log',
    zh: '同时创建控制台（`service gateway`）所需的用户、已结束会话与审计存储',
  }),
  plan: boolean({
    en: 'only show what would change in the running fleet, and the effect of each change',
    zh: '只显示运行中的服务将发生的更改及其后果',
    notInFile: true,
  }),
  check: boolean({
    aliases: ['dry-run'],
    en: 'only validate the file, and the local files that it refers to',
    zh: '只读取并检查配置文件，以及其中引用的本机文件',
  }),
  unattended: boolean({
    en: 'if this command fails, also report the failure to the fleet at --nats, so that `status` and notifications show it. With this flag, a file that still contains the placeholder CHANGE-ME is refused',
    zh: '失败时也在 --nats 所指服务的 `status` 和通知中报告，并拒绝含 CHANGE-ME 的文件',
  }),
  whenEmpty: boolean({
    en: 'keep running, and apply the clusters file whenever NATS has lost its data, but at no other time',
    zh: '持续运行，仅在 NATS 丢失数据时应用该文件',
  }),
  wait: duration({
    default: '0s',
    en: 'how long to retry while NATS does not respond',
    zh: 'NATS 无响应时持续重试的时长',
  }),
  ...presetFlags,
  ...natsFlags,
  ...natsOpsFlags,
  ...outputFlags,
};

export type ApplyOptions = OptionsOf<typeof applyFlags>;
