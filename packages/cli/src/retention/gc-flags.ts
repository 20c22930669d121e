import type { OptionsOf } from '../options/define-command.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { boolean, directory, text } from '../options/flag.ts';
import { outputFlags, progressFlags, yesFlags } from '../options/general-flags.ts';
import { findingFlags } from '../options/nats-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { retentionFlags, retentionZoneFlag } from '../options/retention-options.ts';
import { identityFlags, recipientFlags } from '../options/packing-options.ts';

export const gcFlags = {
  before: text({
    value: 'moment',
    lineOnly: true,
    en: 'immediately delete backups older than a time, revision, named backup or `latest`, ignoring the retention rules',
    zh: '不按规则，立即删除该时间、revision、已命名的备份或 latest 之前的全部数据',
  }),
  includeOffsite: boolean({
    notInFile: true,
    conflicts: ['keep-offsite', 'destination'],
    en: 'with --before: also delete from the off-site copy; --yes alone does not do that',
    zh: '与 --before 同用：一并从异地副本中删除；只给出 --yes 不会这样做',
  }),
  keepOffsite: boolean({
    en: 'with --before: leave the off-site copy as it is',
    zh: '与 --before 同用：不改动异地副本',
  }),
  tempDir: directory({
    en: 'with --before: temporary directory; needs twice the database size',
    zh: '与 --before 同用：临时目录，需要两倍数据库大小的空间',
  }),
  ...repositoryFlags,
  ...findingFlags,
  ...destinationFlags,
  ...retentionFlags,
  ...retentionZoneFlag,
  acceptLosses: boolean({
    section: 'retention',
    en: 'with apply: accept that some revisions are lost from the backups, and stop reporting them',
    zh: '用于 apply：接受备份中部分 revision 已丢失的事实，不再报告它们',
    notInFile: true,
  }),
  ...identityFlags,
  ...recipientFlags,
  ...progressFlags,
  ...yesFlags,
  ...outputFlags,
};

/** Says where the retention options of a call come from. No flag sets these options. */
export interface RuleOrigin {
  /** `named-settings` are environment variables and the file of --config. `found-settings` are those that the command finds itself. */
  rulesFrom?: 'flags' | 'named-settings' | 'found-settings';
  /** Whether the grace period was set, and is not the default. */
  hasOwnGrace?: boolean;
}

export type GcOptions = OptionsOf<typeof gcFlags> & RuleOrigin;
