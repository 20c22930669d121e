import { QUOTA_SHARE_HIGH } from '@etcd-ops/health/members';

interface Sized {
  status?: { dbBytes: number; dbInUseBytes: number } | undefined;
  quotaShare?: number | undefined;
}

/**
 * Returns whether a defragmentation would bring a member well below its quota. The member's own in-use size can be too high, because pages
 * that a compaction has freed count as used until later writes release them. All members hold the same data, so the smallest in-use size
 * among the members is the best estimate.
 */
export function fitsAfterDefrag({ status, quotaShare }: Sized, members: readonly Sized[]): boolean {
  if (status === undefined || quotaShare === undefined) return false;
  const inUseBytes = Math.min(status.dbInUseBytes, ...members.flatMap((one) => one.status?.dbInUseBytes ?? []));
  return (quotaShare * inUseBytes) / status.dbBytes < QUOTA_SHARE_HIGH;
}
