import { askFleetPage, fleetId } from '@etcd-ops/bus';
import { endSuspension, readClusterRecord, standingRetentions } from '@etcd-ops/core';
import { clusterOfBackup, endPendingRetentions } from '@etcd-ops/service-kit';
import { splitResourceKey } from '../control/resource-cache.ts';
import { WorkQueue } from '../control/work-queue.ts';
import type { Operator } from '../operator.ts';
import { CONFIRM_RETENTION, type EtcdBackup } from '../resources/etcd-backup.ts';
import { keyOf } from '../resources/fields.ts';
import { allows, storeNameOf, storeSpecOf } from './store-of.ts';
import { openUnregisteredStore } from './unregistered-store.ts';

const CONCURRENCY_MAX = 2;

/**
 * Writes two things to a cluster's repository that a cluster spec cannot express:
 * - The user has confirmed a shorter retention policy.
 * - A suspended EtcdBackup was deleted. The watcher service does not run for a suspended backup, so it cannot record the deletion.
 */
export async function runRepositoryUpdates(operator: Operator): Promise<void> {
  const { backups, context, signal } = operator;
  // A deleted EtcdBackup has left the cache, so its last version is kept here. `work` runs after a new confirmation or a deletion.
  const lastSeen = new Map<string, EtcdBackup>();
  const work = async (key: string): Promise<undefined> => {
    const backup = backups.get(splitResourceKey(key));
    if (backup !== undefined) return await confirmRetention(backup, operator);
    const deleted = lastSeen.get(key);
    const store = deleted?.spec.suspend === true ? await openStoreOf(deleted, operator) : undefined;
    const cluster = clusterOfBackup(splitResourceKey(key));
    if (store !== undefined) await endSuspension(store, { cluster, writer: await fleetId(context.bus), signal });
    lastSeen.delete(key);
  };
  const queue = new WorkQueue({
    of: 'EtcdBackup',
    concurrencyMax: CONCURRENCY_MAX,
    logger: context.logger,
    signal,
    work,
  });
  backups.follow((backup) => {
    const key = keyOf(backup.metadata);
    const hasNewConfirmation = confirmationOf(backup) !== confirmationOf(lastSeen.get(key));
    lastSeen.set(key, backup);
    if (hasNewConfirmation) queue.add(key);
  });
  backups.onDelete(({ metadata }) => queue.add(keyOf(metadata)));
  await queue.ended();
}

function confirmationOf(backup: EtcdBackup | undefined): string | undefined {
  return backup?.metadata.annotations?.[CONFIRM_RETENTION]?.trim();
}

/**
 * Confirms a pending change of the retention policy. The confirming annotation on the EtcdBackup must contain the time at which the change
 * was recorded. An old annotation therefore cannot confirm a later change.
 */
async function confirmRetention(backup: EtcdBackup, operator: Operator): Promise<undefined> {
  const { context, signal } = operator;
  const recordedAtMs = Date.parse(confirmationOf(backup) ?? '');
  const store = Number.isNaN(recordedAtMs) ? undefined : await openStoreOf(backup, operator);
  if (store === undefined) return;
  const cluster = clusterOfBackup(backup.metadata);
  const record = await readClusterRecord(store, cluster, { signal });
  const pending = record === undefined ? [] : standingRetentions(record);
  const confirmed = pending.filter(({ at }) => Date.parse(at) === recordedAtMs);
  if (confirmed.length === 0) return;
  await endPendingRetentions(store, cluster, confirmed);
  // Make the restorer service read the repository again. Otherwise it would keep reporting the change as pending until its next scheduled
  // read.
  await askFleetPage(context.ops, { after: undefined, confirm: cluster });
}

/** Opens the store of an EtcdBackup. Returns undefined if the EtcdStore is missing or does not allow the namespace. */
async function openStoreOf(backup: EtcdBackup, { stores, settings, context }: Operator) {
  const store = stores.get(storeNameOf(backup, settings.operatorNamespace));
  if (store === undefined || !allows(store, backup.metadata.namespace)) return undefined;
  return await openUnregisteredStore(storeSpecOf(store, settings.operatorNamespace), context);
}
