import { disarm } from '@etcd-ops/etcd-client';
import { QUOTA_SHARE_HIGH } from '../health/assess-cluster.ts';
import type { AssessedMember } from '../health/assessment.ts';
import type { ClusterSession } from './member-context.ts';
import { DEFRAG_TIMEOUT_MS } from './members-request.ts';

/**
 * A member that joins may replay the leader's whole raft log, with all history that the others have compacted and defragmented since. One
 * file above the quota stops the writes of the whole cluster, so such a member is defragmented at once. etcd does not do that for a learner.
 */
export async function shrinkJoined(member: AssessedMember, session: ClusterSession): Promise<void> {
  const { id, word, status, quotaShare = 0 } = member;
  if (status === undefined || quotaShare < QUOTA_SHARE_HIGH) return;
  const { signal, onProgress } = session.context;
  if ((quotaShare * status.dbInUseBytes) / status.dbBytes < QUOTA_SHARE_HIGH) {
    await session.tell(
      'note',
      `defragmenting ${word}, whose file has grown with the copied history`,
      `${word} 的文件因同步历史而变大，正在整理碎片`,
    );
    const client = session.reader.clientOf(member);
    await client.defragment({ signal, timeoutMs: DEFRAG_TIMEOUT_MS });
    // It may have raised the alarm while it was still copying.
    const own = (await session.look()).facts.alarms.filter(({ memberId }) => memberId === id);
    await disarm(client, 'NOSPACE', own, { signal });
  }
  const { room } = await session.look();
  if (room.value !== 'no') return;
  await onProgress({ kind: 'command', text: room.reason, words: ['recover', 'space'] });
}
