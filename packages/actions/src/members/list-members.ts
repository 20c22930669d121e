import { EtcdOpsError, orError } from '@etcd-ops/core';
import type { EtcdAccess } from '@etcd-ops/etcd-client';
import type { LocalizedText } from '@etcd-ops/texts';
import { failureTexts } from '@etcd-ops/texts/failures';
import {
  accessFailureOf,
  AdvisedError,
  assessCluster,
  describeAdvice,
  describeVotes,
  NO_ANSWER,
  readMembers,
  splitSentences,
  wayOutOf,
  type AssessedMember,
  type Assessment,
  type HashMode,
  type ObserveOptions,
  type ReaderOptions,
} from '@etcd-ops/health/members';
import { fragmentationOf, healthResult, roleOf, type MembersResult, type Role } from '@etcd-ops/health';

export interface ClusterToList {
  /** The cluster's name in its fleet. It is absent for a cluster that was specified by its endpoints. */
  cluster?: string | undefined;
  /** The connection settings. They are absent if the cluster's configuration cannot be read, and `problem` then says why. */
  access?: EtcdAccess | undefined;
  problem?: string | undefined;
  /** The flags that a suggested command needs to connect to this cluster. */
  flags: readonly string[];
}

/** A cluster and its assessment, or why its members cannot be read. */
export interface ListedCluster {
  cluster?: string;
  flags?: readonly string[];
  assessment?: Assessment;
  failure?: EtcdOpsError;
}

/** How many clusters are queried in parallel, so that an unreachable cluster does not delay the others. */
const CLUSTERS_MAX = 16;

/** Reads and assesses the members of each cluster. The error of an unreadable cluster is returned in the result, and is not thrown. */
export async function listMembers(
  clusters: readonly ClusterToList[],
  options: ReaderOptions & ObserveOptions,
): Promise<ListedCluster[]> {
  const listed: ListedCluster[] = [];
  // All workers share one iterator, so each cluster is taken by exactly one of them.
  const sharedQueue = clusters.entries();
  const worker = async (): Promise<void> => {
    for (const [index, cluster] of sharedQueue) listed[index] = await listCluster(cluster, options);
  };
  await Promise.all(Array.from({ length: CLUSTERS_MAX }, worker));
  return listed;
}

async function listCluster(
  { cluster, access, problem, flags }: ClusterToList,
  options: ReaderOptions & ObserveOptions,
): Promise<ListedCluster> {
  const facts =
    access === undefined
      ? new EtcdOpsError('CONFIG_INVALID', {
          message: { en: problem ?? 'Its configuration cannot be read', zh: '无法读取该集群的配置' },
        })
      : await orError(async () => await readMembers(access, options));
  const named = cluster === undefined ? {} : { cluster };
  return facts instanceof EtcdOpsError
    ? { ...named, failure: facts }
    : { ...named, flags, assessment: assessCluster(facts) };
}

export function membersResult(listed: readonly ListedCluster[]): MembersResult {
  const clusters = listed.map(({ cluster, assessment, failure, flags = [] }) => {
    if (assessment !== undefined) return { cluster, ...healthResult(assessment, { nowMs: Date.now(), flags }) };
    return { cluster, failure: failure && { code: failure.code, message: failure.message }, members: [] };
  });
  return { clusters };
}

export function describeMember(member: AssessedMember): {
  name: string;
  role: Role;
  fragmentation?: number | undefined;
} {
  return { name: member.name || member.word, role: roleOf(member), fragmentation: fragmentationOf(member) };
}

