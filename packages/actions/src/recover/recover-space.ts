import { firstFailure, isEtcdOpsError, type EtcdOpsError, renderOn } from '@etcd-ops/core';
import { disarm, proveWrite } from '@etcd-ops/etcd-client';
import { createLogger, systemClock } from '@etcd-ops/service-kit';
import type { z } from 'zod';
import {
  AdvisedError,
  manual,
  QUOTA_SHARE_HIGH,
  requireQuorum,
  type AssessedMember,
  type Assessment,
} from '@etcd-ops/health/members';
import { defragCluster, type DefragReport } from '../defrag/defrag.ts';
import { ClusterSession, type MemberContext } from '../members/member-context.ts';
import { planSpace, RECLAIM_BYTES_MIN, safeRevision, type SpaceSteps } from './plan-space.ts';
import { spaceRequestSchema, type SpaceRequest } from './recover-request.ts';
import type { SpaceResult } from './recover-result.ts';

export interface SpacePlan extends SpaceSteps {
  request: z.output<typeof spaceRequestSchema>;
  /** The state of the cluster when the plan was made. */
  cluster: Assessment;
  /** The plan as `--plan` prints it. */
  result: SpaceResult;
}

/** etcd's default `--max-request-bytes`. With less space than this below the quota, one write can trigger the alarm again. */
const REQUEST_BYTES_MAX = 1.5 * 1024 * 1024;
/** A member whose database is this many times larger than another member's was defragmented before its compaction had finished. */
const UNEVEN_RATIO = 1.25;
const ROUNDS_MAX = 3;

/**
 * Plans how to free space in a cluster near its quota. Changes nothing.
 * @throws EtcdOpsError NOTHING_TO_DO, DEFRAG_REFUSED, ETCD_*, CANCELLED.
 */
export async function planSpaceRecovery(given: SpaceRequest, context: MemberContext): Promise<SpacePlan> {
  const request = spaceRequestSchema.parse(given);
  using session = new ClusterSession(context);
  const cluster = await session.assess(request.hash);
  const planned = planSpace(cluster, request);
  const { why, steps, diskNeeded } = planned;
  return { ...planned, request, cluster, result: { isPlan: true, why: why.en, steps, diskNeeded } };
}

/**
 * Takes a full snapshot, compacts, defragments member by member, disarms the alarm, and tests a write.
 * @throws EtcdOpsError DEFRAG_REFUSED, ETCD_*, CANCELLED; the errors of `takeFull`.
 */
export async function applySpaceRecovery(plan: SpacePlan, context: MemberContext): Promise<SpaceResult> {
  const result = { ...plan.result, isPlan: false };
  using session = new ClusterSession(context, plan.cluster);
  if (plan.steps.includes('backup')) {
    const { key, revision, captured } = await session.backUp(plan.cluster);
    const compactedTo = safeRevision(revision, captured);
    await compact(session, compactedTo);
    await session.tell('done', { en: `compacted to revision ${compactedTo}`, zh: `已压缩到 revision ${compactedTo}` });
    if (compactedTo < revision) {
      await session.tell('note', {
        en: 'the newest revisions are not in an incremental backup yet, so their history was not compacted. If you need more space, make sure that the backup daemon is running, wait until it has uploaded those revisions, and run this command again',
        zh: '此后的 revision 还不在任何增量备份中，因此未压缩其历史；若空间仍然不足，请确认备份守护进程正在运行，待其上传这些 revision 之后再次执行',
      });
    }
    result.backup = { key, revision };
    result.compactedTo = compactedTo;
  }
  if (plan.steps.includes('defragment')) {
    const { members, reclaimedBytes } = await defragmentAll(plan, session);
    result.members = members.map(({ name, bytesBefore, bytesAfter }) => ({ name, bytesBefore, bytesAfter }));
    result.reclaimedBytes = reclaimedBytes;
  }
  await finish(session);
  return result;
}

/**
 * Compacts up to `revision`, unless etcd has already compacted further. etcd replies to a compaction request as soon as the member that
 * received it has finished. To wait for all members, each member gets its own requests, and each request uses a revision one higher than
 * the previous request. Each member gets two requests, because a member frees the compacted pages only with its next commit.
 */
async function compact(session: ClusterSession, revision: number): Promise<void> {
  const { members } = await session.assess();
  const voters = members.filter(({ status }) => status?.isLearner === false);
  const recipients = [...voters, ...voters];
  for (const [index, member] of recipients.entries()) {
    // The revisions rise by one with each request, so that the last request is at `revision`.
    const compactAt = revision - (recipients.length - 1 - index);
    try {
      if (compactAt > 0) {
        await session.reader.clientOf(member).compact(compactAt, { physical: true, signal: session.context.signal });
      }
    } catch (error) {
      if (!isEtcdOpsError(error, 'ETCD_COMPACTED')) throw error;
    }
  }
}

/**
 * Defragments the members. The preceding step waited only for the member that received the final compaction request, so other members may
 * still be compacting. A member is therefore defragmented again as long as its database is much larger than the smallest member's database.
 */
