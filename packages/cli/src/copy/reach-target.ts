import { clusterPrefix, EtcdOpsError, orError, storeLocationKey, type StoreSpec, type Surface } from '@etcd-ops/core';
import { inEachLanguage, type LocalizedText } from '@etcd-ops/texts';
import { failureLine, failureTexts } from '@etcd-ops/texts/failures';
import type { RepositoryOptions } from '../options/repository-options.ts';
import type { SavedOptions } from '../options/saved-options.ts';
import { say } from '../output/say.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import { CONNECTION_KEY, storeSpec } from '../store/store-spec.ts';
import { hasStoreKeys } from '../store/store-env.ts';

/**
 * Returns the store of --to-bucket. If that bucket is on the server that `init` saved, the saved connection settings are used. Otherwise
 * the --to-... flags and the provider's defaults apply, for example when backups are copied from a private server to a cloud.
 * @throws EtcdOpsError of the target store, with a remedy that names the --to-... flags.
 */
export async function reachTarget(
  to: RepositoryOptions,
  primary: RepositoryOptions & SavedOptions,
  source: StoreSpec,
): Promise<StoreSpec> {
  const toWithSaved = withSavedConnection(to, primary);
  const savedSpec = toWithSaved && storeSpec(toWithSaved, 'to-');
  // Try the saved settings first, unless they only lead back to the source store and the user has named no endpoint.
  if (
    savedSpec !== undefined &&
    (storeLocationKey(savedSpec) !== storeLocationKey(source) || to.storeEndpoint !== undefined)
  ) {
    const failure = await probe(savedSpec, to.clusterName);
    if (failure === undefined) return savedSpec;
    // Fall back to the defaults only if the bucket may be on another server. An explicit endpoint rules that out for a missing bucket.
    if (failure.code !== 'STORE_NO_BUCKET' && failure.code !== 'STORE_DENIED') throw withTargetFlags(failure);
    if (failure.code === 'STORE_NO_BUCKET' && to.storeEndpoint !== undefined) throw withTargetFlags(failure);
    const { en, zh } = failureLine(failure);
    say({
      en: `The target store cannot be accessed with the connection settings that \`init\` saved, so the storage provider's defaults are tried instead. The error was: ${en}`,
      zh: `已保存的设置无法访问目标，因此改用提供商的默认设置：${zh}`,
    });
  }
  const specFromFlags = storeSpec(to, 'to-');
  const failure = specFromFlags.provider === 'Local' ? undefined : await probe(specFromFlags, to.clusterName);
  if (failure !== undefined) throw withTargetFlags(failure);
  return specFromFlags;
}

/**
 * Adds the connection settings that `init` saved to the target's options. Returns undefined if the target is on another server, or has its
 * own credentials.
 */
export function withSavedConnection(
  to: RepositoryOptions,
  primary: RepositoryOptions & SavedOptions,
): RepositoryOptions | undefined {
  const saved: Partial<RepositoryOptions> = Object.fromEntries(
    Object.entries(primary).filter(([key]) => CONNECTION_KEY.test(key) && primary.savedByInit?.includes(key)),
  );
  const isSameServer = (['storeEndpoint', 'storeAccount', 'storeRegion'] as const).every(
    (key) => (to[key] ?? primary[key])?.replace(/\/$/, '') === saved[key]?.replace(/\/$/, ''),
  );
  // Use credentials from environment variables only if the target store can be located without the settings that `init` saved.
  const usesVariables = (to.storeEndpoint !== undefined || saved.storeEndpoint === undefined) && hasStoreKeys();
  const hasCredentials =
    usesVariables || (to.storeCredentialsDir ?? to.storeCredentialsFile ?? to.storeProfile) !== undefined;
  if (to.storageProvider === 'Local' || !isSameServer || hasCredentials || Object.keys(saved).length === 0) {
    return undefined;
  }
  // The source may be the local directory that held the backups before they moved to the saved bucket.
  const isFromFolder = primary.storageProvider === 'Local' && primary.savedByInit?.includes('bucket') === false;
  const isSameProvider = to.storageProvider === primary.storageProvider || isFromFolder;
  // `auto` and false are the defaults of flags, so they must not override the saved settings.
  const given = Object.entries(to).filter(([, value]) => value !== 'auto' && value !== false);
  return isSameProvider ? { ...to, ...saved, ...Object.fromEntries(given) } : undefined;
}

/** Lists a small directory of the store. Returns the error, or undefined if the store can be accessed. */
async function probe(spec: StoreSpec, cluster: string): Promise<EtcdOpsError | undefined> {
  return await orError(async () => {
    await using store = await openGivenStore(spec);
    await Array.fromAsync(store.list(`${clusterPrefix(cluster)}receipt/`));
    return undefined;
  });
}

/** Rewrites the flags in the error's remedy for the target: `--bucket` becomes `--to-bucket`. */
function withTargetFlags(error: EtcdOpsError): EtcdOpsError {
  const { code, message, facts, cause, retriable } = error;
  const remedy = (surface: Surface): LocalizedText => {
    const given = failureTexts(error, surface).remedy;
    return inEachLanguage((language) => given[language].replaceAll(/--(?=store-|bucket)/g, '--to-'));
  };
  return EtcdOpsError.relayed(code, { message, remedy, facts, cause, isFinal: !retriable });
}
