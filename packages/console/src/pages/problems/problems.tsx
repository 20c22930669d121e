import type { ClusterProblem } from '@etcd-ops/http-api';
import { shellLine } from '@etcd-ops/texts';
import { Suspense, useState, type ReactNode } from 'react';
import { grouped } from '../base/grouped.ts';
import { hrefOf } from '../base/place.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { age } from '../base/times.ts';
import { useClock } from '../base/use-clock.ts';
import { readable } from '../keys/readable.ts';
import { CommandLine } from '../parts/command-line.tsx';
import { Waiting } from '../parts/failure.tsx';
import { Icon } from '../parts/icon.tsx';
import { lazily } from '../parts/lazily.tsx';
import { Prose } from '../parts/prose.tsx';
import type { SharedProblem } from './causes.ts';

const Runbook = lazily(async () => (await import('./runbook.tsx')).Runbook);

const EN = {
  problems: 'Problems',
  severities: { critical: 'Critical', warning: 'Warning' },
  began: (ago: string) => `Began ${ago}`,
  runbook: 'Runbook',
  affects: (count: string, store: string | undefined) =>
    `${store === undefined ? 'One cause' : `The store ${store}`} affects ${count} clusters`,
  more: (count: string) => `and ${count} more`,
  example: (cluster: string) => `For example, in ${cluster}: `,
};
const ZH: typeof EN = {
  problems: '问题',
  severities: { critical: '严重', warning: '警告' },
  began: (ago) => `始于 ${ago}`,
  runbook: '处理手册',
  affects: (count, store) => `${store === undefined ? '同一原因' : `存储 ${store} `}影响了 ${count} 个集群`,
  more: (count) => `及另外 ${count} 个`,
  example: (cluster) => `以 ${cluster} 为例：`,
};
const TEXTS = { en: EN, zh: ZH };
const SIGNS = { critical: 'bad', warning: 'warn' } as const;
const URGENCIES = { critical: 'bad', warning: 'look' } as const;

/** A longer message is split at its colon into a headline and a cause. */
const HEADLINE_LENGTH_MAX = 120;
/** Maximum number of affected clusters that a shared problem names. */
const NAMES_MAX = 12;

interface ProblemsProps {
  problems: readonly (ClusterProblem | SharedProblem)[];
  /** The first problem is the headline of the page, and has its main button. */
  leads?: boolean;
  /** Returns the buttons of a problem that the console can repair. Without any, its command is the repair. */
  buttonsOf?: (problem: ClusterProblem, isMain: boolean) => ReactNode;
}

/** Shows every problem of a cluster with its command and its runbook, the most urgent first. */
export function Problems({ problems, leads = false, buttonsOf }: ProblemsProps): ReactNode {
  const texts = TEXTS[usePreferences().language];
  if (problems.length === 0) return null;
  return (
    <ul className="problems" aria-label={texts.problems}>
      {problems.map((problem, index) => {
        const nth = problems.slice(0, index).filter(({ id }) => id === problem.id).length;
        const isLead = leads && index === 0;
        return (
          <Problem
            key={`${problem.id} ${nth}`}
            problem={problem}
            isLead={isLead}
            buttons={buttonsOf?.(problem, isLead)}
          />
        );
      })}
    </ul>
  );
}

function AffectedClusters({ problem: { clusters, group } }: { problem: SharedProblem }): ReactNode {
  const texts = TEXTS[usePreferences().language];
  return (
    <p className="affected">
      <strong role="status">{texts.affects(grouped(clusters.length), group?.store)}</strong>
      {clusters
        .toSorted()
        .slice(0, NAMES_MAX)
        .map((cluster) => (
          <a key={cluster} href={hrefOf({ page: 'timeline', cluster })}>
            {cluster}
          </a>
        ))}
      {clusters.length > NAMES_MAX && <span>{texts.more(grouped(clusters.length - NAMES_MAX))}</span>}
    </p>
  );
}

function splitHeadline(message: string): [headline: string, cause: string] {
  const [, head, cause = ''] =
    message.length > HEADLINE_LENGTH_MAX ? (/^(.+?)(?:: |：)(.+)$/s.exec(message) ?? []) : [];
  return [head ?? message, cause];
}

function Problem({
  problem,
  isLead,
  buttons,
}: {
  problem: ClusterProblem | SharedProblem;
  isLead: boolean;
  buttons: ReactNode;
}): ReactNode {
  const { severity, since, message, advice, manual } = problem;
  const texts = TEXTS[usePreferences().language];
  const common = useTexts();
  const nowMs = useClock();
  const [isOpen, setIsOpen] = useState(false);
  const command = shellLine(problem.command);
  const [headline, sentence] = isLead ? splitHeadline(readable(message)) : ['', readable(message)];
  return (
    <li className={isLead ? `leading ${URGENCIES[severity]}` : undefined}>
      <span className={`state-word ${URGENCIES[severity]}`}>
        <Icon sign={SIGNS[severity]} />
        {texts.severities[severity]}
      </span>
      <div>
        {isLead && <h1 aria-live="polite">{headline}</h1>}
        {'clusters' in problem && <AffectedClusters problem={problem} />}
        <p>
          {'clusters' in problem
            ? texts.example(problem.clusters[0]!) + sentence
            : sentence !== '' && <strong role="status">{sentence}</strong>}{' '}
          {since !== undefined && (
            <span className="quiet">{texts.began(common.ago(age(nowMs - Date.parse(since), common)))}</span>
          )}
        </p>
        <p>
          <Prose text={advice} />
        </p>
        {buttons}
        <CommandLine command={command} isMain={isLead && buttons === undefined} />
        <details onToggle={({ currentTarget }) => setIsOpen(currentTarget.open)}>
          <summary>{texts.runbook}</summary>
          {isOpen && (
            <Suspense fallback={<Waiting>{common.loading}</Waiting>}>
              <Runbook manual={manual} />
            </Suspense>
          )}
        </details>
      </div>
    </li>
  );
}
