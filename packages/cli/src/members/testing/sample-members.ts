import type { MemberStatus } from '@etcd-ops/etcd-client';
import type { ClusterFacts, MemberFacts } from '../member-facts.ts';

export interface SampleMember extends Omit<Partial<MemberFacts>, 'status'> {
  /** False: the member does not answer. */
  answers?: boolean;
  status?: Partial<MemberStatus>;
}

/** Builds the facts of members `m1` (the leader), `m2`, ...; healthy unless a sample says otherwise. */
export function sampleCluster(samples: readonly SampleMember[], alarms: ClusterFacts['alarms'] = []): ClusterFacts {
  const members = samples.map(({ answers = true, status, ...facts }, index): MemberFacts => {
    const id = BigInt(index + 1);
    const url = `http://10.0.0.${id}`;
    const isLearner = facts.isLearner === true;
    const answer: MemberStatus = {
      clusterId: 9n,
      memberId: id,
      version: '3.5.16',
      dbBytes: 2_000_000,
      dbInUseBytes: 1_000_000,
      leaderId: 1n,
      isLeader: id === 1n,
      isLearner,
      raftIndex: 50n,
      raftAppliedIndex: 50n,
      raftTerm: 3n,
      revision: 7,
      errors: [],
      ...status,
    };
    return {
      id,
      name: `m${id}`,
      peerUrls: [`${url}:2380`],
      clientUrls: [`${url}:2379`],
      isLearner: false,
      endpoint: `${url}:2379`,
      ...(answers ? { status: answer, latencyMs: 1.5 } : {}),
      ...facts,
    };
  });
  return { clusterId: 9n, members, alarms };
}
