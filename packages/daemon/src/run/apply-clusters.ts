import {
  clusterKey,
  clusterSpecs,
  inheritsEncryption,
  lastDone,
  lastDoneKey,
  mistakenFolders,
  readSummary,
  type Bus,
  type ClusterSpec,
} from '@etcd-ops/bus';
import { storeLocationKey } from '@etcd-ops/core';
import type { DesiredFleet } from '../fleet/apply/observe-fleet.ts';
import { reconcileFleet, type ClusterChanges } from '../fleet/apply/reconcile-fleet.ts';
import { refuseMistakenFolders } from '../fleet/refuse-mistaken-folders.ts';

/**
 * Registers a daemon's clusters in NATS. It also removes each registered cluster that is not in the given list, if `isOurs` is true for
 * that cluster.
 *
 * If a stream contains more data than its new size limit allows, the stream keeps its old limit. This is not an error, because an error
 * would stop the daemon that may have to upload that data.
 */
export async function applyClusters(
  bus: Bus,
  clusters: readonly ClusterSpec[],
  isOurs: DesiredFleet['isPruned'],
  unsized?: readonly string[],
): Promise<ClusterChanges> {
  const guarded = await Promise.all(clusters.map((spec) => withEncryptionGuard(bus, spec)));
  return await reconcileFleet({ core: bus }, { clusters: guarded, unsized, isPruned: isOurs });
}

/**
 * Sets `requireEncryptionChoice` for a cluster without public keys whose last full snapshot was encrypted. A store that was emptied while
 * the daemon was stopped would otherwise count as a new repository, and would receive plain text.
 */
async function withEncryptionGuard(bus: Bus, spec: ClusterSpec): Promise<ClusterSpec> {
  if (!inheritsEncryption(spec)) return spec;
  // An unreadable entry must not stop the backups.
  const [before, last] = await Promise.all([
    clusterSpecs(bus).get(clusterKey(spec.name)),
    lastDone(bus).get(lastDoneKey('full', spec.name)),
  ]).catch(() => []);
  if (before === undefined || last === undefined) return spec;
  if (storeLocationKey(before.value.store) !== storeLocationKey(spec.store)) return spec;
  // A failed snapshot has no key. This guard may have refused it, and must then outlast the restart.
  const wasEncrypted = last.value.ok
    ? readSummary('full', last.value.summary).key?.endsWith('.age')
    : (before.value.requireEncryptionChoice ?? before.value.encryption !== undefined);
  return wasEncrypted === true ? { ...spec, requireEncryptionChoice: true } : spec;
}

/** @throws EtcdOpsError CONFIG_INVALID if registering the clusters would begin a repository in a mistaken folder. */
export async function refuseNewMistakenFolders(bus: Bus, clusters: readonly ClusterSpec[]): Promise<void> {
  for (const spec of clusters.filter((one) => mistakenFolders(one).length > 0)) {
    refuseMistakenFolders(spec, (await clusterSpecs(bus).get(clusterKey(spec.name)))?.value);
  }
}
