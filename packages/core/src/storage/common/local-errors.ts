import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { firstFailure } from '../../base/first-failure.ts';
import { explainDeadline } from './store-deadline.ts';

const REMEDIES: Record<string, string> = {
  ENOSPC: 'The file system is full: free up disk space, or shorten the retention (max-backups).',
  EDQUOT: 'The disk quota is exceeded: increase it, or shorten the retention (max-backups).',
  EACCES: 'The user that etcd-ops runs as needs read, write and execute permissions on the bucket directory.',
  EPERM: 'The user that etcd-ops runs as needs read, write and execute permissions on the bucket directory.',
  EROFS: 'The file system is mounted read-only: mount it writable, or check the kernel log for the reason.',
  EIO: 'The disk is failing: check the kernel log, and do not trust the data on this disk.',
  EMFILE: 'Too many open files: raise the limit of the process (ulimit -n).',
  ENFILE: 'Too many files are open on this machine.',
  ENOTDIR: 'A file exists where a directory is needed: move that file away.',
  ESTALE: 'The network file system lost the bucket directory: mount the file system again.',
};

/** Returns the code of a node:fs error (`ENOENT`); '' for other errors. */
export function systemErrorCode(error: unknown): string {
  return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : '';
}

/** Returns whether the error means that the path does not exist. This includes the case that a parent in the path is a file. */
export function isNotThere(error: unknown): boolean {
  return ['ENOENT', 'ENOTDIR'].includes(systemErrorCode(error));
}

/** Converts a failed file operation on `key` to one of the errors that `ObjectStore` defines. */
export function storeError(action: string, key: string, thrown: unknown): EtcdOpsError {
  const error = firstFailure(thrown);
  if (isEtcdOpsError(error)) return error;
  const code = systemErrorCode(error);
  if (error instanceof Error && error.name === 'AbortError') {
    return new EtcdOpsError('CANCELLED', { message: `${action} ${key} was cancelled`, cause: error });
  }
  if (code === 'ENOENT') {
    return new EtcdOpsError('STORE_NOT_FOUND', {
      message: `The object ${key} does not exist`,
      facts: { key },
      cause: error,
    });
  }
  if (code === 'ENAMETOOLONG') {
    return new EtcdOpsError('STORE_KEY_INVALID', {
      message: `The object key ${key} is too long for this file system`,
      cause: error,
    });
  }
  const remedy = REMEDIES[code];
  const message = `${action} ${key} failed${code === '' ? '' : ` (${code})`}`;
  if (remedy === undefined) return new EtcdOpsError('STORE_FAILED', { message, facts: { key }, cause: error });
  return new EtcdOpsError('STORE_FAILED', { message, remedy, facts: { key, systemError: code }, cause: error });
}

/** Throws if the signal is aborted. If `store` is given, an expired deadline is reported as a failure of that store. */
export function throwIfAborted(
  signal: AbortSignal | undefined,
  action: string,
  key: string,
  store?: { description: string },
): void {
  if (!signal?.aborted) return;
  const error = new EtcdOpsError('CANCELLED', { message: `${action} ${key} was cancelled`, cause: signal.reason });
  throw store === undefined ? error : explainDeadline(error, store, signal);
}
