import type { ListedDeletionFacts } from '@etcd-ops/bus';
import { EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import { ACCIDENT_GAP_MS, partOfAccidentId } from '@etcd-ops/undo/deletions';

/** Assumed maximum duration of a deletion that spans several revisions. The list reports only when each deletion began. */
const SERIES_MS_MAX = 600_000;

type Listed = Pick<ListedDeletionFacts, 'id' | 'time' | 'revision' | 'lastRevision'>;

/**
 * Translates an accident id for a restorer service of version 0.3, which has refused it. An accident is a group of deletions that are close
 * in time, and 0.3 knows only single deletions. If the accident has just one, this returns that deletion's id. `list` fetches the recent
 * deletions.
 * @throws `refusal` if it has another cause; EtcdOpsError USAGE, with what to type, if the accident may have further parts.
 */
export async function idForOlderRestorer(
  id: string,
  refusal: unknown,
  list: () => Promise<readonly Listed[]>,
): Promise<string> {
  const part = partOfAccidentId(id.trim().toLowerCase());
  // These are the released words of 0.3. The remedy of later versions goes on to name accidents.
  const isOlder = isEtcdOpsError(refusal, 'USAGE') && refusal.remedy.endsWith('They look like 48213-a3f9.');
  if (part === undefined || !isOlder) throw refusal;
  const deletions = await list();
  const own = deletions.find((one) => one.id === part);
  if (own !== undefined && !deletions.some((one) => one !== own && (mayFollow(one, own) || mayFollow(own, one)))) {
    return part;
  }
  throw new EtcdOpsError('USAGE', {
    message: {
      en: 'The restorer is of an earlier version, which undoes one deletion at a time, and this accident may have several',
      zh: 'restorer 的版本较旧，一次只能撤销一次删除，而该事故可能包含多次删除',
    },
    remedy: (say) => ({
      en: `Repeat the command with ${say.option('deletion', part)}, and then with the other ids that ${say.command('deleted')} lists for that time. Or upgrade the restorers first.`,
      zh: `请改用 --deletion ${part} 重新执行，再对 ${say.command('deleted')} 列出的同一时段的其他 ID 逐个执行；或先升级 restorer。`,
    }),
  });
}

function mayFollow(later: Listed, earlier: Listed): boolean {
  if (later.time === undefined || earlier.time === undefined) return false;
  const apartMs = Date.parse(later.time) - Date.parse(earlier.time);
  return apartMs >= 0 && apartMs <= ACCIDENT_GAP_MS + (earlier.lastRevision > earlier.revision + 1 ? SERIES_MS_MAX : 0);
}
