import type { ChosenMoment, UndeleteResult } from '@etcd-ops/actions/undelete';
import { formatCount, type Language } from '@etcd-ops/texts';

const REFERENCES_MAX = 5;

const EN = {
  whole: (id: string, deletionCount: number) =>
    `This plan undoes all ${formatCount(deletionCount)} related deletions in the group ${id}.`,
  cutOff:
    'The revisions after this deletion are not in any readable delta (incremental backup), so MORE KEYS may have been deleted than this plan shows. To restore every key that existed before the deletion, use --revision.',
  left: (id: string, keys: number, first: string) =>
    `${keys === 1 ? `${first} was` : `${formatCount(keys)} other keys, such as ${first}, were`} deleted at about the same time, and will not be restored. To undo all of these deletions, use --deletion ${id}.`,
  missing: 'These objects are MISSING. Undelete or create them, or the objects that need them will not work:',
  reference: (name: string, neededByName: string) => `  ${name}, needed by ${neededByName}`,
  more: (count: number) => `  ... and ${formatCount(count)} more; --show-all lists all`,
};

const ZH: typeof EN = {
  whole: (id, deletionCount) => `本次将撤销 ${id} 这一组的全部 ${formatCount(deletionCount)} 次相关删除。`,
  cutOff: '其后的 revision 没有可读的增量备份，可能还有【更多 key】被删除。可用 --revision 恢复此前的完整状态。',
  left: (id, keys, first) =>
    `${keys === 1 ? `${first} ` : `另有 ${formatCount(keys)} 个 key（例如 ${first}）`}几乎在同一时间被删除，本次不会恢复。要撤销所有这些删除，请使用 --deletion ${id}。`,
  missing: '以下对象【不存在】；在找回或创建它们之前，依赖它们的对象无法工作：',
  reference: (name, neededByName) => `  ${name}（${neededByName} 需要它）`,
  more: (count) => `  ……另有 ${formatCount(count)} 个；--show-all 列出全部`,
};

const TEXTS: Record<Language, typeof EN> = { en: EN, zh: ZH };

export interface Style {
  language: Language;
  showAll: boolean;
  fullNameOf: (key: string) => string;
}

/**
 * Returns lines that say whether an undelete reverses a whole accident, or only part of it. `left` describes the keys that stay deleted.
 * `isCutOff` means that more deletions may have followed after the end of the readable backups.
 */
export function accidentLines({ accidents = [] }: ChosenMoment, { language, fullNameOf }: Style): string[] {
  const texts = TEXTS[language];
  return accidents.flatMap(({ id, parts: deletionCount, isCutOff, left }) => [
    ...(left === undefined && deletionCount > 1 ? [texts.whole(id, deletionCount)] : []),
    ...(left === undefined ? [] : [texts.left(id, left.keys, fullNameOf(left.firstKey))]),
    ...(isCutOff === true ? [texts.cutOff] : []),
  ]);
}

export function referenceLines(
  { missingReferences = [] }: Pick<UndeleteResult, 'missingReferences'>,
  { language, showAll, fullNameOf }: Style,
): string[] {
  if (missingReferences.length === 0) return [];
  const texts = TEXTS[language];
  const shown = showAll ? missingReferences : missingReferences.slice(0, REFERENCES_MAX);
  return [
    texts.missing,
    ...shown.map(({ key, neededBy }) => texts.reference(fullNameOf(key), fullNameOf(neededBy))),
    ...(shown.length < missingReferences.length ? [texts.more(missingReferences.length - shown.length)] : []),
  ];
}
