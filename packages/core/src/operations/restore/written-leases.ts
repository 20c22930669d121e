import type { LeaseMode, RestoreReport } from './restore-options.ts';

export type WrittenLeases = RestoreReport['leases'] & { dropped?: number };

/**
 * Returns the numbers of leases that a restore actually wrote. The restore's report counts the leases that existed at the restored
 * revision, but the lease mode `drop` writes none of them.
 */
export function writtenLeases(leases: RestoreReport['leases'], mode: LeaseMode | undefined): WrittenLeases {
  if (mode !== 'drop') return leases;
  return { kept: 0, fromDeltas: 0, unknown: [], dropped: leases.kept + leases.fromDeltas + leases.unknown.length };
}
