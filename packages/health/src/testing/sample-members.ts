import { EtcdOpsError } from '@etcd-ops/core';
import type { MemberStatus } from '@etcd-ops/etcd-client';
import { assessCluster } from '../members/assess-cluster.ts';
import type { Assessment } from '../members/assessment.ts';
import type { ClusterFacts, MemberFacts } from '../members/member-facts.ts';

export interface SampleMember extends Omit<Partial<MemberFacts>, 'status'> {
  /** False: the member gives no status, and its host refuses connections unless `peer` says otherwise. */
  answers?: boolean;
  status?: Partial<MemberStatus>;
}

/** Builds the facts of members `m1` (the leader), `m2`, ...; healthy unless a sample says otherwise, or too few answer for a quorum. */
export function sampleFacts(samples: readonly SampleMember[], alarms: ClusterFacts['alarms'] = []): ClusterFacts {
  const voters = samples.filter(({ isLearner }) => isLearner !== true);
  const running = voters.filter(({ answers, isConnected }) => answers !== false || isConnected === true);
  const hasQuorum = running.length * 2 > voters.length;
  const members = samples.map(({ answers = true, status, ...facts }, index): MemberFacts => {
    const id = BigInt(index + 1);
    const url = `http://10.0.0.${id}`;
    const isLearner = facts.isLearner === true;
    const info = { id, name: `m${id}`, peerUrls: [`${url}:2380`], clientUrls: [`${url}:2379`], isLearner };
    const endpoint = `${url}:2379`;
    if (!answers) return { ...info, endpoint, peer: 'refuses', ...facts };
    const answer: MemberStatus = {
      clusterId: 9n,
      memberId: id,
      version: '3.5.16',
      dbBytes: 2_000_000,
      dbInUseBytes: 1_000_000,
      leaderId: hasQuorum ? 1n : 0n,
      isLeader: hasQuorum && id === 1n,
      isLearner,
      raftIndex: 50n,
      raftAppliedIndex: 50n,
      raftTerm: 3n,
      revision: 7,
      errors: [],
      ...status,
    };
    const read = isLearner ? {} : { readRevision: answer.revision, laterRevision: answer.revision };
    const failure =
      facts.failure ?? (hasQuorum ? undefined : new EtcdOpsError('ETCD_NO_LEADER', { message: 'no leader' }));
    return { ...info, endpoint, status: answer, ...(failure ? { failure } : { latencyMs: 1.5, ...read }), ...facts };
  });
  const endpoints = members.map((member) => ({ ...member, endpoint: member.endpoint! }));
  const isHashed = members.some(({ hash, hashFailure }) => (hash ?? hashFailure) !== undefined);
  return { atMs: 0, clusterId: 9n, endpoints, members, alarms, isHashed };
}

export function sampleCluster(samples: readonly SampleMember[], alarms: ClusterFacts['alarms'] = []): Assessment {
  return assessCluster(sampleFacts(samples, alarms));
}

/** A member that gave this HashKV. */
export function hashed(hash: number, compactRevision = 1): SampleMember {
  return { hash: { hash, revision: 7, compactRevision, memberId: 0n } };
}
