import { pause, type EtcdOpsError } from '@etcd-ops/core';
import { disarm } from '@etcd-ops/etcd-client';
import {
  AdvisedError,
  isAccessFailure,
  manual,
  QUOTA_SHARE_HIGH,
  runCommand,
  wayOutOf,
  type AssessedMember,
  type Assessment,
  type HashMode,
} from '@etcd-ops/health/members';
import { defragmentMember } from '../defrag/defragment-member.ts';
import { requireMember } from './find-member.ts';
import { fitsAfterDefrag } from './fits-after-defrag.ts';
import { pollCluster, type ClusterSession } from './member-context.ts';
import { DEFRAG_TIMEOUT_MS } from './members-request.ts';
import { EFFECT_MS_MAX, performStep } from './perform-step.ts';
import { requireChangeable, refused, UNCOMPARED } from './plan-change.ts';

export interface PromoteOptions {
  timeoutMs: number;
  hash: HashMode;
  /** Whether the learner can only have copied correct data: every leader since it was added has had the same data as the majority. */
  isSourceSound?: boolean;
}

/** Number of inconclusive comparisons after which a learner that has caught up is refused. */
const COMPARISONS_MAX = 5;
/** The pause between two hash comparisons, as a multiple of a comparison's duration. A member serves no writes while it hashes. */
const REST_FACTOR = 4;

/**
 * Waits until a new learner has caught up, compares its HashKV with the voters', and promotes it. A member that already votes is only
 * checked. A member is `sound` if it has the same data as the majority.
 * @throws EtcdOpsError PROOF_FAILED if its data differs; MEMBER_CHANGE_REFUSED if it cannot be compared and other members differ.
 */
export async function promoteLearner(
  id: bigint,
  session: ClusterSession,
  options: PromoteOptions,
): Promise<Assessment> {
  const { signal } = session.context;
  const findLearner = ({ members }: Assessment): AssessedMember => requireMember(members, id.toString(16));
  const isCompared = options.hash !== 'never';
  let cluster = await session.assess();
  if (findLearner(cluster).isLearner) {
    if (isCompared) cluster = await compareLearner(findLearner, session, options);
    await performStep({ kind: 'promote', member: findLearner(cluster) }, cluster, session, options.timeoutMs);
  }
  // The comparison before the promotion may have been impossible. In that case, it is made now, once the member is healthy.
  let isSound = findLearner(cluster).sound.value === 'yes';
  await pollCluster(EFFECT_MS_MAX, signal, async () => {
    cluster = await session.assess();
    // Do not wait for a member whose client URL cannot be reached from here, because it would never respond.
    return findLearner(cluster).state === 'healthy' || findLearner(cluster).endpoint === undefined ? true : undefined;
  });
  if (isCompared && !isSound) cluster = await session.assess('always');
  const member = findLearner(cluster);
  const { word, sound, state } = member;
  // If the members differ and there is no majority, the new member's data cannot be trusted either.
  if (sound.value === 'no' || (!isSound && cluster.equal.value === 'no' && cluster.majority.length === 0)) {
    throw differsError(member);
  }
  if (state === 'lost' || state === 'cut-off') {
    const message = {
      en: `${word} is a voting member, but has lost its connection to the other members`,
      zh: `${word} 已成为投票成员，但与其他成员的连接已中断`,
    };
    throw new AdvisedError('ETCD_UNREACHABLE', { message, wayOut: wayOutOf(cluster, 'member-lost', 'member-cut-off') });
  }
  await shrinkJoined(member, cluster, session);
  isSound ||= sound.value === 'yes';
  const health =
    state === 'healthy'
      ? { en: 'answers', zh: '响应正常' }
      : { en: 'does not answer linearizable reads from this host', zh: '无法从本机通过它完成一致性读' };
  const data = isSound
    ? { en: 'has the same data as the majority', zh: '数据与多数成员相同' }
    : { en: `was not compared (${sound.reason.en})`, zh: `未经比较（${sound.reason.zh}）` };
  await session.tell('done', { en: `${word} ${health.en}, and ${data.en}`, zh: `${word} ${health.zh}，${data.zh}` });
  return cluster;
}

