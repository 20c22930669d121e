/**
 * The oracle's rules. They compare each answer of an observer with the truth (truth.ts), and do not know how the product reaches its
 * verdict. An observer is one way to ask whether the backups are safe, such as `check` on a standby.
 *
 * 1. No false critical: an outcome is critical only if the truth is beyond its limit.
 * 2. No false all-clear: backups that are behind, or an etcd that takes no writes, are not called good.
 * 3. No warning, unknown outcome or failed test outlives its cause.
 * 4. Every observer pages within a minute after the limit.
 * 5. After a real fault, every observer that can see it warns, in all answers from its deadline until the repair.
 * 6. Every observer answers during every act. A probe that could not run is no answer, and fails the round.
 */
import { BEHIND_MS, DEFAULT_LIMIT_MS, LEASE_MS, LIMIT_MS, QUIET_MS, RENEWAL_MS } from './limits.ts';
import {
  deriveTruths,
  describeTruth,
  mayBeCritical,
  mustBeCritical,
  seconds,
  trueOutcomes,
  UPLOAD_MS,
  type Moment,
  type OutcomeId,
  type Truth,
} from './truth.ts';

/** The pause between two recorded moments. */
export const MOMENT_PERIOD_MS = 500;
/** The problems and tests of `check` that a wrong clock explains. The age of a snapshot from the future is unknown. */
const OF_CLOCKS = /clock|^future-dates$|^full-old$|^backup\.full$/;

/** Something other than "good" that an observer says. */
export interface Report {
  /** The name of the problem, outcome, alert or test. */
  id: string;
  /** `failure` is a failed test of `check`. `blind` means that the observer cannot see the backups at all. */
  level: 'blind' | 'unknown' | 'warning' | 'failure' | 'critical';
  outcome?: OutcomeId | undefined;
  /** It is absent for the daemon or fleet as a whole. */
  cluster?: string | undefined;
  message?: string | undefined;
}

export interface Reading {
  /** An empty list means that all is well. */
  reports: readonly Report[];
  /** Why the probe could not run, or how its answer contradicts itself. */
  failure?: string;
  /** The machine that was asked. */
  machine?: string | undefined;
  /** It is set if the question was only about this cluster. */
  cluster?: string | undefined;
}

export interface Period {
  fromMs: number;
  untilMs: number;
}

export interface Answer extends Reading, Period {
  observer: string;
}

/** What an observer can know. */
export interface Sight {
  name: string;
  /** How old its facts may be. */
  lagMs: number;
  /** It reports only what has lasted, so its silence is no all-clear. The webhook also needs a process that calls it. */
  alerts?: 'sent' | 'scraped';
  /** It has no access to etcd, or none to the bucket. */
  lacks?: 'etcd' | 'store' | undefined;
}

/** An observer must warn of a real fault from `limitMs` after its start until its end. */
export interface Duty extends Period {
  observer: string;
  cluster: string;
  limitMs: number;
  /** The fault ends by itself, so the warning may have cleared again. */
  isBrief?: boolean | undefined;
}

export interface Evidence {
  observers: readonly Sight[];
  answers: readonly Answer[];
  moments: readonly Moment[];
  acts: readonly (Period & { name: string })[];
  duties: readonly Duty[];
}

interface Breach {
  /** Breaches with the same text are reported together. */
  text: string;
  answer: Answer;
  truth: Truth | undefined;
  report?: Report;
}

/** Returns one sentence for each kind of breach of the rules. */
export function judgeAnswers(evidence: Evidence): string[] {
  const { observers, moments, acts, duties } = evidence;
  const truths = deriveTruths(moments);
  return observers.flatMap((sight) => {
    const own = evidence.answers.filter(({ observer }) => observer === sight.name);
    const answers = own.filter(({ failure }) => failure === undefined);
    const failed = own.filter(({ failure }) => failure !== undefined);
    const breaches = answers.flatMap((answer) => [
      ...findFalseReports(answer, sight, truths),
      ...findSilence(answer, sight, truths),
    ]);
    return [
      ...[...Map.groupBy(breaches, ({ text }) => text).values()].map((group) => describeBreaches(group, acts)),
      ...duties.filter(({ observer }) => observer === sight.name).flatMap((duty) => findLateWarning(duty, answers)),
      ...failed.slice(0, 1).map(({ failure }) => `gave no usable answer (${failed.length} times): ${failure}`),
      ...acts
        .filter((act) => !answers.some((one) => overlaps(one, act)))
        .map(({ name }) => `gave no answer during ${name}`),
    ].map((finding) => `${sight.name} ${finding}`);
  });
}

