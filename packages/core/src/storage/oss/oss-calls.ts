import { WrongAnswer } from '../common/wrong-answer.ts';
import type { CachedCredentials } from '../remote/remote-bucket.ts';
import type { OssCredentialChain, OssCredentials } from './oss-credentials.ts';
import { wrongOssAnswer, type OssOperation } from './oss-defined-answers.ts';
import type { OssEndpoint } from './oss-endpoint.ts';
import { ossCodeOf, ossFailure } from './oss-failures.ts';
import { ossSdk, type OssSdk, type SdkConstructor } from './oss-sdk.ts';
import type { OssExchange, OssTransport } from './oss-transport.ts';

interface Call<Expected extends string> {
  /** The operation's name in the API reference, which determines the valid responses. */
  operation: OssOperation;
  /** The name of the action in error messages, such as `Reading`. */
  action: string;
  key: string;
  signal?: AbortSignal | undefined;
  /** Set if `work` reads the response body itself. */
  readsBody?: boolean;
  /** OSS error codes that `run` returns instead of throwing, such as `NoSuchKey`. */
  expected?: readonly Expected[];
}

/** Runs calls of the Alibaba OSS SDK on one bucket. The SDK client is created again whenever the access key changes. */
export class OssCalls {
  readonly credentials: CachedCredentials = {
    refusals: ['STORE_CREDENTIALS'],
    // A retry may help only if the renewal gives other credentials than those that were refused.
    renew: async () => {
      const refused = this.#client.of;
      return (await this.#chain.renew()) !== refused;
    },
  };
  readonly #Sdk: SdkConstructor;
  readonly #bucket: string;
  readonly #chain: OssCredentialChain;
  readonly #transport: OssTransport;
  readonly #locate: (credentials: OssCredentials) => OssEndpoint;
  /** The SDK client, with the credentials (`of`) and the endpoint for which it was created. */
  #client: { of: OssCredentials; sdk: OssSdk; endpoint: OssEndpoint };
  #clockAheadMs: number | undefined;

  constructor(
    credentials: OssCredentials,
    options: {
      Sdk: SdkConstructor;
      bucket: string;
      chain: OssCredentialChain;
      transport: OssTransport;
      /** Returns the endpoint. If none is configured, it may be taken from the credentials. */
      locate: (credentials: OssCredentials) => OssEndpoint;
    },
  ) {
    this.#Sdk = options.Sdk;
    this.#bucket = options.bucket;
    this.#chain = options.chain;
    this.#transport = options.transport;
    this.#locate = options.locate;
    this.#client = this.#createClient(credentials);
  }

  get endpointUrl(): string {
    return this.#client.endpoint.url;
  }

  /** How far the server's clock was ahead of this host's clock in the most recent response. The precision is one second. */
  get clockAheadMs(): number | undefined {
    return this.#clockAheadMs;
  }

  /** Sends one request. Returns the SDK's result, or the code of an expected refusal. */
  async run<T, Expected extends string = never>(
    { operation, action, key, signal, readsBody = false, expected = [] }: Call<Expected>,
    work: (sdk: OssSdk, exchange: OssExchange) => Promise<T>,
  ): Promise<T | Expected> {
    const credentials = await this.#chain.get();
    const exchange: OssExchange = { signal, readsBody };
    const { sdk, endpoint } = this.#current(credentials);
    try {
      signal?.throwIfAborted();
      // The transport records the raw response in `exchange`, which is checked whether or not the SDK has accepted it.
      const value = await this.#transport.during(exchange, async () => await work(sdk, exchange));
      const wrongAnswer = wrongOssAnswer(exchange, operation);
      if (wrongAnswer === undefined) return value;
      throw wrongAnswer;
    } catch (thrown) {
      const error = wrongOssAnswer(exchange, operation) ?? thrown;
      const code = error instanceof WrongAnswer ? '' : ossCodeOf(exchange);
      const expectedCode = expected.find((candidate) => candidate === code);
      if (expectedCode !== undefined) return expectedCode;
      const where = { action, key, bucket: this.#bucket, endpoint, credentials };
      throw ossFailure(where, { exchange, error, signal });
    } finally {
      const serverMs = Date.parse(exchange.answer?.headers.date ?? '');
      if (!Number.isNaN(serverMs)) this.#clockAheadMs = serverMs - Date.now();
    }
  }

  close(): void {
    this.#transport.close();
  }

  #current(credentials: OssCredentials): { sdk: OssSdk; endpoint: OssEndpoint } {
    if (this.#client.of !== credentials) this.#client = this.#createClient(credentials);
    return this.#client;
  }

  #createClient(credentials: OssCredentials): { of: OssCredentials; sdk: OssSdk; endpoint: OssEndpoint } {
    const endpoint = this.#locate(credentials);
    const sdk = ossSdk(this.#Sdk, endpoint, { bucket: this.#bucket, credentials, transport: this.#transport });
    return { of: credentials, sdk, endpoint };
  }
}
