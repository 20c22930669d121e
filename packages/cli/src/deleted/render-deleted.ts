import type { DeletedList, ListedDeletionFacts } from '@etcd-ops/bus';
import { REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import {
  accidentInWords,
  deletionInWords,
  deletionStanding,
  formatCount,
  formatTime,
  needsComparison,
  renderTable,
  shellLine,
  type Language,
} from '@etcd-ops/texts';
import { reachFlags } from '../output/reach-flags.ts';

/** The maximum number of deletions listed for one accident, which can be large, for example if a script deletes namespaces in a loop. */
const PARTS_MAX = 8;

/** A deletion or an accident. */
type Row = Pick<ListedDeletionFacts, 'id' | 'time' | 'before' | 'keys' | 'state' | 'back' | 'lasting' | 'comparison'>;

const EN = {
  headings: ['id', 'time', 'keys', 'back', 'what'],
  answers: { deleting: 'still deleting', no: 'no', yes: 'restored', unknown: 'unknown' },
  notCompared: 'Use --compare with a higher number to compare the values of more deletions.',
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
  answers: { deleting: '仍在删除', no: '否', yes: '是', unknown: '未知' },
  notCompared: '为 --compare 指定更大的数，可比较更多删除的值。',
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
 * says whether the old values are back. A time with `<` means that only an upper bound is known.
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
  const candidates = deletions.filter(({ isRestorable, isRoutine }) => isRestorable && !isRoutine);
  const notRestored = candidates.filter((one) => deletionStanding(one, one.comparison).answer !== 'yes');
  const undoable = notRestored.find(({ state }) => state !== 'back') ?? notRestored[0];
  const hasUncompared = candidates.some((one) => needsComparison(one) && one.comparison === undefined);
  return [
    ...(total === 0
      ? [texts.none(...period)]
      : [renderTable(texts.headings, rows), '', texts.span(deletions.length, total, ...period)]),
    ...gaps.map(({ first, last }) => texts.gap(formatCount(first), formatCount(last))),
    ...(deletions.length < total ? [texts.more] : []),
    ...(hasUncompared ? [texts.notCompared] : []),
    ...(withRoutine ? [] : [texts.hidden]),
    ...(undoable === undefined ? [] : [texts.undo(undoCommand(undoable.accident ?? undoable))]),
  ].join('\n');
}

/** Returns the table row for a single deletion. For an accident, returns a summary row and then the deletions' rows. */
function tableRows(
  parts: readonly ListedDeletionFacts[],
  { language, showAll }: { language: Language; showAll: boolean },
): string[][] {
  const texts = TEXTS[language];
  const cells = (one: Row) => [
    one.before === undefined ? formatTime(one.time ?? '') : `<${formatTime(one.before)}`,
    formatCount(one.keys),
    texts.answers[deletionStanding(one, one.comparison).answer],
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
    [
      accident.id,
      ...cells(accident),
      withNotes(accidentInWords(accident.parts)[language], reasonOf(accident, language), texts),
    ],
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
    ...reasonOf(deletion, language),
    ...(pinnedUntil === undefined ? [] : [texts.pinned]),
  ];
  return withNotes(deletionInWords(deletion)[language], notes, texts);
}

function withNotes(what: string, notes: readonly string[], texts: typeof EN): string {
  return notes.length === 0 ? what : texts.withNotes(what, notes);
}

/** Explains the column "back", with the error code of a comparison that failed. */
function reasonOf(row: Row, language: Language): string[] {
  return [deletionStanding(row, row.comparison).reason?.[language], row.comparison?.error].filter(
    (note) => note !== undefined,
  );
}

function undoCommand({ id, comparison }: Row): string {
  // Without --overwrite, an undelete would leave the other values as they are.
  const overwrite = comparison?.outcome === 'different' ? ['--overwrite'] : [];
  return shellLine(['etcd-ops', 'undelete', '--deletion', id, ...overwrite, ...reachFlags(['undelete'])]);
}
