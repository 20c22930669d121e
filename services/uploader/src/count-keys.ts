import type { EtcdMember } from '@etcd-ops/etcd-client';

export interface KeyCounts {
  /** The number of existing keys, or undefined if the member could not count them. */
  keys: number | undefined;
  /** The number of keys that are attached to leases, or undefined if it is unknown. It is an estimate if there are many leases. */
  leasedKeys: number | undefined;
}

type Counter = Pick<EtcdMember, 'countKeys' | 'leases' | 'countKeysOfLease'>;

/** The maximum number of leases whose keys are counted. If there are more leases, the total is estimated from this sample. */
const LEASES_ASKED_MAX = 100;

/**
 * Counts the keys of a cluster. Keys with leases are counted separately, because their expiry is not data loss, and they can be the
 * majority of keys (Kubernetes Events, for example). etcd has no call that counts all keys with leases, so each lease is queried for its
 * keys.
 */
export async function countKeys(member: Counter, signal: AbortSignal): Promise<KeyCounts> {
  const keys = await member.countKeys({ signal }).catch(() => undefined);
  // etcd denies this request if the user is not allowed to read all keys of a lease.
  const leasedKeys = keys === undefined ? undefined : await countLeased(member, signal).catch(() => undefined);
  return { keys, leasedKeys: leasedKeys === undefined ? undefined : Math.min(leasedKeys, keys!) };
}

async function countLeased(member: Counter, signal: AbortSignal): Promise<number> {
  const leases = await member.leases({ signal });
  const asked = Math.min(leases.length, LEASES_ASKED_MAX);
  let found = 0;
  for (let index = 0; index < asked; index++) {
    found += await member.countKeysOfLease(leases[Math.floor((index * leases.length) / asked)]!, { signal });
  }
  return asked === 0 ? 0 : Math.round((found / asked) * leases.length);
}
