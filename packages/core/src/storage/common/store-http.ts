import { request as httpRequest, Agent as HttpAgent, type ClientRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { ResponseTimer, stretched } from '../../base/response-timer.ts';
import { TrustingAgent } from './trusting-agent.ts';

export interface StoreHttpOptions {
  /** CA certificates (PEM) to trust besides the system's. */
  ca?: string[];
  insecureSkipVerify?: boolean;
  /** Maximum time without any transferred byte during a request. */
  idleTimeoutMs: number;
  socketsMax: number;
  /** Returns the proxy environment variables for an origin. */
  proxyEnvOf: (origin: string) => NodeJS.ProcessEnv;
}

export interface WireRequest {
  method: string;
  url: string;
  headers: Readonly<Record<string, string>>;
  /** The request body. For an iterable, each chunk is sent before the next is requested, so the source may reuse one buffer. */
  body?: string | Uint8Array | AsyncIterable<Uint8Array> | undefined;
}

const ANSWER_BYTES_MAX = 32 * 1024 * 1024;
const CONNECT_TIMEOUT_MS = 15_000;

export class StoreTimeoutError extends Error {
  override readonly name = 'TimeoutError';
}

/**
 * Sends single requests to a store, with an idle timeout. The providers' SDKs limit the duration of the whole request instead, and a large
 * upload on a slow connection would exceed that limit. This client follows no redirects and never retries.
 */
export class StoreHttp {
  readonly #options: StoreHttpOptions;
  readonly #agents = new Map<string, HttpAgent>();

  constructor(options: StoreHttpOptions) {
    this.#options = options;
  }

  /** Resolves when the response headers have arrived. The caller must read or destroy the body. */
  async send({ method, url, headers, body }: WireRequest, signal: AbortSignal | undefined): Promise<IncomingMessage> {
    const address = new URL(url);
    const options = { method, headers, agent: this.#agentFor(address), ...(signal === undefined ? {} : { signal }) };
    const outgoing = address.protocol === 'https:' ? httpsRequest(address, options) : httpRequest(address, options);
    return await new Promise<IncomingMessage>((resolve, reject) => {
      let response: IncomingMessage | undefined;
      // A server that rejects a request early closes the connection while the body is still being sent. In that case, report the server's
      // response instead of the broken pipe.
      outgoing.on('error', (error) => (response === undefined ? reject(error) : response.destroy(error)));
      outgoing.once('response', (incoming) => {
        response = incoming;
        resolve(incoming);
      });
      this.#setTimeouts(outgoing, () => response);
      if (typeof body === 'object' && Symbol.asyncIterator in body) {
        writeAll(outgoing, body).catch((error: unknown) => outgoing.destroy(error as Error));
      } else {
        outgoing.end(body);
      }
    });
  }

  close(): void {
    for (const agent of this.#agents.values()) agent.destroy();
    this.#agents.clear();
  }

  #agentFor({ origin, protocol }: URL): HttpAgent {
    const known = this.#agents.get(origin);
    if (known !== undefined) return known;
    const { ca = [], insecureSkipVerify = false, socketsMax: maxSockets, proxyEnvOf } = this.#options;
    const common = { keepAlive: true, maxSockets, proxyEnv: proxyEnvOf(origin) };
    const agent =
      protocol === 'https:'
        ? new TrustingAgent({ ...common, rejectUnauthorized: !insecureSkipVerify }, ca)
        : new HttpAgent(common);
    this.#agents.set(origin, agent);
    return agent;
  }

  /** Sets a timeout for connecting, and one for an idle connection. `response` returns the response once it has arrived. */
  #setTimeouts(outgoing: ClientRequest, response: () => IncomingMessage | undefined): void {
    const idleTimeoutMs = stretched(this.#options.idleTimeoutMs);
    outgoing.once('socket', (socket) => {
      // A reused socket is connected already.
      if (!socket.connecting) return;
      const timer = new ResponseTimer(() => {
        outgoing.destroy(new StoreTimeoutError(`no connection within ${stretched(CONNECT_TIMEOUT_MS)} ms`));
      }, CONNECT_TIMEOUT_MS);
      const stop = (): void => timer.clear();
      socket.once('connect', stop).once('close', stop);
    });
    outgoing.setTimeout(idleTimeoutMs, () => {
      // If received data is still waiting to be read, the connection is idle only because this process reads slowly. That is not a timeout
      // of the server.
      if ((response()?.readableLength ?? 0) > 0) {
        outgoing.setTimeout(idleTimeoutMs);
        return;
      }
      outgoing.destroy(new StoreTimeoutError(`no data was received for ${idleTimeoutMs} ms`));
    });
  }
}

async function writeAll(outgoing: ClientRequest, chunks: AsyncIterable<Uint8Array>): Promise<void> {
  let endWait = (): void => {};
  // Also resolve on `close`, because the write callback is never called for a request that never got a connection.
  outgoing.once('close', () => endWait());
  for await (const chunk of chunks) {
    if (outgoing.destroyed) return;
    await new Promise<void>((resolve) => {
      endWait = resolve;
      outgoing.write(chunk, () => resolve());
    });
  }
  outgoing.end();
}

/** Reads the whole body of a response that is an XML or JSON document. */
export async function readDocument(response: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > ANSWER_BYTES_MAX) throw new Error(`the response has more than ${ANSWER_BYTES_MAX} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks, bytes);
}
