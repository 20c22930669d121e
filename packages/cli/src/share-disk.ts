import { join } from 'node:path';
import { registerCache, registerSpool, useTemporaryFolder, workingFor } from '@etcd-ops/core';
import { defaultCacheDirectory } from './moments/cache-env.ts';
import type { Command } from './options/define-command.ts';

const FOLDER_FLAGS = { tempDir: '--temp-dir', cacheDir: '--cache-dir' };

interface DiskCall {
  options: Readonly<Record<string, unknown>>;
  /** The command's options, wrapped in getters that record each read. A flag that is read here is not reported as having no effect. */
  watched: Readonly<Record<string, unknown>>;
}

/**
 * Runs a command that may write large files into the directories that its flags select. If the disk has too little space for those files,
 * the user's cache of restored databases is deleted to free some.
 */
export async function sharingDisk<Result>(
  { flags, purpose }: Pick<Command, 'flags' | 'purpose'>,
  { options, watched }: DiskCall,
  run: () => Result,
): Promise<Awaited<Result>> {
  const { stateDir } = options;
  try {
    registerCache(defaultCacheDirectory());
  } catch {
    // A user without a home directory has no cache.
  }
  if (typeof stateDir === 'string') registerSpool(join(stateDir, 'spool'));
  const folderFlagNames = Object.entries(FOLDER_FLAGS).flatMap(([key, flag]) => (key in flags ? flag : []));
  using _ = useTemporaryFolder({
    folder: () => watched['tempDir'] as string | undefined,
    settings: 'tempDir' in flags ? folderFlagNames : ['TMPDIR', ...folderFlagNames],
  });
  return await workingFor(purpose?.(options) ?? 'routine', run);
}
