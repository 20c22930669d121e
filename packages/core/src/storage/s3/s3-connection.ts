import {
  ListObjectsV2Command,
  type $Command,
  type S3Client,
  type S3ClientResolvedConfig,
  type ServiceInputTypes,
  type ServiceOutputTypes,
} from '@aws-sdk/client-s3';
import { EtcdOpsError } from '../../base/errors.ts';
import { unlessAborted } from '../common/part-reader.ts';
import { NoCredentialsError, storeFailure } from '../common/store-failures.ts';
import type { CachedCredentials, RequestOptions } from '../remote/remote-bucket.ts';
import { createS3Client } from './s3-client.ts';
import { findUnreadableConfiguration } from './s3-configured.ts';
import { readS3Failure, type S3Failure } from './s3-errors.ts';
import { findS3Target } from './s3-find-target.ts';
import { isAmazon, s3Targets, type S3Target } from './s3-targets.ts';
import { inRegion, regionToFollow } from './s3-region.ts';
import type { Environment } from '../common/proxy-environment.ts';
import { S3SettingsSource, type S3Settings } from './s3-settings.ts';
import type { S3StoreSpec } from '../common/store-spec.ts';

export type S3Request<Result> = (client: S3Client, options: { abortSignal?: AbortSignal }) => Promise<Result>;
/** Sends one command. It throws the SDK's errors, because only the caller knows what an error response means for its command. */
export type S3Send = <Result>(request: S3Request<Result>) => Promise<Result>;

/** Provides a client for the current credentials and settings, and converts its errors. */
export class S3Connection {
  /**
   * Allows the cached credentials to be reloaded. A permission error also triggers a reload. An error response to HEAD has no body, so an
   * unknown access key cannot be distinguished from a missing permission.
   */
  readonly credentials: CachedCredentials = {
    refusals: ['STORE_CREDENTIALS', 'STORE_DENIED'],
    renew: async () => await this.#renewCredentials(),
  };
  readonly #spec: S3StoreSpec;
  readonly #source: S3SettingsSource;
  readonly #environment: Environment;
  #current: OpenedClient | undefined;
  /** A client that is still being created. Concurrent requests with the same settings wait for it. */
  #opening: { settings: S3Settings; opened: Promise<OpenedClient> } | undefined;
  /**
   * The SDK's resolved credentials, which are reused by later clients. Until the bucket has been reached, each request creates a new
   * client, and would otherwise resolve the credentials again.
   */
  #resolved: { key: string; provider: S3ClientResolvedConfig['credentials'] } | undefined;
  /** The region that the store has reported, which overrides the region in the settings. */
  #region: string | undefined;
  /** The secrets of the most recently used credentials. They are removed from error messages. */
  #secrets: string[] = [];
  /** How far the store's clock was ahead of this host's clock in the most recent response. */
  clockAheadMs: number | undefined;
  /** The product name in the server's last response. */
  product: string | undefined;

  constructor(spec: S3StoreSpec, environment: Environment) {
    this.#spec = spec;
    this.#environment = environment;
    this.#source = new S3SettingsSource(spec, environment);
  }

