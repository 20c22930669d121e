import { describeProblem } from '@etcd-ops/health';
import { sampleProblems } from '@etcd-ops/health/testing';
import type { Language } from '@etcd-ops/texts';

export const PROBLEM_PAGES: Readonly<Record<Language, string>> = { en: 'PROBLEMS.md', zh: 'zh/PROBLEMS.md' };

const TEXTS = {
  en: {
    title: '<a id="problems"></a>Troubleshooting: problems that `status` reports',
    about:
      'Use this page for troubleshooting. It lists every problem that [`etcd-ops status`](operations/monitoring.md#what-is-wrong-now-status) and `check` can report, with the most urgent first. Each `id` links to its runbook, and stays the same in later versions. [中文](zh/PROBLEMS.md)',
    columns: '| `id` | example | command |',
    critical:
      '## Critical\n\nA critical problem means that the cluster is not serving requests, that data was lost, or that new changes are not being backed up.',
    warning: '## Warnings',
  },
  zh: {
    title: '<a id="问题一览"></a>故障排查：`status` 报告的问题',
    about:
      '本页用于故障排查，按紧急程度列出 [`etcd-ops status`](operations/monitoring.md#what-is-wrong-now-status) 与 `check` 可能报告的全部问题。每个 `id` 在以后的版本中保持不变，并链接到相应的处理手册。[English](../PROBLEMS.md)',
    columns: '| `id` | 示例 | 命令 |',
    critical: '## 严重\n\n严重问题表示集群无法提供服务、数据已丢失，或新的变更没有被备份。',
    warning: '## 警告',
  },
} satisfies Record<Language, object>;

/** Returns the reference page of problems. Each kind of problem is shown with its sample as an example. */
export function problemsPage(language: Language): string {
  const texts = TEXTS[language];
  const problems = sampleProblems().map((problem) => describeProblem(problem, { language }));
  const sections = (['critical', 'warning'] as const).flatMap((wanted) => {
    const rows = problems
      .filter(({ severity }) => severity === wanted)
      .map(({ id, message, command, manual }) => {
        const runbook = manual.slice(manual.indexOf('operations/'));
        return `| [\`${id}\`](${runbook}) | ${message} | \`${command.slice(1).join(' ')}\` |`;
      });
    return [texts[wanted], [texts.columns, '|---|---|---|', ...rows].join('\n')];
  });
  const source = '<!-- made by tools/docs/src/write-docs.ts from packages/health/src/problems -->';
  return `${[`# ${texts.title}`, source, texts.about, ...sections].join('\n\n')}\n`;
}
