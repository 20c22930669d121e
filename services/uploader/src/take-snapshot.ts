import { chooseBackupMembers } from '@etcd-ops/health/members';
import type { ClusterSpec, TaskContext } from '@etcd-ops/bus';
import { EtcdOpsError, type MemberSettings } from '@etcd-ops/core';
import { readMemberSettings, type EtcdCluster } from '@etcd-ops/etcd-client';
import type { Clock, Logger } from '@etcd-ops/service-kit';
import type { HistoryAnchor } from './anchor.ts';
import { forked } from './check-full.ts';
import { countKeys, type KeyCounts } from './count-keys.ts';
import { SnapshotLimits } from './snapshot-limits.ts';
import { spoolSnapshot, type SpooledSnapshot } from './spool-snapshot.ts';

/** Information about the member from which the snapshot is taken. */
export interface SnapshotSource extends KeyCounts {
  clusterId: bigint;
  memberId: bigint;
  version: string;
  member: MemberSettings;
  /** The member's revision before the snapshot. The snapshot must contain at least this revision. */
  headRevision: number;
  /** True if the member had no quorum. In that case, the revision in the snapshot is the only indication of how recent its data is. */
  stale: boolean;
}

export interface TakeSnapshotOptions {
  spec: ClusterSpec;
  etcd: EtcdCluster;
  spoolBytesMax: number;
  logger: Logger;
  clock: Clock;
  context: Pick<TaskContext, 'signal' | 'progress'>;
  /** Called with the size of the file whenever it has grown. */
  onWritten?: (bytes: number) => void;
}

/**
 * Streams a snapshot to a file, from the member on which it causes the least load. The member is selected with a linearizable read, which
 * confirms that it is up to date.
 * @throws EtcdOpsError CLUSTER_FORKED if the cluster's revision is below the last captured revision, PROOF_FAILED, ETCD_TIMEOUT, and the
 * errors of etcd and the spool.
 */
export async function takeSnapshot(
  path: string,
  anchor: HistoryAnchor | undefined,
  { spec, etcd, spoolBytesMax, logger, clock, context: { signal, progress }, onWritten }: TakeSnapshotOptions,
): Promise<{ source: SnapshotSource; spooled: SpooledSnapshot }> {
  const allowStale = spec.snapshots.allowStale === true;
  const capturedRevision = spec.snapshots.deltaPeriodMs > 0 ? anchor?.revision : undefined;
  const majorityEndpoints = allowStale
    ? undefined
    : await findMajorityEndpoints(etcd, { cluster: spec.name, captured: capturedRevision, logger, signal });
  const { member, status, headRevision, stale } = await etcd.chooseForSnapshot({
    signal,
    allowStale,
    among: majorityEndpoints,
  });
  const { clusterId, memberId, version, dbBytes } = status;
  if (stale) {
    logger.warn('full-stale', { cluster: spec.name, endpoint: member.endpoint, revision: headRevision });
  } else if (anchor !== undefined && headRevision < anchor.revision) {
    throw forked(spec.name, anchor, `The cluster is only at revision ${headRevision}`);
  }
  using limits = new SnapshotLimits(spec.name, { timeoutMs: spec.timeouts.snapshotMs, dbBytes });
  const limitedSignal = AbortSignal.any([signal, limits.signal]);
  // The settings are read while the snapshot is downloaded.
  const settings = readMemberSettings(member.endpoint, etcd.access, status);
  const counts = await countKeys(member, limitedSignal);
  try {
    const spooled = await spoolSnapshot(limits.watch(member.snapshot({ signal: limitedSignal, recycle: true })), {
      path,
      expectedBytes: dbBytes,
      bytesMax: spoolBytesMax,
      now: () => clock.now(),
      onProgress: (bytesDone) => {
        onWritten?.(bytesDone);
        progress({ phase: 'snapshot', bytesDone, bytesTotal: Math.max(dbBytes, bytesDone) });
      },
      signal: limitedSignal,
    });
    return {
      source: { clusterId, memberId, version, member: await settings, headRevision, stale, ...counts },
      spooled,
    };
  } catch (error) {
    // Report the exceeded limit, and not the cancellation that it caused.
    throw limits.signal.aborted && !signal.aborted ? limits.signal.reason : error;
  }
}

/**
 * Returns the endpoints of the majority if the members have different data, or undefined if any endpoint may be used. Large databases are
 * compared only by their revisions, because a member serves no writes while it computes a hash.
 * @throws EtcdOpsError PROOF_FAILED if no configured endpoint belongs to the majority.
 */
async function findMajorityEndpoints(
  etcd: EtcdCluster,
  {
    cluster,
    captured,
    logger,
    signal,
  }: { cluster: string; captured: number | undefined; logger: Logger; signal: AbortSignal },
): Promise<string[] | undefined> {
  const majority = await chooseBackupMembers(etcd, { hash: 'auto', captured, signal });
  if (majority === undefined) return undefined;
  const { reason } = majority;
  const endpoints = majority.endpoints.filter((url) => etcd.members().some(({ endpoint }) => endpoint === url));
  if (endpoints.length === 0) {
    throw new EtcdOpsError('PROOF_FAILED', {
      message: `No backup was taken, because the members have different data (${reason}). The majority of members agree with each other, but their endpoints are not configured: ${majority.endpoints.join(', ')}`,
      remedy: (say) => ({
        en: `Add the endpoints of the majority to ${say.option('endpoints')}. Then run ${say.command('members')}, which prints the command that repairs the cluster.`,
        zh: `请把这些端点加入 --endpoints，然后运行 ${say.command('members')}，它会给出修复集群的命令。`,
      }),
    });
  }
  if (endpoints.length === etcd.members().length) return undefined;
  logger.warn('backup-from-majority', { cluster, reason, endpoints });
  return endpoints;
}
