import { EtcdOpsError } from '@etcd-ops/core';
import { describeProblem, type DescribedProblem, type HealthProblem } from '@etcd-ops/health';
import {
  formatAgo,
  formatCount,
  formatNumberOf,
  formatSpan,
  isInFuture,
  LEVEL_TEXTS,
  shellLine,
  type Language,
} from '@etcd-ops/texts';
import { reachFlags } from './reach-flags.ts';

const EN = {
  verdict: (name: string, count: number) => `${name}: ${formatNumberOf(count, 'problem')}`,
  lasts: (span: string) => `for ${span}`,
  seenNow: 'seen just now',
  head: (severity: string, age: string, message: string) => `${severity} (${age}): ${message}`,
  manual: (page: string) => `Manual: ${page}`,
};

const ZH: typeof EN = {
  verdict: (name, count) => `${name}：有 ${formatCount(count)} 个问题`,
  lasts: (span) => `已持续 ${span}`,
  seenNow: '刚刚发现',
  head: (severity, age, message) => `${severity}（${age}）：${message}`,
  manual: (page) => `手册：${page}`,
};

const TEXTS = { en: EN, zh: ZH };

/**
 * Describes problems for the user. The suggested commands get the flags with which the current command located the cluster.
 * @param lacksKey True if the backups are encrypted, and no flag, environment variable or daemon provides the key. The user must then
 * supply it.
 */
export function describeProblems(
  problems: readonly HealthProblem[],
  cluster: string | undefined,
  language: Language,
  { lacksKey = false, omitsCheck = false }: { lacksKey?: boolean; omitsCheck?: boolean } = {},
): DescribedProblem[] {
  // If the cluster is known, `describeProblem` adds --cluster-name itself.
  const flags = (words: readonly string[]): string[] =>
    reachFlags(cluster === undefined ? words : [...words, '--cluster-name']);
  return problems.map((problem) => describeProblem(problem, { language, cluster, flags, lacksKey, omitsCheck }));
}

/** Returns the error with which `status` and `check` end if the verdict is critical. It repeats the most urgent problem. */
export function criticalFailure(name: string, problems: readonly DescribedProblem[]): EtcdOpsError | undefined {
  // The message loses its full stop.
  const reason = problems.find(({ severity }) => severity === 'critical')?.message.slice(0, -1);
  if (reason === undefined) return undefined;
  return new EtcdOpsError('CRITICAL_PROBLEM', {
    message: { en: `The verdict on ${name} is critical: ${reason}`, zh: `${name} 的结论为严重：${reason}` },
  });
}

/** Renders the overall health verdict, such as `WARNING`, and a paragraph for each problem. */
export function renderProblems(
  name: string,
  problems: readonly DescribedProblem[],
  options: { nowMs: number; language: Language },
): string {
  const paragraphs = problems.map((problem) => renderProblem(problem, options));
  return [TEXTS[options.language].verdict(name, problems.length), ...paragraphs].join('\n\n');
}

/** Renders one problem. Its command gets a line of its own, so that it can be copied. */
export function renderProblem(
  { severity, since, message, advice, command, manual }: DescribedProblem,
  { nowMs, language }: { nowMs: number; language: Language },
): string {
  const texts = TEXTS[language];
  const head = texts.head(severityWord(severity, language), ageOf(since, nowMs, language), message);
  const steps = [`  ${advice}`, `    ${shellLine(command)}`].filter((line) => line.trim() !== '');
  return [head, ...steps, `  ${texts.manual(manual)}`].join('\n');
}

export function severityWord(severity: DescribedProblem['severity'], language: Language): string {
  return LEVEL_TEXTS[severity][language];
}

function ageOf(since: string | undefined, nowMs: number, language: Language): string {
  if (since === undefined) return TEXTS[language].seenNow;
  const sinceMs = Date.parse(since);
  if (isInFuture(sinceMs, nowMs)) return formatAgo(since, nowMs, language);
  return TEXTS[language].lasts(formatSpan(nowMs - sinceMs, language));
}