/** Waits until the learner reaches the revision at which the other members are hashed. Returns the assessment with the comparison. */
async function compareLearner(
  findLearner: (cluster: Assessment) => AssessedMember,
  session: ClusterSession,
  { timeoutMs, isSourceSound = false }: PromoteOptions,
): Promise<Assessment> {
  const deadline = performance.now() + timeoutMs;
  for (let inconclusiveCount = 0, isWaitReported = false; ; isWaitReported = true) {
    const startedMs = performance.now();
    // A learner that is still copying cannot match yet, so no hashes are requested.
    const isCopying = ['behind', 'cut-off'].includes(findLearner(await session.assess()).state);
    const cluster = await session.assess(isCopying ? 'never' : 'always');
    requireChangeable(cluster);
    const learner = findLearner(cluster);
    const { word, sound, hash, hashFailure, lag, state } = learner;
    if (sound.value === 'yes') return cluster;
    if (sound.value === 'no') throw differsError(learner);
    if (state === 'lost') {
      throw refused({ en: `${word} is lost`, zh: `${word} 已丢失` }, wayOutOf(cluster, 'member-lost'));
    }
    const accessFailure = cluster.members.map((member) => member.hashFailure).find(isAccessFailure);
    if (accessFailure !== undefined) throw accessFailure;
    const voters = cluster.members.filter(({ isLearner }) => !isLearner);
    // There is no verdict yet. Give up in three cases, each after some attempts. First: no voter is known to have correct data.
    if (!isCopying && !voters.some((voter) => voter.sound.value === 'yes') && ++inconclusiveCount >= COMPARISONS_MAX) {
      throw uncompared(learner, cluster);
    }
    if (!isCopying && hash === undefined && (hashFailure === undefined || hashFailure.code === 'ETCD_UNREACHABLE')) {
      // Second: the learner's hash cannot be read, because it is unreachable from here. It copied its data from a leader, so that data
      // is correct if all voters agree. It is then compared after its promotion instead.
      if (isSourceSound || cluster.equal.value === 'yes') return cluster;
      if (cluster.equal.value === 'no' || ++inconclusiveCount >= COMPARISONS_MAX) throw uncompared(learner, cluster);
    }
    // Third: the learner has caught up and still cannot be compared. The deadline ends the wait in any case.
    if ((lag === 0 && ++inconclusiveCount >= 2 * COMPARISONS_MAX) || performance.now() > deadline) {
      throw uncompared(learner, cluster);
    }
    if (!isWaitReported) {
      await session.tell('waiting', { en: `${word} is copying the data from the leader`, zh: `${word} 正在同步数据` });
    }
    await pause(Math.max(500, isCopying ? 0 : REST_FACTOR * (performance.now() - startedMs)), session.context.signal);
  }
}

function differsError({ word, sound, isLearner }: AssessedMember): EtcdOpsError {
  return new AdvisedError('PROOF_FAILED', {
    message: {
      en: `${word} holds different data than the other members${isLearner ? ', and is not promoted' : ''}: ${sound.reason.en}`,
      zh: `${word} 的数据与其他成员不同${isLearner ? '，不予投票权' : ''}：${sound.reason.zh}`,
    },
    wayOut: {
      command: runCommand(['recover', 'member', word], {
        en: 'Rejoin the member, so that it copies the data from the leader again',
        zh: '让其重新加入并同步数据',
      }),
    },
  });
}

function uncompared({ word, sound, state }: AssessedMember, cluster: Assessment): EtcdOpsError {
  if (state === 'behind' || state === 'cut-off') {
    const wait = manual('wait', {
      en: 'Run the same command again, with a longer --timeout.',
      zh: '请加大 --timeout 后重新执行同一命令。',
    });
    return refused(
      { en: `${word} has not copied the data from the leader yet`, zh: `${word} 尚未完成数据同步` },
      { manual: wait },
    );
  }
  const message = {
    en: `${word} could not be compared with the other members (${sound.reason.en})`,
    zh: `无法将 ${word} 与其他成员比较（${sound.reason.zh}）`,
  };
  const remove = runCommand(['members', 'remove', word], {
    en: 'Remove the learner, and repair the other members first',
    zh: '请移除它，并先修复其他成员',
  });
  return refused(message, cluster.equal.value === 'no' ? { command: remove } : UNCOMPARED);
}

/**
 * Defragments a newly joined member whose database file has grown close to the quota. A joining member may replay the leader's whole raft
 * log, including history that the other members have since compacted and defragmented. If even one member's file exceeds the quota, the
 * whole cluster stops accepting writes. This function runs after the promotion, because etcd cannot defragment a learner.
 */
async function shrinkJoined(member: AssessedMember, { members }: Assessment, session: ClusterSession): Promise<void> {
  const { id, word, status, quotaShare = 0 } = member;
  if (quotaShare < QUOTA_SHARE_HIGH) return;
  const { signal, onProgress } = session.context;
  if (fitsAfterDefrag(member, members)) {
    await session.tell('note', {
      en: `defragmenting ${word}, whose database file grew while it copied the history from the leader`,
      zh: `${word} 的文件因同步历史而变大，正在整理碎片`,
    });
    const client = session.reader.clientOf(member);
    await defragmentMember(
      client,
      { name: word, neededBytes: status!.dbInUseBytes },
      { signal, timeoutMs: DEFRAG_TIMEOUT_MS },
    );
    // The member may have raised a NOSPACE alarm while it was still copying the data.
    const ownAlarms = (await session.assess()).facts.alarms.filter(({ memberId }) => memberId === id);
    await disarm(client, 'NOSPACE', ownAlarms, { signal });
  }
  // If the cluster is still short of space within its quota, suggest the command that frees it.
  const { room } = await session.assess();
  if (room.value !== 'no') return;
  await onProgress({ kind: 'command', text: room.reason, words: ['recover', 'space'] });
}
