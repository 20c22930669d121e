import { isEtcdOpsError, orError, planRestore, requireIdentity, type EtcdOpsError } from '@etcd-ops/core';
import { parseOwner } from '../restore/owner.ts';
import type { RestoreBackups } from '../restore/restore-request.ts';
import { requireCreatable } from '../start-files/require-creatable.ts';
import type { SettledQuorumRequest } from './recover-request.ts';

/** Returns the restore target for the newest state, in the requested timeline if there is one. */
export function newestOf({ timeline }: SettledQuorumRequest): { kind: 'latest'; timeline?: number } {
  return { kind: 'latest', ...(timeline === undefined ? {} : { timeline }) };
}

/**
 * Checks that `recover quorum` could restore on this host, before the user is asked to stop the surviving members. A restore needs writable
 * directories and the decryption key. Having no backup is not an error, because the data of a surviving member can be used instead.
 * @throws EtcdOpsError IDENTITY_MISSING, USAGE, STORE_..., CANCELLED.
 */
export async function checkRebuild(
  request: SettledQuorumRequest,
  backups: RestoreBackups | EtcdOpsError,
  { stateDir, signal }: { stateDir: string; signal: AbortSignal },
): Promise<void> {
  checkDirectories(request, stateDir);
  if (isEtcdOpsError(backups) && backups.code !== 'NO_BACKUP') throw backups;
  // Only an etcd-ops repository can be encrypted with a key.
  if (isEtcdOpsError(backups) || backups.kind !== 'repository') return;
  const { store, inventory, identities } = backups;
  const plan = await orError(async () => planRestore(inventory, newestOf(request), { allowOlder: true }));
  // A failed plan is an error only if the user has asked for a specific timeline.
  if (!isEtcdOpsError(plan)) await requireIdentity(store, plan, { identities, signal });
  else if (request.timeline !== undefined) throw plan;
}

/** Throws USAGE unless the owner is valid, and the data and state directories can be created. */
export function checkDirectories({ owner, dataDir = '.' }: SettledQuorumRequest, stateDir: string): void {
  if (owner !== undefined) parseOwner(owner);
  // A path with `{name}` is not checked, because each member's directory may already exist even if its parent is not writable.
  if (!dataDir.includes('{name}')) requireCreatable(dataDir, '--data-dir');
  requireCreatable(stateDir, '--state-dir');
}
