import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { decodeClusterName } from '@etcd-ops/core';
import { schemeOf, type RemoteProviderName } from '@etcd-ops/core/providers';
import { isRepository } from '@etcd-ops/texts/parse';

export type Options = Readonly<Record<string, unknown>>;

/** Returns the clusters that have backups in a local store, or an empty list if the store cannot be read. */
export function repositoriesIn(bucket: string): string[] {
  try {
    const folders = readdirSync(bucket).filter((name) => isRepository(join(bucket, name)));
    return folders.map((name) => decodeClusterName(name) ?? name);
  } catch {
    return [];
  }
}

/** Returns whether a local bucket has anything under the name of a cluster, in any layout. */
export function containsRepository(bucket: string, cluster: string): boolean {
  try {
    return readdirSync(bucket).some((name) => name === cluster.split('/')[0] || decodeClusterName(name) === cluster);
  } catch {
    return false;
  }
}

/** Returns a location such as `/var/backups/etcd` or `s3://backups/etcd`. */
export function describeStore({ storageProvider, bucket, storeFolder }: Options): string {
  if (storageProvider === 'Local') return resolve(String(bucket));
  const folder = typeof storeFolder === 'string' ? `/${storeFolder.replace(/\/$/, '')}` : '';
  return `${schemeOf(storageProvider as RemoteProviderName)}${String(bucket)}${folder}`;
}

/**
 * Returns whether two sets of options name the same store. The endpoint and the account are compared too, so that credentials are never
 * sent to another service with a bucket of the same name.
 */
export function isSameStore(known: Options, given: Options): boolean {
  const isUnsetOrSame = (key: string): boolean => given[key] === undefined || given[key] === known[key];
  return describeStore(known) === describeStore(given) && ['storeEndpoint', 'storeAccount'].every(isUnsetOrSame);
}
