/**
 * Matches the name of old etcd data that was moved aside within its data directory. That happens if the data directory is a mounted volume,
 * which cannot itself be renamed. A restore treats a directory that contains only such entries as empty.
 */
export const brokenName = /^(?:member|wal)\.(?:broken|lost)-/;

/** The name of the temporary subdirectory that a restore uses when its target directory already exists. */
export const WORK_INSIDE = '.etcd-ops.part';

/**
 * Returns whether a directory entry prevents a restore into that directory. Harmless entries are ignored, such as those on a newly
 * formatted volume.
 */
export function occupies(name: string): boolean {
  return name !== 'lost+found' && name !== WORK_INSIDE && !brokenName.test(name);
}
