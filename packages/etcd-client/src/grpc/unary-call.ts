import { connectivityState, status, type Channel, type InterceptingListener, type Metadata } from '@grpc/grpc-js';
import { ResponseTimer, stretched } from '@etcd-ops/core';
import { unanswered, type CallStatus } from './etcd-failure.ts';

export interface UnaryCallOptions {
  channel: Channel;
  /** The gRPC method, such as `/etcdserverpb.KV/Range`. */
  path: string;
  metadata: Metadata;
  request: Buffer;
  /** Timeout for the whole call. */
  timeoutMs: number;
  signal?: AbortSignal | undefined;
}

export type UnaryOutcome = { ok: true; message: Buffer } | { ok: false; failure: CallStatus };

/**
 * Makes a gRPC call with one request and one response. It bypasses the stream classes of grpc-js, so the messages are plain bytes. The
 * promise never rejects.
 */
export function unaryCall({
  channel,
  path,
  metadata,
  request,
  timeoutMs,
  signal,
}: UnaryCallOptions): Promise<UnaryOutcome> {
  return new Promise((resolve) => {
    // Set no gRPC deadline, because a deadline would also count the time in which this process is starved of CPU. Instead, a separate timer
    // cancels the call, which also ends the call on the server.
    const call = channel.createCall(path, Infinity, null, null, null);
    const timer = new ResponseTimer(() => {
      const isUnanswered = channel.getConnectivityState(false) === connectivityState.READY;
      resolve({
        ok: false,
        failure: { ...unanswered(`no answer within ${stretched(timeoutMs) / 1_000} s`), isUnanswered },
      });
      abort();
    }, timeoutMs);
    const abort = (): void => call.cancelWithStatus(status.CANCELLED, 'cancelled here');
    let answer: Buffer | undefined;
    const listener: InterceptingListener = {
      onReceiveMetadata: () => {},
      onReceiveMessage: (message: Buffer) => {
        answer ??= message;
      },
      onReceiveStatus: ({ code, details }) => {
        timer.clear();
        signal?.removeEventListener('abort', abort);
        if (code !== status.OK) resolve({ ok: false, failure: { code, details } });
        else if (answer !== undefined) resolve({ ok: true, message: answer });
        else resolve({ ok: false, failure: { code: status.INTERNAL, details: 'the response contains no message' } });
      },
    };
    call.start(metadata, listener);
    if (signal?.aborted === true) abort();
    else signal?.addEventListener('abort', abort, { once: true });
    call.sendMessageWithContext({}, request);
    call.halfClose();
    call.startRead();
  });
}
