import { connect, constants, type ClientHttp2Session, type ClientHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import { status } from '@grpc/grpc-js';
import { ResponseTimer, stretched } from '@etcd-ops/core';
import type { EtcdAddress } from '../access.ts';
import { outcomeOfHeaders, outcomeOfLoss, outcomeOfReset, outcomeOfResponse } from './byte-outcome.ts';
import { callBeside, type CallBesideOptions } from './call-beside.ts';
import { headersOf, prefixed, type CallHead } from './call-frame.ts';
import { FLOW_CONTROL_WINDOW_BYTES, KEEPALIVE_TIME_MS, KEEPALIVE_TIMEOUT_MS } from './channel-options.ts';
import type { CallStatus } from './etcd-failure.ts';
import { openTcp, openTls, type TlsSocketOptions } from './open-socket.ts';
import type { UnaryOutcome } from './unary-call.ts';

const GOAWAY_TEXT_BYTES_MAX = 200;

export interface ByteCallOptions extends CallHead {
  address: EtcdAddress;
  /** The TLS options, which are used only if the address requires TLS. */
  tls: TlsSocketOptions;
  /** The timeout for the TCP connection and the TLS handshake together. */
  connectTimeoutMs: number;
  /** The only request message of the call, without gRPC's length prefix. If it is undefined, messages are sent later with `send`. */
  request: Buffer | undefined;
  /** Returns the flow-control window: how many bytes the server may send while the reader is paused. It is called again at each ping. */
  windowBytes?: (() => number) | undefined;
  /** Receives the response's bytes with gRPC's length prefixes, split at arbitrary positions. A chunk is valid until the next `onData`. */
  onData(chunk: Buffer): void;
  /** Called once, after the last byte; code 0 is success. */
  onEnd(outcome: CallStatus): void;
}

/**
 * One gRPC call that delivers the raw bytes of its response as they arrive. It has its own connection, which is closed when the call ends
 * for any reason. `pause` slows down the server through HTTP/2 flow control.
 */
export class ByteCall {
  readonly #options: ByteCallOptions;
  readonly #socket: Socket;
  readonly #session: ClientHttp2Session;
  readonly #stream: ClientHttp2Stream;
  readonly #connectTimer: ResponseTimer;
  #windowBytes: number;
  #pingTimer: Disposable | undefined;
  #status: CallStatus | undefined;
  #allRead = false;
  #error: unknown;
  /** The explanation from the server's GOAWAY frame, if it has sent one. */
  #goaway: string | undefined;
  /** The buffer that contains the newest chunk. */
  #readBuffer: ArrayBufferLike | undefined;
  #ended = false;

  constructor(options: ByteCallOptions) {
    this.#options = options;
    const { address, tls, request } = options;
    this.#socket = address.secure ? openTls(address, tls) : openTcp(address);
    this.#connectTimer = new ResponseTimer(() => this.#connectTimedOut(), options.connectTimeoutMs);
    this.#windowBytes = options.windowBytes?.() ?? FLOW_CONTROL_WINDOW_BYTES;
    this.#session = connect(`${address.secure ? 'https' : 'http'}://${address.target}`, {
      createConnection: () => this.#socket,
      settings: { initialWindowSize: this.#windowBytes, enablePush: false },
    });
    this.#followSession(address.secure ? 'secureConnect' : 'connect');
    this.#stream = this.#session.request(headersOf(options));
    this.#followStream();
    if (request !== undefined) this.#stream.end(prefixed(request));
  }

  /** Sends another message. This is allowed only in a call that was opened without `request`. */
  send(message: Buffer): void {
    if (!this.#ended) this.#stream.write(prefixed(message));
  }

  /** Makes a small call over the same connection. Returns undefined if there is none, or it closed before an answer. Never rejects. */
  async callBeside(options: CallBesideOptions): Promise<UnaryOutcome | undefined> {
    const session = this.#session;
    if (this.#ended || session.connecting || session.closed) return undefined;
    return await callBeside(session, options).catch(() => undefined);
  }

  pause(): void {
    this.#stream.pause();
  }

  resume(): void {
    if (!this.#ended) this.#stream.resume();
  }

  cancel(): void {
    this.fail({ code: status.CANCELLED, details: 'cancelled here' });
  }

  /** Ends the call from this side with the given status. */
  fail(outcome: CallStatus): void {
    this.#end(outcome);
  }

  #followSession(ready: 'connect' | 'secureConnect'): void {
    const session = this.#session;
    this.#socket.once(ready, () => this.#connectTimer.clear());
    session.once('connect', () => {
      if (this.#ended) return;
      session.setLocalWindowSize(FLOW_CONTROL_WINDOW_BYTES);
      this.#pingLater();
    });
    session.on('error', (error) => {
      this.#error ??= error;
    });
    session.on('goaway', (code, _lastStreamId, data) => {
      const text = data?.subarray(0, GOAWAY_TEXT_BYTES_MAX).toString('latin1') ?? '';
      this.#goaway = `the server closed the connection (HTTP/2 code ${code}${text === '' ? '' : `, ${text}`})`;
    });
    session.once('close', () => this.#onClose());
  }

  #followStream(): void {
    const stream = this.#stream;
    stream.on('response', (headers) => {
      this.#status = outcomeOfHeaders(headers) ?? outcomeOfResponse(headers);
      // If the headers already decide the outcome, end the call now. The body, such as a proxy's HTML error page, is not needed.
      if (this.#status !== undefined) this.#end(this.#status);
    });
    stream.on('trailers', (trailers) => {
      this.#status = outcomeOfHeaders(trailers);
      this.#endWhenAllRead();
    });
    stream.on('data', (chunk: Buffer) => {
      if (this.#ended) return;
      this.#freePreviousBuffer(chunk);
      this.#options.onData(chunk);
    });
    stream.on('end', () => {
      this.#allRead = true;
      this.#endWhenAllRead();
    });
    stream.on('error', (error) => {
      // Do not record the error of an HTTP/2 stream reset. The reset's own error code is more informative, and is used instead.
      if (!('code' in error) || error.code !== 'ERR_HTTP2_STREAM_ERROR') this.#error ??= error.cause ?? error;
    });
    stream.once('close', () => this.#onClose());
  }

  /**
   * Frees the previous read buffer. Each socket read has its own buffer of up to 64 KiB. The HTTP/2 DATA frames from that read point into
   * the buffer, and are delivered in order. So when a chunk from a new buffer arrives, the previous buffer is not needed any more. Leaving
   * these buffers to the garbage collector costs a third of the CPU time of a watch, and tens of megabytes.
   */
  #freePreviousBuffer({ buffer }: Buffer): void {
    const previous = this.#readBuffer;
    if (previous === buffer) return;
    this.#readBuffer = buffer;
    // Transferring a buffer to length 0 releases its memory at once.
    if (previous instanceof ArrayBuffer) previous.transfer(0);
  }

  /** Ends the call once both the last byte and the trailers have arrived, in either order. */
  #endWhenAllRead(): void {
    if (this.#allRead && this.#status !== undefined) this.#end(this.#status);
  }

  /**
   * Handles a closed stream or connection. The connection is checked first, because Node.js reports a closed connection as a cancelled
   * stream (CANCEL).
   */
  #onClose(): void {
    if (this.#ended) return;
    const isLost = this.#error !== undefined || this.#session.closed || this.#session.destroyed;
    if (!isLost) this.#end(this.#status ?? outcomeOfReset(this.#stream.rstCode ?? constants.NGHTTP2_NO_ERROR));
    else this.#end(outcomeOfLoss(this.#goaway ?? this.#error));
  }

  #connectTimedOut(): void {
    this.#end(outcomeOfLoss(`connect ETIMEDOUT: no connection within ${stretched(this.#options.connectTimeoutMs)} ms`));
  }

  /** Sends a keepalive ping after a pause. `#pingTimer` is first the timer of the pause, and then that of the wait for the answer. */
  #pingLater(): void {
    this.#pingTimer = setTimeout(() => {
      this.#pingTimer = new ResponseTimer(() => this.#end(outcomeOfLoss('no answer to a ping')), KEEPALIVE_TIMEOUT_MS);
      this.#session.ping((error) => {
        if (this.#ended || error !== null) return;
        this.#pingTimer?.[Symbol.dispose]();
        this.#resizeWindow();
        this.#pingLater();
      });
    }, KEEPALIVE_TIME_MS);
  }

  /** Updates the flow-control window. A new initial window size also applies to open streams (RFC 9113, section 6.9.2). */
  #resizeWindow(): void {
    const initialWindowSize = this.#options.windowBytes?.() ?? this.#windowBytes;
    if (initialWindowSize !== this.#windowBytes) this.#session.settings({ initialWindowSize });
    this.#windowBytes = initialWindowSize;
  }

  #end(outcome: CallStatus): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#connectTimer.clear();
    this.#pingTimer?.[Symbol.dispose]();
    this.#session.destroy();
    // Destroy the socket directly. An HTTP/2 session that is already closing would wait for the server, which may never close its side.
    this.#socket.destroy();
    this.#options.onEnd(outcome);
  }
}
