import type { ClusterProblem } from '@etcd-ops/http-api';
import { shellLine } from '@etcd-ops/texts';
import { Suspense, useState, type ReactNode } from 'react';
import { grouped } from '../base/grouped.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { hrefOf } from '../base/route.ts';
import { age } from '../base/times.ts';
import { useClock } from '../base/use-clock.ts';
import { useKept } from '../base/use-kept.ts';
import { CommandLine } from '../parts/command-line.tsx';
import { Waiting } from '../parts/failure.tsx';
import { Icon } from '../parts/icon.tsx';
import { lazily } from '../parts/lazily.tsx';
import { Prose } from '../parts/prose.tsx';
import { useShowAll } from '../parts/show-all.tsx';
import type { SharedProblem } from './causes.ts';
import { shownMessage } from './shown-message.ts';
import { splitHeadline } from './split-headline.ts';

const Runbook = lazily(async () => (await import('./runbook.tsx')).Runbook);

const EN = {
  problems: 'Problems',
  severities: { critical: 'Critical', warning: 'Warning' },
  began: (ago: string) => `Began ${ago}`,
  details: 'Details and command',
  runbook: 'Runbook',
  affects: (count: string, store: string | undefined) =>
    `${store === undefined ? 'The same problem' : `The store ${store}`} affects ${count} clusters.`,
  more: (count: string) => `Show ${count} more`,
  example: (cluster: string) => `For example, in ${cluster}: `,
};
const ZH: typeof EN = {
  problems: '问题',
  severities: { critical: '严重', warning: '警告' },
  began: (ago) => `始于 ${ago}`,
  details: '详情与命令',
  runbook: '处理手册',
  affects: (count, store) => `${store === undefined ? '同一原因' : `存储 ${store} `}影响了 ${count} 个集群。`,
  more: (count) => `显示其余 ${count} 个`,
  example: (cluster) => `以 ${cluster} 为例：`,
};
const TEXTS = { en: EN, zh: ZH };
const SIGNS = { critical: 'bad', warning: 'warn' } as const;
const URGENCIES = { critical: 'bad', warning: 'look' } as const;

/** The number of affected clusters that a shared problem names at first. */
const NAMES_MAX = 12;

interface ProblemsProps {
  problems: readonly (ClusterProblem | SharedProblem)[];
  /** The cluster name, which is needed on a page whose URL may not contain it. */
  cluster?: string;
  /** Whether the first problem is the headline of the page, and has the page's main button. */
  leads?: boolean;
  /** Returns the buttons that fix a problem in the console. A problem without buttons is fixed with its command. */
  buttonsOf?: (problem: ClusterProblem, isMain: boolean) => ReactNode;
  /** Whether the private key is missing. In that case, no button can fix a problem. */
  lacksKey?: boolean;
}

/** Lists problems, the most urgent first. Each takes one line until the user opens it. A critical problem at the top starts open. */
export function Problems({ problems, cluster, leads = false, buttonsOf, lacksKey = false }: ProblemsProps): ReactNode {
  const texts = TEXTS[usePreferences().language];
  const [openByUser, setOpenByUser] = useKept<Record<string, boolean>>('problems', {}, undefined, cluster);
  if (problems.length === 0) return null;
  const identities = problems.map(({ id, deletion }) => `${id} ${deletion?.revision ?? ''}`);
  return (
    <ul className="problems" aria-label={texts.problems}>
      {problems.map((problem, index) => {
        // The message cannot be the React key, because it changes with the displayed ages and the language.
        const occurrence = identities.slice(0, index).filter((one) => one === identities[index]).length;
        const key = `${identities[index]} ${occurrence}`;
        const isLead = leads && index === 0;
        const buttons = buttonsOf?.(problem, isLead);
        const needsCommand = buttons === undefined || lacksKey;
        // A deletion is not urgent if the state before it is pinned and no PersistentVolume is at risk.
        const isUrgent =
          index === 0 && problem.severity === 'critical' && (needsCommand || problem.unpin === undefined);
        const isOpen = openByUser[key] ?? (isUrgent || problem.hasVolumes === true);
        const Problem = isLead ? LeadingProblem : ProblemLine;
        return (
          <Problem
            key={key}
            problem={problem}
            buttons={buttons}
            needsCommand={needsCommand}
            isOpen={isOpen}
            onToggle={() => setOpenByUser({ ...openByUser, [key]: !isOpen })}
          />
        );
      })}
    </ul>
  );
}

