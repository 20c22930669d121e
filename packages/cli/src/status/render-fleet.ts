import { describeClusters, PROBLEM_IDS, type DescribedProblem } from '@etcd-ops/health';
import type { ProblemGroup } from '@etcd-ops/bus';
import { COLON, displayWidth, wrap, type Language } from '@etcd-ops/texts';
import { renderProblem, severityWord } from '../output/render-problems.ts';
import { STATUS_TEXTS } from './status-texts.ts';

const SENTENCE_WIDTH_MIN = 30;

export interface Screen {
  rows: number;
  columns: number;
}

/** A problem of one cluster, or of the services if `cluster` is unset. */
export interface FleetProblem {
  cluster?: string;
  problem: DescribedProblem;
  group?: ProblemGroup | undefined;
}

interface FleetOptions {
  nowMs: number;
  language: Language;
  screen: Screen;
}

/** Returns whether a text fits on the screen, with one row left for the shell prompt. */
export function fitsScreen(text: string, { rows, columns }: Screen): boolean {
  return text.split('\n').reduce((sum, line) => sum + Math.max(1, Math.ceil(displayWidth(line) / columns)), 0) < rows;
}

/**
 * Groups the problems by their cause, and sorts the groups with the most urgent first. Each group begins with its most urgent problem.
 * Among equally urgent problems, the oldest comes first.
 */
export function groupByCause(problems: readonly FleetProblem[]): FleetProblem[][] {
  const idsByUrgency: readonly string[] = PROBLEM_IDS;
  const sorted = problems.toSorted(
    ({ cluster: leftCluster, problem: left }, { cluster: rightCluster, problem: right }) =>
      Number(right.severity === 'critical') - Number(left.severity === 'critical') ||
      // A problem of the services comes before a problem of a cluster.
      Number(rightCluster === undefined) - Number(leftCluster === undefined) ||
      idsByUrgency.indexOf(left.id) - idsByUrgency.indexOf(right.id) ||
      Date.parse(left.since ?? '') - Date.parse(right.since ?? ''),
  );
  // A problem without a group is its own key, and so forms a group by itself.
  return [...Map.groupBy(sorted, (one) => one.group?.key ?? one).values()];
}

export function clustersOf(cause: readonly FleetProblem[]): string[] {
  return [...new Set(cause.flatMap(({ cluster }) => cluster ?? []))];
}

/**
 * Renders the status of many clusters on one screen. A "cause" is a group of problems with the same origin, such as one failing store. The
 * most urgent cause is always shown in full, with advice and a command. If space runs out, the others shrink to one line each, and then to
 * a count. The summary (`verdict`) comes last, so that it never scrolls away.
 */
export function renderFleet(causes: readonly FleetProblem[][], verdict: string, options: FleetOptions): string {
  const texts = STATUS_TEXTS[options.language];
  // Each cause needs at least one row, so more than this can never fit.
  const candidates = causes.slice(0, options.screen.rows);
  const paragraphs = candidates.map((cause) => causeInFull(cause, options));
  const lines = candidates.map((cause) => causeInOneLine(cause, options));
  // Of the first `shownCount` causes, the first `fullCount` get a paragraph, and the others a line. The rest are only counted.
  const layOut = (fullCount: number, shownCount: number): string => {
    const rest = causes.slice(shownCount);
    const critical = rest.filter(([first]) => first!.problem.severity === 'critical').length;
    const brief = [
      ...lines.slice(fullCount, shownCount),
      ...(rest.length === 0 ? [] : [texts.moreCauses(rest.length, critical)]),
    ];
    return [...paragraphs.slice(0, fullCount), brief.join('\n'), `${verdict}\n${texts.moreOfFleet}`.trimStart()]
      .filter((part) => part !== '')
      .join('\n\n');
  };
  let [fullCount, shownCount] = [candidates.length, candidates.length];
  while (shownCount > 1 && !fitsScreen(layOut(fullCount, shownCount), options.screen)) {
    if (fullCount > 1) fullCount--;
    else shownCount--;
  }
  return layOut(fullCount, shownCount);
}

function causeInFull(cause: readonly FleetProblem[], options: FleetOptions): string {
  const { language, screen } = options;
  const texts = STATUS_TEXTS[language];
  const { cluster = texts.services, problem, group } = cause[0]!;
  const clusters = clustersOf(cause);
  const clusterNames = describeClusters(clusters, { store: group?.store, language, lengthMax: 2 * screen.columns });
  const title = clusters.length > 1 ? texts.forExample(clusterNames, cluster) : cluster + COLON[language];
  return [...wrap(title, screen.columns), renderProblem(problem, options)].join('\n');
}

function causeInOneLine(cause: readonly FleetProblem[], { language, screen }: FleetOptions): string {
  const { cluster = STATUS_TEXTS[language].services, problem, group } = cause[0]!;
  const clusters = clustersOf(cause);
  const clusterNames = describeClusters(clusters, { store: group?.store, language, lengthMax: screen.columns / 4 });
  const name = clusters.length > 1 ? clusterNames : cluster;
  const head = `${severityWord(problem.severity, language)} ${name}${COLON[language]}`;
  // If the cluster names are long, the message may use an additional row.
  const rows = Math.ceil((displayWidth(head) + SENTENCE_WIDTH_MIN) / screen.columns);
  const [start, ...rest] = wrap(problem.message, rows * screen.columns - displayWidth(head) - '...'.length);
  return `${head}${start}${rest.length === 0 ? '' : '...'}`;
}
