import { isAbsolute, join, resolve } from 'node:path';
import { z } from 'zod';
import {
  providerOf,
  REMOTE_PROVIDER_NAMES,
  REMOTE_PROVIDERS,
  schemeOf,
  type RemoteProviderName,
} from '../providers/providers.ts';
import type { RemoteProvider } from '../providers/remote-provider.ts';
import { hasPossiblePort } from '../../base/endpoint-port.ts';
import { lazily } from '../../base/lazily.ts';
import { rule } from '../../base/schema-issues.ts';
import { isKeyPart, KEY_BYTES_MAX } from './key-rules.ts';

/** The smallest part that S3 accepts in a multipart upload. It is also the default part size of the Go etcd-ops. */
export const PART_BYTES_MIN = 5 * 1024 * 1024;
const PART_BYTES_MAX = 512 * 1024 * 1024;
export const PARTS_IN_FLIGHT_MAX_DEFAULT = 5;

const pathSchema = lazily(() => z.string().min(1).max(4096));
const positiveInteger = lazily(() => z.number().int().min(1).max(Number.MAX_SAFE_INTEGER));
const bucketNameSchema = lazily(() =>
  z
    .string()
    .refine((name) => name.length > 1, {
      abort: true,
      ...rule({
        en: 'the bucket name is too short: object stores require at least 3 characters',
        zh: 'bucket 名称太短：对象存储要求至少 3 个字符',
      }),
    })
    .regex(
      /^[A-Za-z0-9][A-Za-z0-9._-]{1,254}$/,
      rule({
        en: 'a bucket name may contain only letters, digits, dots and dashes',
        zh: 'bucket 名称只能包含字母、数字、点和短横线',
      }),
    ),
);
const prefixSchema = lazily(() =>
  z
    .string()
    .max(KEY_BYTES_MAX / 2)
    .refine(
      (prefix) => prefix.replace(/\/$/, '').split('/').every(isKeyPart),
      rule({
        en: 'a path may contain only letters, digits, dots, dashes, underscores and =',
        zh: '路径只能包含字母、数字、点、短横线、下划线和 =',
      }),
    ),
);
/** An endpoint URL. It must not contain credentials, and the host must not be followed by anything that looks like a path. */
const endpointSchema = lazily(() =>
  z
    .string()
    .max(1024)
    .regex(
      /^(https?:\/\/)?[^\s/@?#]+\/?$/,
      rule({
        en: 'must be host, host:port or http(s)://host:port, without credentials or a path',
        zh: '应为 host、host:port 或 http(s)://host:port，不带凭证和路径',
      }),
    )
    .refine(
      hasPossiblePort,
      rule({ en: 'the port must be a number from 1 to 65535', zh: '端口应为 1 到 65535 的数字' }),
    ),
);

/** Returns the endpoint schema for a provider that allows a path after the host. `shown` describes that path for users. */
function endpointWithPath({ pattern, shown }: NonNullable<RemoteProvider['endpointPath']>): z.ZodString {
  const isEndpoint = (text: string): boolean => {
    // Split `https://host:port/path/` into the address and the path, without a trailing slash.
    const [, address, path = ''] = /^((?:https?:\/\/)?[^/]*)(.*?)\/?$/s.exec(text) ?? [];
    return endpointSchema().safeParse(address).success && (path === '' || pattern.test(path));
  };
  return z
    .string()
    .max(1024)
    .refine(
      isEndpoint,
      rule({
        en: `must be host, host:port or http(s)://host:port, without credentials; the only allowed path is ${shown}`,
        zh: `应为 host、host:port 或 http(s)://host:port，不带凭证；路径只能是 ${shown}`,
      }),
    );
}

/**
 * The location of the credentials on the hosts that open the store. A store's configuration never contains the secrets themselves. By
 * default, the SDK's credential chain and the environment variables are used.
 */
const credentialsSchema = lazily(() =>
  z
    .strictObject({
      /** A directory with one file per value (a mounted Kubernetes secret): `accessKeyID`, `secretAccessKey`, ... */
      directory: pathSchema().exactOptional(),
      /** A single JSON file whose fields are named like the files in `directory`. */
      file: pathSchema().exactOptional(),
      /** A profile of the SDK's shared configuration. */
      profile: z.string().min(1).max(256).exactOptional(),
    })
    .refine(
      (given) => Object.keys(given).length === 1,
      rule({
        en: 'specify exactly one of directory, file and profile',
        zh: 'directory、file 和 profile 必须且只能给出一个',
      }),
    ),
);

const encryptionSchema = lazily(() =>
  z.strictObject({
    /** `AES256` uses keys that the store manages. `KMS` uses the provider's key service, by default with the bucket's default key. */
    mode: z.enum(['AES256', 'KMS']),
    kmsKeyId: z.string().min(1).max(2048).exactOptional(),
  }),
);

const remoteFields = lazily(() => ({
  bucket: bucketNameSchema(),
  /** Folder in the bucket that contains all repositories. */
  prefix: prefixSchema().exactOptional(),
  /** By default, the endpoint comes from the credentials folder, the environment or the profile, or else from the region. */
  endpoint: endpointSchema().exactOptional(),
  region: z
    .string()
    .regex(
      /^[A-Za-z0-9-]{1,64}$/,
      rule({ en: 'may contain only letters, digits and dashes', zh: '只能包含字母、数字和短横线' }),
    )
    .exactOptional(),
  /** CA certificates (PEM) to trust in addition to the system's. */
  caFile: pathSchema().exactOptional(),
  insecureSkipVerify: z.boolean().exactOptional(),
  credentials: credentialsSchema().exactOptional(),
  /** Encryption at rest by the store. */
  sse: encryptionSchema().exactOptional(),
  /**
   * The minimum part size of a multipart upload. Larger parts are used if there would otherwise be too many. An object below this size is
   * uploaded with a single request.
   */
  partBytes: z.number().int().min(PART_BYTES_MIN).max(PART_BYTES_MAX).exactOptional(),
  /** The maximum number of parts of one object that are uploaded in parallel. An upload needs this number times the part size in memory. */
  partsInFlightMax: z.number().int().min(1).max(64).exactOptional(),
  /** Maximum upload rate of this process to this store. */
  bytesPerSecondMax: positiveInteger().min(1024).exactOptional(),
  /** Maximum number of concurrent requests of this process to this store. */
  requestsInFlightMax: z.number().int().min(1).max(256).exactOptional(),
  /** Maximum time without any transferred byte during a request. */
  requestTimeoutMs: z.number().int().min(1000).max(3_600_000).exactOptional(),
  /** How long a request is retried. */
  retryDeadlineMs: z.number().int().min(0).max(86_400_000).exactOptional(),
  /** Set it to false if the server ignores conditional puts. etcd-ops then checks whether the object exists before it writes. */
  conditionalPut: z.boolean().exactOptional(),
}));

const localStoreSchema = lazily(() =>
  z.strictObject({
    provider: z.literal('Local'),
    /** The directory that contains the repositories of all clusters. */
    bucket: pathSchema(),
    /** The remote store that the user probably meant, such as `s3://name`. It is set while flags and configuration files are parsed. */
    mistakenFor: pathSchema().exactOptional(),
  }),
);

type OwnFields<Name extends RemoteProviderName> = ReturnType<(typeof REMOTE_PROVIDERS)[Name]['settings']>;
type RemoteSchemas = {
  [Name in RemoteProviderName]: z.ZodObject<
    { provider: z.ZodLiteral<Name> } & ReturnType<typeof remoteFields> & OwnFields<Name>,
    z.core.$strict
  >;
};

function remoteStoreSchema(name: RemoteProviderName): RemoteSchemas[RemoteProviderName] {
  const { endpointPath } = providerOf(name);
  const endpoint = endpointPath === undefined ? {} : { endpoint: endpointWithPath(endpointPath).exactOptional() };
  // Pass only the zod functions that providers need. Passing `z` itself would bundle all of zod, with its sixty locales, into every
  // command.
  const settings = REMOTE_PROVIDERS[name].settings({ boolean: z.boolean, enum: z.enum, string: z.string });
  const fields = { provider: z.literal(name), ...remoteFields(), ...endpoint, ...settings };
  // The cast is needed because the compiler does not see that `name` and `settings` belong to the same provider.
  return z.strictObject(fields) as RemoteSchemas[RemoteProviderName];
}

/** The configuration of a store. An unknown field is an error. Credentials are given only as references. */
export const storeSpecSchema = lazily(() =>
  z.discriminatedUnion('provider', [localStoreSchema(), ...REMOTE_PROVIDER_NAMES.map(remoteStoreSchema)]),
);
export type StoreSpec = z.infer<ReturnType<typeof storeSpecSchema>>;
export type SpecOf<Name extends RemoteProviderName> = z.infer<RemoteSchemas[Name]>;
export type RemoteStoreSpec = Exclude<StoreSpec, { provider: 'Local' }>;
export type S3StoreSpec = SpecOf<'S3'>;
export type OssStoreSpec = SpecOf<'OSS'>;
export type OssAddressing = NonNullable<OssStoreSpec['addressing']>;
export type StoreCredentials = z.infer<ReturnType<typeof credentialsSchema>>;

/** Returns the spec with its relative paths resolved from `directory`. */
export function resolveStorePaths(spec: StoreSpec, directory: string): StoreSpec {
  const absolute = (path: string): string => (isAbsolute(path) ? path : resolve(directory, path));
  if (spec.provider === 'Local') return { ...spec, bucket: absolute(spec.bucket) };
  const { caFile, credentials } = spec;
  const { directory: folder, file } = credentials ?? {};
  return {
    ...spec,
    ...(caFile === undefined ? {} : { caFile: absolute(caFile) }),
    ...(folder === undefined ? {} : { credentials: { directory: absolute(folder) } }),
    ...(file === undefined ? {} : { credentials: { file: absolute(file) } }),
  };
}

/** Returns a string that identifies a store's location, based only on its configuration. */
export function storeLocationKey(spec: StoreSpec): string {
  // Remove trailing slashes, but keep the root `/`.
  if (spec.provider === 'Local') return `Local ${spec.bucket.replace(/(?<=^\/|[^/])\/+$/, '')}`;
  const { provider, bucket, prefix = '', endpoint = '' } = spec;
  // Some providers need one more setting to identify a bucket, such as Azure's storage account.
  const { locationSetting = '' } = providerOf(provider);
  const owner = (spec as Readonly<Record<string, unknown>>)[locationSetting];
  const parts = [provider, bucket, prefix.replace(/\/$/, ''), endpoint.replace(/\/$/, '')];
  return (typeof owner === 'string' ? [...parts, owner] : parts).join(' ');
}

/** Description for lists and reports: `S3 backups/etcd`. */
export function describeStoreSpec(spec: StoreSpec): string {
  const prefix = spec.provider === 'Local' || spec.prefix === undefined ? '' : `/${spec.prefix.replace(/\/$/, '')}`;
  return `${spec.provider} ${spec.bucket}${prefix}`;
}

/** Returns the path or URL of an object, in the form that file managers and the provider's own tools use. */
export function objectLocation(store: StoreSpec, key: string): string {
  if (store.provider === 'Local') return join(resolve(store.bucket), key);
  const prefix = store.prefix === undefined ? '' : `${store.prefix.replace(/\/$/, '')}/`;
  return `${schemeOf(store.provider)}${store.bucket}/${prefix}${key}`;
}
