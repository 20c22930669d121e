import type { ChosenMoment, UndeleteResult } from '@etcd-ops/actions/undelete';
import { formatCount, formatNumberOf, type Language } from '@etcd-ops/texts';

const REFERENCES_MAX = 5;

const EN = {
  whole: (id: string, parts: number) => `This undoes all ${formatCount(parts)} deletions of the accident ${id}.`,
  cutOff:
    'The revisions after it are in no readable delta, so the accident may have MORE PARTS. --revision restores the whole state before.',
  left: (id: string, keys: number, first: string) =>
    `The same accident deleted ${formatNumberOf(keys, 'more key')}, such as ${first}. --deletion ${id} undoes all of it.`,
  missing: 'MISSING, so what needs it will not work until it is undeleted or created:',
  reference: (name: string, by: string) => `  ${name}, needed by ${by}`,
  more: (count: number) => `  ... and ${formatCount(count)} more; --show-all lists all`,
};

const ZH: typeof EN = {
  whole: (id, parts) => `本次将撤销事故 ${id} 的全部 ${formatCount(parts)} 次删除。`,
  cutOff: '其后的 revision 没有可读的增量备份，该事故可能还有【其他部分】。--revision 可恢复此前的完整状态。',
  left: (id, keys, first) =>
    `同一事故还删除了 ${formatCount(keys)} 个 key，例如 ${first}。--deletion ${id} 可全部撤销。`,
  missing: '以下对象【不存在】；在找回或创建它们之前，依赖它们的对象无法工作：',
  reference: (name, by) => `  ${name}（${by} 需要它）`,
  more: (count) => `  ……另有 ${formatCount(count)} 个；--show-all 列出全部`,
};

const TEXTS: Record<Language, typeof EN> = { en: EN, zh: ZH };

export interface Style {
  language: Language;
  showAll: boolean;
  fullNameOf: (key: string) => string;
}

/**
 * Says whether an undelete plan undoes a whole accident (a group of related deletions), or only a part of one. `left` describes the keys
 * that stay deleted. `isCutOff` means that the readable backups may end before the accident did.
 */
export function accidentLines({ accidents = [] }: ChosenMoment, { language, fullNameOf }: Style): string[] {
  const texts = TEXTS[language];
  return accidents.flatMap(({ id, parts, isCutOff, left }) => [
    ...(left === undefined && parts > 1 ? [texts.whole(id, parts)] : []),
    ...(left === undefined ? [] : [texts.left(id, left.keys, fullNameOf(left.firstKey))]),
    ...(isCutOff === true ? [texts.cutOff] : []),
  ]);
}

/** Lists the missing objects that the restored ones refer to. */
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
