import { describeError } from '@etcd-ops/core';
import { oneLine } from '@etcd-ops/messages';
import { agreementOf, alarmsOf, fragmentationOf, lagOf } from './judge-members.ts';
import { isHealthy, roleOf, votersOf, type NamedCluster } from './member-facts.ts';
import { quorumOf } from './quorum.ts';

/** Returns the facts for `-o json`; docs/COMMANDS.md describes the fields. */
export function describeMembers({ cluster, facts, failure }: NamedCluster): object {
  const name = cluster === undefined ? {} : { cluster };
  if (facts === undefined) {
    return { ...name, failure: { code: failure?.code, message: failure?.message }, members: [] };
  }
  const { clusterId, members } = facts;
  return {
    ...name,
    clusterId: clusterId.toString(16),
    quorum: quorumOf(votersOf(members)),
    hashes: agreementOf(members),
    members: members.map((member) => {
      const { id, status, hash, failure: problem } = member;
      const lag = lagOf(member, members);
      return {
        name: member.name,
        id: id.toString(16),
        role: roleOf(member),
        isHealthy: isHealthy(member, members),
        endpoint: member.endpoint,
        peerUrls: member.peerUrls,
        clientUrls: member.clientUrls,
        version: status?.version,
        databaseBytes: status?.dbBytes,
        inUseBytes: status?.dbInUseBytes,
        fragmentation: fragmentationOf(member),
        quotaBytes: member.quotaBytes,
        revision: status?.revision,
        term: status === undefined ? undefined : Number(status.raftTerm),
        index: status === undefined ? undefined : Number(status.raftAppliedIndex),
        lag: lag === undefined ? undefined : Number(lag),
        latencyMs: member.latencyMs,
        hash:
          hash === undefined
            ? undefined
            : { hash: hash.hash, revision: hash.revision, compactRevision: hash.compactRevision },
        alarms: alarmsOf(member, facts),
        errors: [...(status?.errors ?? []), ...(problem === undefined ? [] : [oneLine(describeError(problem))])],
      };
    }),
  };
}
