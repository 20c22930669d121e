import { EtcdOpsError, isEtcdOpsError, type ErrorCode } from '@etcd-ops/core';

/** A server refuses an outdated certificate or password like a wrong one, so each refusal counts. */
const LOCAL_CODES: readonly ErrorCode[] = [
  'ETCD_TLS',
  'ETCD_AUTH',
  'STORE_CREDENTIALS',
  'STORE_DENIED',
  'STORE_TLS',
  'IDENTITY_MISSING',
  'IDENTITY_COMMAND_FAILED',
];
/** These name their machine, too, but tasks have their own rules for a lack of room. */
const DISK_CODES: readonly ErrorCode[] = ['DISK_FAILED', 'SPOOL_FULL', 'SPOOL_DAMAGED', 'REPOSITORY_GONE'];

let machine: string | undefined;

/** Whether a failure may come from the files of one machine, so that another might succeed. */
export function isLocalFailure(error: unknown): error is EtcdOpsError {
  return isEtcdOpsError(error) && (LOCAL_CODES.includes(error.code) || error.facts['localFile'] !== undefined);
}

/** Sets the name for `onThisMachine`. Only a process of a fleet has one, because its failures are read elsewhere. */
export function nameThisMachine(name: string): Disposable {
  machine = name;
  return { [Symbol.dispose]: () => void (machine = undefined) };
}

/** Names this machine in a local failure. The name comes first, because reports cut long messages. */
export function onThisMachine<Thrown>(error: Thrown): Thrown | EtcdOpsError {
  if (machine === undefined || !isEtcdOpsError(error) || error.facts['machine'] !== undefined) return error;
  if (!DISK_CODES.includes(error.code) && !isLocalFailure(error)) return error;
  const { code, message, remedy, facts, cause, retriable } = error;
  const named = { message: `On ${machine}: ${message}`, facts: { ...facts, machine } };
  return EtcdOpsError.relayed(code, { ...named, remedy, cause, isFinal: !retriable });
}
