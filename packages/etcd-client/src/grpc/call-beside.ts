import { constants, type ClientHttp2Session } from 'node:http2';
import { status } from '@grpc/grpc-js';
import { ResponseTimer, stretched } from '@etcd-ops/core';
import { outcomeOfHeaders, outcomeOfReset, outcomeOfResponse } from './byte-outcome.ts';
import { headersOf, PREFIX_BYTES, prefixed, type CallHead } from './call-frame.ts';
import { unanswered, type CallStatus } from './etcd-failure.ts';
import type { UnaryOutcome } from './unary-call.ts';

export interface CallBesideOptions extends CallHead {
  request: Buffer;
  /** Timeout for the whole call. */
  timeoutMs: number;
  signal?: AbortSignal | undefined;
}

/**
 * Makes a unary gRPC call over the HTTP/2 connection of an open stream, such as a watch, which saves a second connection. The call and the
 * stream do not delay each other, because each has its own flow-control window. Returns undefined when the connection closed before a
 * response.
 * @throws Error when the connection accepts no further call.
 */
export function callBeside(
  session: ClientHttp2Session,
  { request, timeoutMs, signal, ...head }: CallBesideOptions,
): Promise<UnaryOutcome | undefined> {
  return new Promise((resolve) => {
    const stream = session.request(headersOf(head));
    const chunks: Buffer[] = [];
    let serverStatus: CallStatus | undefined;
    const end = (outcome: UnaryOutcome | undefined): void => {
      timer.clear();
      signal?.removeEventListener('abort', abort);
      resolve(outcome);
    };
    const failCall = (failure: CallStatus): void => {
      end({ ok: false, failure });
      stream.close(constants.NGHTTP2_CANCEL);
    };
    const abort = (): void => failCall({ code: status.CANCELLED, details: 'cancelled here' });
    const timer = new ResponseTimer(() => {
      failCall(unanswered(`no answer within ${stretched(timeoutMs) / 1_000} s`));
    }, timeoutMs);
    stream.on('response', (headers) => {
      serverStatus = outcomeOfHeaders(headers) ?? outcomeOfResponse(headers);
    });
    stream.on('trailers', (trailers) => {
      serverStatus ??= outcomeOfHeaders(trailers);
    });
    // Copy the chunk. The stream that shares this connection frees each of the socket's read buffers as soon as the next buffer arrives.
    stream.on('data', (chunk: Buffer) => void chunks.push(Buffer.from(chunk)));
    // The error can be ignored, because a `close` event follows.
    stream.on('error', () => undefined);
    stream.once('close', () => {
      if (serverStatus?.code === status.OK) end(readSingleMessage(Buffer.concat(chunks)));
      else if (serverStatus !== undefined) end({ ok: false, failure: serverStatus });
      else if (session.closed || session.destroyed) end(undefined);
      else end({ ok: false, failure: outcomeOfReset(stream.rstCode ?? constants.NGHTTP2_NO_ERROR) });
    });
    if (signal?.aborted === true) return abort();
    signal?.addEventListener('abort', abort, { once: true });
    stream.end(prefixed(request));
  });
}

function readSingleMessage(bytes: Buffer): UnaryOutcome {
  // gRPC's prefix is one byte for the compression flag, which must be 0, and four bytes for the length.
  const isOneMessage =
    bytes.length >= PREFIX_BYTES && bytes[0] === 0 && bytes.readUInt32BE(1) === bytes.length - PREFIX_BYTES;
  if (isOneMessage) return { ok: true, message: bytes.subarray(PREFIX_BYTES) };
  return { ok: false, failure: { code: status.INTERNAL, details: 'the response is not exactly one message' } };
}
