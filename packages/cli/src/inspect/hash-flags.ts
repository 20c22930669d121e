import type { OptionsOf } from '../options/define-command.ts';
import { count, directory, revision } from '../options/flag.ts';
import { outputFlags, progressFlags } from '../options/general-flags.ts';
import { identityFlags } from '../options/packing-options.ts';

export const hashFlags = {
  revision: revision({
    defaultText: { en: 'the newest of the file', zh: '文件中的最新 revision' },
    en: 'ignore later revisions',
    zh: '计算到该 revision',
  }),
  compactRevision: count({
    value: 'revision',
    defaultText: { en: "the file's own", zh: '文件自身的压缩 revision' },
    en: 'hash as if compacted at this revision',
    zh: '视为在该 revision 压缩过',
  }),
  tempDir: directory({
    defaultText: { en: "the system's", zh: '系统临时目录' },
    en: 'where to decompress a full',
    zh: '临时解压压缩备份的目录',
  }),
  ...identityFlags,
  ...outputFlags,
  ...progressFlags,
};

export type HashOptions = OptionsOf<typeof hashFlags>;
