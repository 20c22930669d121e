import { EtcdOpsError, restorableRanges, Warning, type Inventory } from '@etcd-ops/core';
import type { LocalBacklog } from '../moment/listed-backups.ts';
import type { WantedMoment } from './restore-request.ts';

/**
 * Returns what the user must know about the local backlog when `state` is restored.
 * @throws EtcdOpsError NEWEST_NOT_RESTORABLE if the requested state needs changes that cannot be used, unless an older state is allowed.
 */
export function checkLocalBacklog(
  { local, inventory }: { local?: LocalBacklog | undefined; inventory: Inventory },
  { to, allowOlder }: { to: WantedMoment; allowOlder?: boolean | undefined },
  { timeline, revision }: { timeline: number; revision: number },
): Warning[] {
  if (local === undefined) return [];
  const { included, unusable } = local;
  const isIncluded = included?.timeline === timeline && revision > included.after;
  const notes = isIncluded
    ? [new Warning('backlogIncluded', { path: included.path, first: included.after + 1, last: revision })]
    : [];
  const end = restorableRanges(inventory).findLast((range) => range.timeline === timeline)?.to ?? 0;
  const wantsEnd = to.kind === 'latest' || (to.kind === 'time' && revision >= end);
  if (!wantsEnd) return notes;
  const warnings = [...notes, ...local.warnings];
  if (unusable?.timeline !== timeline || revision >= (unusable.capturedTo ?? Infinity)) return warnings;
  if (to.kind === 'time' && to.timeMs < (unusable.sinceMs ?? 0)) return warnings;
  const { path, capturedTo, why } = unusable;
  if (allowOlder === true) return [...warnings, new Warning('backlogLeftOut', { path, revision })];
  const found =
    capturedTo === undefined
      ? { en: 'may have later changes', zh: '可能还有更晚的变更' }
      : { en: `has changes up to revision ${capturedTo}`, zh: `还有直到 revision ${capturedTo} 的变更` };
  throw new EtcdOpsError('NEWEST_NOT_RESTORABLE', {
    message: {
      en: `The restore would end at revision ${revision}. The daemon's state directory ${path} ${found.en}, but they cannot be used`,
      zh: `恢复将止于 revision ${revision}。守护进程的状态目录 ${path} 中${found.zh}，但无法使用`,
    },
    remedy: {
      en: 'Nothing was changed. To keep these changes, remove that cause or let the daemon upload them, and try again.',
      zh: '未改动任何内容。要保留这些变更，请排除该原因或让守护进程上传它们，然后重试。',
    },
    cause: new Error(why.en),
    facts: { path, whyZh: why.zh, continueWith: '--allow-older' },
  });
}
