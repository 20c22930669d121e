import type { ListedDeletionFacts } from '@etcd-ops/bus';
import { EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import { ACCIDENT_GAP_MS, partOfAccidentId } from '@etcd-ops/undo/deletions';

/** The assumed maximum duration of a deletion that spans several revisions. It is needed because the list of deletions has no end times. */
const SERIES_MS_MAX = 600_000;

type Listed = Pick<ListedDeletionFacts, 'id' | 'time' | 'revision' | 'lastRevision'>;

/**
 * Provides a fallback for version 0.3 of the restorer service, which supports only single deletions. That version rejects the id of an
 * accident. If the accident has just one deletion, this returns that deletion's id. `list` fetches the recent deletions.
 * @throws `refusal` if it has another cause; EtcdOpsError USAGE, with the command to run, if the group may have further deletions.
 */
export async function idForOlderRestorer(
  id: string,
  refusal: unknown,
  list: () => Promise<readonly Listed[]>,
): Promise<string> {
  const deletionId = partOfAccidentId(id.trim().toLowerCase());
  // Detect version 0.3 by the last sentence of the advice in its error. In later versions, more text follows that sentence.
  const isOlder = isEtcdOpsError(refusal, 'USAGE') && refusal.remedy.endsWith('They look like 48213-a3f9.');
  if (deletionId === undefined || !isOlder) throw refusal;
  const deletions = await list();
  const deletion = deletions.find((one) => one.id === deletionId);
  // The id is safe to use only if no other deletion is close enough in time to belong to the same accident.
  if (
    deletion !== undefined &&
    !deletions.some((one) => one !== deletion && (mayFollow(one, deletion) || mayFollow(deletion, one)))
  ) {
    return deletionId;
  }
  throw new EtcdOpsError('USAGE', {
    message: {
      en: 'The restorer service runs an older version of etcd-ops, which undoes only one deletion at a time. This id may refer to a group of several deletions',
      zh: 'restorer 的版本较旧，一次只能撤销一次删除，而该 ID 可能代表多次删除',
    },
    remedy: (say) => ({
      en: `Repeat the command with ${say.option('deletion', deletionId)}, and then with the other ids that ${say.command('deleted')} lists for that time. Alternatively, upgrade the restorer services first.`,
      zh: `请改用 --deletion ${deletionId} 重新执行，再对 ${say.command('deleted')} 列出的同一时段的其他 ID 逐个执行；或先升级 restorer。`,
    }),
  });
}

/** Returns whether `later` begins so soon after `earlier` that both may belong to one accident. */
function mayFollow(later: Listed, earlier: Listed): boolean {
  if (later.time === undefined || earlier.time === undefined) return false;
  const apartMs = Date.parse(later.time) - Date.parse(earlier.time);
  const isSeries = earlier.lastRevision > earlier.revision + 1;
  return apartMs >= 0 && apartMs <= ACCIDENT_GAP_MS + (isSeries ? SERIES_MS_MAX : 0);
}
