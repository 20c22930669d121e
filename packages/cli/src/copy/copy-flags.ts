import { asOfFlags } from '../options/as-of-option.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { boolean, bytes, count, text, time } from '../options/flag.ts';
import { OLDER_WILL_DO } from '../options/moment-options.ts';
import { outputFlags, progressFlags } from '../options/general-flags.ts';
import { findingFlags } from '../options/nats-options.ts';
import { identityFlags } from '../options/packing-options.ts';
import { repositoryFlags, uploadFlags } from '../options/repository-options.ts';
import { retentionFlags, retentionZoneFlag } from '../options/retention-options.ts';
import { targetFlags } from '../options/target-options.ts';
import type { ChosenStoreOptions } from '../store/chosen-store.ts';

const { uploadBandwidth: _, ...partFlags } = uploadFlags;
const { garbageCollectionGrace: __, ...policyFlags } = retentionFlags;

export const copyFlags = {
  snapshot: text({
    section: 'point',
    value: 'key',
    conflicts: ['newest', 'since'],
    en: 'only this full snapshot and the deltas after it; the name of a pin (a point in time that is protected from deletion) selects the full snapshot that the pin needs',
    zh: '只复制该全量备份（或该固定点的全量备份）及其后的增量备份',
  }),
  newest: boolean({
    section: 'point',
    conflicts: ['snapshot', 'since'],
    en: 'only the newest full snapshot and its deltas',
    zh: '只复制恢复最新状态所用的链',
  }),
  allowOlder: boolean({ section: 'point', conflicts: ['snapshot', 'since'], ...OLDER_WILL_DO }),
  since: time({
    section: 'point',
    conflicts: ['snapshot', 'newest'],
    en: 'only the backups needed to restore any point in time from this time on',
    zh: '只复制可恢复该时间点之后任意时间点所需的内容，如 2026-11-20T06:00:00Z',
  }),
  pins: boolean({
    default: true,
    en: 'when all backups are copied, also copy the pins that protect them from deletion',
    zh: '复制全部备份时，同时复制保护它们不被删除的固定点',
  }),
  keptOnly: boolean({
    conflicts: ['snapshot', 'newest', 'since'],
    en: 'copy only the backups that the retention flags, or else the recorded policy, would keep in the target; this avoids copying backups again after `gc apply` has deleted them from the target',
    zh: '不复制按保留策略参数（未给出时按已记录的策略）在目标中不会保留的内容；在目标上以相同参数执行 gc apply 删除的内容不会再次复制',
  }),
  dryRun: boolean({ en: 'show what would be copied', zh: '只显示将要复制的内容' }),
  parallel: count({
    value: 'count',
    default: 4,
    en: 'number of small objects (up to 4 MiB) to copy in parallel, in memory; large objects are copied one at a time, in parts',
    zh: '同时复制的小对象数，每个最多占用 4 MiB 内存；大对象逐个分块复制',
  }),
  bandwidth: bytes({ en: 'maximum read rate in bytes per second', zh: '每秒最多读取的字节数' }),
  ...repositoryFlags,
  ...identityFlags,
  ...asOfFlags,
  ...findingFlags,
  ...destinationFlags,
  ...targetFlags,
  ...partFlags,
  ...policyFlags,
  ...retentionZoneFlag,
  ...outputFlags,
  ...progressFlags,
};

export type CopyOptions = OptionsOf<typeof copyFlags> & Pick<ChosenStoreOptions, 'offsite'>;
