import { accessSync, constants, existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { systemFolderFor, type MomentCacheOptions } from '@etcd-ops/core';
import type { CacheOptions } from '../options/keys-options.ts';

/**
 * Returns the settings of the cache in which commands such as `get` keep databases restored to a past revision. The default directory
 * follows the XDG Base Directory Specification, so a relative path in XDG_CACHE_HOME is ignored.
 */
export function momentCacheOf({ cacheDir, cacheSize, cacheAge }: CacheOptions): MomentCacheOptions {
  return {
    directory: cacheDir === undefined ? defaultCacheDirectory() : resolve(cacheDir),
    bytesMax: cacheSize,
    ageMsMax: cacheAge,
  };
}

export function defaultCacheDirectory(): string {
  const xdgCacheHome = process.env['XDG_CACHE_HOME'] ?? '';
  if (xdgCacheHome.startsWith('/')) return join(xdgCacheHome, 'etcd-ops');
  const home = homedir();
  if (isWritable(join(home, '.cache', 'etcd-ops')) && existsSync(home)) return join(home, '.cache', 'etcd-ops');
  // In a pod, the root file system is read-only. The container image sets these environment variables to writable volumes. The spool
  // directory is tried first, because its volume is larger.
  const volume = [process.env['ETCD_OPS_SPOOL_DIR'], process.env['ETCD_OPS_STATE_DIR']].find(
    (path) => path !== undefined && existsSync(path) && isWritable(path),
  );
  if (volume !== undefined) return resolve(volume, 'command-cache');
  // Some system users have a home directory that must never exist, such as /nonexistent (Debian Policy 9.2.3). For root, /tmp is not used
  // as a fallback, because another user could create the cache directory there before root does.
  const uid = process.getuid?.() ?? 0;
  return uid === 0 ? '/var/cache/etcd-ops' : join(systemFolderFor('databases'), `etcd-ops-${uid}`);
}

/** Returns whether a directory can be written, or created. */
function isWritable(path: string): boolean {
  if (!existsSync(path)) return isWritable(dirname(path));
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
