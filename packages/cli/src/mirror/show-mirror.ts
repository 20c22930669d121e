import { mirrorPosition, type MirrorComparison, type MirrorStatus } from '@etcd-ops/actions/mirror';
import { systemClock, type Warning } from '@etcd-ops/core';
import type { Checkpoint } from '@etcd-ops/etcd-client/mirror-records';
import {
  formatAgo,
  formatCount,
  formatReached,
  formatTime,
  oneLine,
  renderTable,
  terminalLanguage,
} from '@etcd-ops/texts';
import { emitJson, emitText } from '../output/emit.ts';
import { MIRROR_TEXTS, type MirrorTexts } from './mirror-texts.ts';

type Output = 'table' | 'json';
type Row = [label: string, text: string];

/** Maximum numbers of differing keys that `mirror status` and `mirror compare` list. */
const IN_STATUS_MAX = 10;
const IN_COMPARISON_MAX = 40;

export function emitMirrored(
  checkpoint: Checkpoint,
  run: { hasChanged: boolean; warnings: readonly Warning[]; endpoints: readonly string[]; output: Output },
): void {
  const { hasChanged, warnings, endpoints, output } = run;
  const position = mirrorPosition(checkpoint);
  if (output === 'json') {
    return emitJson({ changed: hasChanged, ...position, ...(warnings.length > 0 && { warnings }) });
  }
  const { cluster, revision, observedAt } = position;
  const { mirrored } = MIRROR_TEXTS[terminalLanguage()];
  emitText(mirrored(endpoints.join(', '), hasChanged, cluster, formatPosition(revision, observedAt)));
}

/** Prints `mirror status`: the state and progress of the replication, pending requests, and the result of the last comparison. */
export function emitMirror(status: MirrorStatus, output: Output): void {
  if (output === 'json') return emitJson(status);
  const texts = MIRROR_TEXTS[terminalLanguage()];
  const rows = [
    ...stateRows(status, texts),
    ...positionRows(status, texts),
    ...requestRows(status, texts),
    ...comparedRows(status, texts),
  ];
  emitText(renderTable([`${texts.labels.mirror} ${status.name}`, ''], rows));
}

export function emitComparison(comparison: MirrorComparison, output: Output): void {
  if (output === 'json') return emitJson(comparison);
  const { revision, compared, differences } = comparison;
  const texts = MIRROR_TEXTS[terminalLanguage()];
  const rows = differences
    .slice(0, IN_COMPARISON_MAX)
    .map(({ key, difference }) => [differenceWord(difference, texts), key]);
  const more = differences.length - rows.length;
  emitText(
    [
      ...(rows.length === 0 ? [] : [renderTable([texts.labels.atTarget, 'key'], rows)]),
      ...(more > 0 ? [`${texts.more(more)}; ${texts.jsonListsAll}`] : []),
      texts.compared(compared, revision, differences.length),
    ].join('\n'),
  );
}

function stateRows(
  { state, reason, failure, isRunning }: MirrorStatus,
  { labels, states, reasons }: MirrorTexts,
): Row[] {
  if (reason === undefined) {
    // Also show if the mirror process has stopped. Without a running process, `mirror resume` is not enough to continue a paused mirror.
    return [[labels.state, isRunning === false ? `${states[state]} (${reasons['not-running'][0]})` : states[state]]];
  }
  const [why, remedy] = reasons[reason];
  return [
    [labels.state, states[state]],
    [labels.why, failure === undefined ? why! : `${why}: ${oneLine(failure)}`],
    [labels.do, remedy!],
  ];
}

function positionRows(status: MirrorStatus, texts: MirrorTexts): Row[] {
  const {
    cluster,
    timeline,
    prefix,
    toPrefix,
    revision,
    observedAt,
    behindRevisions,
    lagSeconds,
    headTimeline = 0,
  } = status;
  if (cluster === undefined || timeline === undefined || revision === undefined) return [];
  const { labels } = texts;
  const rows: Row[] = [
    [labels.source, texts.onTimeline(cluster, timeline)],
    [labels.keys, `${prefix === '' ? texts.all : prefix}${prefix === toPrefix ? '' : ` -> ${toPrefix}`}`],
    [labels.revision, formatPosition(revision, observedAt)],
  ];
  const age = lagSeconds === undefined ? '' : `, ${formatCount(Math.round(lagSeconds))} s`;
  if (behindRevisions !== undefined) rows.push([labels.behind, `${texts.revisions(behindRevisions)}${age}`]);
  // The source has started a newer timeline than the one that the mirror follows.
  if (headTimeline > timeline) rows.push([labels.behind, texts.forked(headTimeline)]);
  return rows;
}

/**
 * Returns table rows that show the operator's requests (`promote`, `skip`) and the number of leases. If another client has changed a key in
 * the target etcd, a row shows that key.
 */
function requestRows(
  { promoteAt, leases, skips, changedKey, timeline: currentTimeline }: MirrorStatus,
  texts: MirrorTexts,
): Row[] {
  const { labels } = texts;
  const rows: Row[] = [];
  if (promoteAt !== undefined) {
    rows.push([labels.endsAt, promoteAt === 'latest' ? texts.newest : `revision ${formatCount(promoteAt)}`]);
  }
  if (leases > 0) rows.push([labels.leases, formatCount(leases)]);
  for (const { revision, timeline = currentTimeline, deletionsBelow } of skips) {
    const shownName =
      timeline === currentTimeline ? `revision ${revision}` : texts.onTimeline(`revision ${revision}`, timeline!);
    rows.push([labels.skips, deletionsBelow === undefined ? shownName : texts.deletionsBelow(deletionsBelow)]);
  }
  if (changedKey !== undefined) rows.push([labels.foreign, changedKey]);
  return rows;
}

function comparedRows({ compared }: MirrorStatus, texts: MirrorTexts): Row[] {
  if (compared === undefined) return [];
  const { at, keys, differences, named: namedKeys } = compared;
  const ago = formatAgo(at, systemClock.now(), terminalLanguage());
  const shown = namedKeys.slice(0, IN_STATUS_MAX);
  const rows: Row[] = [[texts.labels.compared, `${formatTime(at)} (${ago}): ${texts.outcome(keys, differences)}`]];
  for (const { key, difference } of shown) rows.push([`  ${differenceWord(difference, texts)}`, key]);
  if (differences > shown.length) rows.push(['', texts.more(differences - shown.length)]);
  if (differences > 0) rows.push([texts.labels.do, '`etcd-ops mirror compare --repair`']);
  return rows;
}

/** Translates the kind of a difference. Unknown kinds are shown as they are, because a later version may store new ones. */
function differenceWord(kind: string, { differences }: MirrorTexts): string {
  return (differences as Record<string, string>)[kind] ?? kind;
}

function formatPosition(revision: number, observedAt: string | undefined): string {
  return `${formatCount(revision)}${observedAt === undefined ? '' : `, ${formatReached(Date.parse(observedAt))}`}`;
}
