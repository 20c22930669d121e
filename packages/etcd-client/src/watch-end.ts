import { status } from '@grpc/grpc-js';
import { EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import type { EtcdConnection, RpcMethod } from './grpc/connection.ts';
import type { CallStatus } from './grpc/etcd-failure.ts';

export const WATCH_METHOD: RpcMethod = { service: 'Watch', name: 'Watch' };

/** Matches grpc-go's errors for a message above the server's limit (`SendMsg`, stream.go) or above 4 GiB (`encode`, rpc_util.go). */
const TOO_LARGE_TO_SEND = /trying to send message larger than max|grpc: message too large/;

export type WatchEnd =
  /** etcd refused or cancelled the watch. If `compactRevision` is set, the history below that revision is compacted. */
  | { kind: 'canceled'; compactRevision?: number; reason: string }
  | { kind: 'error'; error: EtcdOpsError }
  /** The watch was ended by `cancel` or by the abort signal. */
  | { kind: 'aborted' };

/**
 * Returns true if etcd ended the watch because one response exceeds its message limit of 2 GiB (`maxSendBytes` in v3rpc/grpc.go). Only a
 * watch with `fragment` can receive that response.
 */
export function isTooLargeToSend(end: WatchEnd): boolean {
  return end.kind === 'error' && TOO_LARGE_TO_SEND.test(end.error.message);
}

/**
 * Returns the `WatchEnd` for a stream that the server closed. etcd never ends a watch with status OK by itself, so OK means that etcd has
 * stopped.
 */
export function endOfStream(connection: EtcdConnection, outcome: CallStatus): WatchEnd {
  const failure = outcome.code === status.OK ? { code: status.UNAVAILABLE, details: 'the stream ended' } : outcome;
  return { kind: 'error', error: connection.failure(WATCH_METHOD, failure) };
}

/** Returns the `WatchEnd` for a watch in which an error was thrown, or which the caller aborted. */
function endOfFailure(connection: EtcdConnection, error: unknown, signal: AbortSignal | undefined): WatchEnd {
  if (signal?.aborted === true) return { kind: 'aborted' };
  if (isEtcdOpsError(error)) return { kind: 'error', error };
  const message = `The watch at ${connection.endpoint} failed`;
  return { kind: 'error', error: new EtcdOpsError('ETCD_FAILED', { message, cause: error }) };
}

/** Returns the outcome of a watch that etcd has cancelled. A missing leader is an error, because no history was lost. */
export function endOfCancel(error: EtcdOpsError, compactRevision: number, reason: string): WatchEnd {
  if (error.code === 'ETCD_NO_LEADER') return { kind: 'error', error };
  return { kind: 'canceled', ...(compactRevision > 0 && { compactRevision }), reason };
}

/** Ends a watch exactly once, at the latest when its signal is aborted. */
export class WatchLifetime {
  readonly #connection: EtcdConnection;
  readonly #signal: AbortSignal | undefined;
  readonly #stop: () => void;
  readonly #closing = Promise.withResolvers<WatchEnd>();
  readonly closed = this.#closing.promise;
  #hasEnded = false;

  /** @param stop Releases the watch's call and timers. It is called at once if the signal is already aborted. */
  constructor(connection: EtcdConnection, signal: AbortSignal | undefined, stop: () => void) {
    this.#connection = connection;
    this.#signal = signal;
    this.#stop = stop;
    signal?.addEventListener('abort', this.abort, { once: true });
    if (signal?.aborted === true) this.abort();
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  readonly abort = (): void => this.end({ kind: 'aborted' });

  fail(error: unknown): void {
    this.end(endOfFailure(this.#connection, error, this.#signal));
  }

  /**
   * Stops the watch, and settles `closed`. An error is reported in a later turn of the event loop. On a closed connection, a new watch
   * fails immediately. Without the delay, a caller that keeps reopening the watch would never yield to timers and sockets.
   */
  end(end: WatchEnd): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#signal?.removeEventListener('abort', this.abort);
    this.#stop();
    if (end.kind === 'error') setImmediate(() => this.#closing.resolve(end));
    else this.#closing.resolve(end);
  }
}
