import { AsyncLocalStorage } from 'node:async_hooks';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { Readable } from 'node:stream';
import { readDocument, StoreHttp, type StoreHttpOptions } from '../common/store-http.ts';

/** The state of one SDK request. It carries what the SDK does not pass through: the abort signal, and the raw response. */
export interface OssExchange {
  signal?: AbortSignal | undefined;
  /** Set if the caller reads the response body. The SDK then receives an empty body. */
  readsBody?: boolean;
  /** Set if the server responded. */
  answer?: { status: number; headers: IncomingHttpHeaders; body?: Buffer };
  /** Set if no response arrived. */
  failure?: unknown;
}

/** The request that the SDK passes to its HTTP client. Only the fields that etcd-ops uses are declared. */
interface SdkRequest {
  method: string;
  headers: Record<string, string | number | undefined>;
  content?: string | Uint8Array;
  stream?: Readable | null;
  /** Set if the SDK expects the response body as a stream. */
  customResponse?: boolean;
}

interface SdkResponse {
  status: number;
  headers: IncomingHttpHeaders;
  data?: Buffer;
  res?: IncomingMessage | { status: number; headers: IncomingHttpHeaders };
}

/** A minimal document for the SDK to parse in place of a large body that the caller parses itself. */
const EMPTY_ANSWER = Buffer.from('<Answer><Empty/></Answer>');

/**
 * Replaces the SDK's HTTP client. The SDK's client cannot be cancelled, does not return the body of a refused download, and ignores
 * proxies. It also has no idle timeout. It only limits the duration of the whole request, and a large upload on a slow connection would
 * exceed that limit.
 */
export class OssTransport {
  readonly #http: StoreHttp;
  readonly #exchanges = new AsyncLocalStorage<OssExchange>();

  constructor(options: StoreHttpOptions) {
    this.#http = new StoreHttp(options);
  }

  /** Runs `work`, and associates the SDK requests that it makes with the given `OssExchange`. */
  async during<T>(exchange: OssExchange, work: () => Promise<T>): Promise<T> {
    return await this.#exchanges.run(exchange, work);
  }

  close(): void {
    this.#http.close();
  }

  /** Sends a request. This is the only method that the SDK calls on an HTTP client. */
  async request(url: string, request: SdkRequest): Promise<SdkResponse> {
    const exchange = this.#exchanges.getStore() ?? {};
    try {
      const { method, stream, content } = request;
      const wire = { method, url, headers: wireHeaders(request.headers), body: stream ?? content };
      const response = await this.#http.send(wire, exchange.signal);
      const status = response.statusCode ?? 0;
      const { headers } = response;
      exchange.answer = { status, headers };
      // A successful download is passed on as a stream. Any other body is read here.
      if (request.customResponse === true && status < 300) return { status, headers, res: response };
      const data = await readDocument(response);
      exchange.answer.body = data;
      const bodyForSdk = exchange.readsBody === true && status < 300 ? EMPTY_ANSWER : data;
      return {
        status,
        headers,
        data: bodyForSdk,
        ...(request.customResponse === true ? {} : { res: { status, headers } }),
      };
    } catch (error) {
      exchange.failure = error;
      throw error;
    }
  }
}

/**
 * Returns the headers to send, without the SDK's `Host` header, so that the host of the URL applies. If the endpoint is an IP address, the
 * SDK would send the host name of a public region.
 */
function wireHeaders(headers: SdkRequest['headers']): Record<string, string> {
  const plain: Record<string, string> = {};
  for (const [name, value] of Object.entries(headers)) {
    if (value !== undefined && name.toLowerCase() !== 'host') plain[name] = String(value);
  }
  return plain;
}
