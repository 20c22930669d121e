import { randomInt } from 'node:crypto';

/**
 * The prefix of the lease ids that etcd-ops chooses. etcd's own ids begin with 16 bits of a member id and a time (pkg/idutil), so only one
 * in millions has this prefix.
 */
const OWN_PREFIX = 0x0e_7c_d0n;
const RANDOM_BITS = 40;

/**
 * Returns an ID for a new lease that replaces an expired lease of a restored key. No program renews the new lease. The ID has a fixed
 * prefix, by which a later rollback recognises that no program holds it.
 */
export function newOwnLease(): bigint {
  return (OWN_PREFIX << BigInt(RANDOM_BITS)) | BigInt(randomInt(2 ** RANDOM_BITS));
}

export function isOwnLease(id: bigint): boolean {
  return id >> BigInt(RANDOM_BITS) === OWN_PREFIX;
}
