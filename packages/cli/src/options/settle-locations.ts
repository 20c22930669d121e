import { resolve } from 'node:path';
import type { StoreProvider } from '@etcd-ops/core/providers';
import { describeMistakenFolder, intendedBucket, parseLocation, type BucketLocation } from '@etcd-ops/texts/parse';
import { invalidValueProblem, type ResolvedOptions } from './resolve-options.ts';
import { type LocalizedText, type UsageProblem, ValueError } from '@etcd-ops/texts';

/**
 * The option keys of each store that the user can specify: --bucket, --to-bucket and --from-bucket. `store` is the prefix of the store's
 * other option keys.
 */
const LOCATION_KEYS = [
  { bucket: 'bucket', provider: 'storageProvider', folder: 'storeFolder', store: 'store' },
  { bucket: 'toBucket', provider: 'toStorageProvider', folder: 'toStoreFolder', store: 'toStore' },
  { bucket: 'fromBucket', provider: 'fromStorageProvider', folder: 'fromStoreFolder', store: 'fromStore' },
] as const;

/**
 * Splits a location such as `s3://bucket/folder` into provider, bucket and folder, and saves them in `options`. If a value looks like a
 * remote bucket but is interpreted as a local directory, the function warns, and saves the presumed bucket in `storeMistakenFor`.
 */
export function settleLocations({ options, settings }: Pick<ResolvedOptions, 'options' | 'settings'>): {
  problems: UsageProblem[];
  warnings: LocalizedText[];
} {
  const problems: UsageProblem[] = [];
  const warnings: LocalizedText[] = [];
  for (const keys of LOCATION_KEYS) {
    const given = settings.get(keys.bucket);
    const bucketText = options[keys.bucket];
    if (given === undefined || typeof bucketText !== 'string') continue;
    // A bucket without its own provider option uses the provider of --bucket. Its own option counts only if the user has set it.
    const hasOwnProvider = keys.provider in options;
    const givenProvider = hasOwnProvider
      ? settings.get(keys.provider) && options[keys.provider]
      : options['storageProvider'];
    try {
      const location = parseLocation(bucketText, givenProvider as StoreProvider | undefined);
      const { provider, bucket, folder } = location;
      // Warn about a local path that was probably meant as a remote bucket.
      const mistakenFor =
        location.mistakenFor ??
        (givenProvider === undefined ? guessRemoteBucket(options, bucketText, keys.store) : undefined);
      if (mistakenFor !== undefined) {
        warnings.push(describeMistakenFolder(resolve(bucket), mistakenFor).whole);
        options[`${keys.store}MistakenFor`] = mistakenFor;
      }
      // A bucket that shares the connection settings of --bucket must also share its account.
      if (hasOwnProvider) settleAccount(options, location, keys.store);
      else if (location.account !== undefined && location.account !== options['storeAccount']) {
        throw accountConflict(location.account);
      }
      options[keys.bucket] = bucket;
      if (hasOwnProvider) options[keys.provider] = provider;
      if (folder === undefined) continue;
      // A folder in the URL needs its own folder option, and that option must still be unset.
      if (!hasOwnProvider || options[keys.folder] !== undefined) throw folderConflict(bucketText);
      options[keys.folder] = folder;
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      problems.push(invalidValueProblem(given.origin, [bucketText], error));
    }
  }
  return { problems, warnings };
}

function guessRemoteBucket(options: ResolvedOptions['options'], bucketText: string, store: string): string | undefined {
  const storeOption = (name: string): unknown => options[`${store}${name}`];
  const credentials = storeOption('CredentialsDir') ?? storeOption('CredentialsFile') ?? storeOption('Profile');
  return intendedBucket(bucketText, {
    endpoint: storeOption('Endpoint'),
    region: storeOption('Region'),
    account: storeOption('Account'),
    credentials,
  });
}

/** Copies the account and endpoint of a location into the options. `store` is the prefix of the option keys. */
function settleAccount(
  options: ResolvedOptions['options'],
  { account, endpoint }: BucketLocation,
  store: string,
): void {
  if (account === undefined) return;
  const given = options[`${store}Account`];
  if (typeof given === 'string' && given !== account) {
    throw new ValueError({
      en: `The bucket URL names the account ${account}, but the storage account is set to ${given}. Correct one of them.`,
      zh: `其中的账户是 ${account}，而账户已设为 ${given}；请更正其中之一。`,
    });
  }
  options[`${store}Account`] = account;
  if (endpoint !== undefined) options[`${store}Endpoint`] ??= endpoint;
}

function folderConflict(bucketText: string): ValueError {
  return new ValueError({
    en: `${bucketText} includes a folder in the bucket, but here the folder can only be set with --store-folder.`,
    zh: `${bucketText} 中包含 bucket 内的目录，而此处只能用 --store-folder 指定。`,
  });
}

function accountConflict(account: string): ValueError {
  return new ValueError({
    en: `This bucket uses the connection settings of --bucket. If both buckets are in the storage account ${account}, add --store-account ${account}.`,
    zh: `该 bucket 使用 --bucket 的连接设置；若二者都在此账户中，请给出 --store-account ${account}。`,
  });
}
