import { resolve } from 'node:path';
import type { RemoteProviderName } from '@etcd-ops/core/providers';
import { UsageError } from '@etcd-ops/texts';
import { currentCall } from '../options/call.ts';
import { flagsOf } from '../options/flag-index.ts';
import { settingFlags } from '../options/init-options.ts';
import { bucketUrl } from '../store/bucket-url.ts';
import type { InitContext } from './init-context.ts';
import { NO_OFFSITE, OFFSITE_KEYS } from '../options/offsite-options.ts';
import { offsiteLocation } from '../store/offsite-spec.ts';
import { durationText } from './inherited-settings.ts';
import { parseSettings, type SettingTexts } from './settings-draft.ts';

/** These options are saved together as one URL, such as `s3://bucket/folder`. */
const BUCKET_URL_PARTS = new Set(['bucket', 'storageProvider', 'storeFolder']);

/** Copies the flags of `init` into the draft of its configuration file. Paths become absolute, and each secret moves into a file. */
export function takeGivenSettings({ given, draft }: InitContext): void {
  for (const { key, flag } of flagsOf({ flags: settingFlags })) {
    const value = given[key as keyof typeof settingFlags];
    if (!(key in settingFlags) || BUCKET_URL_PARTS.has(key) || value === undefined) continue;
    // A default value is not written to the file, unless the user passes it to replace a saved value.
    if (value === flag.defaultValue && !(draft.earlier.has(key) && currentCall()?.settings.has(key))) continue;
    // A flag with `completes` (shell completion of files or directories) holds a path.
    draft.set(
      key,
      [value].flat().map((one) => (flag.completes === undefined ? String(one) : resolve(String(one)))),
    );
  }
  if (given.bucket !== undefined) {
    for (const key of BUCKET_URL_PARTS) draft.values.delete(key);
    draft.set('bucket', bucketUrl({ ...given, bucket: given.bucket }));
    dropFormerConnection({ given, draft });
  } else if (given.storeFolder !== undefined && draft.has('bucket')) {
    draft.notTaken.push({
      en: 'The saved bucket is not changed, because --store-folder only takes effect together with --bucket.',
      zh: '已保存的 bucket 保持不变，因为 --store-folder 只有与 --bucket 一同给出才生效。',
    });
  }
  if (given.offsiteKeep !== undefined) draft.set('offsiteKeep', durationText(given.offsiteKeep));
  if (given.offsiteBucket !== undefined) {
    const location = offsiteLocation(given.offsiteBucket);
    const isFolder = location?.provider === 'Local' && location.mistakenFor === undefined;
    draft.set(
      'offsiteBucket',
      location === undefined ? NO_OFFSITE : isFolder ? resolve(location.bucket) : given.offsiteBucket,
    );
    // The previous store's address and credentials do not apply to a store of a different provider.
    const [earlierBucket] = draft.earlier.get('offsiteBucket') ?? [];
    if (earlierBucket !== undefined && offsiteLocation(earlierBucket)?.provider !== location?.provider) {
      for (const key of OFFSITE_KEYS) if (given[key] === undefined && key !== 'offsiteKeep') draft.values.delete(key);
    }
  }
  // Split `name:password`. The password then goes into a file, like the other secrets.
  const [, user, inlinePassword] = /^([^:]*):(.*)$/s.exec(given.etcdUsername ?? '') ?? [];
  if (user !== undefined) draft.set('etcdUsername', user);
  const secrets = [
    ['etcdPassword', given.etcdPassword ?? inlinePassword],
    ['notifyUrl', given.notifyUrl],
    ['heartbeatUrl', given.heartbeatUrl],
  ] as const;
  for (const [key, fromFlag] of secrets) {
    // A secret that is written inline in the existing file is moved too, unless the user gives a file for it.
    const secret = fromFlag ?? (given[`${key}File`] === undefined ? draft.get(key) : undefined);
    draft.values.delete(key);
    if (secret !== undefined) draft.setSecret(`${key}File`, secret);
  }
}

/** Removes the previous store's address and credentials if the provider changes, because they must not be sent to the new provider. */
function dropFormerConnection({ given, draft }: Pick<InitContext, 'given' | 'draft'>): void {
  const former = findSavedProvider(draft.earlier);
  if (former === undefined || former === findSavedProvider(draft.values)) return;
  for (const { key, flag } of flagsOf({ flags: settingFlags })) {
    const value = given[key as keyof typeof settingFlags];
    if (key.startsWith('store') && (value === undefined || value === flag.defaultValue)) draft.values.delete(key);
  }
}

/**
 * Returns the provider of the bucket, in any spelling that the daemon accepts. Returns undefined for a directory or an invalid location,
 * because the saved connection may belong to a bucket whose scheme is missing or mistyped.
 */
function findSavedProvider(settings: SettingTexts): RemoteProviderName | undefined {
  try {
    const { storageProvider } = parseSettings(new Map([...settings].filter(([key]) => BUCKET_URL_PARTS.has(key))));
    return storageProvider === 'Local' ? undefined : storageProvider;
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}
