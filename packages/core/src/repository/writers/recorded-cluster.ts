import { hostname } from 'node:os';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { listWriters, readWriters } from './read-writers.ts';
import type { WriterRecord } from './writer-record.ts';

/** An entry of etcd's member list. */
export interface RecordedMember {
  id: bigint;
  /** The member's name, which is empty until the member has started. */
  name: string;
  peerUrls: string[];
  clientUrls: string[];
  isLearner: boolean;
}

/** The last known members of a cluster, from the writer records that its daemons keep in the repository. */
export interface RecordedCluster {
  clusterId: bigint;
  timeline: number;
  members: RecordedMember[];
  /** The most recently removed members, oldest first. */
  former: RecordedMember[];
  /** The etcd endpoints that the daemons use. A loopback address in this list refers to that daemon's host, which may not be this host. */
  endpoints: string[];
  /** The etcd endpoints of the daemons that ran on this host. */
  localEndpoints: string[];
}

/** The number of removed members to remember. It covers replacing all members of a cluster of seven, the largest that etcd recommends. */
const FORMER_MAX = 7;

/** Reads the current members from a repository. Returns undefined if no daemon has recorded any. */
export async function readRecordedCluster(
  store: ObjectStore,
  cluster: string,
  options: { signal?: AbortSignal | undefined } = {},
): Promise<RecordedCluster | undefined> {
  return recordedCluster(await readWriters(store, cluster, await listWriters(store, cluster, options), options));
}

/** Returns the most recently recorded member list. It comes from the newest timeline that has one. */
export function recordedCluster(writers: readonly { record: WriterRecord }[]): RecordedCluster | undefined {
  // A daemon in the state `claims` has not started writing yet, and may belong to another cluster.
  const records = writers.map(({ record }) => record).filter(({ state }) => state !== 'claims');
  // etcd-ops up to 0.4 read the member list only at its first start, so even its recent records may be outdated. They have no
  // `clientUrls`, and rank below those of later versions.
  const versionRank = ({ members }: WriterRecord): number => Number(members?.[0]?.clientUrls !== undefined);
  const newest = records
    .filter(({ members = [] }) => members.length > 0)
    .toSorted((a, b) => a.timeline - b.timeline || versionRank(a) - versionRank(b) || a.seenAt.localeCompare(b.seenAt))
    .at(-1);
  if (newest === undefined) return undefined;
  const ofCluster = records.filter(({ clusterId }) => clusterId === newest.clusterId);
  const endpointsOf = (ofDaemons: WriterRecord[]): string[] => [
    ...new Set(ofDaemons.flatMap(({ endpoints }) => endpoints)),
  ];
  const decode = (members: WriterRecord['members'] = []): RecordedMember[] =>
    members.map((member) => ({ clientUrls: [], isLearner: false, ...member, id: BigInt(`0x${member.id}`) }));
  return {
    clusterId: BigInt(`0x${newest.clusterId}`),
    timeline: newest.timeline,
    members: decode(newest.members),
    former: decode(newest.formerMembers),
    endpoints: endpointsOf(ofCluster),
    localEndpoints: endpointsOf(ofCluster.filter(({ host }) => host === hostname())),
  };
}

/** Returns the voting members that have started. A restored cluster consists of these members. */
export function recordedVoters({ members }: Pick<RecordedCluster, 'members'>): RecordedMember[] {
  return members.filter(({ name, isLearner }) => name !== '' && !isLearner);
}

/** The cluster id of an etcd that has the default peer URL and token. A restore without member flags writes it. */
export const DEFAULT_CLUSTER_ID = 0xcdf818194e3a8c32n;

/** Returns whether a member has only etcd's default peer URL, at which no other host can reach it. */
export function isDefaultMember({ peerUrls }: { peerUrls: readonly string[] }): boolean {
  return peerUrls.join() === 'http://localhost:2380';
}

/**
 * If a restore without member flags has replaced the cluster by etcd's single default member, returns the members that the cluster had
 * before. The cluster id still shows such a restore after the member's peer URL was corrected.
 */
export function membersBeforeSplit({ clusterId, members, former }: RecordedCluster): RecordedMember[] | undefined {
  if (members.length !== 1 || !(clusterId === DEFAULT_CLUSTER_ID || isDefaultMember(members[0]!))) return undefined;
  // If a member has moved, only its last address counts.
  const byName = new Map([...former, ...members].filter((one) => !isDefaultMember(one)).map((one) => [one.name, one]));
  return recordedVoters({ members: [...byName.values()] });
}

/** Returns the voting members of a timeline. The single member that a later split has left says nothing about that timeline. */
export function votersAt(timeline: number, recorded: RecordedCluster): RecordedMember[] {
  const before = timeline < recorded.timeline ? (membersBeforeSplit(recorded) ?? []) : [];
  return before.length > 1 ? before : recordedVoters(recorded);
}

/**
 * Returns the record in which to look for fallback endpoints, or undefined if the cluster has only ever had one member.
 *
 * The last member of a cluster that has shrunk may not be the configured one, so it is a fallback. The former members are not: they may be
 * running again with the data from before a recovery. A cluster that was always alone has no fallback, because every etcd with default
 * flags has the same cluster id and client URL.
 * @param hasFallback Whether fallback endpoints are in use already. They are then checked against the whole record.
 */
export function fallbackRecord(
  recorded: RecordedCluster | undefined,
  hasFallback = false,
): RecordedCluster | undefined {
  // Only a cluster that has one voter left, and no fallback yet, gets a reduced record.
  if (recorded === undefined || hasFallback || recordedVoters(recorded).length > 1) return recorded;
  return recorded.former.length === 0 ? undefined : { ...recorded, former: [] };
}

type Membership = Pick<RecordedCluster, 'members' | 'former'>;

/** Returns the membership to record for a new member list. A removed member is remembered until another has started at its address. */
export function nextMembership(before: Membership | undefined, list: readonly RecordedMember[]): Membership {
  const members = list
    .map(({ id, name, peerUrls, clientUrls, isLearner }) => ({ id, name, peerUrls, clientUrls, isLearner }))
    .toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }) || Number(a.id - b.id));
  // A member that never started has no name, and is not remembered.
  const isGone = ({ id, name, peerUrls }: RecordedMember): boolean =>
    name !== '' &&
    !members.some((one) => one.id === id || (one.name !== '' && one.peerUrls.some((url) => peerUrls.includes(url))));
  const { members: last = [], former = [] } = before ?? {};
  // If a whole cluster is gone at once, exactly its members are remembered, so that a recovery can bring that cluster back.
  const isReplaced = last.length > 1 && last.every((one) => one.name === '' || isGone(one));
  return { members, former: [...(isReplaced ? [] : former), ...last].filter(isGone).slice(-FORMER_MAX) };
}

/** Converts a member list to the corresponding fields of a writer record. */
export function membershipFields({ members, former }: Membership): Pick<WriterRecord, 'members' | 'formerMembers'> {
  const encode = (member: RecordedMember) => ({ ...member, id: member.id.toString(16) });
  return { members: members.map(encode), ...(former.length === 0 ? {} : { formerMembers: former.map(encode) }) };
}