/** Returns the notes below the table of members: the quorum, advice, and which members' data was not compared. */
export function membersNotes(cluster: Assessment, flags: readonly string[] | undefined): LocalizedText[] {
  const { equal, facts, advice, members } = cluster;
  // In a split brain, the notes only describe each side of the split. The repair commands are in the error that is printed after the table.
  if (facts.sides !== undefined) return splitSentences(facts.sides);
  const { en, zh } = equal.reason;
  const isPartlyCompared =
    facts.isHashed && equal.value === 'unknown' && members.some(({ hash, hashFailure }) => hash ?? hashFailure);
  return [
    describeVotes(cluster),
    ...advice.map((one) => describeAdvice(one, flags)),
    ...(isPartlyCompared ? [{ en: `Not all members were compared (${en}).`, zh: `未能比较全部成员（${zh}）。` }] : []),
  ];
}

/** Adds a remedy to the error for a cluster that does not respond. */
export function adviseOnNoAnswer(failure: EtcdOpsError): EtcdOpsError {
  if (failure.code !== 'ETCD_UNREACHABLE') return failure;
  const message = { en: failure.message, zh: failureTexts(failure).message.zh };
  return new AdvisedError(failure.code, { message, wayOut: NO_ANSWER, facts: failure.facts, cause: failure.cause });
}

/** Returns the error for the first cluster that does not respond, has no confirmed quorum, or whose members hold different data. */
export function membersFailure(clusters: readonly ListedCluster[], hash: HashMode): EtcdOpsError | undefined {
  return clusters.flatMap((one) => failureOfCluster(one, hash) ?? [])[0];
}

function failureOfCluster(
  { cluster, assessment, failure, flags }: ListedCluster,
  hash: HashMode,
): EtcdOpsError | undefined {
  const facts = cluster === undefined ? {} : { ofCluster: cluster };
  const withClusterName = (error: EtcdOpsError | undefined): EtcdOpsError | undefined => {
    if (cluster === undefined || error === undefined) return error;
    const { code, message, remedy, cause } = error;
    return EtcdOpsError.relayed(code, {
      message: `${cluster}: ${message}`,
      facts: { ...error.facts, ...facts },
      remedy,
      cause,
    });
  };
  if (assessment === undefined) return withClusterName(failure);
  const { sides } = assessment.facts;
  if (sides !== undefined) {
    const wayOut = wayOutOf(assessment, 'split');
    return withClusterName(
      new AdvisedError('ETCD_WRONG_CLUSTER', { message: assessment.equal.reason, wayOut, facts }, flags),
    );
  }
  const accessFailure = accessFailureOf(assessment);
  if (accessFailure !== undefined) return withClusterName(accessFailure);
  const { quorum, equal, members } = assessment;
  const name = cluster === undefined ? 'The cluster' : `The cluster ${cluster}`;
  if (quorum.value !== 'yes') {
    const votes = describeVotes(assessment).en;
    const message =
      quorum.value === 'no'
        ? { en: `${name} has no quorum: ${votes}`, zh: '集群没有 leader' }
        : { en: `${name} has no confirmed quorum: ${votes}`, zh: '无法确定集群是否达到法定人数' };
    const wayOut = wayOutOf(assessment, 'no-quorum', 'quorum-unknown');
    return new AdvisedError('ETCD_NO_LEADER', { message, wayOut, facts }, flags);
  }
  if (equal.value === 'no') {
    const differing = members.flatMap(({ word, sound }) => (sound.value === 'no' ? [word] : []));
    const message = {
      en: `${name} has members with different data${differing.length === 0 ? '' : `: ${differing.join(', ')}`}`,
      zh: `各成员的数据不一致${differing.length === 0 ? '' : `：${differing.join('、')}`}`,
    };
    const wayOut = wayOutOf(assessment, 'member-differs', 'members-differ');
    return new AdvisedError('PROOF_FAILED', { message, wayOut, facts }, flags);
  }
  // With `--hash always`, it is an error if a healthy voter could not be hashed.
  const unhashed = members.find(
    ({ hashFailure, state, isLearner }) => hashFailure && state === 'healthy' && !isLearner,
  );
  return hash === 'always' ? withClusterName(unhashed?.hashFailure) : undefined;
}
