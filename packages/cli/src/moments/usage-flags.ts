import { backupReadFlags } from '../options/backup-read-options.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { count, text } from '../options/flag.ts';
import { outputFlags, progressFlags } from '../options/general-flags.ts';
import { cacheFlags, fileSourceFlags, keysFlags, readMomentFlags } from '../options/keys-options.ts';
import { kubernetesFlags } from '../options/kubernetes-options.ts';
import { remoteReadFlags } from '../options/nats-options.ts';

export const usageFlags = {
  ...keysFlags,
  ...kubernetesFlags,
  depth: count({
    default: 2,
    en: 'number of path segments to group by: 2 gives /registry/pods/, 3 gives /registry/pods/shop/',
    zh: '前缀包含的层级：2 为 /registry/pods/，3 为 /registry/pods/shop/',
  }),
  limit: count({ default: 20, en: 'maximum rows in each table; 0 shows all', zh: '每个表的行数；0 表示全部' }),
  since: text({
    value: 'moment',
    en: 'show what grew since this time, revision or pin',
    zh: '显示自该时间、revision 或固定点以来的增长',
  }),
  ...readMomentFlags,
  ...fileSourceFlags,
  ...remoteReadFlags,
  ...cacheFlags,
  ...backupReadFlags,
  ...outputFlags,
  ...progressFlags,
};

export type UsageOptions = OptionsOf<typeof usageFlags>;
