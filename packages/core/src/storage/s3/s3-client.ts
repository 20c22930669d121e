import { S3Client, type S3ClientConfig } from '@aws-sdk/client-s3';
import { fromTokenFile } from '@aws-sdk/credential-provider-web-identity';
import { stretched } from '../../base/response-timer.ts';
import { useChecksums, type UploadChecksums } from './s3-checksums.ts';
import { refuseWrongAnswers } from './s3-defined-answers.ts';
import { isAmazon, type S3Target } from './s3-targets.ts';
import { leaveLargeBodiesUnsigned } from './s3-unsigned-payload.ts';
import type { S3Identity, S3Settings, S3CustomerKey } from './s3-settings.ts';
import { proxyEnvironment, type Environment } from '../common/proxy-environment.ts';
import type { S3StoreSpec } from '../common/store-spec.ts';
import { TrustingAgent } from '../common/trusting-agent.ts';

/**
 * The commands that S3 rejects without the object's SSE-C key. CompleteMultipartUpload and ListParts need the key only for an upload with
 * checksums (see their pages in the S3 API reference).
 */
const SSE_C_COMMANDS = [
  'PutObjectCommand',
  'GetObjectCommand',
  'HeadObjectCommand',
  'CreateMultipartUploadCommand',
  'UploadPartCommand',
  'CompleteMultipartUploadCommand',
  'ListPartsCommand',
];

/** Encrypts and reads objects with a key that is sent with each request (SSE-C). The SDK adds the key's MD5. */
function encryptWith(client: S3Client, { algorithm, key }: S3CustomerKey): void {
  client.middlewareStack.add(
    (next, context) => async (args) => {
      if (!SSE_C_COMMANDS.includes(context.commandName ?? '')) return await next(args);
      const input = { ...args.input, SSECustomerAlgorithm: algorithm, SSECustomerKey: key };
      return await next({ ...args, input });
    },
    // This must run before the SDK's own middleware for SSE-C keys.
    { step: 'initialize', name: 'encryptWith', priority: 'high' },
  );
}

const CONNECT_TIMEOUT_MS = 10_000;
const REQUEST_TIMEOUT_MS_DEFAULT = 60_000;
/** The socket limit is higher than the number of concurrent requests, because responses that are still being read keep their connection. */
const SOCKETS_MAX = 512;
/** The SDK treats credentials that expire within five minutes as expired, and requests new ones. */
const SHORT_LIVED_MS = 5 * 60_000;

export interface S3ClientOptions {
  spec: S3StoreSpec;
  settings: S3Settings;
  target: S3Target;
  environment: Environment;
  /** Returns the current credentials. It is called before requests, so that changes to credential files take effect at once. */
  identity: () => Promise<S3Identity>;
  /** Credentials that a previous client with the same settings has resolved. They are reused instead of being resolved again. */
  resolved?: S3Client['config']['credentials'] | undefined;
  /** Called with the `Date` and `Server` headers of each response. */
  onServer: (facts: { timeMs: number | undefined; product: string | undefined }) => void;
}

/** Creates an SDK client that sends each request once, logs nothing and trusts the configured certificates. */
export function createS3Client({
  spec,
  settings,
  target,
  environment,
  identity,
  resolved,
  onServer,
}: S3ClientOptions): S3Client {
  const checksums = uploadChecksums(spec, target);
  const { endpoint, proxyEnv } = target;
  const tls = settings.insecureSkipVerify ? { rejectUnauthorized: false } : {};
  const ca = settings.ca === undefined ? [] : [settings.ca];
  const requestHandlerFor = (proxy: S3Target['proxyEnv']) => ({
    connectionTimeout: stretched(CONNECT_TIMEOUT_MS),
    socketTimeout: stretched(spec.requestTimeoutMs ?? REQUEST_TIMEOUT_MS_DEFAULT),
    httpAgent: { keepAlive: true, maxSockets: SOCKETS_MAX, proxyEnv: proxy },
    httpsAgent: new TrustingAgent({ keepAlive: true, maxSockets: SOCKETS_MAX, proxyEnv: proxy, ...tls }, ca),
  });
  const tokenClient = { requestHandler: requestHandlerFor(tokenProxyOf(settings, target, environment)) };
  const config: S3ClientConfig = {
    maxAttempts: 1,
    followRegionRedirects: false,
    forcePathStyle: target.pathStyle,
    requestChecksumCalculation: checksums === 'crc32' ? 'WHEN_SUPPORTED' : 'WHEN_REQUIRED',
    // The SDK need not validate responses. Our file formats have their own checksums, which protect the data from end to end.
    responseChecksumValidation: 'WHEN_REQUIRED',
    // Do not send `Expect: 100-continue`. A server or proxy that ignores that header would delay each part by six seconds, and the SDK
    // would not use our CA for such requests.
    expectContinueHeader: false,
    logger: SILENT,
    requestHandler: requestHandlerFor(proxyEnv),
    // Stop the SDK from looking up an endpoint itself. Any endpoint from the environment or a profile is already in our settings.
    ...(endpoint === undefined ? { ignoreConfiguredEndpointUrls: true } : { endpoint }),
    ...(settings.region === undefined ? {} : { region: settings.region }),
    ...credentialsOf(settings, identity, tokenClient),
    ...(resolved && { credentials: resolved }),
  };
  const client = new S3Client(config);
  useChecksums(client, checksums);
  const isSecure = endpoint === undefined || new URL(endpoint).protocol === 'https:';
  // Bodies may be unsigned only over TLS, and not if the user has chosen another checksum than CRC-32.
  if (isSecure && (checksums === 'crc32' || spec.checksums === undefined)) {
    leaveLargeBodiesUnsigned(client, { announced: checksums === 'crc32' });
  }
  if (settings.customerKey !== undefined) encryptWith(client, settings.customerKey);
  refuseWrongAnswers(client);
  observeServer(client, onServer);
  return client;
}

