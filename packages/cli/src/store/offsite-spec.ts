import { clusterSpecSchema, withChosenRules, type DestinationSpec } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { UsageError, ValueError, type LocalizedText } from '@etcd-ops/texts';
import { OFFSITE_KEEP_DEFAULT, parseDuration, parseLocation, type BucketLocation } from '@etcd-ops/texts/parse';
import { flagName } from '../options/define-command.ts';
import { NO_OFFSITE, OFFSITE, OFFSITE_KEYS, type OffsiteOptions } from '../options/offsite-options.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { invalidValueProblem } from '../options/resolve-options.ts';
import { CONNECTION_KEY, storeSpec } from './store-spec.ts';

/** Converts the --offsite flags into a destination. */
export function offsiteSpec(options: OffsiteOptions & RepositoryOptions): DestinationSpec | undefined {
  const { offsiteBucket, offsiteKeep: keepMs = parseDuration(OFFSITE_KEEP_DEFAULT) } = options;
  const location = offsiteBucket === undefined ? undefined : offsiteLocation(offsiteBucket);
  if (location === undefined) return undefined;
  // Every --offsite flag except --offsite-bucket and --offsite-keep describes a server.
  const serverOption = OFFSITE_KEYS.find((key) => !/Bucket|Keep/.test(key) && options[key] !== undefined);
  if (location.provider === 'Local' && (serverOption ?? location.mistakenFor) !== undefined) {
    throw invalidConfig({
      en: `--offsite-bucket ${offsiteBucket} is a local directory, but you seem to mean a remote bucket. For a bucket, write s3://name. For a directory on a mounted share, remove the --offsite flags that describe a server`,
      zh: `--offsite-bucket ${offsiteBucket} 是本机目录，而本意似乎是服务器。请写 s3://名称，或写已挂载共享的路径并去掉服务器的参数`,
    });
  }
  // Translate the --offsite flags into the options of an ordinary store, on top of those inherited from the primary store.
  const offsiteEntries = Object.entries({
    storeEndpoint: options.offsiteEndpoint ?? location.endpoint,
    storeAccount: location.account,
    storeRegion: options.offsiteRegion,
    storeCredentialsFile: options.offsiteCredentialsFile,
    storeCacert: options.offsiteCacert,
    storeAddressing: options.offsiteAddressing,
    storeSse: options.offsiteSse,
    storeFolder: location.folder,
    storageProvider: location.provider,
    bucket: location.bucket,
  }).filter(([, value]) => value !== undefined);
  const inherited = Object.entries(sharesConnection(options, location) ? options : {}).filter(([key]) =>
    CONNECTION_KEY.test(key),
  );
  const store = storeSpec(Object.fromEntries([...inherited, ...offsiteEntries]) as RepositoryOptions, 'offsite-');
  const retention = { keepWithinMs: keepMs, pointInTimeWindowMs: keepMs };
  const parsed = clusterSpecSchema.shape.destinations.safeParse([{ name: OFFSITE, store, retention, replica: true }]);
  const [offsite] = parsed.data ?? [];
  if (offsite !== undefined && keepMs > 0) {
    return options.offsiteKeep === undefined ? offsite : withChosenRules(offsite);
  }
  throw invalidConfig({
    en: '--offsite-keep must be above 0, and at most 100 years',
    zh: '--offsite-keep 必须大于 0，且不超过 100 年',
  });
}

/** Parses the value of --offsite-bucket. Returns undefined for `none`. */
export function offsiteLocation(text: string): BucketLocation | undefined {
  try {
    return text.toLowerCase() === NO_OFFSITE ? undefined : parseLocation(text, undefined);
  } catch (error) {
    throw error instanceof ValueError
      ? new UsageError([invalidValueProblem('--offsite-bucket', [text], error)])
      : error;
  }
}

/**
 * Returns whether the off-site bucket uses the primary store's connection. It does if it has the same provider, and no endpoint or
 * credentials of its own.
 */
export function sharesConnection(
  options: OffsiteOptions & RepositoryOptions,
  { provider, account }: BucketLocation,
): boolean {
  const { storageProvider, offsiteEndpoint, offsiteCredentialsFile } = options;
  return (
    provider !== 'Local' &&
    provider === storageProvider &&
    (offsiteEndpoint ?? offsiteCredentialsFile ?? account) === undefined
  );
}

/** Rejects --offsite flags without --offsite-bucket, because the user would expect a copy that is never made. */
export function requireOffsiteBucket(options: OffsiteOptions): void {
  const stray = OFFSITE_KEYS.find((key) => options[key] !== undefined);
  if (stray === undefined || options.offsiteBucket !== undefined) return;
  throw invalidConfig({
    en: `--${flagName(stray)} needs --offsite-bucket`,
    zh: `--${flagName(stray)} 需要与 --offsite-bucket 一同给出`,
  });
}

function invalidConfig(message: LocalizedText): EtcdOpsError {
  return new EtcdOpsError('CONFIG_INVALID', { message });
}
