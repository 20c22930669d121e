import type { OptionsOf } from '../options/define-command.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { boolean, directory, text } from '../options/flag.ts';
import { outputFlags } from '../options/general-flags.ts';

const { etcdSnapshotTimeout: _, etcdDefragTimeout: __, ...reachFlags } = etcdFlags;

export const v2Flags = {
  walDir: directory({
    en: 'WAL directory, if it is outside the data directory',
    zh: 'WAL 目录（与数据目录分开时）',
  }),
  toPrefix: text({
    form: 'verbatim',
    value: 'prefix',
    en: 'only for `v2 migrate`: prefix to prepend to each key',
    zh: '仅用于 `v2 migrate`：在每个 key 之前加上该前缀',
  }),
  plan: boolean({
    aliases: ['dry-run'],
    en: 'only for `v2 migrate`: show what would be written',
    zh: '仅用于 `v2 migrate`：只显示将要写入的内容',
    notInFile: true,
  }),
  ...reachFlags,
  ...outputFlags,
};

export type V2Options = OptionsOf<typeof v2Flags>;
