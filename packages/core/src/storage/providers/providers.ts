import type { RemoteProvider } from './remote-provider.ts';

/**
 * The list of object storage providers. It is defined only here: the flags, the URL schemes, the schemas of files and messages, and the
 * metric labels are all derived from it.
 */
export const REMOTE_PROVIDERS = {
  S3: {
    schemes: ['s3', 's3a', 's3n'],
    variables: ['AWS_'],
    regionVariables: ['AWS_REGION', 'AWS_DEFAULT_REGION'],
    metadataVariable: 'AWS_EC2_METADATA_DISABLED',
    settings: (z) => ({
      /**
       * Uses `host/bucket/key` instead of `bucket.host/key`. Known clouds default to `bucket.host/key`. For other servers, the style is
       * detected with one request.
       */
      forcePathStyle: z.boolean().exactOptional(),
      /**
       * The checksum to send with uploads, in addition to the signature. With `crc32`, S3 stores the checksum. `md5` sends Content-MD5, for
       * servers that lack the newest features of S3. Amazon's endpoints default to `crc32`. Other servers default to `md5` for small
       * objects, and to the signed SHA-256 for parts of multipart uploads.
       */
      checksums: z.enum(['crc32', 'md5', 'none']).exactOptional(),
    }),
    flags: {
      storeAddressing: { setting: 'forcePathStyle', values: { path: true, host: false } },
      storeChecksums: { setting: 'checksums' },
    },
  },
  OSS: {
    schemes: ['oss'],
    variables: ['ALICLOUD_', 'ALIBABA_CLOUD_', 'OSS_'],
    regionVariables: ['OSS_REGION', 'ALIBABA_CLOUD_REGION_ID'],
    metadataVariable: 'ALIBABA_CLOUD_ECS_METADATA_DISABLED',
    settings: (z) => ({
      /**
       * Where a request carries the bucket's name. `virtual` uses `bucket.host/key`, and `path` uses `host/bucket/key`. `cname` omits the
       * name, because the host is a domain bound to the bucket. The default is `virtual`, or `path` if the endpoint is an IP address.
       */
      addressing: z.enum(['virtual', 'path', 'cname']).exactOptional(),
    }),
    flags: { storeAddressing: { setting: 'addressing', values: { path: 'path', host: 'virtual', cname: 'cname' } } },
  },
  // ABS and GCS are the names that Gardener uses.
  ABS: {
    schemes: ['az', 'azure', 'azblob'],
    variables: ['AZURE_'],
    metadataVariable: 'AZURE_TOKEN_CREDENTIALS',
    settings: (z) => ({
      /** The storage account of the container. By default, it comes from the credentials, the environment or the endpoint. */
      account: z
        .string()
        .regex(/^[a-z0-9]{3,24}$/, 'must be 3 to 24 lower-case letters and digits')
        .exactOptional(),
    }),
    flags: { storeAccount: { setting: 'account' } },
    endpointPath: { pattern: /^\/[a-z0-9]{3,24}$/, shown: '/<account>' },
    locationSetting: 'account',
  },
  GCS: {
    schemes: ['gs', 'gcs'],
    variables: ['GOOGLE_', 'STORAGE_EMULATOR_HOST'],
    metadataVariable: 'METADATA_SERVER_DETECTION',
    settings: () => ({}),
    flags: {},
    endpointPath: { pattern: /^\/storage\/v1$/, shown: '/storage/v1' },
  },
} as const satisfies Record<string, RemoteProvider>;

export type RemoteProviderName = keyof typeof REMOTE_PROVIDERS;
export const REMOTE_PROVIDER_NAMES = Object.keys(REMOTE_PROVIDERS) as RemoteProviderName[];

/**
 * All providers, including `Local`. A `Local` store is a folder on this host, so it has no provider-specific settings, credentials or
 * endpoint.
 */
export const STORE_PROVIDERS = ['Local', ...REMOTE_PROVIDER_NAMES] as const;
export type StoreProvider = (typeof STORE_PROVIDERS)[number];

/** Returns a provider's entry in `REMOTE_PROVIDERS`, with a type that is common to all providers. */
export function providerOf(name: RemoteProviderName): RemoteProvider {
  return REMOTE_PROVIDERS[name];
}

/** Returns the URL prefix of a provider, such as `s3://`. */
export function schemeOf(name: RemoteProviderName): string {
  return `${providerOf(name).schemes[0]}://`;
}