  get description(): string {
    const { endpoint = this.#spec.endpoint, proxyEnv = {} } = this.#current?.target ?? {};
    const proxy = Object.values(proxyEnv)[0];
    const through = proxy !== undefined && URL.canParse(proxy) ? ` through the proxy ${new URL(proxy).host}` : '';
    return `S3 ${this.#spec.bucket}${endpoint === undefined ? '' : ` at ${endpoint}`}${through}`;
  }

  /** False until a request has read the settings, because the endpoint may come from the credentials or the SDK's configuration. */
  get isKnownAsAmazon(): boolean {
    return this.#current !== undefined && isAmazon(this.#current.settings.endpoint);
  }

  /** @throws EtcdOpsError for every failure. */
  async run<Result>(
    action: string,
    { signal }: RequestOptions,
    work: (send: S3Send) => Promise<Result>,
  ): Promise<Result> {
    let { client, settings } = await this.#connect(action, signal);
    const options = signal === undefined ? {} : { abortSignal: signal };
    const send: S3Send = async (request) => {
      try {
        return await request(client, options);
      } catch (error) {
        // The request was rejected because of clock skew, and the SDK has now measured the difference. A retry can succeed, because it will
        // be signed with the server's time.
        if (readS3Failure(error).clockCorrected) {
          return await request(client, options);
        }
        const detailedError = await this.#fetchErrorWithBody(error, client, options);
        // Repeat the request only if the error names another region. The detailed error is reported only if it blames the credentials.
        if (!this.#adoptRegion(detailedError, settings)) {
          throw this.#failure(action, readS3Failure(detailedError)).code === 'STORE_CREDENTIALS'
            ? detailedError
            : error;
        }
        ({ client, settings } = await this.#connect(action, signal));
        return await request(client, options);
      }
    };
    try {
      return await work(send);
    } catch (error) {
      if (error instanceof EtcdOpsError) throw error;
      throw this.#failure(action, readS3Failure(error));
    }
  }

  /** Like `run`, for a single command whose error responses need no special handling. */
  async request<Input extends ServiceInputTypes, Output extends ServiceOutputTypes>(
    action: string,
    options: RequestOptions,
    command: $Command<Input, Output, S3ClientResolvedConfig, ServiceInputTypes, ServiceOutputTypes>,
  ): Promise<Output> {
    return await this.run(action, options, (send) => send((client, request) => client.send(command, request)));
  }

  close(): void {
    this.#current?.client.destroy();
    this.#current = undefined;
  }

  /**
   * Makes the SDK reload its credentials. The SDK would otherwise cache credentials forever if they have no expiry date. If the reload
   * fails, the old credentials are kept.
   */
  async #renewCredentials(): Promise<boolean> {
    const provider = this.#resolved?.provider;
    if (provider === undefined) return false;
    const [refused, renewed] = [await provider(), await provider({ forceRefresh: true })];
    return (['accessKeyId', 'secretAccessKey', 'sessionToken'] as const).some(
      (part) => renewed[part] !== refused[part],
    );
  }

  /**
   * Sends a list request after a HEAD request has failed, to learn the cause. An error response to HEAD has no body, so it cannot name the
   * bucket's region or an expired token.
   */
  async #fetchErrorWithBody(
    error: unknown,
    client: S3Client,
    options: { abortSignal?: AbortSignal },
  ): Promise<unknown> {
    if (readS3Failure(error).reason !== 'HTTP 400' || regionToFollow(error, this.#environment) !== undefined) {
      return error;
    }
    return await client.send(new ListObjectsV2Command({ Bucket: this.#spec.bucket, MaxKeys: 1 }), options).then(
      () => error,
      (refusal: unknown) => refusal,
    );
  }

  /** Returns whether an error response names a different region than the one that was tried. All later requests then use that region. */
  #adoptRegion(error: unknown, tried: S3Settings): boolean {
    const region = regionToFollow(error, this.#environment);
    if (region === undefined || region === tried.region) {
      return false;
    }
    this.#region = region;
    return true;
  }

  #failure(action: string, failure: S3Failure): EtcdOpsError {
    if (failure.reason === 'Region is missing' || failure.detail.includes('Region is missing')) {
      return new EtcdOpsError('CONFIG_INVALID', {
        message: { en: `The region of ${this.description} is not known`, zh: `无法确定 ${this.description} 的 region` },
        remedy: (say) => ({
          en: `Specify the region with ${say.option('store-region')}, AWS_REGION or a file named region next to the credentials.`,
          zh: '请指定 --store-region 或 AWS_REGION，或在凭证旁放一个名为 region 的文件。',
        }),
      });
    }
    const described = { ...failure, action, store: this.description, secrets: this.#secrets };
    const error = storeFailure(described);
    // Missing credentials or an untrusted certificate may be due to a configuration file that this user may not read.
    const needed = error instanceof NoCredentialsError ? 'credentials' : error.code === 'STORE_TLS' ? 'ca' : undefined;
    const unreadableFile = needed && findUnreadableConfiguration(needed);
    return unreadableFile === undefined ? error : storeFailure({ ...described, unreadableFile });
  }

  /** Returns a client for the current credential files. The existing client is reused if at most the access keys have changed. */
  async #connect(action: string, signal: AbortSignal | undefined, mayFollowRegion = true): Promise<OpenedClient> {
    const settings = inRegion(await this.#source.read(), this.#region);
    this.#rememberSecrets(settings);
    if (this.#current !== undefined && canShareClient(this.#current.settings, settings)) return this.#current;
    if (this.#opening === undefined || !canShareClient(this.#opening.settings, settings)) {
      const opening = { settings, opened: this.#open(settings) };
      this.#opening = opening;
      // Requests of the old client finish normally; its idle connections close after their keep-alive time.
      opening.opened
        .then((opened) => (this.#current = opened))
        .catch(() => undefined)
        .finally(() => (this.#opening = this.#opening === opening ? undefined : this.#opening));
    }
    try {
      return await unlessAborted(this.#opening.opened, signal);
    } catch (error) {
      // If the search for the bucket has revealed its region, try once more there.
      if (mayFollowRegion && this.#adoptRegion(error, settings)) {
        return await this.#connect(action, signal, false);
      }
      if (error instanceof EtcdOpsError) throw error;
      throw this.#failure(action, readS3Failure(error));
    }
  }

  /** @throws errors of the SDK, or WrongAnswer when no way to reach the bucket was found. */
  async #open(settings: S3Settings): Promise<OpenedClient> {
    const { bucket } = this.#spec;
    const targets = s3Targets(settings, { bucket, env: this.#environment });
    const clientOf = (target: S3Target): S3Client => {
      const key = JSON.stringify([settings, target.proxyEnv]);
      const resolved = this.#resolved?.key === key ? this.#resolved.provider : undefined;
      const created = createS3Client({
        spec: this.#spec,
        settings,
        target,
        resolved,
        environment: this.#environment,
        identity: async () => {
          const current = await this.#source.read();
          this.#rememberSecrets(current);
          return current.identity;
        },
        onServer: ({ timeMs, product }) => {
          if (timeMs !== undefined) this.clockAheadMs = timeMs - Date.now();
          this.product = product;
        },
      });
      // Access keys from etcd-ops' own credential files are read again for each request, so they are not cached here.
      this.#resolved =
        settings.identity.kind === 'keys' ? undefined : { key, provider: resolved ?? created.config.credentials };
      return created;
    };
    if (targets.length === 1) return { settings, target: targets[0]!, client: clientOf(targets[0]!) };
    // Try each candidate with a small listing, and keep the client of the one that works.
    let client: S3Client | undefined;
    const target = await findS3Target(targets, async (candidate) => {
      client?.destroy();
      client = clientOf(candidate);
      const list = async (): Promise<unknown> =>
        await client?.send(new ListObjectsV2Command({ Bucket: bucket, MaxKeys: 1 }));
      await list().catch(async (error: unknown) => {
        // Repeat once if the SDK has just corrected a clock skew.
        if (!readS3Failure(error).clockCorrected) throw error;
        await list();
      });
    }).catch((error: unknown) => {
      // Destroy the failed client. A daemon retries at each poll, and would otherwise leak a connection each time.
      client?.destroy();
      throw error;
    });
    return { settings, target, client: client! };
  }

  #rememberSecrets({ identity, customerKey }: S3Settings): void {
    const ofKeys = identity.kind === 'keys' ? [identity.secretAccessKey, identity.sessionToken] : [];
    this.#secrets = [...ofKeys, customerKey?.key].filter((secret) => secret !== undefined);
  }
}

/** A client with the settings from which it was created. */
interface OpenedClient {
  settings: S3Settings;
  target: S3Target;
  client: S3Client;
}

/**
 * Returns whether two settings differ at most in their access keys, which a client reads for each request. The certificates are compared
 * separately, because encoding a whole bundle would cost more than a request.
 */
function canShareClient(left: S3Settings, right: S3Settings): boolean {
  const connectionKey = ({ identity, ...rest }: S3Settings): string =>
    JSON.stringify([{ ...rest, ca: undefined }, identity.kind === 'keys' ? 'keys' : identity]);
  return left.ca === right.ca && connectionKey(left) === connectionKey(right);
}
