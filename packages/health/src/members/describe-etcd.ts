import type { EtcdFacts } from '@etcd-ops/bus';
import type { AssessedMember, Assessment } from './assessment.ts';
import { lowestQuota } from '../health-result.ts';
import { memberName } from './member-facts.ts';

/**
 * Converts a cluster's assessment to the message that a watcher publishes. A member is left out if it is only unreachable from this host.
 * Its version is then unknown, and older releases of the console's server show a member without a version as down.
 *
 * `sides` are the groups of a split brain, and `elsewhere` is a majority that runs but cannot be queried from here. In `verdict`, `equal`
 * says whether the members hold the same data, and `room` whether they are well below their quota.
 */
export function describeEtcd(cluster: Assessment): EtcdFacts {
  const { facts, members, alarms, quorum, equal, room } = cluster;
  const { removed = [] } = facts;
  const isGiven = (endpoint: string | undefined): boolean => facts.endpoints.some((one) => one.endpoint === endpoint);
  // An unreachable member stays if it hangs, is a learner, has different data, or is at a configured endpoint.
  const reported = members.filter(
    ({ endpoint, state, isHanging, isLearner, sound }) =>
      state !== 'unreachable' || isHanging === true || isLearner || sound.value === 'no' || isGiven(endpoint),
  );
  return {
    at: new Date(facts.atMs).toISOString(),
    members: reported.map(describeMember),
    alarms,
    ...lowestQuota(cluster),
    ...(facts.sides && { sides: facts.sides.map((side) => side.members.map(memberName)) }),
    ...(removed.length === 0 ? {} : { removed: removed.map(memberName) }),
    ...(facts.elsewhere && { elsewhere: facts.elsewhere.map(memberName) }),
    verdict: { quorum: quorum.value, equal: equal.value, room: room.value, voters: cluster.votes.voters },
  };
}

function describeMember(member: AssessedMember): EtcdFacts['members'][number] {
  const {
    clientUrls: [clientUrl],
    isLearner,
    status,
    isHanging,
    otherClusterId,
    replaces,
    actualPeerUrls,
  } = member;
  return {
    ...summarizeMember(member),
    ...(clientUrl === undefined ? {} : { clientUrl }),
    ...(isLearner ? { learner: true } : {}),
    ...(isHanging === true ? { hangs: true } : {}),
    ...(otherClusterId === undefined ? {} : { foreign: true }),
    ...(replaces === undefined ? {} : { replacement: true }),
    ...(actualPeerUrls && { actualPeerUrls }),
    ...(status?.isLeader === true ? { leader: true } : {}),
  };
}

/** Returns the fields of a member that the watcher's message and the console's members page have in common. */
export function summarizeMember({
  word,
  state,
  peerUrls: [peerUrl],
  sound,
  latencyMs,
  status,
  lag = 0,
}: AssessedMember) {
  return {
    name: word,
    state,
    ...(peerUrl === undefined ? {} : { peerUrl }),
    ...(sound.value === 'no' ? { differs: true as const } : {}),
    ...(latencyMs === undefined ? {} : { latencyMs }),
    ...(status && {
      version: status.version,
      databaseBytes: status.dbBytes,
      inUseBytes: status.dbInUseBytes,
      raftLag: lag,
    }),
  };
}
