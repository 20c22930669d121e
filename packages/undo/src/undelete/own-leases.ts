import { randomInt } from 'node:crypto';

/**
 * The prefix of the lease ids that etcd-ops chooses. The ids that etcd generates begin with 16 bits of a member id, followed by a timestamp
 * (pkg/idutil). Only one in millions of those ids has this prefix.
 */
const OWN_PREFIX = 0x0e_7c_d0n;
const RANDOM_BITS = 40;

/**
 * Returns an ID for a new lease that replaces the expired lease of a restored key. No program renews the new lease. The ID has a fixed
 * prefix, so that a later rollback can recognise the lease as one that no program holds.
 */
export function newOwnLease(): bigint {
  return (OWN_PREFIX << BigInt(RANDOM_BITS)) | BigInt(randomInt(2 ** RANDOM_BITS));
}

export function isOwnLease(id: bigint): boolean {
  return id >> BigInt(RANDOM_BITS) === OWN_PREFIX;
}
