import { createRequire } from 'node:module';
import { EtcdOpsError } from '../../base/errors.ts';
import { loadSdk } from '../common/load-sdk.ts';
import { loadedSilently } from './oss-credentials-env.ts';
import type { OssCredentials } from './oss-credentials.ts';
import type { OssEndpoint } from './oss-endpoint.ts';
import type { OssTransport } from './oss-transport.ts';

/**
 * The parts of Alibaba's SDK that etcd-ops uses to sign requests, and to write and parse XML. They are declared here because the SDK's type
 * definitions omit half of them. The SDK's retries, timeouts, HTTP client, key renewal and error parsing are disabled or bypassed.
 */

type Headers = Readonly<Record<string, string | string[] | undefined>>;

interface WithHeaders {
  res: { status: number; headers: Headers };
}

interface CallOptions {
  headers?: Record<string, string>;
  /** Parameters that are signed. */
  subres?: Record<string, string>;
}

/** The SDK client for one bucket and one access key. Each method sends one request. */
export interface OssSdk {
  put(name: string, body: Buffer, options: CallOptions): Promise<WithHeaders>;
  getStream(
    name: string,
    options: CallOptions,
  ): Promise<WithHeaders & { stream: AsyncIterable<Buffer> & { destroy(): void } }>;
  head(name: string, options: CallOptions): Promise<WithHeaders>;
  listV2(query: Record<string, string>): Promise<unknown>;
  deleteMulti(names: string[], options: { quiet: boolean }): Promise<{ deleted: { Key: string }[] }>;
  initMultipartUpload(name: string, options: CallOptions): Promise<{ uploadId: string }>;
  uploadPart(
    name: string,
    uploadId: string,
    partNumber: number,
    body: Buffer,
    start: number,
    end: number,
    options: CallOptions,
  ): Promise<WithHeaders & { etag: string }>;
  completeMultipartUpload(
    name: string,
    uploadId: string,
    parts: { number: number; etag: string }[],
    options: CallOptions,
  ): Promise<WithHeaders>;
  abortMultipartUpload(name: string, uploadId: string): Promise<unknown>;
  listUploads(query: Record<string, string>): Promise<{
    uploads: { name: string; uploadId: string; initiated: string }[];
    isTruncated: boolean;
    nextKeyMarker?: string;
    nextUploadIdMarker?: string;
  }>;
  listParts(
    name: string,
    uploadId: string,
    query: Record<string, string>,
  ): Promise<{
    /** The uploaded parts. If there is only one part, the SDK returns it directly instead of in a list. */
    parts: { LastModified: string }[] | { LastModified: string };
    isTruncated: string;
    nextPartNumberMarker?: string;
  }>;
  /**
   * Sends an arbitrary request. It is used if the SDK has no method for an operation, or if the SDK's method would reorder the entries of
   * the response.
   */
  request(request: {
    method: 'GET' | 'PUT';
    bucket: string;
    object?: string;
    subres: Record<string, string>;
    query?: Record<string, string>;
    content?: string;
    mime?: string;
    successStatuses: number[];
  }): Promise<unknown>;
  getBucketVersioning(bucket: string): Promise<{ versionStatus?: string }>;
  getBucketWorm(bucket: string): Promise<{ state?: string; days?: string }>;
  getBucketLifecycle(bucket: string): Promise<{ rules: unknown[] | null }>;
}

export type SdkConstructor = new (options: Record<string, unknown>) => OssSdk;

/** @throws EtcdOpsError STORE_FAILED */
export async function loadOssSdk(): Promise<SdkConstructor> {
  // A CommonJS module, loaded without its types.
  const load = () => createRequire(import.meta.url)('ali-oss') as SdkConstructor;
  return await loadSdk('ali-oss', () => loadedSilently(load));
}

export function ossSdk(
  Sdk: SdkConstructor,
  { url, region, addressing }: OssEndpoint,
  { bucket, credentials, transport }: { bucket: string; credentials: OssCredentials; transport: OssTransport },
): OssSdk {
  const { accessKeyId, accessKeySecret, securityToken } = credentials;
  try {
    return new Sdk({
      accessKeyId,
      accessKeySecret,
      // The SDK prints a warning unless it gets a function that renews the access key. That function is never needed, because etcd-ops
      // renews keys itself.
      ...(securityToken === undefined
        ? {}
        : {
            stsToken: securityToken,
            refreshSTSToken: async () => ({}),
            refreshSTSTokenInterval: Number.MAX_SAFE_INTEGER,
          }),
      bucket,
      endpoint: url,
      secure: url.startsWith('https:'),
      cname: addressing === 'cname',
      sldEnable: addressing === 'path',
      // V4 signatures need a region; without one, only the older signature is possible, which OSS rejects for new accounts.
      ...(region === undefined ? {} : { region: `oss-${region}`, authorizationV4: true }),
      urllib: transport,
      retryMax: 0,
    });
  } catch (error) {
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: {
        en: `The OSS bucket ${bucket} cannot be addressed: ${error instanceof Error ? error.message : 'refused by the SDK'}`,
        zh: `OSS bucket ${bucket} 的名称或 endpoint 无效`,
      },
      remedy: {
        en: 'A bucket name has 3 to 63 lower-case letters, digits and dashes; an endpoint is a host or a URL.',
        zh: 'bucket 名称由 3 到 63 个小写字母、数字和短横线组成；endpoint 是主机名或 URL。',
      },
    });
  }
}
