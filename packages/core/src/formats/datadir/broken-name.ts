/**
 * Matches the name of old data that was moved aside inside a data directory. Old data is moved there when the data directory is a mounted
 * volume, which cannot be renamed. A restore treats a directory that contains only such entries as empty.
 */
export const brokenName = /^(?:member|wal)\.(?:broken|lost)-/;

/** Work directory of a restore inside an existing directory. */
export const WORK_INSIDE = '.etcd-ops.part';

/**
 * Returns whether a directory entry prevents a restore into that directory. Some entries do not, such as those that a newly formatted
 * volume already contains.
 */
export function occupies(name: string): boolean {
  return name !== 'lost+found' && name !== WORK_INSIDE && !brokenName.test(name);
}
