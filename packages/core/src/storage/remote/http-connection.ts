import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { EtcdOpsError } from '../../base/errors.ts';
import { proxyEnvironment, type Environment } from '../common/proxy-environment.ts';
import { readStoreCertificates } from '../common/store-certificates.ts';
import { parseRetryAfter, storeFailure, type ProviderPage, type RequestFailure } from '../common/store-failures.ts';
import { readDocument, StoreHttp, type StoreHttpOptions, type WireRequest } from '../common/store-http.ts';
import type { RemoteStoreSpec } from '../common/store-spec.ts';
import { describeAnswer, isRefusalByStatus, WrongAnswer } from '../common/wrong-answer.ts';
import type { RequestOptions } from './remote-bucket.ts';

const IDLE_TIMEOUT_MS = 60_000;
const SOCKETS_MAX = 256;

export interface HttpAnswer {
  status: number;
  headers: IncomingHttpHeaders;
  /** The response body. It is empty if the body is delivered through `stream`. */
  body: Buffer;
  /** The unread content of a download. */
  stream?: IncomingMessage;
}

/** The error code (`reason`), message and request id of an error response, which is called a refusal here. */
export type ServiceRejection = Pick<RequestFailure, 'reason' | 'detail' | 'requestId'>;

/** The provider-specific part of a connection: how Azure or Google Cloud Storage reports errors. */
export interface Dialect {
  readonly description: string;
  readonly page: ProviderPage;
  /** Secrets that must be removed from error messages. */
  readonly secrets: readonly string[];
  /** Parses an error response. Returns undefined if it is not in this service's error format. */
  refusalOf(answer: HttpAnswer): ServiceRejection | undefined;
}

export interface HttpCall<Result> extends RequestOptions {
  /** The action to name in error messages, such as `Writing prod/t00000001/...`. */
  action: string;
  /** The HTTP status codes that the `read` callback can handle. */
  statuses: readonly number[];
  /** Set if the body of a successful response is an object's content, which `read` then consumes as a stream. */
  isDownload?: boolean;
  /** Maps expected error codes to the result that is returned instead of throwing: `{ BlobAlreadyExists: 'exists' }`. */
  refusals?: Readonly<Record<string, NoInfer<Result>>>;
  /** @throws WrongAnswer if the response is not one that the service's API defines. */
  read: (answer: HttpAnswer) => Result;
}

/** Builds the TLS, timeout and proxy options for the requests to a store. It throws if the CA certificates cannot be read. */
export async function httpOptionsOf(spec: RemoteStoreSpec, environment: Environment): Promise<StoreHttpOptions> {
  return {
    ca: spec.caFile === undefined ? [] : [await readStoreCertificates(spec.caFile)],
    insecureSkipVerify: spec.insecureSkipVerify ?? false,
    idleTimeoutMs: spec.requestTimeoutMs ?? IDLE_TIMEOUT_MS,
    socketsMax: SOCKETS_MAX,
    proxyEnvOf: (origin) => proxyEnvironment(origin, environment),
  };
}

/** Sends the requests of an adapter that parses the responses itself, and converts every failure to a STORE_... error. */
export class HttpConnection {
  /** How far the store's clock was ahead of this host's clock in the most recent response. */
  clockAheadMs: number | undefined;
  readonly #http: StoreHttp;
  readonly #dialect: Dialect;

  constructor(options: StoreHttpOptions, dialect: Dialect) {
    this.#http = new StoreHttp(options);
    this.#dialect = dialect;
  }

  async call<Result>(request: WireRequest, call: HttpCall<Result>): Promise<Result> {
    let response: IncomingMessage | undefined;
    try {
      response = await this.#http.send(request, call.signal);
      const { statusCode: status = 0, headers } = response;
      const aheadMs = Date.parse(headers.date ?? '') - Date.now();
      if (!Number.isNaN(aheadMs)) this.clockAheadMs = aheadMs;
      const isUnderstood = call.statuses.includes(status);
      if (isUnderstood && status < 300 && call.isDownload === true) {
        return call.read({ status, headers, body: Buffer.alloc(0), stream: response });
      }
      const answer = { status, headers, body: await readDocument(response) };
      return isUnderstood ? call.read(answer) : this.#handleRefusal(answer, call);
    } catch (error) {
      response?.destroy();
      if (error instanceof EtcdOpsError) throw error;
      const { code, name, message } = error as NodeJS.ErrnoException;
      const reason = call.signal?.aborted === true ? 'AbortError' : (code ?? name);
      throw this.failure(call.action, { reason, detail: message });
    }
  }

  failure(action: string, facts: Omit<RequestFailure, 'action' | 'store' | 'secrets'>): EtcdOpsError {
    const { description: store, page, secrets } = this.#dialect;
    return storeFailure({ ...facts, action, store, page, secrets });
  }

  close(): void {
    this.#http.close();
  }

  /** Handles a status that the call does not expect. Returns the result for an expected error code, and otherwise throws. */
  #handleRefusal<Result>(answer: HttpAnswer, { action, refusals = {} }: HttpCall<Result>): Result {
    const { status, headers } = answer;
    const refusal =
      // Prefer the service's own error. A few statuses, which a gateway may send, count without one.
      (status >= 400 ? this.#dialect.refusalOf(answer) : undefined) ??
      (isRefusalByStatus(answer) ? { reason: `HTTP ${status}`, detail: describeAnswer(answer) } : undefined);
    // A 404 page from another server must not be mistaken for a missing object.
    if (refusal === undefined) throw new WrongAnswer(`${describeAnswer(answer)} with the status ${status}`);
    if (Object.hasOwn(refusals, refusal.reason)) return refusals[refusal.reason] as Result;
    const retryAfterMs = parseRetryAfter(headers['retry-after'], Date.now());
    throw this.failure(action, { ...refusal, status, retryAfterMs });
  }
}

/** @throws WrongAnswer when the header is missing. */
export function headerOf({ headers }: Pick<HttpAnswer, 'headers'>, name: string): string {
  const value = headers[name];
  if (value === undefined || value === '') throw new WrongAnswer(`a response without the header ${name}`);
  return String(value);
}
