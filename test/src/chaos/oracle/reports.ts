/**
 * The oracle's rules for what the observers report. An observer is one way to ask whether the backups are safe, such as `check` on a
 * standby.
 *
 * 1. No observer reports a critical problem that is false. It may lag behind a problem that has ended, or say that it does not know.
 * 2. Every observer answers during every act. A probe that could not run is no answer, and fails the round.
 * 3. After a real fault, every observer that can see it reports it, in all answers from its deadline on.
 */

export interface Report {
  id: string;
  isCritical: boolean;
  /** It is absent for a problem of the daemon or fleet as a whole. */
  cluster?: string | undefined;
  message: string;
}

export interface Reading {
  /** `unknown`: the observer says that it cannot tell. `failed`: the probe could not run. */
  kind: 'known' | 'unknown' | 'failed';
  reports: readonly Report[];
  /** The machine that was asked. */
  machine?: string | undefined;
  /** It is set if the question was only about this cluster. */
  cluster?: string | undefined;
  /** Why the observer does not know, or why the probe has failed. */
  reason?: string;
}

export interface Period {
  fromMs: number;
  untilMs: number;
}

export interface Answer extends Reading, Period {
  observer: string;
}

/** Problems that are true. Without `cluster` or `machine`, they are true for all of them. */
export interface Truth {
  ids: readonly string[];
  cluster?: string | undefined;
  machine?: string | undefined;
}

/** What an observer must say about a real fault. */
export interface Duty {
  observer: string;
  cluster: string;
  /** One of these problems must be reported. */
  ids: readonly string[];
  faultMs: number;
  limitMs: number;
  /** The fault takes away the observer's source, so it is enough that the observer no longer claims to know. */
  mayNotKnow?: boolean | undefined;
}

export interface Evidence {
  /** For how long each observer may still report a problem that has ended. */
  lagsMs: Readonly<Record<string, number>>;
  answers: readonly Answer[];
  truths: readonly (Truth & Period)[];
  acts: readonly (Period & { name: string })[];
  duties: readonly Duty[];
}

/** Returns one sentence for each breach of the rules. */
export function judgeReports(evidence: Evidence): string[] {
  return [
    ...findFalseReports(evidence),
    ...findMissingAnswers(evidence),
    ...evidence.duties.flatMap((duty) => findSilence(duty, evidence.answers)),
  ];
}

/** Returns a line for each observer, with the number of its answers, and how soon it has reported a fault. */
export function countAnswers({ lagsMs, answers, acts, duties }: Evidence): string[] {
  return Object.keys(lagsMs).map((observer) => {
    const own = answers.filter((answer) => answer.observer === observer);
    const count = (kind: Reading['kind']): number => own.filter((answer) => answer.kind === kind).length;
    const perAct = acts.map((act) => own.filter((answer) => isAnswerDuring(answer, act)).length);
    const delays = duties
      .filter((duty) => duty.observer === observer)
      .map((duty) => {
        const concerned = own.filter((answer) => concerns(answer, duty) && answer.untilMs >= duty.faultMs);
        const first = concerned[concerned.findLastIndex((answer) => !meets(answer, duty)) + 1];
        const delay = first === undefined ? 'never' : `from ${seconds(Math.max(0, first.fromMs - duty.faultMs))} on`;
        return `; reports ${duty.cluster} ${delay} (limit ${seconds(duty.limitMs)})`;
      });
    const counts = `${count('known')} known, ${count('unknown')} unknown, ${count('failed')} failed`;
    return `${observer}: ${counts}; per act ${perAct.join('/')}${delays.join('')}`;
  });
}

function findFalseReports({ lagsMs, answers, truths, acts }: Evidence): string[] {
  const isTrue = ({ id, cluster }: Report, { observer, machine, fromMs, untilMs }: Answer): boolean =>
    truths.some(
      (truth) =>
        truth.ids.includes(id) &&
        (truth.cluster === undefined || cluster === undefined || truth.cluster === cluster) &&
        (truth.machine === undefined || truth.machine === machine) &&
        overlaps(truth, { fromMs: fromMs - lagsMs[observer]!, untilMs }),
    );
  const all = answers.flatMap((answer) =>
    answer.reports.filter((one) => one.isCritical && !isTrue(one, answer)).map((report) => ({ answer, report })),
  );
  return [...Map.groupBy(all, ({ answer, report }) => `${answer.observer} ${report.id}`).values()].map((group) => {
    const { answer, report } = group[0]!;
    const during = new Set(group.map((one) => acts.findLast(({ fromMs }) => fromMs <= one.answer.untilMs)?.name));
    const where = [...during].map((name) => name ?? 'before the acts').join(', ');
    const first = [new Date(answer.fromMs).toISOString(), answer.machine, report.cluster].filter(Boolean).join(', ');
    return `${answer.observer} falsely reports ${report.id} (${group.length} times; ${where}; first ${first}): ${report.message}`;
  });
}

function findMissingAnswers({ lagsMs, answers, acts }: Evidence): string[] {
  return Object.keys(lagsMs).flatMap((observer) => {
    const own = answers.filter((answer) => answer.observer === observer);
    const failed = own.filter(({ kind }) => kind === 'failed');
    const missed = acts.filter((act) => !own.some((answer) => isAnswerDuring(answer, act)));
    const knowsNothing = own.some(({ kind }) => kind === 'unknown') && !own.some(({ kind }) => kind === 'known');
    return [
      ...(failed.length > 0 ? [`${observer} could not be asked (${failed.length} times): ${failed[0]!.reason}`] : []),
      ...missed.map(({ name }) => `${observer} gave no answer during ${name}`),
      ...(knowsNothing ? [`${observer} never knew anything: ${own[0]!.reason}`] : []),
    ];
  });
}

function findSilence(duty: Duty, answers: readonly Answer[]): string[] {
  const { observer, cluster, faultMs, limitMs } = duty;
  const due = answers.filter((answer) => concerns(answer, duty) && answer.fromMs >= faultMs + limitMs);
  if (due.length === 0) return [`${observer} gave no answer about ${cluster} after its limit of ${seconds(limitMs)}`];
  const silent = due.find((answer) => !meets(answer, duty));
  if (silent === undefined) return [];
  const said = silent.reason ?? (silent.reports.map(({ id }) => id).join(', ') || 'no problem');
  const when = `${seconds(silent.fromMs - faultMs)} after it, with a limit of ${seconds(limitMs)}`;
  return [`${observer} misses the fault of ${cluster} ${when}. It says: ${said}`];
}

function concerns(answer: Answer, { observer, cluster }: Duty): boolean {
  return answer.observer === observer && answer.kind !== 'failed' && (answer.cluster ?? cluster) === cluster;
}

function meets({ kind, reports }: Answer, duty: Duty): boolean {
  const isNamed = reports.some(({ id, cluster = duty.cluster }) => cluster === duty.cluster && duty.ids.includes(id));
  return isNamed || (kind === 'unknown' && duty.mayNotKnow === true);
}

function isAnswerDuring(answer: Answer, act: Period): boolean {
  return answer.kind !== 'failed' && overlaps(answer, act);
}

function overlaps(left: Period, right: Period): boolean {
  return left.fromMs <= right.untilMs && right.fromMs <= left.untilMs;
}

function seconds(ms: number): string {
  return `${Math.round(ms / 1_000)} s`;
}
