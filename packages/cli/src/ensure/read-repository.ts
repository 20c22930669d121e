import { headOf, isEtcdOpsError, planRestore, planRestoreFrom, type Inventory, type ObjectStore } from '@etcd-ops/core';
import { readLayout, type ReadLayout } from '../layouts/read-layout.ts';
import type { NewestBackup } from '@etcd-ops/actions';
import type { EnsureOptions } from './ensure-options.ts';

export interface Repository extends ReadLayout {
  backup: NewestBackup | undefined;
}

/** Reads the backups of the cluster, and how far they reach. */
export async function readRepository(options: EnsureOptions, signal: AbortSignal): Promise<Repository> {
  const read = await readLayout(options, signal);
  const { store, inventory, foreign } = read;
  if (foreign === undefined) return { ...read, backup: await newestBackup(store, inventory, signal) };
  // The names show how far the backups reach; reading them all would delay the start of etcd.
  return { ...read, backup: { plan: planRestore(inventory, { kind: 'latest' }, { allowOlder: true }), digest: null } };
}

async function newestBackup(
  store: ObjectStore,
  inventory: Inventory,
  signal: AbortSignal,
): Promise<NewestBackup | undefined> {
  try {
    // An intact etcd may start even if backups are missing; `restoreMember` checks again.
    const plan = await planRestoreFrom(store, inventory, { kind: 'latest' }, { signal, allowOlder: true });
    const head = await headOf(store, inventory, { signal });
    const isSame = head?.timeline === plan.timeline && head.revision === plan.revision;
    return { plan, digest: isSame ? head.digest : null };
  } catch (error) {
    if (isEtcdOpsError(error, 'NO_BACKUP')) return undefined;
    throw error;
  }
}
