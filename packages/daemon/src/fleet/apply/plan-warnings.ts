import {
  bucketStream,
  clusterKey,
  CLUSTERS_BUCKET,
  clusterSpecs,
  JOBS_BUCKET,
  TASKS_STREAM,
  type Bus,
} from '@etcd-ops/bus';
import { describeStoreSpec, fetchAll, storeLocationKey, type StoreSpec } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import type { Fleet } from '../fleet-file.ts';
import type { StoreInspector } from './inspect-stores.ts';
import type { FleetPlan } from './plan-fleet.ts';

const READS_MAX = 16;

/** Backups in a fleet's store whose clusters are neither registered nor known to be removed. NATS may have lost their specs. */
export interface Unregistered {
  store: StoreSpec;
  clusters: string[];
}

/** Searches the stores of a fleet for repositories of unregistered clusters. Also warns about each new store that cannot be read. */
export async function findUnregistered(
  bus: Bus,
  { clusters, observed }: FleetPlan,
  inspector: StoreInspector,
): Promise<{ unregistered: Unregistered[]; warnings: LocalizedText[] }> {
  const known = new Set(clusters.map(({ name }) => name));
  // The stores of the desired clusters, without duplicates.
  const stores = [
    ...new Map(
      clusters.flatMap(({ after }) => (after === undefined ? [] : [[storeLocationKey(after.store), after.store]])),
    ).values(),
  ];
  const inUse = new Set(observed.clusters.map(({ spec }) => spec && JSON.stringify(spec.store)));
  const hasBucket = observed.streams.core.has(bucketStream(CLUSTERS_BUCKET));
  const unregistered: Unregistered[] = [];
  const warnings: LocalizedText[] = [];
  const othersByStore = await fetchAll(stores, (store) => inspector.listOthers(store, known), {
    readsAhead: READS_MAX,
  });
  for (const [index, store] of stores.entries()) {
    const names: string[] = [];
    for (const name of othersByStore[index] ?? []) {
      if (!hasBucket || !(await clusterSpecs(bus).wasDeleted(clusterKey(name)))) names.push(name);
    }
    if (names.length > 0) unregistered.push({ store, clusters: names });
    // `undefined` means that the store could not be read. That needs no warning if a registered cluster already uses the store.
    if (othersByStore[index] !== undefined || inUse.has(JSON.stringify(store))) continue;
    const location = describeStoreSpec(store);
    warnings.push({
      en: `${location} cannot be read from this host, so it is unknown whether the store works and what it contains.`,
      zh: `本机无法读取 ${location}，因此不知道它是否可用、存有什么。`,
    });
  }
  return { unregistered, warnings };
}

/**
 * Warns about three things that `apply` leaves as they are: a second NATS account to which `apply` is not connected, streams with a single
 * replica, and clusters that were registered in a previous NATS installation.
 */
export function natsWarnings(
  bus: Bus,
  { observed, replicas, streams }: FleetPlan,
  requestedReplicas: number | undefined,
): LocalizedText[] {
  const { core, ops } = observed.streams;
  const warnings: LocalizedText[] = [];
  const isNew = !core.has(TASKS_STREAM);
  const changesReplicas = streams.some(
    ({ before, after }) => before !== undefined && before.replicas !== after.replicas,
  );
  // The jobs bucket belongs to the NATS account OPS. If the connected account does not have that bucket, NATS must have a second account.
  // There is no other way to detect the second account. The detection works just once, because an `apply` without the OPS user then creates
  // the bucket in the connected account.
  if (!isNew && ops === undefined && (changesReplicas || !core.has(bucketStream(JOBS_BUCKET)))) {
    warnings.push({
      en: 'If this fleet has a second NATS account, the streams in that account keep their current sizes and replica counts. Add --nats-ops-nkey to update them too.',
      zh: '若这套服务还有第二个账户，其中各流的大小与副本数保持不变。加上 --nats-ops-nkey 可一并处理。',
    });
  }
  const hasOneReplica =
    requestedReplicas === undefined &&
    (replicas === 1 || [...core.values(), ...(ops?.values() ?? [])].some((one) => one.replicas === 1));
  // The remaining warnings apply only to a NATS with several nodes.
  if (bus.nc.info?.cluster === undefined) return warnings;
  if (hasOneReplica) {
    warnings.push({
      en: 'NATS has several nodes, but some streams have only one replica. With --replicas 3, backups continue after the loss of a node.',
      zh: 'NATS 有多个节点，但有的流只有一个副本。加上 --replicas 3 后，一个节点故障时备份仍可继续。',
    });
  }
  if (isNew) {
    warnings.push({
      en: 'This NATS has no fleet yet, so no clusters are registered in it. If it replaces an earlier NATS, clusters that are not in this file may have been registered there. To register those clusters again, run `etcd-ops fleet rebuild` for each backup store of those clusters.',
      zh: '该 NATS 上还没有任何集群。若它取代了另一个 NATS，且有集群不在此文件中，请对其所在的每个存储执行 `etcd-ops fleet rebuild`。',
    });
  }
  return warnings;
}

/** Warns about settings in the fleet file that `apply` ignores, because they configure a process and are not passed through NATS. */
export function ignoredSettings({ version: _version, nats: _nats, ...others }: Fleet['settings']): LocalizedText[] {
  const names = Object.keys(others);
  if (names.length === 0) return [];
  return [
    {
      en: `Only the \`up\` command reads ${names.join(', ')} from this file. Services that run as separate processes read these settings from their environment variables.`,
      zh: `此文件中的 ${names.join('、')} 只有 \`up\` 会读取。独立运行的服务从各自的环境变量读取这类设置。`,
    },
  ];
}
