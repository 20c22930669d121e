import { resolve } from 'node:path';
import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, issueText, resolveStorePaths, storeSpecSchema } from '@etcd-ops/core';
import { providerOf, type RemoteProviderName } from '@etcd-ops/core/providers';
import { flagName } from '../options/define-command.ts';
import type { RepositoryOptions, UploadOptions } from '../options/repository-options.ts';

/**
 * The options of a store, including two that no flag sets. The parser sets `storeMistakenFor` if --bucket was read as a local directory
 * although it looks like a remote bucket. That option contains the remote bucket's location, for later warnings. For `configuredSse`, see
 * `optionsOfStore`.
 */
type StoreOptions = RepositoryOptions & Partial<UploadOptions> & { storeMistakenFor?: string; configuredSse?: object };

/** Matches the options that describe the connection to a server, and therefore apply to all its buckets. */
export const CONNECTION_KEY = /^store(?!Folder|Sse)/;

const FLAG_OF_FIELD: Readonly<Record<string, keyof StoreOptions>> = {
  bucket: 'bucket',
  prefix: 'storeFolder',
  endpoint: 'storeEndpoint',
  region: 'storeRegion',
  caFile: 'storeCacert',
  credentials: 'storeCredentialsDir',
  partBytes: 'minChunkSize',
  partsInFlightMax: 'maxParallelChunkUploads',
  bytesPerSecondMax: 'uploadBandwidth',
  sse: 'storeSse',
};

/**
 * Converts the store flags into a validated store spec.
 * @param flagPrefix Prefix of the flag names: `to-` or `offsite-` for the flags of a second store.
 */
export function storeSpec(options: StoreOptions, flagPrefix = ''): ClusterSpec['store'] {
  const { storageProvider, bucket, storeMistakenFor: mistakenFor } = options;
  if (storageProvider === 'Local') {
    return { provider: 'Local', bucket: resolve(bucket), ...(mistakenFor === undefined ? {} : { mistakenFor }) };
  }
  const parsed = storeSpecSchema().safeParse({
    provider: storageProvider,
    bucket,
    ...fieldsOf(options),
    ...providerFieldsOf(storageProvider, options, flagPrefix),
  });
  if (parsed.success) return resolveStorePaths(parsed.data, '.');
  // Name the flag that set the first invalid field: a flag of this provider, or else a common one.
  const issue = parsed.error.issues[0]!;
  const setting = String(issue.path[0]);
  const providerFlag = Object.entries(providerOf(storageProvider).flags).find(([, one]) => one.setting === setting);
  const field = providerFlag?.[0] ?? FLAG_OF_FIELD[setting];
  const flag = field && flagSpelling(flagPrefix, field);
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `${flag ?? 'The store'} cannot be used: ${issue.message}`,
      zh: `${flag === undefined ? '存储设置' : `${flag} `}无法使用：${issueText(issue).zh}`,
    },
  });
}

/** Returns the flag for an option. Off-site flags do not contain the word `store`, and the off-site folder is part of --offsite-bucket. */
function flagSpelling(flagPrefix: string, key: string): string {
  return `--${flagPrefix}${flagName(key)}`
    .replace('offsite-store-folder', 'offsite-bucket')
    .replace('offsite-store', 'offsite');
}

function fieldsOf(options: StoreOptions): Record<string, unknown> {
  return withoutUndefined({
    prefix: options.storeFolder,
    endpoint: options.storeEndpoint,
    region: options.storeRegion,
    caFile: options.storeCacert,
    insecureSkipVerify: options.storeInsecureSkipVerify ? true : undefined,
    credentials: credentialsOf(options),
    sse: serverSideEncryptionOf(options) ?? options.configuredSse,
    partBytes: options.minChunkSize,
    partsInFlightMax: options.maxParallelChunkUploads,
    bytesPerSecondMax: options.uploadBandwidth,
  });
}

function providerFieldsOf(
  provider: RemoteProviderName,
  options: Readonly<Record<string, unknown>>,
  flagPrefix: string,
): Record<string, unknown> {
  const fields: Record<string, unknown> = {};
  for (const [key, { setting, values }] of Object.entries(providerOf(provider).flags)) {
    const given = options[key];
    if (typeof given !== 'string' || given === 'auto') continue;
    if (values !== undefined && !Object.hasOwn(values, given)) {
      throw new EtcdOpsError('CONFIG_INVALID', {
        message: {
          en: `${flagSpelling(flagPrefix, key)} ${given} is not valid for ${provider}, which supports ${Object.keys(values).join(' and ')}`,
          zh: `${flagSpelling(flagPrefix, key)} ${given} 不适用于 ${provider}，它支持 ${Object.keys(values).join(' 和 ')}`,
        },
      });
    }
    // `values` translates the flag's words into the values of the setting.
    fields[setting] = values === undefined ? given : values[given];
  }
  return fields;
}

function credentialsOf(options: StoreOptions): Record<string, unknown> | undefined {
  const given = withoutUndefined({
    directory: options.storeCredentialsDir,
    file: options.storeCredentialsFile,
    profile: options.storeProfile,
  });
  return Object.keys(given).length === 0 ? undefined : given;
}

function serverSideEncryptionOf({ storeSse, storeSseKmsKeyId }: StoreOptions): Record<string, unknown> | undefined {
  if (storeSse !== undefined) return withoutUndefined({ mode: storeSse, kmsKeyId: storeSseKmsKeyId });
  if (storeSseKmsKeyId === undefined) return undefined;
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: '--store-sse-kms-key-id names a key, but --store-sse KMS is not given',
      zh: '--store-sse-kms-key-id 指定了密钥，却没有给出 --store-sse KMS',
    },
  });
}

function withoutUndefined(fields: Record<string, unknown>): Record<string, unknown> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}