async function defragmentAll(
  plan: SpacePlan,
  session: ClusterSession,
): Promise<Pick<DefragReport, 'members' | 'reclaimedBytes'>> {
  const firstRound = await defragment(plan, session);
  let { members, reclaimedBytes } = firstRound;
  for (let round = 1; round < ROUNDS_MAX; round++) {
    const sizes = members.map(({ bytesAfter }) => bytesAfter);
    if (Math.max(...sizes) <= UNEVEN_RATIO * Math.min(...sizes) + RECLAIM_BYTES_MIN) break;
    const again = await defragment(plan, session);
    const after = new Map(again.members.map(({ memberId, bytesAfter }) => [memberId, bytesAfter]));
    members = members.map((member) => ({ ...member, bytesAfter: after.get(member.memberId) ?? member.bytesAfter }));
    reclaimedBytes += again.reclaimedBytes;
  }
  return { members, reclaimedBytes };
}

async function defragment(
  { request, cluster, steps, gainMin }: SpacePlan,
  session: ClusterSession,
): Promise<DefragReport> {
  // etcd updates a database's in-use size only on a commit (storage/backend/backend.go). A full database accepts no writes, so its in-use
  // size may be out of date. After a compaction, all members are therefore defragmented regardless of that size. The exception is a cluster
  // with a learner, because etcd does not defragment learners.
  const isForAll = steps.includes('compact') && !cluster.members.some(({ isLearner }) => isLearner);
  const reclaimBytesMin = isForAll ? 0 : gainMin.reclaimBytesMin;
  const { access, signal } = session.context;
  try {
    return await defragCluster(access, {
      limits: { ...gainMin, reclaimBytesMin, lagEntriesMax: 1_000 },
      skipDiskCheck: request.skipDiskCheck,
      defragTimeoutMs: request.defragTimeoutMs,
      recoveryTimeoutMs: 60_000,
      requestTimeoutMs: 10_000,
      clock: systemClock,
      // The steps reach the user as progress events, so nothing is logged.
      logger: createLogger({ level: 'silent', name: 'etcd-ops' }),
      signal,
      onProgress: (phase) => void session.tell('note', phase),
    });
  } catch (thrown) {
    const error = firstFailure(thrown);
    // The fact `isFull` means that NOSPACE is active and that nothing can be freed.
    throw isEtcdOpsError(error, 'DEFRAG_REFUSED') && error.facts['isFull'] !== undefined ? stillFull(error) : error;
  }
}

/** Disarms the alarm if there is free space again, and tests that the cluster accepts writes. */
async function finish(session: ClusterSession): Promise<void> {
  const { signal } = session.context;
  const cluster = await session.assess();
  requireQuorum(cluster, 'ETCD_NO_LEADER', { en: 'No test write can be made', zh: '无法测试写入' });
  const { members, facts } = cluster;
  const isAlarmed = facts.alarms.some(({ kind }) => kind === 'NOSPACE');
  // Disarming is pointless if the next large write would raise the alarm again.
  if (members.some((member) => isFull(member, isAlarmed ? REQUEST_BYTES_MAX : 0))) throw stillFull(undefined);
  const client = session.reader.clientOf(members.find(({ readRevision }) => readRevision !== undefined) ?? members[0]!);
  await disarm(client, 'NOSPACE', facts.alarms, { signal });
  if (isAlarmed) {
    await session.tell('done', { en: 'the alarm is disarmed', zh: '已解除告警' });
  }
  await proveWrite(client, { signal });
  await session.tell('done', { en: 'etcd accepts writes', zh: 'etcd 可以写入' });
  const { value, reason } = (await session.assess()).room;
  if (value === 'no') {
    await session.tell('note', {
      en: `${reason.en}. ${renderOn(DELETE_KEYS.text).en}`,
      zh: `${reason.zh}。${renderOn(DELETE_KEYS.text).zh}`,
    });
  }
}

function isFull({ quotaShare = 0, quotaBytes = 0 }: AssessedMember, freeBytesMin: number): boolean {
  return quotaShare >= QUOTA_SHARE_HIGH && (1 - quotaShare) * quotaBytes <= freeBytesMin;
}

const DELETE_KEYS = manual('choose-data', (say) => ({
  en: `Find the keys that use the space with ${say.command('usage')}. Delete them, or increase --quota-backend-bytes on all members. Then run this command again.`,
  zh: `请用 ${say.command('usage')} 查看空间被什么占用；删除这些 key，或在所有成员上调大 --quota-backend-bytes，然后再次执行。`,
}));

function stillFull(cause: unknown): EtcdOpsError {
  return new AdvisedError('DEFRAG_REFUSED', {
    message: {
      en: 'The database is filled by current keys, not by history, so neither compaction nor defragmentation frees space',
      zh: '数据库被现存的 key 占满，压缩和碎片整理都无法释放空间',
    },
    wayOut: { manual: DELETE_KEYS },
    cause,
  });
}
