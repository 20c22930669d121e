import { EtcdOpsError } from '../../base/errors.ts';
import { keyText } from '../../base/key-text.ts';
import type { LocalizedText } from '../../base/localized-text.ts';

/**
 * Size limits for the backed-up files of one host. The limits exist because all files are held in memory. Certificates, keys and manifests
 * are far smaller than the limits.
 */
export const HOST_FILE_BYTES_MAX = 16 * 1024 * 1024;
export const HOST_FILES_BYTES_MAX = 32 * 1024 * 1024;
export const HOST_FILES_MAX = 10_000;

/**
 * A file, directory or symbolic link of a host, such as a certificate, that is backed up together with a full snapshot. Names are stored as
 * bytes, because Linux file names need not be valid UTF-8.
 */
export interface HostFile {
  /** The absolute path, without its leading slash. */
  path: Buffer;
  type: 'file' | 'directory' | 'symlink';
  /** Permission bits. */
  mode: number;
  uid: number;
  gid: number;
  /** Seconds since 1970. */
  mtime: number;
  /** The content, if this is a regular file. */
  content?: Buffer;
  /** The link's target, if this is a symbolic link. */
  target?: Buffer;
}

export function shownPath(path: Uint8Array): string {
  return `/${keyText(path)}`;
}

export interface FileProblem {
  /**
   * Why the file was refused. `rights` means that permission was denied, and `kind` that it is a socket, pipe or device. `size` means that
   * a size limit is exceeded, and `changing` that the file changed during every attempt to read it.
   */
  problem: 'missing' | 'rights' | 'kind' | 'size' | 'changing' | 'unreadable';
  /** The reason why the file was refused. It is appended to a message such as `/etc/x cannot be backed up: `. */
  why: string;
  remedy?: LocalizedText;
  cause?: unknown;
}

export function refusedFile(path: string, { problem, why, ...details }: FileProblem): EtcdOpsError {
  const message = `${path} cannot be backed up: ${why}`;
  return new EtcdOpsError('HOST_FILES_REFUSED', { message, facts: { path, problem }, ...details });
}
