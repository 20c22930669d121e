import { isEtcdOpsError } from '../../base/errors.ts';
import { loadSdk } from '../common/load-sdk.ts';
import { unlessAborted } from '../common/part-reader.ts';
import type { StoreHttpOptions, WireRequest } from '../common/store-http.ts';
import {
  HttpConnection,
  type Dialect,
  type HttpAnswer,
  type HttpCall,
  type ServiceRejection,
} from '../remote/http-connection.ts';
import type { CachedCredentials } from '../remote/remote-bucket.ts';
import { jsonOf } from './gcs-resources.ts';
import type { GcsIdentity, GcsSettings, GcsSettingsSource } from './gcs-settings.ts';
import type { TokenSource } from './gcs-tokens.ts';

export interface GcsRequest extends Pick<WireRequest, 'method' | 'body'> {
  /** The path of the URL, such as `/storage/v1/b/backups/o`. */
  path: string;
  query?: Readonly<Record<string, string | undefined>>;
  headers?: WireRequest['headers'];
}

/** Sends requests to the Cloud Storage JSON API, authorised with tokens from Google's auth library. */
export class GcsConnection implements Dialect {
  readonly page = 'gcs.md';
  secrets: string[] = [];
  readonly http: HttpConnection;
  /** Allows the cached token to be replaced, because the library would keep sending a revoked token until it expires. */
  readonly credentials: CachedCredentials = {
    refusals: ['STORE_CREDENTIALS'],
    renew: async () => {
      const hadTokens = this.#tokens !== undefined;
      this.#tokens = undefined;
      return hadTokens;
    },
  };
  readonly #bucket: string;
  readonly #source: GcsSettingsSource;
  #endpoint: string;
  #tokens: { identity: GcsIdentity; source: Promise<TokenSource> } | undefined;

  constructor(bucket: string, source: GcsSettingsSource, settings: GcsSettings, options: StoreHttpOptions) {
    this.#bucket = bucket;
    this.#source = source;
    this.#endpoint = settings.endpoint;
    this.http = new HttpConnection(options, this);
  }

  get description(): string {
    return `GCS ${this.#bucket} at ${this.#endpoint}`;
  }

  async call<Result>({ method, path, query = {}, headers, body }: GcsRequest, call: HttpCall<Result>): Promise<Result> {
    const { endpoint, identity } = await this.#source.read();
    this.#endpoint = endpoint;
    const authorization = await unlessAborted(this.#authorization(identity, call.action), call.signal);
    const given = Object.entries(query).filter((entry): entry is [string, string] => entry[1] !== undefined);
    const url = `${endpoint}${path}${given.length === 0 ? '' : `?${new URLSearchParams(given).toString()}`}`;
    return await this.http.call({ method, url, headers: { ...headers, ...authorization }, body }, call);
  }

  /** Parses an error response, or returns undefined if it is not from Cloud Storage. Source: "HTTP status and error codes for JSON". */
  refusalOf(answer: HttpAnswer): ServiceRejection | undefined {
    const { status, headers, body } = answer;
    const error = jsonOf(answer)?.['error'] as
      | { code?: number; message?: string; errors?: { reason?: string }[] }
      | undefined;
    // The error responses to downloads and uploads may be plain text. In that case, only the header checked here shows that they came from
    // Google.
    if (error?.code !== status && headers['x-guploader-uploadid'] === undefined) return undefined;
    const detail = error?.message ?? body.toString();
    if (status === 401) return { reason: 'authError', detail };
    if (status === 404) return { reason: /bucket does not exist/i.test(detail) ? 'NoSuchBucket' : 'notFound', detail };
    return { reason: error?.errors?.[0]?.reason ?? `HTTP ${status}`, detail };
  }

  /** Returns the authorisation headers for a request. */
  async #authorization(identity: GcsIdentity, action: string): Promise<Record<string, string>> {
    if (identity === 'anonymous') return {};
    // Create a new token source if the credentials have changed.
    if (this.#tokens?.identity !== identity) {
      const loading = loadSdk('google-auth-library', () => import('./gcs-tokens.ts'));
      this.#tokens = { identity, source: loading.then(({ tokenSource }) => tokenSource(identity)) };
    }
    try {
      const headers = await (await this.#tokens.source).getRequestHeaders(`${this.#endpoint}/`);
      this.secrets = [headers.get('authorization')?.replace(/^Bearer /, '') ?? ''];
      return Object.fromEntries(headers);
    } catch (error) {
      // Discard the token source, so that the next request creates a new one. The library would otherwise remember that it found no
      // metadata server, although that server may only have been slow to start.
      this.#tokens = undefined;
      if (isEtcdOpsError(error, 'STORE_FAILED')) throw error;
      const detail = error instanceof Error ? error.message : 'no token';
      throw this.http.failure(action, { reason: 'CredentialsProviderError', detail });
    }
  }
}
