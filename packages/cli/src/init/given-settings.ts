import { resolve } from 'node:path';
import { flagsOf } from '../options/flag-index.ts';
import { settingFlags } from '../options/init-options.ts';
import { bucketUrl } from '../store/bucket-url.ts';
import type { InitContext } from './init-context.ts';

/** These options are saved together as one URL, such as `s3://bucket/folder`. */
const BUCKET_URL_PARTS = new Set(['bucket', 'storageProvider', 'storeFolder']);

/** Copies the flags of `init` into the draft of its configuration file. Paths become absolute, and each secret moves into a file. */
export function takeGivenSettings({ given, draft }: InitContext): void {
  for (const { key, flag } of flagsOf({ flags: settingFlags })) {
    const value = given[key as keyof typeof settingFlags];
    if (!(key in settingFlags) || BUCKET_URL_PARTS.has(key) || value === undefined || value === flag.defaultValue) {
      continue;
    }
    // A flag with `completes` (shell completion of files or directories) holds a path.
    draft.set(
      key,
      [value].flat().map((one) => (flag.completes === undefined ? String(one) : resolve(String(one)))),
    );
  }
  if (given.bucket !== undefined) {
    for (const key of BUCKET_URL_PARTS) draft.values.delete(key);
    draft.set('bucket', bucketUrl({ ...given, bucket: given.bucket }));
  }
  const [, user, inlinePassword] = /^([^:]*):(.*)$/s.exec(given.etcdUsername ?? '') ?? [];
  if (user !== undefined) draft.set('etcdUsername', user);
  const secrets = [
    ['etcdPassword', given.etcdPassword ?? inlinePassword],
    ['notifyUrl', given.notifyUrl],
    ['heartbeatUrl', given.heartbeatUrl],
  ] as const;
  for (const [key, ofFlag] of secrets) {
    const secret = ofFlag ?? draft.values.get(key)?.[0];
    draft.values.delete(key);
    if (secret !== undefined) draft.setSecret(`${key}File`, secret);
  }
}
