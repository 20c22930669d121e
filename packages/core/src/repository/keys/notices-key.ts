import { encodeClusterName } from './cluster-name.ts';
import { digits } from './key-digits.ts';

const KEY = /^[^/]+\/notices\/(\d{10})\.json$/;

export function noticesPrefix(cluster: string): string {
  return `${encodeClusterName(cluster)}/notices/`;
}

/**
 * Returns `<cluster>/notices/<10 digits>.json`, the key of the log of notifications that a cluster's daemons have sent. No backup depends
 * on it.
 */
export function noticesKey(cluster: string, number: number): string {
  return `${noticesPrefix(cluster)}${digits(number, 10)}.json`;
}

/** Parses the number in a key made by `noticesKey`. Returns undefined for every other key. */
export function noticesNumber(key: string): number | undefined {
  const found = KEY.exec(key);
  return found === null ? undefined : Number(found[1]);
}
