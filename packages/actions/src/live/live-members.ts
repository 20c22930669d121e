import {
  askHealth,
  EtcdCluster,
  memberWords,
  namedAlarms,
  quotaOf,
  type CallOptions,
  type EtcdAccess,
  type MemberHealth,
  type MemberInfo,
  type MemberStatus,
} from '@etcd-ops/etcd-client';
import type { ClusterMember, LiveMembers } from '@etcd-ops/http-api';

const CALL: CallOptions = { timeoutMs: 5_000 };

/** Asks every member whose address is known for its state. */
export async function liveMembers(access: EtcdAccess): Promise<LiveMembers> {
  await using cluster = await EtcdCluster.connect(access);
  const [list, asked] = await Promise.all([
    cluster.memberList(CALL),
    Promise.all(cluster.members().map((member) => askHealth(member, CALL))),
  ]);
  const first = asked.find(({ status }) => status !== undefined);
  const quotaBytes =
    first?.status?.quotaBytes ?? (first === undefined ? undefined : await quotaOf(first.endpoint, access));
  return { ...describeMembers(list, asked), ...(quotaBytes === undefined || quotaBytes === 0 ? {} : { quotaBytes }) };
}

export function describeMembers(
  list: readonly MemberInfo[],
  asked: readonly MemberHealth[],
): Pick<LiveMembers, 'members' | 'unasked' | 'alarms'> {
  const statuses = asked.flatMap(({ status }) => status ?? []);
  const newest = statuses.reduce((most, { raftIndex }) => (raftIndex > most ? raftIndex : most), 0n);
  const wordOf = memberWords(list);
  const silent = new Set(asked.filter(({ status }) => status === undefined).map(({ endpoint }) => endpoint));
  const members: ClusterMember[] = [];
  const unasked: string[] = [];
  for (const { id, isLearner, clientUrls, peerUrls } of list) {
    const found = asked.find(({ status }) => status?.memberId === id);
    const isSilent = clientUrls.some((url) => silent.has(url));
    if (found?.status === undefined && !isSilent) {
      unasked.push(wordOf(id));
      continue;
    }
    const { status, latencyMs } = found ?? {};
    members.push({
      name: wordOf(id),
      answers: status !== undefined,
      isLeader: status?.isLeader === true,
      isLearner,
      ...(peerUrls[0] === undefined ? {} : { peerUrl: peerUrls[0] }),
      ...(latencyMs === undefined ? {} : { latencyMs }),
      ...(status === undefined ? {} : factsOf(status, newest)),
    });
  }
  return { members, unasked, alarms: namedAlarms(statuses, wordOf) };
}

function factsOf({ version, dbBytes, dbInUseBytes, raftAppliedIndex }: MemberStatus, newest: bigint) {
  const raftLag = newest > raftAppliedIndex ? Number(newest - raftAppliedIndex) : 0;
  return { version, databaseBytes: dbBytes, inUseBytes: dbInUseBytes, raftLag };
}
