import type { ClusterSpec } from '@etcd-ops/bus';
import {
  isEtcdOpsError,
  isOfCluster,
  lastWriter,
  pidNamespaceId,
  readClusterRecord,
  readInventory,
  readInventoryHead,
  type Inventory,
  type ObjectStore,
  type WriterRecord,
} from '@etcd-ops/core';
import { dialsOwnHost } from '@etcd-ops/core/addresses';
import { EtcdCluster, type EtcdMember } from '@etcd-ops/etcd-client';
import { etcdAccess } from '@etcd-ops/service-kit';
import { compareStoredEnd, isPossibleOriginal } from '@etcd-ops/writer';
import type { RunningEtcd } from './find-etcd.ts';
import { readLeases } from './leases.ts';

/**
 * Why an etcd is not known to continue the backups:
 * - `cluster-id`: it has another cluster ID.
 * - `diverged`: it does not have the last backed-up changes.
 * - `other-machine`: the backed-up etcd is a single member that is local to another machine.
 * - `restored`: it was restored after the newest full snapshot was taken.
 * - `unknown`: its changes cannot be compared, usually because it has compacted them.
 */
export type Mismatch = 'cluster-id' | 'diverged' | 'other-machine' | 'restored' | 'unknown';

export interface Comparison {
  /** Undefined if the etcd is the recorded cluster and continues the backups. */
  mismatch: Mismatch | undefined;
  /** The newest timeline that has backups, or 0. */
  timeline: number;
}

/**
 * Compares an etcd with the end of its backups, without a decryption key. `etcd` is its state when `init` began. The cluster ID alone
 * proves nothing, because etcd derives it from the peer URLs and the cluster token, which a copy may share.
 * @throws EtcdOpsError STORE_..., ETCD_..., CANCELLED.
 */
export async function compareWithBackups(
  store: ObjectStore,
  spec: ClusterSpec,
  etcd: Pick<RunningEtcd, 'clusterId' | 'revision'>,
  signal: AbortSignal,
): Promise<Comparison> {
  const clusterId = etcd.clusterId.toString(16);
  const inventory = await readInventory(store, spec.name, { signal });
  const head = await readInventoryHead(store, inventory, { signal });
  const result = (mismatch?: Mismatch): Comparison => ({ mismatch, timeline: head?.timeline ?? 0 });
  if (head === undefined) {
    const recordedId = (await readClusterRecord(store, spec.name, { signal }))?.clusterId ?? clusterId;
    return result(recordedId === clusterId ? undefined : 'cluster-id');
  }
  if (head.clusterId !== etcd.clusterId) return result('cluster-id');

  const writer = lastWriter(await readLeases(store, spec.name, signal))?.record;
  await using cluster = await EtcdCluster.connect(etcdAccess(spec), { signal });
  const { member } = await cluster.chooseForWatch({ signal });
  const end = await compareStoredEnd(store, spec, { member, signal });
  if (end === undefined) return result('unknown');
  if (end.rows === 'other') return result('diverged');
  // A copy has the old changes too, but not a change that was made and backed up since `init` began.
  if (end.rows === 'same' && end.revision > etcd.revision) return result();
  if (writer !== undefined && isLocalToOtherMachine(writer, spec)) return result('other-machine');
  const now = await readPosition(member, signal);
  if (now.raftLead < recordedRaftLead(inventory, end.timeline, clusterId)) return result('restored');
  if (end.rows === 'same') return result();
  // The changes are compacted. The backups still follow this etcd if they, or their daemon, have a revision that it had during `init`.
  const reported = writer?.state === 'writes' && writer.clusterId === clusterId ? writer.headRevision : undefined;
  const isCurrent = [end.revision, reported ?? 0].some((one) => etcd.revision <= one && one <= now.revision);
  return result(isCurrent ? undefined : 'unknown');
}

/**
 * Reads etcd's revision, and its raft index minus that revision. Each revision needs a raft entry, so this lead never shrinks, until a
 * restore starts a new raft log (etcdutl/snapshot/v3_snapshot.go, `saveWALAndSnap`).
 */
async function readPosition(member: EtcdMember, signal: AbortSignal): Promise<{ revision: number; raftLead: number }> {
  const { revision } = await member.linearizableRead();
  // The index is read second, so that a write between the two reads can only enlarge the lead.
  const status = await member.status({ signal }).catch((error: unknown) => {
    // etcd 3.5.30 returns its status only to users with the role root.
    if (isEtcdOpsError(error, 'ETCD_AUTH')) return undefined;
    throw error;
  });
  return { revision, raftLead: Number(status?.raftIndex ?? Infinity) - revision };
}

/** Returns the raft lead of the newest full snapshot that a member has sent, or -Infinity if none has recorded it. */
function recordedRaftLead({ timelines }: Inventory, timeline: number, clusterId: string): number {
  const { raftIndex = -Infinity, revision = 0 } =
    timelines
      .find((one) => one.timeline === timeline)
      ?.fulls.findLast((full) => isOfCluster(full) && full.manifest.clusterId === clusterId)?.manifest ?? {};
  return raftIndex - revision;
}

/** Machines are compared by their boot IDs, because containers with different host names may share one loopback interface. */
function isLocalToOtherMachine(record: WriterRecord, { endpoints }: ClusterSpec): boolean {
  const isOnThisMachine = record.process?.place.split(' ')[0] === pidNamespaceId().split(' ')[0];
  return isPossibleOriginal(record) && endpoints.every(dialsOwnHost) && !isOnThisMachine;
}
