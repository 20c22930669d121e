import { WrongAnswer } from '../common/wrong-answer.ts';
import type { OssCredentialChain, OssCredentials } from './oss-credentials.ts';
import { wrongOssAnswer, type OssOperation } from './oss-defined-answers.ts';
import type { OssEndpoint } from './oss-endpoint.ts';
import { isKeyRefused, ossCodeOf, ossFailure } from './oss-failures.ts';
import { ossSdk, type OssSdk } from './oss-sdk.ts';
import type { OssExchange, OssTransport } from './oss-transport.ts';

interface Call<Expected extends string> {
  /** Name in the API reference; determines which answers are valid. */
  operation: OssOperation;
  /** Action for error messages: `Reading`. */
  action: string;
  key: string;
  signal?: AbortSignal | undefined;
  /** `work` reads the answer's body itself. */
  readsBody?: boolean;
  /** OSS error codes that `run` returns instead of throwing, such as `NoSuchKey`. */
  expected?: readonly Expected[];
}

/** Runs calls of the Alibaba OSS SDK on one bucket. The SDK client is created again whenever the access key changes. */
export class OssCalls {
  readonly #bucket: string;
  readonly #chain: OssCredentialChain;
  readonly #transport: OssTransport;
  readonly #locate: (credentials: OssCredentials) => OssEndpoint;
  #sdk: { of: OssCredentials; sdk: OssSdk; endpoint: OssEndpoint };
  #clockAheadMs: number | undefined;

  constructor(
    credentials: OssCredentials,
    options: {
      bucket: string;
      chain: OssCredentialChain;
      transport: OssTransport;
      /** Returns the endpoint. It may come with the credentials, unless it is configured. */
      locate: (credentials: OssCredentials) => OssEndpoint;
    },
  ) {
    this.#bucket = options.bucket;
    this.#chain = options.chain;
    this.#transport = options.transport;
    this.#locate = options.locate;
    this.#sdk = this.#createClient(credentials);
  }

  get endpointUrl(): string {
    return this.#sdk.endpoint.url;
  }

  /** Difference between the server's clock and ours in its last answer, in whole seconds. */
  get clockAheadMs(): number | undefined {
    return this.#clockAheadMs;
  }

  /**
   * Sends one request. If the key is refused, the credentials are read again, and the request is repeated if there is a new key.
   * @returns the SDK's result, or the code of an expected refusal.
   * @throws EtcdOpsError
   */
  async run<T, Expected extends string = never>(
    call: Call<Expected>,
    work: (sdk: OssSdk, exchange: OssExchange) => Promise<T>,
  ): Promise<T | Expected> {
    const credentials = await this.#chain.get();
    const first = await this.#try(call, work, credentials);
    if (first.done || !isKeyRefused(first.code)) return unwrap(first);
    const renewed = await this.#chain.renew().catch(() => credentials);
    return unwrap(renewed === credentials ? first : await this.#try(call, work, renewed));
  }

  close(): void {
    this.#transport.close();
  }

  async #try<T, Expected extends string>(
    { operation, action, key, signal, readsBody = false, expected = [] }: Call<Expected>,
    work: (sdk: OssSdk, exchange: OssExchange) => Promise<T>,
    credentials: OssCredentials,
  ): Promise<{ done: true; value: T | Expected } | { done: false; code: string; error: Error }> {
    const exchange: OssExchange = { signal, readsBody };
    const { sdk, endpoint } = this.#current(credentials);
    try {
      signal?.throwIfAborted();
      const value = await this.#transport.during(exchange, async () => await work(sdk, exchange));
      const wrong = wrongOssAnswer(exchange, operation);
      if (wrong === undefined) return { done: true, value };
      throw wrong;
    } catch (thrown) {
      const error = wrongOssAnswer(exchange, operation) ?? thrown;
      const code = error instanceof WrongAnswer ? '' : ossCodeOf(exchange);
      const answer = expected.find((candidate) => candidate === code);
      if (answer !== undefined) return { done: true, value: answer };
      const where = { action, key, bucket: this.#bucket, endpoint, credentials };
      return { done: false, code, error: ossFailure(where, { exchange, error, signal }) };
    } finally {
      const serverMs = Date.parse(exchange.answer?.headers.date ?? '');
      if (!Number.isNaN(serverMs)) this.#clockAheadMs = serverMs - Date.now();
    }
  }

  #current(credentials: OssCredentials): { sdk: OssSdk; endpoint: OssEndpoint } {
    if (this.#sdk.of !== credentials) this.#sdk = this.#createClient(credentials);
    return this.#sdk;
  }

  #createClient(credentials: OssCredentials): { of: OssCredentials; sdk: OssSdk; endpoint: OssEndpoint } {
    const endpoint = this.#locate(credentials);
    const sdk = ossSdk(endpoint, { bucket: this.#bucket, credentials, transport: this.#transport });
    return { of: credentials, sdk, endpoint };
  }
}

function unwrap<T>(outcome: { done: true; value: T } | { done: false; error: Error }): T {
  if (outcome.done) return outcome.value;
  throw outcome.error;
}
