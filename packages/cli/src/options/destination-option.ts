import type { OptionsOf } from './define-command.ts';
import { text } from './flag.ts';

/** Selects one of the stores of a cluster, for commands that work directly on a repository. */
export const destinationFlags = {
  destination: text({
    section: 'repository',
    value: 'name',
    defaultText: { en: 'the primary store', zh: '主存储' },
    en: 'use the copy of the backups with this name instead of the primary store. The copy that `init` sets up is named offsite-copy; other copies must be recorded in the primary store',
    zh: '使用备份的该副本：`init` 设置的 offsite-copy，或主存储中记录的复制目标',
  }),
};

export type DestinationOptions = OptionsOf<typeof destinationFlags>;
