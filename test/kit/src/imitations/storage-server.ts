import { createServer as createHttpServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { setTimeout as delay } from 'node:timers/promises';
import type { StorageAnswer } from './storage-answer.ts';
import { ServerFaults, type ServerFaultEffect } from './server-faults.ts';

export interface StorageServerOptions {
  /** A certificate and key in PEM format. Setting them enables HTTPS. */
  tls?: { cert: string; key: string };
  clock?: () => number;
}

/** A received request, for assertions in tests. */
export interface StorageSeen {
  operation: string;
  method: string;
  url: string;
  headers: Readonly<Record<string, string | undefined>>;
  bodyBytes: number;
  status: number;
}

type HeadersOf = Readonly<Record<string, string | undefined>>;

/** The HTTP server on which the mock object stores are based. It records requests and injects faults. */
export abstract class StorageServer<
  Request extends { operation: string; method: string; headers: HeadersOf },
  Effect extends { kind: string } = ServerFaultEffect,
> implements AsyncDisposable {
  readonly faults = new ServerFaults<Request, Effect | ServerFaultEffect>();
  readonly seen: StorageSeen[] = [];
  /** The highest number of concurrent requests so far. */
  inFlightMax = 0;
  readonly #options: StorageServerOptions;
  readonly #server: Server;
  #port = 0;
  #inFlight = 0;

  protected constructor(options: StorageServerOptions) {
    this.#options = options;
    const listener = (request: IncomingMessage, response: ServerResponse): void => {
      this.#serve(request, response).catch(() => response.destroy());
    };
    this.#server =
      options.tls === undefined ? createHttpServer(listener) : createHttpsServer({ ...options.tls }, listener);
    this.#server.requestTimeout = 0;
  }

  /** Parses the request header; the body is not available yet. */
  protected abstract parse(incoming: IncomingMessage): Request;
  protected abstract answer(
    request: Request,
    asked: { raw: Buffer; effect: Effect | ServerFaultEffect | undefined; nowMs: number },
  ): StorageAnswer;

  get port(): number {
    return this.#port;
  }

  /** `http://127.0.0.1:PORT` */
  get endpoint(): string {
    return `${this.#options.tls === undefined ? 'http' : 'https'}://127.0.0.1:${this.#port}`;
  }

  /** Returns the number of received requests of an operation. */
  count(operation: string): number {
    return this.seen.filter((seen) => seen.operation === operation).length;
  }

  async close(): Promise<void> {
    if (!this.#server.listening) return;
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    this.#server.closeAllConnections();
    await closed;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  protected async listen(): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen(0, '127.0.0.1', resolve);
    });
    const address = this.#server.address();
    if (address === null || typeof address === 'string') throw new Error('a TCP server without a port');
    this.#port = address.port;
  }

  async #serve(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const request = this.parse(incoming);
    const effect = this.faults.take(request);
    const { operation, method, headers } = request;
    const seen: StorageSeen = { operation, method, url: incoming.url ?? '', headers, bodyBytes: 0, status: 0 };
    this.seen.push(seen);
    this.#inFlight++;
    this.inFlightMax = Math.max(this.inFlightMax, this.#inFlight);
    try {
      const fault = isCommon(effect) ? effect : undefined;
      const raw = await readBody(incoming, fault?.kind === 'cut-request' ? fault.afterBytes : undefined);
      if (raw === undefined) {
        incoming.socket.resetAndDestroy();
        return;
      }
      seen.bodyBytes = raw.length;
      const answer =
        fault?.kind === 'foreign-answer'
          ? fault.answer
          : this.answer(request, { raw, effect, nowMs: (this.#options.clock ?? Date.now)() });
      if (fault?.kind === 'without-header') delete answer.headers[fault.name];
      seen.status = answer.status;
      if (fault?.kind === 'hold') await fault.until;
      await send(incoming, response, { answer, fault });
    } finally {
      this.#inFlight--;
    }
  }
}

const COMMON = [
  'refuse',
  'cut-request',
  'lose-answer',
  'half-answer',
  'hold',
  'foreign-answer',
  'without-header',
  'trickle',
] satisfies ServerFaultEffect['kind'][];

/** Returns true for a fault that this base class injects. Faults that are specific to one service are handled by its subclass. */
function isCommon(effect: { kind: string } | undefined): effect is ServerFaultEffect {
  return effect !== undefined && (COMMON as string[]).includes(effect.kind);
}

/** Reads the request body; returns undefined when the connection was cut on purpose. */
async function readBody(incoming: IncomingMessage, cutAfterBytes: number | undefined): Promise<Buffer | undefined> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  if (cutAfterBytes === 0) return undefined;
  for await (const chunk of incoming as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (cutAfterBytes !== undefined && bytes >= cutAfterBytes) return undefined;
  }
  return cutAfterBytes === undefined ? Buffer.concat(chunks) : undefined;
}

async function send(
  incoming: IncomingMessage,
  response: ServerResponse,
  { answer, fault }: { answer: StorageAnswer; fault: ServerFaultEffect | undefined },
): Promise<void> {
  if (fault?.kind === 'lose-answer') {
    incoming.socket.resetAndDestroy();
    return;
  }
  const { body } = answer;
  response.writeHead(answer.status, { 'content-length': String(body.length), ...answer.headers });
  if (fault?.kind === 'half-answer') {
    response.write(body.subarray(0, body.length >>> 1), () => incoming.socket.resetAndDestroy());
    return;
  }
  if (fault?.kind === 'trickle') {
    for (let at = 0; at < body.length && !response.destroyed; at += fault.chunkBytes) {
      await delay(fault.pauseMs);
      response.write(body.subarray(at, at + fault.chunkBytes));
    }
  }
  response.end(fault?.kind === 'trickle' ? undefined : body);
}
