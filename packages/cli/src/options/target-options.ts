import type { Flag } from './flag.ts';
import { location } from './flag.ts';
import { repositoryFlags, type RepositoryOptions } from './repository-options.ts';

const { clusterName: _, bucket: __, ...copiedFlags } = repositoryFlags;
type CopiedFlags = typeof copiedFlags;

/** Converts an option key of the source store to that of the target store, such as `storeEndpoint` to `toStoreEndpoint`. */
type Target<Key extends string> = `to${Capitalize<Key>}`;
type TargetFlags = { [Key in keyof CopiedFlags as Target<Key>]: CopiedFlags[Key] };
type TargetKey = keyof TargetFlags;

/** All target flags share this description, so that docs/COMMANDS.md can list them on one line. */
const LIKE_SOURCE = {
  en: 'like the same flag without the prefix `to-`, but for the target store',
  zh: '与不带 to- 的参数相同，用于目标存储',
};

/** The flags of a target store. They are the flags of the source store with the prefix `to-`, and without aliases. */
export const targetFlags = {
  ...targetFlagsOf(),
  toBucket: location({
    completes: 'directory',
    section: 'target',
    defaultText: { en: 'the off-site store of `init`', zh: '`init` 设置的异地存储' },
    en: 'target bucket, or local directory',
    zh: '目标 bucket 或主机目录（Local）',
  }),
};

export type TargetOptions = {
  [
    Key in keyof RepositoryOptions as Key extends 'clusterName' | 'bucket' ? never : Target<Key>
  ]: RepositoryOptions[Key];
} & { toBucket?: string };

/** Converts the `to-` options of the target store to ordinary repository options. */
export function repositoryOf(
  options: TargetOptions,
  given: { clusterName: string; bucket: string },
): RepositoryOptions {
  const found: Record<string, unknown> = {};
  for (const key of Object.keys(copiedFlags)) {
    const value = options[targetKey(key)];
    if (value !== undefined) found[key] = value;
  }
  return { ...found, ...given } as RepositoryOptions;
}

function targetFlagsOf(): TargetFlags {
  const flags = Object.entries(copiedFlags as Readonly<Record<string, Flag>>).map(([key, flag]): [string, Flag] => {
    const { aliases: _aliases, defaultText: _defaultText, conflicts, ...rest } = flag;
    const renamed = conflicts === undefined ? {} : { conflicts: conflicts.map((name) => `to-${name}`) };
    return [targetKey(key), { ...rest, ...renamed, ...LIKE_SOURCE, section: 'target' }];
  });
  return Object.fromEntries(flags) as unknown as TargetFlags;
}

function targetKey(key: string): TargetKey {
  return `to${key.charAt(0).toUpperCase()}${key.slice(1)}` as TargetKey;
}
