import type { DescribedFailure } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';
import { Prose } from '../parts/prose.tsx';
import { useClusterTexts } from './cluster-texts.ts';

/** Shows why a task failed, and what to do. A translation can be shorter than the English message, so that message is offered too. */
export function TaskFailure({ failure: { title, remedy, message } }: { failure: DescribedFailure }): ReactNode {
  const texts = useClusterTexts();
  const { stop } = useTexts();
  return (
    <div className="task-failure">
      <p>
        <Prose text={title.replace(/[.。]$/, '')} />
        {stop}
        <Prose text={remedy} />
      </p>
      {texts.originalError !== undefined && message !== undefined && (
        <details>
          <summary>{texts.originalError}</summary>
          <p lang="en">{message}</p>
        </details>
      )}
      {message?.endsWith('…') === true && <p className="quiet small">{texts.errorIsCut}</p>}
    </div>
  );
}
