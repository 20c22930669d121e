import { randomInt } from 'node:crypto';

/** The ids that etcd chooses begin with 16 bits of a member's id and a time (pkg/idutil), so one in millions could begin like this. */
const OWN_PREFIX = 0x0e_7c_d0n;
const RANDOM_BITS = 40;

/** Returns an id for the lease that replaces an ended one. No program renews such a lease, and a later rollback sees that by its id. */
export function newOwnLease(): bigint {
  return (OWN_PREFIX << BigInt(RANDOM_BITS)) | BigInt(randomInt(2 ** RANDOM_BITS));
}

export function isOwnLease(id: bigint): boolean {
  return id >> BigInt(RANDOM_BITS) === OWN_PREFIX;
}
