import { affects, describeProblem, judgeProblem, type JudgedProblem } from '@etcd-ops/health';
import { sampleProblems } from '@etcd-ops/health/testing';
import type { Language } from '@etcd-ops/texts';

export const PROBLEM_PAGES: Readonly<Record<Language, string>> = { en: 'PROBLEMS.md', zh: 'zh/PROBLEMS.md' };

const TEXTS = {
  en: {
    title: 'Troubleshooting: problems that `status` reports',
    about:
      'Use this page for troubleshooting. It lists every problem that [`etcd-ops status`](operations/monitoring.md#what-is-wrong-now-status) and `check` can report, with the most urgent first. Each `id` links to its runbook. [中文](zh/PROBLEMS.md)',
    columns: '| `id` | example | command |',
    critical:
      '## Critical at once\n\nEach of these problems proves that [an outcome](operations/monitoring.md#what-all-is-well-means) has failed.',
    limited:
      '## Critical at the limit\n\nThese problems are warnings at first. They become critical once etcd has been down for 25 seconds, or the backups have been behind for 4.5 minutes.',
    warning:
      '## Warnings\n\nThree of these can be critical too: `gap` in its first hour, `certificate-expires` in the last seven days, and `not-proven` with `--max-proof-age`.',
  },
  zh: {
    title: '故障排查：`status` 报告的问题',
    about:
      '本页用于故障排查，按紧急程度列出 [`etcd-ops status`](operations/monitoring.md#what-is-wrong-now-status) 与 `check` 可能报告的全部问题。每个 `id` 都链接到相应的处理手册。[English](../PROBLEMS.md)',
    columns: '| `id` | 示例 | 命令 |',
    critical:
      '## 立即成为严重问题\n\n这些问题都能证明[某项结果](operations/monitoring.md#what-all-is-well-means)已不成立。',
    limited:
      '## 到达时限后成为严重问题\n\n这些问题起初是警告。etcd 中断 25 秒，或备份落后 4.5 分钟之后，它们成为严重问题。',
    warning:
      '## 警告\n\n其中三项也可能是严重问题：出现后第一个小时内的 `gap`、最后七天内的 `certificate-expires`，以及给出 `--max-proof-age` 时的 `not-proven`。',
  },
} satisfies Record<Language, object>;

/** Returns the reference page of problems. Each kind of problem is shown with its sample as an example. */
export function problemsPage(language: Language): string {
  const texts = TEXTS[language];
  const sections = (['critical', 'limited', 'warning'] as const).flatMap((wanted) => {
    const rows = sampleProblems()
      .map((problem) => judgeProblem(problem, 0))
      .filter((problem) => sectionOf(problem) === wanted)
      .map((problem) => describeProblem(problem, { language }))
      .map(({ id, message, command, manual }) => {
        const runbook = manual.slice(manual.indexOf('operations/'));
        return `| [\`${id}\`](${runbook}) | ${message} | \`${command.slice(1).join(' ')}\` |`;
      });
    return [texts[wanted], [texts.columns, '|---|---|---|', ...rows].join('\n')];
  });
  const source = '<!-- made by tools/docs/src/write-docs.ts from packages/health/src/problems -->';
  return `${[`# ${texts.title}`, source, texts.about, ...sections].join('\n\n')}\n`;
}

function sectionOf(problem: JudgedProblem): 'critical' | 'limited' | 'warning' {
  return problem.severity === 'warning' && affects('current', problem) ? 'limited' : problem.severity;
}