/** Returns how far the backups fell behind, and for each observer its number of answers and how soon it has reported a fault. */
export function summarizeAnswers({ observers, answers, moments, acts, duties }: Evidence): string[] {
  const behindMs = deriveTruths(moments).reduce((most, truth) => Math.max(most, truth.behindMs), 0);
  const lines = observers.map(({ name }) => {
    const own = answers.filter(({ observer, failure }) => observer === name && failure === undefined);
    const delays = duties
      .filter(({ observer }) => observer === name)
      .map((duty) => {
        const concerned = own.filter((answer) => isAbout(answer, duty.cluster) && overlaps(answer, duty));
        const since = (says: (report: Report) => boolean): string => {
          const first = concerned.find((answer) => reportsOn(answer, duty.cluster).some(says));
          return first === undefined ? 'never' : `from ${seconds(Math.max(0, first.fromMs - duty.fromMs))}`;
        };
        const pages = since(({ level }) => level === 'critical');
        return `; for ${duty.cluster}, warns ${since(isWarning)} (limit ${seconds(duty.limitMs)}) and pages ${pages}`;
      });
    const perAct = acts.map((act) => own.filter((answer) => overlaps(answer, act)).length);
    return `${name}: ${own.length} answers, per act ${perAct.join('/')}${delays.join('')}`;
  });
  return [`the store was up to ${seconds(behindMs)} behind etcd`, ...lines];
}

export function describeReports(reports: readonly Report[]): string {
  const names = reports.map(({ level, id, cluster }) => [level, id, cluster].filter(Boolean).join(' '));
  return [...new Set(names)].join(', ') || 'all is well';
}

export function isAbout(answer: Answer, cluster: string): boolean {
  return (answer.cluster ?? cluster) === cluster;
}

function findFalseReports(answer: Answer, sight: Sight, truths: readonly Truth[]): Breach[] {
  // That a cause has ended reaches the other machines with the next renewal of the lease.
  const recent = truthsDuring(truths, { ...answer, fromMs: answer.fromMs - sight.lagMs - RENEWAL_MS });
  return answer.reports.flatMap((report) => {
    const cluster = report.cluster ?? answer.cluster;
    const own = recent.filter((truth) => (cluster ?? truth.cluster) === truth.cluster);
    if (own.some((truth) => isJustified(report, sight, truth))) return [];
    const text =
      report.level === 'critical'
        ? `gives a false critical for ${report.id}`
        : `reports ${report.level} ${report.id} without a cause`;
    return [{ text, answer, report, truth: own.at(-1) }];
  });
}

function isJustified({ id, level, outcome }: Report, { alerts, lacks }: Sight, truth: Truth): boolean {
  const critical = mayBeCritical(truth);
  if (level === 'critical') return critical.some((one) => one === (outcome ?? one));
  if (level === 'blind') return lacks === 'store' && truth.isProcessDown;
  if (level === 'unknown' && lacks === 'etcd' && outcome !== 'current') return true;
  if (critical.length > 0 || truth.refusesUploads || (truth.isClockWrong && OF_CLOCKS.test(id))) return true;
  // When a clock steps back, the times that were recorded just before lie in the future, and show nothing.
  if (level === 'unknown' && truth.isClockWrong && truth.skewedMs <= UPLOAD_MS) return true;
  // A monitoring system pages for the exit code of `check`, so a daemon that restarts must fail no test.
  if (level === 'failure') return truth.isMemberDown || truth.storedRevision === 0;
  if (alerts !== undefined) return Math.max(truth.downMs, truth.behindMs) >= QUIET_MS;
  return truth.downMs > 0 || truth.behindMs > UPLOAD_MS || truth.storedRevision === 0;
}

/** An outcome counts only if it was bad for the whole time that the answer took. */
function findSilence(answer: Answer, sight: Sight, truths: readonly Truth[]): Breach[] {
  const during = truthsDuring(truths, answer).filter(({ cluster }) => isAbout(answer, cluster));
  return [...Map.groupBy(during, ({ cluster }) => cluster)].flatMap(([cluster, own]) => {
    const reports = reportsOn(answer, cluster);
    if (reports.some(({ level }) => level === 'blind')) return [];
    const lasting = (find: (truth: Truth, sight: Sight) => OutcomeId[]): OutcomeId[] =>
      find(own[0]!, sight).filter((outcome) => own.every((truth) => find(truth, sight).includes(outcome)));
    const isDoubted = (outcome: OutcomeId): boolean =>
      reports.some((one) => isWarning(one) || (one.level === 'unknown' && (one.outcome ?? outcome) === outcome));
    const isPaged = (outcome: OutcomeId): boolean => {
      const critical = reports.filter(({ level }) => level === 'critical');
      return (
        critical.some((one) => one.outcome === outcome) ||
        (critical.length > 0 && critical.every((one) => !one.outcome))
      );
    };
    return [
      ...lasting(mustNotBeGood).flatMap((one) => (isDoubted(one) ? [] : `gives a false all-clear for ${one}`)),
      ...lasting(mustBePaged).flatMap((one) => (isPaged(one) ? [] : `does not page for ${one}`)),
    ].map((text) => ({ text, answer, truth: own[0] }));
  });
}

