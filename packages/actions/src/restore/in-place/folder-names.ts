/**
 * An in-place restore creates its working folders inside the data directory. They cannot be placed next to it, because the data directory
 * may be the root of a volume. The extra folders are harmless: etcd only logs a warning about them.
 */

/** The directories of a member, and the restore that replaces their data. */
export interface InPlace {
  /** Eight hexadecimal digits, which name the folders of this restore. */
  id: string;
  dataDir: string;
  walDir?: string | undefined;
}

export const STAGED = /^restore-([0-9a-f]{8})$/;
export const ASIDE = /^before-restore-[0-9a-f]{8}(?:\.part)?$/;

/** Returns the name of the staging folder, which contains the new data until it is moved into place. */
export function stagedName(id: string): string {
  return `restore-${id}`;
}

/** Returns the name of the folder to which the old data is moved. That folder is never deleted automatically. */
export function asideName(id: string): string {
  return `before-restore-${id}`;
}

/** A marker file in the staging folder. It indicates that all new files are complete and have the right owner. */
export const FILLED = 'filled';
/** The subfolder of the staging folder that contains the new files, in the same layout as the data directory. */
export const CONTENT = 'new';
