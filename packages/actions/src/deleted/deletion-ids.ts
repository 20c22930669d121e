import { EtcdOpsError, type Remedy } from '@etcd-ops/core';
import { backupsReach, type SearchContext } from '../undelete/search-deletions.ts';
import { clusterIdsOf } from '../undelete/undelete-backups.ts';
import { namesMoment, type UndeleteRequest } from '../undelete/undelete-request.ts';
import { listDeleted } from './list-deleted.ts';

/** The maximum number of deletions in one undelete. For each of them, the preceding state must be restored from the backups. */
const DELETIONS_MAX = 200;

/**
 * Returns the ids of the deletions to undo, newest first. The request either lists them in `deletion`, such as `48213-a3f9`, or asks for
 * all deletions `since` a time.
 * @throws EtcdOpsError USAGE if there are none, or if the request also specifies a point in time; the errors of `idsSince`.
 */
export async function deletionIds(request: UndeleteRequest, context: SearchContext): Promise<string[]> {
  const { deletion, since } = request;
  if (namesMoment(request) || (deletion !== undefined && since !== undefined)) throw conflictingPointsInTime();
  const named = deletion?.split(',').map((id) => id.trim().toLowerCase());
  // Sort the ids, which begin with a revision, newest first. The database that is restored for the newest deletion usually contains the
  // earlier revisions too, so it can be reused for the older deletions.
  const ids =
    named?.toSorted((left, right) => Number.parseInt(right, 10) - Number.parseInt(left, 10)) ??
    (await idsSince(request, context));
  if (ids.length > DELETIONS_MAX) throw tooMany(ids.length);
  return [...new Set(ids)];
}

/**
 * Returns the ids of the deletions since a time. It omits routine deletions, such as expired leases, and deletions whose keys exist again.
 * If the backups lag behind etcd, it first waits for them to catch up.
 * @throws EtcdOpsError NEWEST_NOT_RESTORABLE or REVISION_NOT_RESTORABLE if the backups do not cover the whole period.
 */
async function idsSince(request: UndeleteRequest, context: SearchContext): Promise<string[]> {
  const { backups, cluster, encryption, memory, signal } = context;
  const head = await cluster?.head();
  const list = async () => {
    // The argument asks for a repository that can be searched. With it, the result is never undefined.
    const repository = (await backups.repository(true))!;
    // A limit of 0 lists all deletions.
    return { repository, ...(await listDeleted({ ...request, limit: 0 }, repository, { encryption, memory, signal })) };
  };
  let found = await list();
  const timeline = found.repository.inventory.timelines.at(-1)!;
  // Waiting helps only if etcd is ahead of the backups, and is the cluster that the newest timeline backs up.
  const isBehind =
    head !== undefined &&
    head.revision > found.revision &&
    timeline.timeline === found.timeline &&
    clusterIdsOf(found.repository, found.timeline).includes(head.clusterId);
  if (isBehind && context.skipsWait !== true) {
    if (!(await backupsReach(head.revision, { history: { timeline } }, context))) {
      throw unknownRevisions('NEWEST_NOT_RESTORABLE', { first: found.revision + 1, last: head.revision });
    }
    found = await list();
  }
  const [gap] = found.gaps;
  if (gap !== undefined) throw unknownRevisions('REVISION_NOT_RESTORABLE', gap);
  if (found.deletions.length === 0) throw noneSince(found.since);
  // Skip the deletions whose keys exist again, because those keys may have been changed on purpose since. If all deletions are skipped, use
  // the newest one anyway. The user then gets a report that the deleted keys exist again.
  const stillDeleted = found.deletions.filter(({ state }) => state !== 'back');
  return (stillDeleted.length === 0 ? found.deletions.slice(0, 1) : stillDeleted).map(({ id }) => id);
}

const NAME_THEM: Remedy = (say) => ({
  en: `${say.command('deleted')} lists the known deletions. Select the deletions to undo with ${say.option('deletion')}.`,
  zh: `${say.command('deleted')} 可列出已知的删除。请用 --deletion 指定要撤销的那些。`,
});

function unknownRevisions(
  code: 'NEWEST_NOT_RESTORABLE' | 'REVISION_NOT_RESTORABLE',
  { first, last }: { first: number; last: number },
): EtcdOpsError {
  return new EtcdOpsError(code, {
    message: {
      en: `The revisions ${first} to ${last} are in no readable delta (incremental backup), so it is not known what those revisions deleted; nothing was written`,
      zh: `revision ${first} 至 ${last} 没有可读的增量备份，无法得知其间删除了什么；未写入任何内容`,
    },
    remedy: NAME_THEM,
  });
}

function noneSince(since: string): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: {
      en: `None of the selected keys was deleted since ${since}, apart from routine deletions such as expired leases`,
      zh: `${since} 之后，所选范围内除 lease 过期等例行删除外没有任何删除`,
    },
    remedy: (say) => ({
      en: `Specify an earlier time. ${say.command('deleted', '--since', '7d')} lists the deletions of the last week.`,
      zh: `请指定更早的时间。${say.command('deleted', '--since', '7d')} 可列出一周内的删除。`,
    }),
  });
}

function tooMany(count: number): EtcdOpsError {
  return new EtcdOpsError('LIMIT_EXCEEDED', {
    message: {
      en: `The selection has ${count} deletions, but one undelete can undo at most ${DELETIONS_MAX}`,
      zh: `共有 ${count} 次删除，而一次 undelete 最多撤销 ${DELETIONS_MAX} 次`,
    },
    remedy: (say) => ({
      en: `Narrow the selection with ${say.option('namespace')} or ${say.option('prefix')}, or specify a point in time before the deletions with ${say.option('time')}.`,
      zh: '请用 --namespace 或 --prefix 缩小范围，或用 --time 指定这些删除之前的时间点。',
    }),
  });
}

function conflictingPointsInTime(): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: {
      en: 'Both a deletion and a point in time are given. They cannot be combined, because deleted keys are always restored from the revision just before their deletion',
      zh: '同时指定了删除和时间点，但撤销删除总是使用删除之前的那个 revision',
    },
    remedy: { en: 'Specify either the deletion or the point in time.', zh: '请只指定其中之一。' },
  });
}
