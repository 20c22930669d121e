import type { PlannedRestore } from '@etcd-ops/actions/restore';
import type { RestoreOptions } from './restore-flags.ts';

/**
 * Requires member flags where the single default member would split a cluster. The code that inspects this machine is loaded only if that
 * is possible.
 * @throws EtcdOpsError USAGE
 */
export async function requireMembers(
  planned: PlannedRestore,
  options: RestoreOptions,
  signal: AbortSignal,
): Promise<void> {
  const members = [planned.recordedMembers, planned.formerMembers].find((list = []) => list.length > 1);
  if (members === undefined || options.givenCluster !== undefined || options.allMembers || options.plan) return;
  await (await import('./ambiguous-restore.ts')).refuseAmbiguous(members, planned, options, signal);
}
