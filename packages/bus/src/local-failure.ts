import { EtcdOpsError, isEtcdOpsError, type ErrorCode } from '@etcd-ops/core';

/**
 * The error codes that may be caused by the files of one machine, such as its certificates or passwords. The list includes all login
 * failures, because a server gives the same answer for outdated credentials as for wrong credentials.
 */
const LOCAL_CODES: readonly ErrorCode[] = [
  'ETCD_TLS',
  'ETCD_AUTH',
  'STORE_CREDENTIALS',
  'STORE_DENIED',
  'STORE_TLS',
  'IDENTITY_MISSING',
  'IDENTITY_COMMAND_FAILED',
];
/**
 * The error codes of disk failures. As with `LOCAL_CODES`, the machine's name is added to the error message. These codes are listed
 * separately, because tasks have their own rules for running out of disk space.
 */
const DISK_CODES: readonly ErrorCode[] = ['DISK_FAILED', 'SPOOL_FULL', 'SPOOL_DAMAGED', 'REPOSITORY_GONE'];

let machineName: string | undefined;

/** Returns whether the files of this machine may have caused a failure, so that another machine might succeed. */
export function isLocalFailure(error: unknown): error is EtcdOpsError {
  return isEtcdOpsError(error) && (LOCAL_CODES.includes(error.code) || error.facts['localFile'] !== undefined);
}

/**
 * Sets the machine name that `onThisMachine` adds to error messages. Only the services of a fleet set a name, because their errors are read
 * on other machines.
 */
export function nameThisMachine(name: string): Disposable {
  machineName = name;
  return { [Symbol.dispose]: () => void (machineName = undefined) };
}

/** Adds this machine's name to the message of a local failure. The name comes first, because reports truncate long messages. */
export function onThisMachine<Thrown>(error: Thrown): Thrown | EtcdOpsError {
  // An error that already names a machine was relayed from another one.
  if (machineName === undefined || !isEtcdOpsError(error) || error.facts['machine'] !== undefined) return error;
  if (!DISK_CODES.includes(error.code) && !isLocalFailure(error)) return error;
  const { code, message, remedy, facts, cause, retriable } = error;
  const named = { message: `On ${machineName}: ${message}`, facts: { ...facts, machine: machineName } };
  return EtcdOpsError.relayed(code, { ...named, remedy, cause, isFinal: !retriable });
}
