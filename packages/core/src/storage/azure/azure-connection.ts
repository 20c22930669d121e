import {
  AnonymousCredential,
  ContainerClient,
  newPipeline,
  StorageSharedKeyCredential,
  type RequestPolicyFactory,
  type WebResource,
} from '@azure/storage-blob';
import { EtcdOpsError } from '../../base/errors.ts';
import { loadSdk } from '../common/load-sdk.ts';
import { element } from '../common/list-page.ts';
import { unlessAborted } from '../common/part-reader.ts';
import { StoreHttp, type StoreHttpOptions, type WireRequest } from '../common/store-http.ts';
import {
  headerOf,
  HttpConnection,
  type Dialect,
  type HttpAnswer,
  type HttpCall,
  type ServiceRejection,
} from '../remote/http-connection.ts';
import type { CachedCredentials } from '../remote/remote-bucket.ts';
import type { AzureIdentity, AzureSettings, AzureSettingsSource } from './azure-settings.ts';

/**
 * The version of the Blob API to request. It is the oldest version in which a listing can start at a given name. The SDK's default is its
 * newest version, which Azure's sovereign clouds and Azurite support only months later.
 */
const SERVICE_VERSION = '2026-02-06';
/** Azure rejects a request whose date differs from its clock by more than this. Source: "Authorize with Shared Key", the Date header. */
const CLOCK_SKEW_MS_MAX = 15 * 60_000;

/** An error that carries a signed request out of the Azure SDK. A replacement HTTP client throws it instead of sending the request. */
class InterceptedRequest extends Error {
  readonly wire: WireRequest;

  constructor({ method, url, headers, body }: WebResource) {
    super('signed');
    this.wire = { method, url, headers: headers.rawHeaders(), body: body as string | Uint8Array | undefined };
  }
}

const versionPolicy: RequestPolicyFactory = {
  create: (next) => ({
    async sendRequest(request) {
      request.headers.set('x-ms-version', SERVICE_VERSION);
      return await next.sendRequest(request);
    },
  }),
};

/**
 * Uses the Azure SDK only to build and sign each request, then intercepts the request and sends it through `HttpConnection`. The SDK does
 * not handle the responses, for three reasons. It would accept an arbitrary web page as a valid response, it has no idle timeout, and it is
 * slow to convert listings.
 */
export class AzureConnection implements Dialect {
  readonly page = 'azure.md';
  /** The texts to hide in error messages. */
  secrets: string[] = [];
  readonly http: HttpConnection;
  /** Only a token is cached, until it expires. An account key or a SAS token is read again for each request. */
  readonly credentials: CachedCredentials = {
    refusals: ['STORE_CREDENTIALS'],
    renew: async () => {
      this.#client = undefined;
      // The result says whether a retry may help. It is true only for the identities whose token was cached in the client.
      return ['workload', 'sdk'].includes(this.#settings.identity.kind);
    },
  };
  readonly #container: string;
  readonly #source: AzureSettingsSource;
  readonly #tokenHttp: StoreHttp;
  #settings: AzureSettings;
  #client: Promise<ContainerClient> | undefined;

  constructor(container: string, source: AzureSettingsSource, settings: AzureSettings, options: StoreHttpOptions) {
    this.#container = container;
    this.#source = source;
    this.#settings = settings;
    this.http = new HttpConnection(options, this);
    // Token requests always verify certificates, even if verification is disabled for the store.
    this.#tokenHttp = new StoreHttp({ ...options, insecureSkipVerify: false });
  }

  get description(): string {
    return `ABS ${this.#container} at ${this.#settings.endpoint}`;
  }

  /** @throws EtcdOpsError for every failure. */
  async call<Result>(
    callSdk: (container: ContainerClient) => Promise<unknown>,
    call: HttpCall<Result>,
  ): Promise<Result> {
    const request = await unlessAborted(this.#buildSignedRequest(callSdk, call.action), call.signal);
    const read = (answer: HttpAnswer): Result => {
      // This call throws if the header is missing, which means that the response did not come from Azure.
      headerOf(answer, 'x-ms-request-id');
      return call.read(answer);
    };
    return await this.http.call(request, { ...call, read });
  }

  /** Extracts Azure's error from a response. Returns undefined if the response has no error code. */
  refusalOf({ headers, body }: HttpAnswer): ServiceRejection | undefined {
    const text = body.toString();
    const requestId = headers['x-ms-request-id']?.toString();
    // The body is trusted only if the request id shows that it comes from Azure.
    const code = headers['x-ms-error-code']?.toString() ?? (requestId && element(text, 'Code'));
    if (code === undefined || code === '') return undefined;
    // Azure reports a wrong clock as an authentication failure. It is translated to the code that S3 uses.
    const isSkewed = code === 'AuthenticationFailed' && Math.abs(this.http.clockAheadMs ?? 0) > CLOCK_SKEW_MS_MAX;
    // Use only the first line of the message, because the other lines repeat the request id and the time. AuthenticationErrorDetail is left
    // out, because it quotes signatures.
    const detail = [element(text, 'Message')?.split('\n')[0], element(text, 'HeaderName')].filter(Boolean).join(' ');
    return { reason: isSkewed ? 'RequestTimeTooSkewed' : code, detail, requestId };
  }

  close(): void {
    this.http.close();
    this.#tokenHttp.close();
  }

  async #buildSignedRequest(
    callSdk: (container: ContainerClient) => Promise<unknown>,
    action: string,
  ): Promise<WireRequest> {
    const settings = await this.#source.read();
    // Create a new client if the credentials have been rotated.
    if (JSON.stringify(settings) !== JSON.stringify(this.#settings)) this.#client = undefined;
    this.#settings = settings;
    // The SDK call always fails. Normally it throws the signed request.
    const sdkOutcome = await (this.#client ??= this.#createClient(settings))
      .then(callSdk)
      .catch((error: unknown) => error);
    if (sdkOutcome instanceof InterceptedRequest) return sdkOutcome.wire;
    if (sdkOutcome instanceof EtcdOpsError) throw sdkOutcome;
    // Nothing was sent to the store yet, so the failure must come from fetching a token.
    const detail = sdkOutcome instanceof Error ? sdkOutcome.message : 'the SDK did not create a request';
    throw this.http.failure(action, { reason: 'CredentialsProviderError', detail });
  }

  async #createClient({ endpoint, identity }: AzureSettings): Promise<ContainerClient> {
    this.secrets = secretsOf(identity);
    const credential =
      identity.kind === 'key'
        ? new StorageSharedKeyCredential(identity.account, identity.key)
        : identity.kind === 'sas'
          ? new AnonymousCredential()
          : (await loadSdk('@azure/identity', () => import('./azure-tokens.ts'))).tokenCredential(
              identity,
              this.#tokenHttp,
            );
    const pipeline = newPipeline(credential, {
      retryOptions: { maxTries: 1 },
      httpClient: { sendRequest: (request) => Promise.reject(new InterceptedRequest(request)) },
    });
    pipeline.factories.push(versionPolicy);
    const query = identity.kind === 'sas' ? `?${identity.token}` : '';
    return new ContainerClient(`${endpoint}/${this.#container}${query}`, pipeline);
  }
}

function secretsOf(identity: AzureIdentity): string[] {
  if (identity.kind === 'key') return [identity.key];
  if (identity.kind !== 'sas') return [];
  const signature = new URLSearchParams(identity.token).get('sig') ?? '';
  return [identity.token, signature, encodeURIComponent(signature)];
}
