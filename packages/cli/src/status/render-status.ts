import { databaseBytes } from '@etcd-ops/health/members';
import {
  unconfigured,
  liveHead,
  isProofUnknown,
  observedEtcd,
  restorableMs,
  restorableState,
  type DescribedProblem,
  type HealthFacts,
} from '@etcd-ops/health';
import type { ProblemGroup } from '@etcd-ops/bus';
import { displayWidth, OUTCOME_IDS, OUTCOME_TEXTS, warningTexts, type Language } from '@etcd-ops/texts';
import { summarizePolicy } from '@etcd-ops/texts/retention';
import { outcomeRows } from '../output/outcome-rows.ts';
import { TERMINAL } from '../output/reach-flags.ts';
import { renderProblems } from '../output/render-problems.ts';
import type { ClusterStatus } from './cluster-status.ts';
import { DetailRows, type Row } from './detail-rows.ts';
import { clustersOf, fitsScreen, groupByCause, renderFleet, type Screen } from './render-fleet.ts';
import { STATUS_TEXTS, type StatusTexts } from './status-texts.ts';

export interface ShownCluster {
  status: ClusterStatus;
  /** The observations from which the cluster's problems were derived. */
  facts: HealthFacts;
  /** The group (common cause) of each of the cluster's problems. */
  groups?: readonly ProblemGroup[];
  /** A heading to show instead of the cluster's name, if that name is only the default of --cluster-name. */
  title?: string | undefined;
}

export interface RenderOptions {
  nowMs: number;
  language: Language;
  verbose: boolean;
  /** The cluster that the user has named. */
  named?: string | undefined;
  /** The size of the terminal. It is undefined when the output is redirected. */
  screen?: Screen | undefined;
}

const DEFAULT_SCREEN: Screen = { rows: 24, columns: 80 };
/** If there are at most this many clusters, each is shown separately, regardless of the terminal's size. */
const FEW_CLUSTERS = 3;

/**
 * Renders `etcd-ops status`: the verdict, the problems by urgency, and what can be restored. If the user has named a cluster, the others
 * are only counted. If several clusters share a problem, or do not fit the screen, the problems are grouped by cause.
 * @param serviceProblems The problems of the daemon or fleet as a whole.
 */
export function renderStatus(
  serviceProblems: readonly DescribedProblem[],
  clusters: readonly ShownCluster[],
  options: RenderOptions,
): string {
  const texts = STATUS_TEXTS[options.language];
  const hint = options.verbose || clusters.every(hasNoBackupInfo) ? [] : [texts.moreWithVerbose];
  const selected =
    clusters.length === 1 ? clusters[0] : clusters.find(({ status }) => status.cluster === options.named);
  const troubledOthers = clusters.filter((cluster) => cluster !== selected && cluster.status.problems.length > 0);
  if (selected !== undefined) {
    const problems = problemsByUrgency([...serviceProblems, ...selected.status.problems]);
    const others = clusters.length === 1 ? [] : [texts.notShown(troubledOthers.length, clusters.length - 1)];
    return [renderCluster(selected, problems, options), ...others, ...hint].join('\n\n');
  }
  // No single cluster is selected. Try to show each cluster separately first, and fall back to grouping by cause.
  const { screen = DEFAULT_SCREEN, named } = options;
  const wrongName = named === undefined || clusters.length === 0 ? '' : texts.notAmong(named);
  // If the services are down, the clusters' health is unknown, so no verdict is shown.
  const isUnjudged = serviceProblems.length > 0 && clusters.every(({ facts }) => facts.report === undefined);
  const verdict = isUnjudged ? '' : texts.fleetVerdict(troubledOthers.length, clusters.length);
  const ungrouped = joinParts([
    wrongName,
    serviceProblems.length === 0 ? '' : renderProblems(texts.services, serviceProblems, options),
    verdict,
    ...renderEach(clusters, serviceProblems.length > 0, options),
    ...hint,
  ]);
  const fits = clusters.length <= FEW_CLUSTERS || fitsScreen(ungrouped, screen);
  // A long verbose output repeats the verdict at its end, because the first one scrolls away.
  if (options.verbose) return joinParts([ungrouped, fits ? '' : verdict]);
  const causes = groupByCause([
    ...serviceProblems.map((problem) => ({ problem })),
    ...troubledOthers.flatMap(({ status: { cluster, problems }, groups }) =>
      problems.map((problem, index) => ({ cluster, problem, group: groups?.[index] })),
    ),
  ]);
  if (fits && causes.every((cause) => clustersOf(cause).length <= 1)) return ungrouped;
  const { length: unconfirmed } = clusters.filter((one) => one.status.verdict === 'unknown');
  const summary = joinParts([wrongName, verdict, unconfirmed === 0 ? '' : texts.unconfirmed(unconfirmed)], '\n');
  return renderFleet(causes, summary, { ...options, screen });
}

