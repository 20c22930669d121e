import { describeError } from '@etcd-ops/core';
import type { EtcdAlarm, EtcdCluster, MemberDisk, MemberStatus } from '@etcd-ops/etcd-client';
import { assessCluster, MemberReader, type ReaderOptions } from '@etcd-ops/health/members';

/** What maintenance needs of the assessment of one member. */
export interface MemberView {
  id: bigint;
  name: string;
  isLearner: boolean;
  /** Undefined when it did not answer. */
  endpoint: string | undefined;
  status: MemberStatus | undefined;
  /** Why it is not known to be healthy. */
  failure: string | undefined;
  /** Only a member on this host has one. */
  disk?: MemberDisk | undefined;
}

/** The members and alarms of a running cluster, from which a rolling defragmentation chooses its next step. */
export interface ClusterView {
  members: MemberView[];
  alarms: EtcdAlarm[];
  /** Set when the members are proven to hold different data. */
  difference?: string;
}

/** @throws EtcdOpsError when the member list cannot be read. */
export async function readClusterView(
  cluster: EtcdCluster,
  { signal, ...options }: ReaderOptions & { signal?: AbortSignal } = {},
): Promise<ClusterView> {
  using reader = new MemberReader(cluster, options);
  return await observeCluster(reader, signal);
}

/** As `readClusterView`, with a reader whose connections the caller goes on to use. */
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
