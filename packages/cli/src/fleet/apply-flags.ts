import type { OptionsOf } from '../options/define-command.ts';
import { boolean, count, duration } from '../options/flag.ts';
import { outputFlags } from '../options/general-flags.ts';
import { natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { presetFlags } from '../options/preset-option.ts';
import { upFlags } from '../up/up-flags.ts';

export const applyFlags = {
  config: upFlags.config,
  replicas: count({
    defaultText: { en: 'as the fleet has; 1 in a new one', zh: '保持现有数量；新建时为 1' },
    en: 'copies of each stream: 3 with three NATS nodes',
    zh: '每个流的副本数：三节点 NATS 用 3',
  }),
  prune: boolean({
    en: 'stop managing clusters missing from the file; their backups stay',
    zh: '不再备份文件中没有的集群；已有备份保留',
  }),
  console: boolean({
    en: 'also create what the console needs (`service gateway`): users, ended sessions and the audit',
    zh: '同时创建控制台（`service gateway`）所需的用户、已结束会话与审计存储',
  }),
  plan: boolean({
    en: 'only print what would change in the running fleet, and what follows',
    zh: '只显示运行中的服务将发生的更改及其后果',
    notInFile: true,
  }),
  check: boolean({
    aliases: ['dry-run'],
    en: 'only check the file and the files it names on this host',
    zh: '只读取并检查配置文件，以及其中引用的本机文件',
  }),
  unattended: boolean({
    en: 'also report a failure in `status` and notifications of the fleet at --nats, and refuse a file with CHANGE-ME',
    zh: '失败时也在 --nats 所指服务的 `status` 和通知中报告，并拒绝含 CHANGE-ME 的文件',
  }),
  whenEmpty: boolean({
    en: 'keep running, and apply the file only whenever NATS has lost its data',
    zh: '持续运行，仅在 NATS 丢失数据时应用该文件',
  }),
  wait: duration({
    default: '0s',
    en: 'while NATS does not answer, try again for this long',
    zh: 'NATS 无响应时持续重试的时长',
  }),
  ...presetFlags,
  ...natsFlags,
  ...natsOpsFlags,
  ...outputFlags,
};

export type ApplyOptions = OptionsOf<typeof applyFlags>;