/**
 * Chooses the checksum to send with uploads. Amazon stores the CRC-32 with the object. Other servers differ in which checksums they
 * support, but all verify the signed SHA-256 of the payload.
 */
function uploadChecksums(spec: S3StoreSpec, { endpoint }: S3Target): UploadChecksums {
  return spec.checksums ?? (isAmazon(endpoint) ? 'crc32' : 'md5-of-small');
}

/**
 * Returns the proxy settings for requests to STS, the AWS token service. The SDK would reuse the bucket's proxy settings, but NO_PROXY
 * often lists only a private S3 endpoint. If the proxy has failed for the bucket, it is not used for STS either.
 */
function tokenProxyOf({ region = 'us-east-1' }: S3Settings, target: S3Target, env: Environment): S3Target['proxyEnv'] {
  const isProxied = (proxyEnv: object): boolean => Object.keys(proxyEnv).length > 0;
  const bucketUrl = target.endpoint ?? `https://s3.${region}.amazonaws.com`;
  if (!isProxied(target.proxyEnv) && isProxied(proxyEnvironment(bucketUrl, env))) return {};
  const sts = env['AWS_ENDPOINT_URL_STS'] || env['AWS_ENDPOINT_URL'] || `https://sts.${region}.amazonaws.com`;
  return URL.canParse(sts) ? proxyEnvironment(sts, env) : target.proxyEnv;
}

/** Returns the SDK options for one kind of identity: the SDK's own chain, a role, or access keys from our credential files. */
function credentialsOf(
  settings: S3Settings,
  identity: () => Promise<S3Identity>,
  clientConfig: Pick<S3ClientConfig, 'requestHandler'>,
): S3ClientConfig & { clientConfig?: object; ignoreCache?: boolean } {
  const { identity: initial } = settings;
  // The SDK passes its whole configuration to its credential chain, which reads `clientConfig`. Without `ignoreCache`, the SDK would read
  // the files in ~/.aws only once per process (shared-ini-file-loader/readFile of @smithy/core).
  if (initial.kind === 'sdk') {
    return { clientConfig, ignoreCache: true, ...(initial.profile === undefined ? {} : { profile: initial.profile }) };
  }
  if (initial.kind === 'role') {
    const { roleArn, tokenFile: webIdentityTokenFile } = initial;
    return { credentials: fromTokenFile({ roleArn, webIdentityTokenFile, roleSessionName: 'etcd-ops', clientConfig }) };
  }
  return {
    credentials: async () => {
      const current = await identity();
      if (current.kind !== 'keys') throw new Error('The kind of the credentials changed');
      const { kind: _, ...keys } = current;
      // This expiry makes the SDK ask again for each request, so that rotated keys take effect at once.
      return { ...keys, expiration: new Date(Date.now() + SHORT_LIVED_MS - 1000) };
    },
  };
}

/** Encryption at rest of new objects. */
export function encryptionOf({ sse }: S3StoreSpec): {
  ServerSideEncryption?: 'AES256' | 'aws:kms';
  SSEKMSKeyId?: string;
} {
  if (sse === undefined) return {};
  return {
    ServerSideEncryption: sse.mode === 'KMS' ? 'aws:kms' : 'AES256',
    ...(sse.kmsKeyId === undefined ? {} : { SSEKMSKeyId: sse.kmsKeyId }),
  };
}

function observeServer(client: S3Client, onServer: S3ClientOptions['onServer']): void {
  client.middlewareStack.add(
    (next) => async (args) => {
      const result = await next(args);
      const { headers } = result.response as { headers?: Record<string, string | undefined> };
      const timeMs = Date.parse(headers?.['date'] ?? '');
      onServer({ timeMs: Number.isFinite(timeMs) ? timeMs : undefined, product: headers?.['server'] });
      return result;
    },
    // Use the middleware step closest to the network, so that the server's time is also read from error responses.
    { step: 'deserialize', name: 'observeServer', priority: 'low' },
  );
}

const noop = (): void => {};
const SILENT = { trace: noop, debug: noop, info: noop, warn: noop, error: noop };
