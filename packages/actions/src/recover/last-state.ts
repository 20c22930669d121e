import { EtcdOpsError, isEtcdOpsError, orError } from '@etcd-ops/core';
import { EtcdMember, type EtcdAccess } from '@etcd-ops/etcd-client';
import type { LocalizedText } from '@etcd-ops/texts';
import { failureTexts } from '@etcd-ops/texts/failures';
import {
  accessFailureOf,
  AdvisedError,
  assessCluster,
  describeVotes,
  findListeningAddresses,
  isAccessFailure,
  MEMBER_PROBLEMS,
  readMembers,
  wayOutOf,
  type Assessment,
} from '@etcd-ops/health/members';
import { readAfterElection, type WantedFull } from '../members/member-context.ts';
import type { RestoreBackups } from '../restore/restore-request.ts';
import { compareWithBackups, type BackupsContext } from './compare-with-backups.ts';

export interface LastState {
  /** The state of the old cluster, or the error if none of its members could be queried. */
  cluster: Assessment | EtcdOpsError;
  /** The snapshot to take of the surviving members, or a text that says why none is taken. */
  backup: WantedFull | LocalizedText;
}

/**
 * Assesses the surviving members of a cluster before a quorum recovery, and decides whether to back up their last state.
 * @throws EtcdOpsError NOTHING_TO_DO if the cluster has a quorum and can be repaired; ETCD_TLS, ETCD_AUTH, ETCD_NO_LOGIN if a member
 * rejects the connection, because that member is running and its last state may be newer than the backups.
 */
export async function readLastState(access: EtcdAccess, signal: AbortSignal): Promise<LastState> {
  const { cluster, isWithoutUser } = await askOldMembers(access, signal);
  if (isEtcdOpsError(cluster)) {
    const isRefused = cluster.code === 'ETCD_WRONG_CLUSTER' || isAccessFailure(cluster);
    // A TLS or login error shows that a member is running only if something listens at the endpoints. Unreadable TLS files cause the same
    // error even when no etcd is running.
    if (isRefused && (await findListeningAddresses(access.endpoints)).length > 0) throw cluster;
    // Unreachable members are expected in a recovery, so only other errors are reported in detail.
    if (cluster.code === 'ETCD_UNREACHABLE') {
      return { cluster, backup: { en: 'no old member responds', zh: '没有旧成员应答' } };
    }
    const { en, zh } = failureTexts(cluster).message;
    return { cluster, backup: { en: `no old member can be queried (${en})`, zh: `无法访问任何旧成员（${zh}）` } };
  }
  const { quorum, equal, majority, votes, alarms, members, facts } = cluster;
  // A cluster with a quorum is rebuilt only if its members differ without a majority, or if its only voter is corrupt.
  const isUndecided = equal.value === 'no' && majority.length === 0;
  const isCorrupt = alarms.some(({ kind }) => kind === 'CORRUPT');
  if (quorum.value === 'yes' && !isUndecided && !(isCorrupt && votes.voters === 1)) {
    const { en, zh } = describeVotes(cluster);
    const message = { en: `The cluster has a quorum, so it is not rebuilt: ${en}`, zh: `集群达到法定人数：${zh}` };
    const wayOut = wayOutOf(cluster, ...MEMBER_PROBLEMS, 'corrupt-alarm', 'no-space');
    throw new AdvisedError('NOTHING_TO_DO', { message, wayOut });
  }
  const accessFailure = accessFailureOf(cluster);
  if (accessFailure !== undefined) throw accessFailure;
  if (isUndecided || (isCorrupt && majority.length < 2)) {
    const en =
      'the last state of the running members is not backed up, because none of them is known to have intact data';
    return { cluster, backup: { en, zh: '无法确定哪个存活成员的数据完好，因此不备份其最后状态' } };
  }
  // Back up only the majority if the members differ. If the member list is unknown, use the given endpoints.
  const candidates = equal.value === 'no' ? majority : [...members, ...(members.length === 0 ? facts.endpoints : [])];
  const endpoints = candidates.flatMap(({ endpoint, status }) => (status === undefined ? [] : [endpoint!]));
  return { cluster, backup: { endpoints, allowStale: true, isWithoutUser } };
}

/**
 * Chooses the endpoints from which a final snapshot of the old cluster may be taken. Only surviving members whose HashKV does not
 * contradict the backups qualify. Without this check, a damaged member's data could become the newest backup, because there is no majority
 * to compare with.
 * @returns undefined if no endpoint is left.
 */
export async function withoutDamaged(
  wanted: WantedFull,
  backups: RestoreBackups,
  notes: LocalizedText[],
  context: Omit<BackupsContext, 'openBackups'> & { access: EtcdAccess },
): Promise<WantedFull | undefined> {
  const { access, signal } = context;
  const endpoints: string[] = [];
  for (const endpoint of wanted.endpoints ?? []) {
    using member = new EtcdMember(endpoint, wanted.isWithoutUser === true ? withoutUser(access) : access);
    const { value, reason } = await compareWithBackups(backups, (at) => member.hashKV(at, { signal }), context);
    if (value !== 'no') {
      endpoints.push(endpoint);
      continue;
    }
    const command = '`etcd-ops snapshot --once --allow-stale`';
    notes.push({
      en: `the last state of ${endpoint} is not backed up, because ${reason.en}; if you trust this member more than the backups, back it up with ${command}`,
      zh: `未备份 ${endpoint} 的最后状态：${reason.zh}；若你认为该成员比备份更可信，请用 ${command} 备份`,
    });
  }
  return endpoints.length === 0 ? undefined : { ...wanted, endpoints };
}

function withoutUser(access: EtcdAccess): EtcdAccess {
  const { auth: _, maintenanceAuth: __, ...others } = access;
  return others;
}

/** Assesses the old members. If the login fails, it retries with the client certificate, which etcd accepts even without a quorum. */
async function askOldMembers(
  access: EtcdAccess,
  signal: AbortSignal,
): Promise<{ cluster: Assessment | EtcdOpsError; isWithoutUser: boolean }> {
  const read = async (one: EtcdAccess): Promise<Assessment | EtcdOpsError> =>
    await orError(() =>
      readAfterElection(
        async () => assessCluster(await readMembers(one, { signal, hash: 'auto', quotas: false })),
        signal,
      ),
    );
  const cluster = await read(access);
  if (!isEtcdOpsError(cluster, 'ETCD_NO_LOGIN')) return { cluster, isWithoutUser: false };
  const retried = access.tls?.certFile === undefined ? cluster : await read(withoutUser(access));
  // If the retry fails too, the original login error is the more useful one.
  if (retried instanceof EtcdOpsError) throw cluster;
  return { cluster: retried, isWithoutUser: true };
}
