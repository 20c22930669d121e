import { describeError } from '@etcd-ops/core';
import type { EtcdAlarm, EtcdCluster, MemberDisk, MemberStatus } from '@etcd-ops/etcd-client';
import { assessCluster, MemberReader, type ReaderOptions } from '@etcd-ops/health/members';

export interface MemberView {
  id: bigint;
  name: string;
  isLearner: boolean;
  /** The endpoint at which the member responded, or undefined if it did not. */
  endpoint: string | undefined;
  status: MemberStatus | undefined;
  /** Why the member is not known to be healthy. */
  failure: string | undefined;
  /** The member's disk, which is known only for a member on this host. */
  disk?: MemberDisk | undefined;
}

/** The members and alarms of a running cluster, from which a rolling defragmentation chooses its next step. */
export interface ClusterView {
  members: MemberView[];
  alarms: EtcdAlarm[];
  /** Describes the difference, if the members are known to hold different data. */
  difference?: string;
}

/**
 * Reads the members and alarms of a cluster.
 * @throws EtcdOpsError if the member list cannot be read.
 */
export async function readClusterView(
  cluster: EtcdCluster,
  { signal, ...options }: ReaderOptions & { signal?: AbortSignal } = {},
): Promise<ClusterView> {
  using reader = new MemberReader(cluster, options);
  return await observeCluster(reader, signal);
}

/** Works like `readClusterView`, but uses the given `MemberReader` and leaves its connections open. */
export async function observeCluster(reader: MemberReader, signal?: AbortSignal): Promise<ClusterView> {
  const facts = await reader.observe({ signal, hash: 'never' });
  if (facts.listFailure !== undefined) throw facts.listFailure;
  const { members, equal } = assessCluster(facts);
  return {
    members: members.map(({ id, name, isLearner, endpoint, status, failure, state }) => ({
      id,
      name,
      isLearner,
      endpoint: status && endpoint,
      status,
      failure: state === 'healthy' ? undefined : failure === undefined ? `it is ${state}` : describeError(failure),
    })),
    alarms: facts.alarms,
    ...(equal.value === 'no' ? { difference: equal.reason.en } : {}),
  };
}

export function hasNoSpace(view: ClusterView): boolean {
  return view.alarms.some(({ kind }) => kind === 'NOSPACE');
}
