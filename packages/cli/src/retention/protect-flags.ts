import { asOfFlags } from '../options/as-of-option.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { boolean, choice, count, time } from '../options/flag.ts';
import { outputFlags, yesFlags } from '../options/general-flags.ts';
import { findingFlags } from '../options/nats-options.ts';
import { identityFlags } from '../options/packing-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';

export const protectFlags = {
  until: time({
    direction: 'future',
    // The flag is accepted only on the command line. An `until` in the environment or the configuration file may be meant for `etcd-ops
    // pin`, and an object lock that is set by mistake cannot be shortened.
    lineOnly: true,
    defaultText: { en: "the bucket's default lock period, from now", zh: '从现在起 bucket 的默认锁定时长' },
    en: 'when the locks expire, such as 90d or 2027-06-30; without a point in time, applies to the newest state',
    zh: '锁定的截止时间，如 90d 或 2027-06-30；不指定时间点时针对最新状态',
  }),
  timeline: count({ value: 'number', en: 'timeline to use', zh: '选择时间线' }),
  lockMode: choice(['compliance', 'governance'], {
    defaultText: { en: "the bucket's", zh: 'bucket 的默认模式' },
    en: 'lock mode for objects that are not locked yet',
    zh: '当前未锁定的对象所用的模式',
  }),
  plan: boolean({ aliases: ['dry-run'], en: 'only show which locks would be extended', zh: '只显示将要延长的锁定' }),
  ...repositoryFlags,
  ...asOfFlags,
  ...findingFlags,
  ...destinationFlags,
  ...identityFlags,
  ...yesFlags,
  ...outputFlags,
};

export type ProtectOptions = OptionsOf<typeof protectFlags>;
