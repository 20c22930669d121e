/** Folders of a restore lie inside the data directory, because that may be the root of its volume. etcd only warns of them. */

/** The directories of a member, and the restore that replaces their data. */
export interface InPlace {
  /** Eight hexadecimal digits, which name the folders of this restore. */
  id: string;
  dataDir: string;
  walDir?: string | undefined;
}

export const STAGED = /^restore-([0-9a-f]{8})$/;
export const ASIDE = /^before-restore-[0-9a-f]{8}(?:\.part)?$/;

/** Names the folder that holds the new data until it is moved into place. */
export function stagedName(id: string): string {
  return `restore-${id}`;
}

/** Names the folder to which the old data is moved. It is never deleted automatically. */
export function asideName(id: string): string {
  return `before-restore-${id}`;
}

/** This marker in the staged folder says that all new files are complete and have their owner. */
export const FILLED = 'filled';
/** This subfolder of the staged folder holds the new files, laid out as in the data directory. */
export const CONTENT = 'new';
