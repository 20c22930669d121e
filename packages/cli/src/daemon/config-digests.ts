import { hash } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { readConfigFile } from '../command-line/config-file.ts';
import { flagName } from '../options/define-command.ts';

/**
 * Returns a digest of each setting that a file has for the daemon, so that comments and other commands do not count.
 * Returns undefined for a pipe, and for a file that cannot be read here.
 */
export async function readConfigDigests(
  path: string | undefined,
): Promise<{ file: string; digests: Record<string, string> } | undefined> {
  if (path === undefined || path.startsWith('/dev/')) return undefined;
  const { snapshotCommand } = await import('../commands/snapshot.ts');
  try {
    if (!(await stat(path)).isFile()) return undefined;
    const { values } = await readConfigFile(path, snapshotCommand);
    const digests = values.map(({ key, texts }) => [flagName(key), hash('sha256', JSON.stringify(texts))] as const);
    return { file: resolve(path), digests: Object.fromEntries(digests) };
  } catch {
    return undefined;
  }
}
