import type { DeletedList, ListedDeletionFacts } from '@etcd-ops/bus';
import { REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import {
  accidentInWords,
  deletionInWords,
  formatCount,
  formatTime,
  renderTable,
  shellLine,
  type Language,
} from '@etcd-ops/texts';
import { reachFlags } from '../output/reach-flags.ts';

/** The maximum number of deletions listed for one accident, which can be large, for example if a script deletes namespaces in a loop. */
const PARTS_MAX = 8;

const EN = {
  headings: ['id', 'time', 'keys', 'back', 'what'],
  states: { deleting: 'still deleting', deleted: 'no', back: 'yes', unknown: 'unknown' },
  partly: (back: string, of: string) => `${back} of ${of}`,
  routine: 'routine',
  expired: 'lease expired',
  notRestorable: 'the state before the deletion is not in the backups',
  pinned: 'pinned',
  withNotes: (what: string, notes: readonly string[]) => `${what} (${notes.join('; ')})`,
  none: (since: string, until: string) => `No deletion was found between ${since} and the newest backup (${until}).`,
  span: (shown: number, total: number, since: string, until: string) =>
    `${shown < total ? `${formatCount(shown)} of ` : ''}${formatCount(total)} ${total === 1 ? 'deletion' : 'deletions'} between ${since} and the newest backup (${until}).`,
  moreParts: (count: number) => `... and ${formatCount(count)} more; --show-all lists all`,
  otherParts: (count: number) =>
    `... and ${formatCount(count)} more in this group, outside the selected keys or time range`,
  more: 'Use --limit 0 to list all deletions.',
  hidden: 'Use --since 7d to look further back, or --routine to include expired leases, events and replaced pods.',
  gap: (first: string, last: string) =>
    `UNKNOWN: deletions in revisions ${first} to ${last} cannot be listed, because no readable delta (incremental backup) contains these revisions.`,
  undo: (command: string) => `To undo a deletion: ${command}`,
};

const ZH: typeof EN = {
  headings: ['ID', '时间', 'key 数', '已恢复', '内容'],
  states: { deleting: '仍在删除', deleted: '否', back: '是', unknown: '未知' },
  partly: (back, of) => `${back} / ${of}`,
  routine: '例行',
  expired: '租约过期',
  notRestorable: '备份中没有删除前的状态',
  pinned: '已固定',
  withNotes: (what, notes) => `${what}（${notes.join('；')}）`,
  none: (since, until) => `从 ${since} 到最新备份（${until}）未发现删除。`,
  span: (shown, total, since, until) =>
    `从 ${since} 到最新备份（${until}）共 ${formatCount(total)} 次删除${shown < total ? `，列出 ${formatCount(shown)} 次` : ''}。`,
  moreParts: (count) => `……另有 ${formatCount(count)} 次；--show-all 列出全部`,
  otherParts: (count) => `……另有 ${formatCount(count)} 次不在本列表的范围内`,
  more: '--limit 0 可列出全部。',
  hidden: '--since 7d 可查看更早的记录；--routine 可同时列出租约过期、事件和被替换的 Pod。',
  gap: (first, last) => `未知：revision ${first} 至 ${last} 没有可读的增量备份，无法得知其间删除了什么。`,
  undo: (command) => `撤销其中一次：${command}`,
};

const TEXTS: Record<Language, typeof EN> = { en: EN, zh: ZH };

/**
 * Renders the table of `etcd-ops deleted`, followed by an undo command. Related deletions are grouped as one accident. The column "back"
 * says whether the deleted keys exist again. A time with `<` means that only an upper bound is known.
 */
export function renderDeleted(
  { deletions, total, gaps, since, until }: DeletedList,
  { language, withRoutine, showAll }: { language: Language; withRoutine: boolean; showAll: boolean },
): string {
  const texts = TEXTS[language];
  const period = [formatTime(since), formatTime(until)] as const;
  const byAccident = Map.groupBy(deletions, ({ id, accident }) => accident?.id ?? id);
  const rows = [...byAccident.values()].flatMap((parts) => tableRows(parts, { language, showAll }));
  // The suggested command undoes the first listed deletion that is worth undoing.
  const undoable = deletions.find(
    ({ state, isRestorable, isRoutine }) => state !== 'back' && isRestorable && !isRoutine,
  );
  return [
    ...(total === 0
      ? [texts.none(...period)]
      : [renderTable(texts.headings, rows), '', texts.span(deletions.length, total, ...period)]),
    ...gaps.map(({ first, last }) => texts.gap(formatCount(first), formatCount(last))),
    ...(deletions.length < total ? [texts.more] : []),
    ...(withRoutine ? [] : [texts.hidden]),
    ...(undoable === undefined ? [] : [texts.undo(undoCommand(undoable.accident?.id ?? undoable.id))]),
  ].join('\n');
}

/** Returns the table row for a single deletion. For an accident, returns a summary row and then the deletions' rows. */
function tableRows(
  parts: readonly ListedDeletionFacts[],
  { language, showAll }: { language: Language; showAll: boolean },
): string[][] {
  const texts = TEXTS[language];
  const cells = (one: Pick<ListedDeletionFacts, 'time' | 'before' | 'keys' | 'state' | 'back' | 'lasting'>) => [
    one.before === undefined ? formatTime(one.time ?? '') : `<${formatTime(one.before)}`,
    formatCount(one.keys),
    one.state === 'partly-back'
      ? texts.partly(formatCount(one.back), formatCount(one.lasting))
      : texts.states[one.state],
  ];
  const { accident } = parts[0]!;
  if (accident === undefined) return parts.map((one) => [one.id, ...cells(one), whatOf(one, language, texts)]);
  // Within an accident, the deletions are shown in the reverse order of the list.
  const shown = parts.toReversed().slice(0, showAll ? undefined : PARTS_MAX);
  const notes = [
    ...(shown.length < parts.length ? [texts.moreParts(parts.length - shown.length)] : []),
    // The accident has further deletions that the request did not select.
    ...(parts.length < accident.parts ? [texts.otherParts(accident.parts - parts.length)] : []),
  ];
  return [
    [accident.id, ...cells(accident), accidentInWords(accident.parts)[language]],
    ...shown.map((one) => [`  ${one.id}`, ...cells(one), `  ${whatOf(one, language, texts)}`]),
    ...notes.map((note) => ['', '', '', '', `  ${note}`]),
  ];
}

function whatOf(deletion: ListedDeletionFacts, language: Language, texts: typeof EN): string {
  const { registryPrefix = REGISTRY_PREFIX, isRoutine, isRestorable, kind, pinnedUntil } = deletion;
  const notes = [
    ...(registryPrefix === REGISTRY_PREFIX ? [] : [registryPrefix]),
    ...(isRoutine === true ? [kind === 'lease' ? texts.expired : texts.routine] : []),
    ...(isRestorable ? [] : [texts.notRestorable]),
    ...(pinnedUntil === undefined ? [] : [texts.pinned]),
  ];
  const what = deletionInWords(deletion)[language];
  return notes.length === 0 ? what : texts.withNotes(what, notes);
}

function undoCommand(id: string): string {
  return shellLine(['etcd-ops', 'undelete', '--deletion', id, ...reachFlags(['undelete'])]);
}
