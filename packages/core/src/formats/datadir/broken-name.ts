/**
 * Matches the name of old data that was moved aside inside a data directory. This is done when the directory is a mounted volume, and so
 * cannot be renamed itself. A restore still treats the directory as empty.
 */
export const brokenName = /^(?:member|wal)\.(?:broken|lost)-/;

/** Work directory of a restore inside an existing directory. */
export const WORK_INSIDE = '.etcd-ops.part';

/**
 * Returns whether an entry makes its directory count as occupied, so that a restore refuses it. A new volume already contains some entries
 * of its own.
 */
export function occupies(name: string): boolean {
  return name !== 'lost+found' && name !== WORK_INSIDE && !brokenName.test(name);
}