function AffectedClusters({ problem: { clusters } }: { problem: SharedProblem }): ReactNode {
  const texts = TEXTS[usePreferences().language];
  const { showsAll, button: showAllButton } = useShowAll();
  return (
    <p className="affected">
      {clusters
        .toSorted()
        .slice(0, showsAll ? undefined : NAMES_MAX)
        .map((cluster) => (
          <a key={cluster} href={hrefOf({ page: 'timeline', cluster })}>
            {cluster}
          </a>
        ))}
      {clusters.length > NAMES_MAX && showAllButton(texts.more(grouped(clusters.length - NAMES_MAX)))}
    </p>
  );
}

interface ProblemProps {
  problem: ClusterProblem | SharedProblem;
  buttons: ReactNode;
  /** Whether the problem can be fixed only with its command. */
  needsCommand: boolean;
  isOpen: boolean;
  onToggle: () => void;
}

function LeadingProblem({ problem, buttons, needsCommand, isOpen, onToggle }: ProblemProps): ReactNode {
  const texts = TEXTS[usePreferences().language];
  const [headline, cause] = splitHeadline(shownMessage(problem.message));
  return (
    <li className={`leading ${URGENCIES[problem.severity]}`}>
      <p className="problem-head">
        <Severity problem={problem} />
        <Began problem={problem} />
      </p>
      <h1 aria-live="polite">{headline}</h1>
      {cause !== '' && (
        <p>
          <strong role="status">{cause}</strong>
        </p>
      )}
      <div className="problem-buttons">
        {buttons}
        <button type="button" className="button bare" aria-expanded={isOpen} onClick={onToggle}>
          <Icon sign={isOpen ? 'down' : 'right'} />
          {texts.details}
        </button>
      </div>
      {isOpen && <Advice problem={problem} isMain={needsCommand} />}
    </li>
  );
}

function ProblemLine({ problem, buttons, isOpen, onToggle }: ProblemProps): ReactNode {
  const texts = TEXTS[usePreferences().language];
  const message = shownMessage(problem.message);
  const isShared = 'clusters' in problem;
  return (
    <li>
      <button type="button" className="problem-line" aria-expanded={isOpen} onClick={onToggle}>
        <Severity problem={problem} />
        <span className="message" aria-live="polite">
          {isShared && <strong>{texts.affects(grouped(problem.clusters.length), problem.group?.store)}</strong>}
          {isShared ? ` ${texts.example(problem.clusters[0]!)}${message}` : message}
        </span>
        <Icon sign={isOpen ? 'down' : 'right'} />
      </button>
      {isOpen && (
        <div className="problem-body">
          <Began problem={problem} />
          {isShared && <AffectedClusters problem={problem} />}
          {buttons !== undefined && <div className="problem-buttons">{buttons}</div>}
          <Advice problem={problem} isMain={false} />
        </div>
      )}
    </li>
  );
}

function Severity({ problem: { severity } }: { problem: ClusterProblem }): ReactNode {
  const texts = TEXTS[usePreferences().language];
  return (
    <span className={`state-word ${URGENCIES[severity]}`}>
      <Icon sign={SIGNS[severity]} />
      <span>{texts.severities[severity]}</span>
    </span>
  );
}

function Began({ problem: { since } }: { problem: ClusterProblem }): ReactNode {
  const texts = TEXTS[usePreferences().language];
  const common = useTexts();
  const nowMs = useClock();
  if (since === undefined) return null;
  return <span className="quiet">{texts.began(common.ago(age(nowMs - Date.parse(since), common)))}</span>;
}

function Advice({
  problem: { advice, command, manual },
  isMain,
}: {
  problem: ClusterProblem;
  isMain: boolean;
}): ReactNode {
  const texts = TEXTS[usePreferences().language];
  const common = useTexts();
  const [isOpen, setIsOpen] = useState(false);
  return (
    <>
      <p>
        <Prose text={advice} />
      </p>
      <CommandLine command={shellLine(command)} isMain={isMain} />
      <details onToggle={({ currentTarget }) => setIsOpen(currentTarget.open)}>
        <summary>{texts.runbook}</summary>
        {isOpen && (
          <Suspense fallback={<Waiting>{common.loading}</Waiting>}>
            <Runbook manual={manual} />
          </Suspense>
        )}
      </details>
    </>
  );
}
