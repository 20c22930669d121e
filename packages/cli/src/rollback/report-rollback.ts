import type { RollbackChange, RollbackResult } from '@etcd-ops/actions/rollback';
import { formatCount, formatTime, withCommandPrefix } from '@etcd-ops/texts';
import { foldedLines, isFolded, UNFOLDED_ROWS_MAX } from '../undelete/fold-changes.ts';
import {
  failureRows,
  guardParagraphs,
  guessedTtlLines,
  managerLines,
  paragraphs,
  reportOf,
  tableLines,
  warningLines,
  when,
  type Report,
  type ReportStyle,
} from '../undelete/report-undelete.ts';
import { volumeOutcomeLines, volumePlanParagraphs } from '../undelete/report-volumes.ts';
import { ROLLBACK_TEXTS } from './rollback-texts.ts';

/** Once this many lines of diffs have been printed, no further diff is started. */
const DIFF_LINES_MAX = 12;
/** A plan with at most this many changes shows all of its diffs. */
const FEW_CHANGES_MAX = 5;
const ACTIONS = ['create', 'revert', 'delete'] as const;

/**
 * Renders the plan of `etcd-ops rollback`: the keys that it would create, revert and delete, with diffs and warnings. `continues` is set
 * when an interrupted rollback is resumed. A rollback normally pins a backup of the current state, so that it can be undone later.
 * `unpinnable` means that this is not possible.
 */
export function renderRollbackPlan(result: RollbackResult, style: ReportStyle): string {
  const report = rollbackReportOf(result, style);
  const texts = ROLLBACK_TEXTS[style.language];
  const { revision, continues, unpinnable, changes, present, leftOut } = result;
  const countsByAction = ACTIONS.map((wanted) => changes.filter(({ action }) => action === wanted).length);
  const diffs = diffLines(changes, report);
  const parts = [
    ...volumePlanParagraphs(result, report),
    [
      texts.moment(when(result, report), formatCount(revision)),
      ...(continues === undefined ? [] : [texts.continues(formatTime(continues))]),
    ],
    [...warningLines(result, report), ...(unpinnable === true ? [texts.unpinnable] : [])],
    changeLines(changes, report),
    diffs,
    guessedTtlLines(changes, report),
    ...guardParagraphs(result, report),
    changes.some(({ leased }) => leased === true) ? [texts.leasedHint] : [],
    guardLines(result, report),
    [texts.total(countsByAction, present, leftOut.length)],
  ];
  // The diffs show the user's data, so the command prefix is not inserted into them.
  return paragraphs(parts.map((lines) => (lines === diffs ? lines : lines.map((line) => withCommandPrefix(line)))));
}

export function renderRollbackOutcome(result: RollbackResult, style: ReportStyle): string {
  const report = rollbackReportOf(result, style);
  const texts = ROLLBACK_TEXTS[style.language];
  const { changes, verified = 0, remaining = [], undo } = result;
  const rows = [
    ...failureRows(result, report),
    ...remaining.map(({ key, waitsFor }) => [report.fullNameOf(key), texts.remaining(waitsFor.join(', '))]),
  ];
  const { key, because } = report.texts.headings;
  return paragraphs([
    changes.length === 0 ? [] : [texts.verified(changes.length, verified)],
    tableLines([key, because], rows, report),
    volumeOutcomeLines(result, report),
    managerLines(result, report),
    undo === undefined ? [] : [texts.pinned(formatCount(undo.revision), formatTime(undo.until!)), `  ${undo.command}`],
  ]);
}

/** Builds the rollback's report by reusing the report of `undelete`, without the hints that do not apply to a rollback. */
function rollbackReportOf(result: RollbackResult, style: ReportStyle): Report {
  const report = reportOf(result, style);
  const { generated: _generated, ...hints } = report.texts.hints;
  return { ...report, texts: { ...report.texts, hints } };
}

/** Lists the planned changes. Each action gets its own rows, so that deletions are still shown when a long list is cut off. */
function changeLines(changes: readonly RollbackChange[], report: Report): string[] {
  const { nameOf, showAll, language } = report;
  const texts = ROLLBACK_TEXTS[language];
  if (isFolded(changes, report)) {
    const sorted = ACTIONS.flatMap((wanted) => changes.filter(({ action }) => action === wanted));
    return foldedLines(
      sorted.map((one) => ({ ...one, action: texts.action[one.action] })),
      report,
    );
  }
  const actionCount = new Set(changes.map(({ action }) => action)).size;
  // If the list must be shortened, each action gets an equal share of the rows.
  const rowsMax = Math.ceil(UNFOLDED_ROWS_MAX / (changes.length > UNFOLDED_ROWS_MAX ? actionCount : 1));
  const shown = ACTIONS.flatMap((wanted) =>
    changes.filter(({ action }) => action === wanted).slice(0, showAll ? undefined : rowsMax),
  );
  // A change may be part of another deletion (`goesWith`), wait for something, lose its owner, or concern a key with a lease.
  const noteOf = ({ orphaned, leased, goesWith, waitsFor }: RollbackChange): string => {
    if (goesWith !== undefined) return texts.goesWith(nameOf(goesWith));
    if (waitsFor !== undefined) return texts.waitsFor(waitsFor.join(', '));
    return orphaned === true ? texts.orphaned : leased === true ? texts.leased : '';
  };
  const rows = shown.map((one) => [texts.action[one.action], one.namespace ?? '', nameOf(one.key), noteOf(one)]);
  const isFilled = (rows[0] ?? []).map((_, column) => rows.some((row) => row[column] !== ''));
  const withoutEmptyColumns = (row: readonly string[]): string[] => row.filter((_, column) => isFilled[column]);
  const { action, namespace, key } = report.texts.headings;
  return tableLines(
    withoutEmptyColumns([action, namespace, key, texts.note]),
    rows.map(withoutEmptyColumns),
    // The rows are already shortened. `changes.length` lets the table say how many are hidden.
    { ...report, showAll: true },
    changes.length,
  );
}

function diffLines(changes: readonly RollbackChange[], { fullNameOf, language, showAll }: Report): string[] {
  const texts = ROLLBACK_TEXTS[language];
  const reverts = changes.filter(({ action }) => action === 'revert');
  const lines: string[] = [];
  const linesMax = changes.length > FEW_CHANGES_MAX ? DIFF_LINES_MAX : Infinity;
  let visitedCount = 0;
  for (const { key, diff } of reverts) {
    if (!showAll && lines.length >= linesMax) break;
    visitedCount++;
    if (diff !== undefined) lines.push(fullNameOf(key), ...diff.map((line) => `  ${line}`));
  }
  if (lines.length === 0) return [];
  const others = visitedCount === reverts.length ? [] : [texts.moreDiffs(reverts.length - visitedCount)];
  return [texts.diffs, ...lines, ...others];
}

/** Lists the guarded deletions, such as those of volumes and namespaces, which need their own confirmation or --allow-delete. */
function guardLines({ confirm = [], changes }: RollbackResult, { fullNameOf, language }: Report): string[] {
  if (confirm.length === 0) return [];
  const texts = ROLLBACK_TEXTS[language];
  const namesOf = (wanted: string): string[] =>
    changes.filter(({ guard }) => guard === wanted).map(({ key }) => fullNameOf(key));
  return [
    texts.needsConfirmation,
    ...confirm.map((guard) => texts.guardLine(texts.guarded[guard], namesOf(guard))),
    texts.guardHint(confirm.join(',')),
  ];
}