/** Renders each cluster, those with problems first. Without `verbose`, a cluster without problems gets a single line. */
function renderEach(clusters: readonly ShownCluster[], lacksServices: boolean, options: RenderOptions): string[] {
  const isCritical = ({ status }: ShownCluster): number => Number(status.problems[0]?.severity === 'critical');
  const { fine = [], troubled = [] } = Object.groupBy(clusters, ({ status }) =>
    status.problems.length === 0 ? 'fine' : 'troubled',
  );
  const fineLines = fine.map((cluster) => {
    const isUnreported = lacksServices && cluster.facts.report === undefined;
    const verdict = isUnreported ? cluster.status.cluster : describeVerdict(cluster, options);
    return STATUS_TEXTS[options.language].oneLine(verdict, summarize(cluster, options).restorable[1]);
  });
  return [
    ...troubled
      .toSorted((left, right) => isCritical(right) - isCritical(left))
      .map((cluster) => renderCluster(cluster, cluster.status.problems, options)),
    ...(options.verbose ? fine.map((cluster) => renderCluster(cluster, [], options)) : [fineLines.join('\n')]),
  ];
}

function joinParts(parts: readonly string[], gap = '\n\n'): string {
  return parts.filter((part) => part !== '').join(gap);
}

/** Sorts by severity. An etcd outage and a full disk come first, because the other problems cannot be fixed until these are resolved. */
export function problemsByUrgency(problems: readonly DescribedProblem[]): DescribedProblem[] {
  const rank = ({ id, severity }: DescribedProblem): number =>
    2 * Number(severity === 'critical') + Number(['disk-full', 'etcd-unreachable', 'no-quorum'].includes(id));
  return problems.toSorted((left, right) => rank(right) - rank(left));
}

function renderCluster(cluster: ShownCluster, problems: readonly DescribedProblem[], options: RenderOptions): string {
  const { status, facts } = cluster;
  const details = new DetailRows(status, options);
  const { restorable, others } = summarize(cluster, options);
  // A headline without problems says what is unknown. A critical problem must not scroll off the screen.
  const listsUnknown = !options.verbose && problems[0]?.severity === 'warning' && status.repositoryError === undefined;
  const unknown = listsUnknown ? describeUnknown(cluster, options.language) : '';
  const texts = STATUS_TEXTS[options.language];
  const rows = [restorable, ...others, ...details.copies(), ...(unknown ? [[texts.unknown, unknown] as Row] : [])];
  const head =
    problems.length === 0
      ? describeVerdict(cluster, options)
      : renderProblems(cluster.title ?? status.cluster, problems, options);
  const verboseTables = options.verbose
    ? [
        outcomeRows({ outcomes: status.outcomes, unconfigured: unconfigured(facts) }, options.language),
        facts.report === undefined ? details.stored() : details.live(),
      ].map(alignRows)
    : [];
  return hasNoBackupInfo(cluster) && !options.verbose ? head : [head, alignRows(rows), ...verboseTables].join('\n\n');
}

/** Returns whether neither the store nor a service has supplied anything about a cluster's backups. */
function hasNoBackupInfo({ status, facts }: ShownCluster): boolean {
  return status.repositoryError !== undefined && facts.report === undefined;
}

/** Words the verdict on a cluster without problems of its own. */
function describeVerdict(cluster: ShownCluster, { nowMs, language }: RenderOptions): string {
  const texts = STATUS_TEXTS[language];
  const { cluster: name, verdict, outcomes } = cluster.status;
  if (verdict === 'good') return texts.allWell(name);
  // Only a problem of the services, which is printed above, leads to such a verdict.
  if (verdict !== 'unknown') return texts.seeServices(name);
  if (OUTCOME_IDS.some((id) => id !== 'etcd' && outcomes[id] !== 'good')) {
    return texts.unchecked(name, describeUnknown(cluster, language));
  }
  return observedEtcd(cluster.facts, nowMs) === undefined ? texts.backupsWell(name) : texts.quotaUnknown(name);
}

function describeUnknown({ status: { outcomes } }: ShownCluster, language: Language): string {
  const clauses = OUTCOME_IDS.filter((id) => outcomes[id] === 'unknown').map((id) => OUTCOME_TEXTS[id][language]);
  return clauses.length === 0 ? '' : STATUS_TEXTS[language].whether(clauses);
}

