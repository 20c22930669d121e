import { resolve } from 'node:path';
import { readValue, STORE_PROVIDERS } from '@etcd-ops/core';
import { intendedBucket, parseLocation } from '@etcd-ops/texts/parse';
import { ValueError } from '@etcd-ops/texts';
import type { SpecFault } from '../run/spec-faults.ts';
import { type Path, valueAt, withValueAt } from './value-paths.ts';

/**
 * Parses the `bucket` of every store in a hand-written cluster spec. Users may write a whole location in that field, such as
 * `s3://bucket/folder` or `~/backups`. The location is split into provider, bucket and prefix. Invalid locations are returned as `faults`.
 */
export function withLocations(written: unknown, directory: string): { value: unknown; faults: SpecFault[] } {
  const faults: SpecFault[] = [];
  const destinations = valueAt(written, ['destinations']);
  const count = Array.isArray(destinations) ? destinations.length : 0;
  const paths: Path[] = [['store'], ...Array.from({ length: count }, (_, index) => ['destinations', index, 'store'])];
  let value = written;
  for (const path of paths) {
    const store = valueAt(value, path);
    if (typeof store !== 'object' || store === null || !('bucket' in store)) continue;
    const { bucket, mistakenFor, ...rest } = store as Record<string, unknown>;
    if (typeof bucket !== 'string') continue;
    // `mistakenFor` marks a local folder that was probably meant as a remote store. The mark is kept until the folder's path is changed.
    const marked = typeof mistakenFor === 'string' && bucket.endsWith(resolve('/', mistakenFor)) ? { mistakenFor } : {};
    try {
      value = withValueAt(value, path, { ...rest, ...marked, ...parseStoreLocation(bucket, rest, directory) });
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      faults.push({ path: [...path, 'bucket'], message: error.said });
    }
  }
  return { value, faults };
}

/** Splits a written location into the fields of a store, and rejects it if it contradicts the store's other `settings`. */
function parseStoreLocation(
  written: string,
  settings: Record<string, unknown>,
  directory: string,
): Record<string, unknown> {
  const { provider: givenProvider, prefix, account: givenAccount, endpoint: givenEndpoint } = settings;
  const knownProvider = STORE_PROVIDERS.find((one) => one.toLowerCase() === String(givenProvider).trim().toLowerCase());
  // Do not report an invalid provider here. The schema validation reports it separately.
  if (givenProvider !== undefined && knownProvider === undefined) return { bucket: written };
  const text = readValue(written, 'word');
  const { provider, bucket, folder, account, endpoint, mistakenFor } = parseLocation(text, knownProvider, directory);
  // A plain name together with remote settings was probably meant as a bucket, and not as a folder.
  const intended = knownProvider === undefined ? intendedBucket(text, settings) : undefined;
  if (intended !== undefined) {
    throw new ValueError({
      en: `${text} names a local folder, but the other store settings apply only to a remote store; write ${intended}.`,
      zh: `${text} 指的是本机目录，而其他设置属于远程存储；请写 ${intended}。`,
    });
  }
  if (folder !== undefined && prefix !== undefined) {
    throw new ValueError({
      en: `${written} includes a folder in the bucket, and the setting "prefix" is set too; use only one of them.`,
      zh: `${written} 中包含 bucket 内的目录，prefix 也是；请只保留一个。`,
    });
  }
  if (account !== undefined && (givenAccount ?? account) !== account) {
    throw new ValueError({
      en: `${written} includes the account ${account}, but the setting "account" names a different one; use only one of them.`,
      zh: `${written} 中的账户是 ${account}，而 account 指定了另一个；请只保留一个。`,
    });
  }
  const fields = { provider, bucket, prefix: folder, account, endpoint: givenEndpoint ?? endpoint, mistakenFor };
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}
