import { asOfFlags } from '../options/as-of-option.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { boolean, bytes, choice, clusterName, count, directory, location, revision } from '../options/flag.ts';
import { outputFlags, progressFlags } from '../options/general-flags.ts';
import { identityFlags } from '../options/packing-options.ts';
import { findingFlags } from '../options/nats-options.ts';
import { repositoryFlags, uploadFlags } from '../options/repository-options.ts';
import { upToPinFlags } from '../options/pin-options.ts';

export const exportFlags = {
  layout: choice(['seed', 'gardener'], {
    en: 'output format: `seed` for the Go etcd-ops (folders Backup-YYYYMMDD/), or `gardener` (folder v2/)',
    zh: '导出格式：Go 版 etcd-ops（Backup-YYYYMMDD/）或 gardener（v2/）',
  }),
  toDir: directory({
    conflicts: ['to-bucket'],
    en: 'bucket (container) of the other tool, as a local folder',
    zh: '其他工具所用的本地 bucket（container）目录',
  }),
  toBucket: location({
    value: 'bucket',
    en: 'bucket of the other tool, accessed with the same connection settings as --bucket',
    zh: '其他工具的 bucket，连接方式与 --bucket 相同',
  }),
  toClusterName: clusterName({
    value: 'name',
    aliases: ['to-prefix', 'to-store-prefix'],
    defaultText: { en: '--cluster-name', zh: '同 --cluster-name' },
    en: "folder in the other tool's bucket, which the Go etcd-ops sets with --cluster-name, and gardener with --store-prefix",
    zh: '其中的目录：Go 版 etcd-ops 的 --cluster-name，gardener 的 --store-prefix',
  }),
  ...upToPinFlags,
  revision: revision({
    section: 'point',
    behindAt: 'timeline',
    defaultText: { en: 'the newest', zh: '最新' },
    en: 'export up to this revision',
    zh: '只导出到该 revision 为止',
  }),
  newest: boolean({
    section: 'point',
    en: 'write only the newest full snapshot and its deltas',
    zh: '只导出最新的全量备份及其后的增量',
  }),
  timeline: count({
    section: 'point',
    value: 'number',
    defaultText: { en: 'the newest', zh: '最新' },
    en: 'timeline (unbroken history of revisions) to export; the Go etcd-ops and gardener support only one timeline',
    zh: '导出哪个时间线：其他工具只支持单一历史',
  }),
  codec: choice(['none', 'gzip', 'zlib'], {
    value: 'codec',
    aliases: ['compression-policy'],
    homonyms: ['compression-policy'],
    default: 'gzip',
    en: 'compression format',
    zh: '压缩方式',
  }),
  deltaBytes: bytes({
    aliases: ['delta-snapshot-memory-limit'],
    homonyms: ['delta-snapshot-memory-limit'],
    default: 10 * 1024 * 1024,
    defaultText: { en: '10Mi', zh: '10Mi' },
    en: 'maximum size of the JSON in one delta; the other tools load a whole delta into memory',
    zh: '单个增量的 JSON 字节数上限：其他工具会将其整个载入内存',
  }),
  dryRun: boolean({ en: 'show what would be written', zh: '只显示将要写出的内容' }),
  ...identityFlags,
  ...repositoryFlags,
  ...asOfFlags,
  ...findingFlags,
  ...destinationFlags,
  ...uploadFlags,
  ...outputFlags,
  ...progressFlags,
};

export type ExportOptions = OptionsOf<typeof exportFlags>;
