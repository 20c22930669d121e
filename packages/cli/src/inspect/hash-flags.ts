import type { OptionsOf } from '../options/define-command.ts';
import { count, revision } from '../options/flag.ts';
import { outputFlags, progressFlags } from '../options/general-flags.ts';
import { identityFlags } from '../options/packing-options.ts';
import { inspectFlags } from './inspect-flags.ts';

export const hashFlags = {
  revision: revision({
    defaultText: { en: 'the newest revision in the file', zh: '文件中的最新 revision' },
    en: 'hash up to this revision',
    zh: '计算到该 revision',
  }),
  compactRevision: count({
    value: 'revision',
    defaultText: { en: 'the compact revision of the file', zh: '文件自身的压缩 revision' },
    en: 'hash as if compacted at this revision',
    zh: '视为在该 revision 压缩过',
  }),
  tempDir: inspectFlags.tempDir,
  ...identityFlags,
  ...outputFlags,
  ...progressFlags,
};

export type HashOptions = OptionsOf<typeof hashFlags>;