/** Returns the summary rows: the newest restorable point in time, the last test restore, and how long a recovery takes. */
function summarize(cluster: ShownCluster, options: RenderOptions): { restorable: Row; others: Row[] } {
  const { nowMs, language, verbose } = options;
  const texts = STATUS_TEXTS[language];
  const at = (time: string): string => texts.at(time, nowMs);
  const { repository, retention, outcomes } = cluster.status;
  const { report } = cluster.facts;
  const provenInReport = report?.proven?.verdict === 'failed' ? undefined : report?.proven;
  const isUnknown = hasUnreadProofs(cluster.facts);
  const provenInStore = repository?.proven && { at: repository.proven.provedAt, revision: repository.proven.to };
  const proven =
    provenInStore ??
    (provenInReport?.revision === undefined ? undefined : { at: provenInReport.at, revision: provenInReport.revision });
  // The active daemon gets a row only if it has not answered itself, as when it runs on another host.
  const writer = report === undefined ? repository?.writer : undefined;
  // The warning follows from the writer record. A daemon that has answered, or is only late with its renewal, is not called silent.
  const isLate = repository?.missing?.id === 'writerSilent' && (report ?? (verbose ? undefined : writer)) !== undefined;
  const missing = outcomes.current === 'good' || isLate ? undefined : repository?.missing;
  // Only `changesNotStored` means that changes are certainly missing. The other warnings say that the daemon has not confirmed that the
  // backups are up to date.
  const missingLabel = missing?.id === 'changesNotStored' ? texts.rows.missing : texts.rows.maybeMissing;
  const notProven = isUnknown
    ? texts.unknown
    : report?.repository?.lacksKey === true
      ? texts.notProvable
      : texts.notProven;
  // Prefer the time until etcd accepted a write, which only a boot test measures, to the time of the restore alone.
  const recoveryMs = repository?.recovery?.recoveryMs;
  const restoreMs = repository?.restoreMs ?? provenInReport?.recoveryMs;
  const recovery =
    recoveryMs === undefined ? restoreMs && texts.restoreTakes(restoreMs) : texts.recoveryTakes(recoveryMs);
  return {
    restorable: [texts.rows.restorable, describeRestorable(cluster, texts, at)],
    others: [
      ...(missing === undefined ? [] : [[missingLabel, warningTexts(missing, TERMINAL)[language]] as Row]),
      ...(writer === undefined ? [] : [[texts.rows.writer, texts.writer(writer.host, at(writer.renewedAt))] as Row]),
      [texts.rows.proven, proven === undefined ? notProven : texts.provenTo(at(proven.at), proven.revision)],
      [texts.rows.recovery, recovery || (isUnknown ? texts.unknown : texts.notMeasured)],
      ...describeMembers(cluster.facts, texts, nowMs),
      ...(retention === undefined ? [] : [[texts.rows.retention, summarizePolicy(retention)[language]] as Row]),
    ],
  };
}

/**
 * Returns whether the verification results are unreadable. What this command read from the store takes precedence, because the services'
 * report may be minutes old.
 */
function hasUnreadProofs({ backups, report }: HealthFacts): boolean {
  if (backups === undefined) return isProofUnknown(report);
  return backups instanceof Error || backups.hasUnreadableProof === true;
}

/**
 * Describes the newest restorable point in time. The repository determines which revisions exist. If etcd has had no writes since the
 * newest revision, the services supply the latest time at which they saw etcd unchanged.
 */
function describeRestorable({ status, facts }: ShownCluster, texts: StatusTexts, at: (time: string) => string): string {
  const { report, backups } = facts;
  const storedMs = report && restorableMs(report);
  const reportedAt = storedMs === undefined ? undefined : new Date(storedMs).toISOString();
  // If this host has not read the repository, only the services' report is available.
  if (backups === undefined || status.repository === undefined) {
    if (reportedAt !== undefined) return texts.restorableUntil(at(reportedAt), restorableState(report!)?.revision);
    const isEmpty = report?.repository?.problems.some(({ id }) => id === 'no-backup') === true;
    return isEmpty ? texts.nothingRestorable : texts.unknown;
  }
  const { restorable } = status.repository;
  if (restorable === undefined) return texts.nothingRestorable;
  const { timeline, revision = Infinity } = report?.durable ?? {};
  const agreesWithReport = timeline === restorable.timeline && revision === restorable.to;
  // Without a report, if etcd is still at the last backed-up revision, the backups were complete when the daemon last reached etcd.
  const isAtHead = report === undefined && facts.members && liveHead(facts.members)?.headRevision === restorable.to;
  const seenAt = isAtHead === true ? status.repository.writer?.seenAt : undefined;
  // The reported time counts if it is for the same revision. Otherwise the later of the other two applies, and ISO times sort as text.
  const until =
    (agreesWithReport ? reportedAt : undefined) ?? [seenAt ?? [], restorable.toTime ?? []].flat().toSorted().at(-1);
  return texts.restorableUntil(until === undefined ? texts.unknownTime : at(until), restorable.to);
}

function describeMembers(facts: HealthFacts, texts: StatusTexts, nowMs: number): Row[] {
  const etcd = observedEtcd(facts, nowMs);
  const bytes = databaseBytes(etcd);
  return etcd === undefined || bytes === undefined ? [] : [[texts.rows.database, texts.space(bytes, etcd.quotaBytes)]];
}

function alignRows(rows: readonly Row[]): string {
  const width = Math.max(...rows.map(([name]) => displayWidth(name)));
  return rows.map(([name, value]) => `${name}${' '.repeat(width - displayWidth(name) + 2)}${value}`).join('\n');
}
