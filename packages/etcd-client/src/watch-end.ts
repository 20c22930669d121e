import { status } from '@grpc/grpc-js';
import { EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import type { EtcdConnection, RpcMethod } from './grpc/connection.ts';
import type { CallStatus } from './grpc/etcd-failure.ts';

export const WATCH_METHOD: RpcMethod = { service: 'Watch', name: 'Watch' };

/** These are the texts of grpc-go above the server's limit (`SendMsg` in stream.go), and above 4 GiB (`encode` in rpc_util.go). */
const TOO_LARGE_TO_SEND = /trying to send message larger than max|grpc: message too large/;

export type WatchEnd =
  /** etcd refused or ended the watch. `compactRevision`: the history below it is compacted. */
  | { kind: 'canceled'; compactRevision?: number; reason: string }
  | { kind: 'error'; error: EtcdOpsError }
  /** By `cancel`, or by the signal. */
  | { kind: 'aborted' };

/**
 * Returns true when etcd ended the watch because one response exceeds the 2 GiB that it sends in a message (`maxSendBytes` in
 * v3rpc/grpc.go). Only a watch with `fragment` gets past that response.
 */
export function isTooLargeToSend(end: WatchEnd): boolean {
  return end.kind === 'error' && TOO_LARGE_TO_SEND.test(end.error.message);
}

/** Returns the end for a stream that the server ended. etcd never ends a watch with OK by itself, so OK means that it stopped. */
export function endOfStream(connection: EtcdConnection, outcome: CallStatus): WatchEnd {
  const failure = outcome.code === status.OK ? { code: status.UNAVAILABLE, details: 'the stream ended' } : outcome;
  return { kind: 'error', error: connection.failure(WATCH_METHOD, failure) };
}

/** Returns the end for a watch in which an error was thrown, or whose owner aborted it. */
export function endOfFailure(connection: EtcdConnection, error: unknown, signal: AbortSignal | undefined): WatchEnd {
  if (signal?.aborted === true) return { kind: 'aborted' };
  if (isEtcdOpsError(error)) return { kind: 'error', error };
  const message = `The watch at ${connection.endpoint} failed`;
  return { kind: 'error', error: new EtcdOpsError('ETCD_FAILED', { message, cause: error }) };
}

/**
 * Reports the end to the owner. On a closed connection everything fails within one turn of the event loop: an owner that opens the next
 * watch at once would starve all timers and sockets. An error is therefore reported in a later turn.
 */
export function reportEnd(end: WatchEnd, resolve: (end: WatchEnd) => void): void {
  if (end.kind === 'error') setImmediate(() => resolve(end));
  else resolve(end);
}
