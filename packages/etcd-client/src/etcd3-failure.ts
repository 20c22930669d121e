import { status } from '@grpc/grpc-js';
import { isEtcdOpsError, type EtcdOpsError } from '@etcd-ops/core';
import { etcdFailure, type CallSite } from './grpc/etcd-failure.ts';

/**
 * Matches the error messages of the `etcd3` client, such as `EtcdError: 5 NOT_FOUND: etcdserver: ...`. They consist of the gRPC status
 * code, its name, and the server's text.
 */
const GRPC_MESSAGE = /^(?:\w+: )?\d+ ([A-Z_]+): (.*)$/s;

/** Translates an error of the `etcd3` client into the project's error codes. */
export function etcd3Failure(callSite: CallSite, error: unknown): EtcdOpsError {
  if (isEtcdOpsError(error)) return error;
  const errorText = error instanceof Error ? error.message : String(error);
  const [, name = 'UNKNOWN', details = errorText] = GRPC_MESSAGE.exec(errorText) ?? [];
  // After three failures, the client's circuit breaker waits a few seconds before it tries the address again.
  const isWaiting = errorText.includes('circuit breaker is open');
  if (isWaiting) {
    return etcdFailure(callSite, { code: status.UNAVAILABLE, details: 'no answer to the last three calls' });
  }
  return etcdFailure(callSite, { code: status[name as keyof typeof status], details });
}