function mustNotBeGood({ behindMs, noWriterMs, outageMs }: Truth, { alerts, lacks, lagMs }: Sight): OutcomeId[] {
  if (alerts !== undefined) return [];
  // Without access to etcd, the only sign is that the lease has expired.
  const limitMs = (lacks === 'etcd' ? LEASE_MS : BEHIND_MS) + lagMs;
  return trueOutcomes({ current: behindMs > limitMs || noWriterMs > LEASE_MS + lagMs, etcd: outageMs > limitMs });
}

function mustBePaged(truth: Truth, { alerts, lacks }: Sight): OutcomeId[] {
  // Without a sender, the page is the heartbeat that stops (../../oracle/oracle.ts).
  if (alerts === 'sent' && !truth.hasSender) return [];
  const limitMs = alerts === 'scraped' && !truth.hasSender ? DEFAULT_LIMIT_MS : LIMIT_MS;
  return mustBeCritical(truth, limitMs).filter((outcome) => outcome !== lacks);
}

function findLateWarning(duty: Duty, answers: readonly Answer[]): string[] {
  const { cluster, fromMs, untilMs, limitMs, isBrief } = duty;
  const due = answers.filter(
    (one) => isAbout(one, cluster) && one.fromMs >= fromMs + limitMs && one.untilMs <= untilMs,
  );
  if (due.length === 0) return [`gave no answer about ${cluster} after its limit of ${seconds(limitMs)}`];
  const warns = (answer: Answer): boolean => isAbout(answer, cluster) && reportsOn(answer, cluster).some(isWarning);
  if (isBrief === true && answers.some((one) => overlaps(one, { fromMs, untilMs: due[0]!.fromMs }) && warns(one))) {
    return [];
  }
  const silent = due.find((answer) => !warns(answer));
  if (silent === undefined) return [];
  const when = `${seconds(silent.fromMs - fromMs)} after it, with a limit of ${seconds(limitMs)}`;
  return [`does not warn of the fault of ${cluster} ${when}. It says: ${describeReports(silent.reports)}`];
}

function describeBreaches(group: readonly Breach[], acts: Evidence['acts']): string {
  const { text, answer, report, truth } = group[0]!;
  const during = new Set(group.map((one) => acts.findLast(({ fromMs }) => fromMs <= one.answer.untilMs)?.name));
  const where = [...during].map((name) => name ?? 'before the acts').join(', ');
  const [first, last] = [answer, group.at(-1)!.answer].map(({ fromMs }) => new Date(fromMs).toISOString());
  return [
    `${text} (${group.length} times; ${where}; from ${first} to ${last}).`,
    `It says${answer.machine === undefined ? '' : ` on ${answer.machine}`}: ${report?.message ?? describeReports(answer.reports)}`,
    `The truth: ${truth === undefined ? 'the cluster is not registered' : describeTruth(truth)}`,
  ].join(' ');
}

/** Returns whether a report would draw a user's attention to a fault. A wrong clock is another matter. */
function isWarning({ id, level }: Report): boolean {
  return level !== 'unknown' && !OF_CLOCKS.test(id);
}

function reportsOn({ reports }: Answer, cluster: string): Report[] {
  return reports.filter((report) => (report.cluster ?? cluster) === cluster);
}

/** Includes the neighbouring moments, because an answer may take less time than the pause between two of them. */
function truthsDuring(truths: readonly Truth[], { fromMs, untilMs }: Period): Truth[] {
  return truths.filter(({ atMs }) => atMs >= fromMs - 2 * MOMENT_PERIOD_MS && atMs <= untilMs + 2 * MOMENT_PERIOD_MS);
}

function overlaps(left: Period, right: Period): boolean {
  return left.fromMs <= right.untilMs && right.fromMs <= left.untilMs;
}
