import { backupReadFlags } from '../options/backup-read-options.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { boolean, choice, count, unneeded } from '../options/flag.ts';
import { progressFlags } from '../options/general-flags.ts';
import { cacheFlags, fileSourceFlags, keysFlags, pairOutputFlags, readMomentFlags } from '../options/keys-options.ts';
import { encryptionAtRestFlags, kubernetesFlags } from '../options/kubernetes-options.ts';
import { liveFlag } from '../options/live-options.ts';
import { remoteReadFlags } from '../options/nats-options.ts';

export const getFlags = {
  ...keysFlags,
  ...kubernetesFlags,
  ...encryptionAtRestFlags,
  fromKey: boolean({ section: 'keys', en: 'this key and all keys after it', zh: '该 key 及其后的所有 key' }),
  keysOnly: boolean({ en: 'omit values', zh: '只输出 key' }),
  countOnly: boolean({ en: 'print only the number of keys', zh: '只输出 key 的数量' }),
  printValueOnly: boolean({ en: 'omit keys (simple format)', zh: '只输出 value（simple 格式）' }),
  limit: count({
    default: 0,
    defaultText: { en: 'all', zh: '全部' },
    en: 'maximum number of keys',
    zh: '最多输出的 key 数量',
  }),
  sortBy: choice(['KEY', 'CREATE', 'MODIFY', 'VERSION', 'VALUE'], {
    value: 'target',
    default: 'KEY',
    en: 'sort by',
    zh: '排序依据',
  }),
  order: choice(['ASCEND', 'DESCEND'], { default: 'ASCEND', en: 'sort order', zh: '升序或降序' }),
  consistency: unneeded({
    en: 'keys are read at a fixed revision, so every member gives the same result',
    zh: '读取的是一个 revision，在各成员上都相同',
  }),
  hex: boolean({ en: 'print keys and values as \\x2f...', zh: '以 \\x2f... 形式输出 key 与 value' }),
  ...readMomentFlags,
  ...liveFlag({
    conflicts: [
      'time',
      'snapshot',
      'before-delete',
      'before-delete-prefix',
      'before-delete-namespace',
      'timeline',
      'allow-older',
      'from-file',
      'data-dir',
      'nats',
    ],
    en: 'read the running cluster at --endpoints instead of backups',
    zh: '读取 --endpoints 指定的运行中集群，而不是备份',
  }),
  ...fileSourceFlags,
  ...remoteReadFlags,
  ...cacheFlags,
  ...backupReadFlags,
  ...pairOutputFlags,
  ...progressFlags,
};

export type GetOptions = OptionsOf<typeof getFlags> & {
  /**
   * The value of --output as the user typed it. It is needed to tell an explicit `simple` from the default format, because only the default
   * shows Kubernetes objects as tables on a terminal.
   */
  outputText?: string;
};
