import {
  isHarmless,
  keyNamer,
  oldDiskSteps,
  releaseSteps,
  type ChosenMoment,
  type ReportedDeletion,
  type UndeleteResult,
} from '@etcd-ops/actions/undelete';
import { locateIn, REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import { keyNameOf, type LeftOutReason } from '@etcd-ops/undo/undelete';
import { formatAgo, formatCount, formatTime, oneLine, renderTable, type Language } from '@etcd-ops/texts';
import { manualLines, volumeOutcomeLines, volumePlanParagraphs } from './report-volumes.ts';
import { foldedLines, isFolded, UNFOLDED_ROWS_MAX } from './fold-changes.ts';
import { accidentLines, referenceLines } from './report-accident.ts';
import { isSkipped, namespaceLines } from './report-namespaces.ts';
import { UNDELETE_TEXTS, type UndeleteTexts } from './undelete-texts.ts';

export interface ReportStyle {
  language: Language;
  /** Whether to list every key, instead of shortening long lists. */
  showAll: boolean;
  nowMs: number;
  /** The flags with which a printed `undelete` reaches the same backups and cluster. */
  flags?: readonly string[];
  requestedMs?: number | undefined;
}

const ROWS_MAX = 40;
const EXAMPLES_MAX = 3;
const DELETIONS_MAX = 5;
/** Maps each reason for not restoring a key to the --accept value with which the user can restore the key anyway. */
const RISK_OF_REASON: Readonly<Record<string, string>> = {
  'encryption-key': 'encryption-key',
  'api-version': 'api-version',
  address: 'address',
  'address-unknown': 'address',
};

type LeftOut = UndeleteResult['leftOut'][number];

export interface Report extends ReportStyle {
  texts: UndeleteTexts;
  /** Returns a short name such as `deployments/web`. */
  nameOf: (key: string) => string;
  /** Returns a name with its namespace, such as `deployments/web -n shop`. */
  fullNameOf: (key: string) => string;
}

/** Returns the context that the renderers share: the style, the translated texts, and functions that name keys. */
export function reportOf(about: ChosenMoment, style: ReportStyle): Report {
  const nameOf = keyNamer(about);
  const fullNameOf = (key: string): string => {
    const namespace = locateIn(key, about.registryPrefixes ?? [REGISTRY_PREFIX])?.namespace;
    return namespace === undefined ? nameOf(key) : `${nameOf(key)} -n ${namespace}`;
  };
  return { ...style, texts: UNDELETE_TEXTS[style.language], nameOf, fullNameOf };
}

/** Renders the time and revision from which the keys are restored, and the deletions that led to that choice. */
export function renderMoment(about: ChosenMoment, style: ReportStyle): string {
  const report = reportOf(about, style);
  const { texts, showAll } = report;
  const { deletions, registryPrefixes = [REGISTRY_PREFIX] } = about;
  const shown = showAll ? (deletions ?? []) : (deletions?.slice(0, DELETIONS_MAX) ?? []);
  const hidden = (deletions?.length ?? 0) - shown.length;
  return [
    ...(deletions === undefined ? [stateLine(about, report)] : []),
    ...shown.flatMap((deletion) => deletionLines(deletion, report)),
    ...(hidden > 0 ? [texts.moreDeletions(hidden)] : []),
    ...accidentLines(about, report),
    ...(registryPrefixes.join() === REGISTRY_PREFIX ? [] : [texts.registry(registryPrefixes.join(', '))]),
  ].join('\n');
}

/**
 * Describes the past state that the keys are restored from, if it was not found by searching for a deletion. The last change before that
 * state may be much older than the time that the user requested.
 */
function stateLine(about: ChosenMoment, report: Report): string {
  const { texts, requestedMs } = report;
  const revision = formatCount(about.revision);
  if (about.isSnapshotEnd === true) return texts.snapshotEnd(revision);
  if (requestedMs === undefined) return texts.named(when(about, report), revision);
  return texts.atTime(formatTime(new Date(requestedMs).toISOString()), when(about, report), revision);
}

function deletionLines(deletion: ReportedDeletion, report: Report): string[] {
  const { texts, fullNameOf } = report;
  const describeDeletion = ({ kind, keys, firstKey }: ReportedDeletion['earlier'][number]): string =>
    texts.deletion[kind](keys, fullNameOf(firstKey));
  const { revision, isGuessed, expiredSince, earlier } = deletion;
  return [
    texts.before(when(deletion, report), formatCount(revision), describeDeletion(deletion)),
    ...(isGuessed === true ? [texts.guessed] : []),
    ...(expiredSince === undefined ? [] : [texts.expiredSince(expiredSince)]),
    ...(earlier.length === 0 ? [] : [texts.earlier]),
    ...earlier.map((one) => texts.earlierLine(when(one, report), String(one.revision), describeDeletion(one))),
  ];
}

/** Formats the time of a deletion. If the exact `time` is unknown, `before` is an upper bound. */
export function when(
  { time, before, isAfterBackups }: Pick<ReportedDeletion, 'time' | 'before' | 'isAfterBackups'>,
  report: Report,
): string {
  const { texts, nowMs, language } = report;
  const known = time ?? before;
  if (known === undefined) return isAfterBackups === true ? texts.justNow : texts.noTime;
  return (time === undefined ? texts.atLatest : texts.at)(formatTime(known), formatAgo(known, nowMs, language));
}

/**
 * Renders the plan of `undelete`, which writes the keys in `returns` and skips those in `leftOut`. `present` is the number of keys that
 * already exist. That number could confuse the user, because it includes namespaces that the user did not ask for. It is therefore shown
 * only with --show-all, or if there is nothing to write.
 */
export function renderPlan(result: UndeleteResult, style: ReportStyle): string {
  const report = reportOf(result, style);
  const { texts } = report;
  const { returns, present, leftOut } = result;
  return paragraphs([
    ...volumePlanParagraphs(result, report),
    [renderMoment(result, style)],
    warningLines(result, report),
    stepLines(returns, report),
    guessedTtlLines(returns, report),
    ...guardParagraphs(result, report),
    manualLines(releaseSteps(result, style.flags ?? []), report),
    [texts.total(returns.length, returns.length === 0 || style.showAll ? present : 0, leftOut.length)],
    // Some keys have been changed since the selected point in time, and are not reverted. The final report normally mentions them. If there
    // is nothing to write, no final report is printed, so they are mentioned here.
    returns.length === 0 ? notRevertedLines(result, report) : [],
  ]);
}

export function renderOutcome(result: UndeleteResult, style: ReportStyle): string {
  const report = reportOf(result, style);
  const { texts } = report;
  const { written = 0, verified } = result;
  const rows = failureRows(result, report);
  return paragraphs([
    [verified === undefined ? texts.written(written) : texts.verified(written, verified)],
    tableLines([texts.headings.key, texts.headings.because], rows, report),
    volumeOutcomeLines(result, report),
    managerLines(result, report),
    notRevertedLines(result, report),
  ]);
}

function notRevertedLines({ leftOut }: UndeleteResult, { texts }: Report): string[] {
  const changed = leftOut.filter(({ reason }) => reason === 'changed').length;
  return changed === 0 ? [] : [texts.stayChanged(changed)];
}

/** Warns about objects whose field managers the API server did not restore. */
export function managerLines({ withoutManagers = [] }: SharedResult, { texts }: Report): string[] {
  const [first] = withoutManagers;
  return first === undefined ? [] : [texts.withoutManagers(withoutManagers.length, oneLine(first.message))];
}

export function guessedTtlLines(
  returns: readonly Omit<UndeleteResult['returns'][number], 'action'>[],
  { texts, fullNameOf }: Report,
): string[] {
  const guessed = returns.filter(({ guessedTtlSeconds }) => guessedTtlSeconds !== undefined);
  const [first] = guessed;
  return first === undefined ? [] : [texts.guessedTtl(guessed.length, fullNameOf(first.key), first.guessedTtlSeconds!)];
}

/** The fields that the results of undelete and rollback share. */
type SharedResult = Omit<UndeleteResult, 'returns'>;

export function warningLines(result: SharedResult, report: Report): string[] {
  const [{ otherCluster, notFound }, { texts }] = [result, report];
  return [
    ...(otherCluster === undefined ? [] : [texts.otherCluster(otherCluster.backups, otherCluster.live)]),
    ...namespaceLines(result, report),
    ...(notFound === undefined ? [] : [texts.notFound(notFound.join(', '))]),
  ];
}

/** Lists the keys that the plan skips, with reasons and hints, and says what became of the data of PersistentVolumeClaims. */
export function guardParagraphs(result: SharedResult, report: Report): string[][] {
  const [{ leftOut }, { texts }] = [result, report];
  return [
    harmlessLines(leftOut.filter(isHarmless), report),
    notRestoredLines(
      // Objects in a terminating namespace (`isSkipped`) are already summarised by `warningLines`.
      leftOut.filter((one) => !isHarmless(one) && (report.showAll || !isSkipped(one, result))),
      report,
    ),
    hintLines(report.showAll ? leftOut : leftOut.filter((one) => !isRoutine(one)), texts),
    referenceLines(result, report),
    claimLines(result, report),
    manualLines(oldDiskSteps(result, report.flags ?? []), report),
  ];
}

/** Returns a row for each key that did not end up as planned, for example because of a concurrent write, with the reason. */
export function failureRows(result: SharedResult, { texts, fullNameOf }: Report): string[][] {
  const {
    changedMeanwhile = [],
    changedAgain = [],
    vanished = [],
    blockedWorkloads = [],
    refused = [],
    leftOut,
  } = result;
  return [
    ...leftOut.filter(({ reason }) => reason === 'busy').map(({ key }) => [fullNameOf(key), texts.because.busy]),
    ...refused.map(({ key, message }) => [fullNameOf(key), texts.refused(oneLine(message))]),
    ...blockedWorkloads.map(({ key, message }) => [fullNameOf(key), texts.blocked(oneLine(message))]),
    ...changedMeanwhile.map((key) => [fullNameOf(key), texts.changedMeanwhile]),
    ...changedAgain.map(({ key }) => [fullNameOf(key), texts.changedAgain]),
    ...vanished.map(({ key, reason, detail }) => [fullNameOf(key), withDetail(texts.vanished[reason], detail)]),
  ];
}

function stepLines(returns: UndeleteResult['returns'], report: Report): string[] {
  const { texts, nameOf, showAll } = report;
  // A long list is folded into groups, unless that would hide which objects come back without their owner.
  if (isFolded(returns, report) && !returns.some(({ orphaned }) => orphaned === true)) {
    return foldedLines(
      returns.map((one) => ({ ...one, action: texts.action[one.action] })),
      report,
    );
  }
  const shown = showAll ? returns : returns.slice(0, UNFOLDED_ROWS_MAX);
  const hasNamespaces = shown.some(({ namespace }) => namespace !== undefined);
  const columns = <Cell>(action: Cell, namespace: Cell, key: Cell): Cell[] =>
    hasNamespaces ? [action, namespace, key] : [action, key];
  const rows = shown.map(({ action, namespace = '', key, orphaned }) =>
    columns(texts.action[action], namespace, nameOf(key) + (orphaned === true ? texts.withoutOwner : '')),
  );
  const { action, namespace, key } = texts.headings;
  return tableLines(columns(action, namespace, key), rows, report, returns.length);
}

/** Summarizes the skipped keys that already exist or do not need to be restored. */
function harmlessLines(leftOut: readonly LeftOut[], report: Report): string[] {
  const { texts, nameOf, showAll } = report;
  if (leftOut.length === 0) return [];
  if (showAll) return [texts.notNeeded, ...leftOutTable(leftOut, report)];
  if (leftOut.every(isRoutine)) {
    const kinds = [...new Set(leftOut.map(({ key }) => nameOf(key).split('/')[0]))];
    return [
      texts.routine(
        leftOut.length,
        kinds.slice(0, EXAMPLES_MAX).join(', ') + (kinds.length > EXAMPLES_MAX ? ', ...' : ''),
      ),
    ];
  }
  const groups = [...Map.groupBy(leftOut, ({ reason }) => reason)];
  const rows = groups.map(([reason, keys]) => [
    formatCount(keys.length),
    describeReason(reason, texts),
    [...keys.slice(0, EXAMPLES_MAX).map(({ key }) => nameOf(key)), ...(keys.length > EXAMPLES_MAX ? ['...'] : [])].join(
      ', ',
    ),
  ]);
  const hidesExamples = groups.some(([, keys]) => keys.length > EXAMPLES_MAX);
  const { count, because: why, suchAs } = texts.headings;
  return [texts.notNeeded, renderTable([count, why, suchAs], rows), ...(hidesExamples ? [texts.listsAll] : [])];
}

/** Returns whether a key was left out because Kubernetes or a running program manages it anyway. */
function isRoutine({ reason }: LeftOut): boolean {
  return ['generated', 'ephemeral', 'event', 'allocation'].includes(reason);
}

/** Lists each requested key that will not be restored. The list is never truncated if --accept would write some of the keys. */
function notRestoredLines(leftOut: readonly LeftOut[], report: Report): string[] {
  if (leftOut.length === 0) return [];
  const showAll = report.showAll || leftOut.some(({ reason }) => Object.hasOwn(RISK_OF_REASON, reason));
  return [report.texts.leftOut, ...leftOutTable(leftOut, { ...report, showAll })];
}

function leftOutTable(leftOut: readonly LeftOut[], report: Report): string[] {
  const { texts, fullNameOf } = report;
  const rows = leftOut.map(({ key, reason, detail }) => [
    fullNameOf(key),
    withDetail(describeReason(reason, texts), detail),
  ]);
  return tableLines([texts.headings.key, texts.headings.because], rows, report);
}

function hintLines(leftOut: readonly LeftOut[], texts: UndeleteTexts): string[] {
  // The risk of an unverified encryption key is accepted for one key by name.
  const riskOf = ({ reason, detail }: LeftOut): string | undefined =>
    reason === 'encryption-key' && detail !== undefined ? `${reason}=${keyNameOf(detail)}` : RISK_OF_REASON[reason];
  // The hint for `identity` explains how to restore a Service's addresses, so it applies to no other kind.
  const hinted = leftOut.filter(({ reason, kind }) => reason !== 'identity' || kind === 'Service');
  const reasons = new Set(hinted.map(({ reason }) => reason as LeftOutReason));
  const risks = new Set(leftOut.flatMap((one) => riskOf(one) ?? []));
  return [
    ...[...reasons].flatMap((reason) => texts.hints[reason] ?? []),
    ...(risks.size === 0 ? [] : [texts.accept([...risks].join(','))]),
  ];
}

function claimLines({ claims = [], replacedClaims = [] }: SharedResult, report: Report): string[] {
  const { texts, fullNameOf } = report;
  if (claims.length === 0) return [];
  const replaced = new Set(replacedClaims.map(({ key }) => key));
  const rows = claims.map(({ key, volume = '', data }) => [
    fullNameOf(key),
    volume,
    data === 'kept' && replaced.has(key) ? texts.replacedData : texts.claimData[data],
  ]);
  const { claim, volume, data } = texts.headings;
  return [texts.claims, renderTable([claim, volume, data], rows)];
}

/** Translates why a key was left out. Unknown reasons are shown as they are, because a newer restorer service may send new ones. */
function describeReason(reason: string, texts: UndeleteTexts): string {
  return Object.hasOwn(texts.because, reason) ? texts.because[reason as LeftOutReason] : reason;
}

function withDetail(text: string, detail: string | undefined): string {
  return detail === undefined ? text : `${text} (${detail})`;
}

/** Renders a table, and says how many rows are hidden. `count` is the full number of rows if the caller has already shortened them. */
export function tableLines(
  headings: string[],
  rows: string[][],
  { texts, showAll }: Report,
  count = rows.length,
): string[] {
  if (count === 0) return [];
  const shown = showAll ? rows : rows.slice(0, ROWS_MAX);
  return [renderTable(headings, shown), ...(count > shown.length ? [texts.more(count - shown.length)] : [])];
}

export function paragraphs(parts: readonly string[][]): string {
  return parts
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}
