import type { Problem, Right } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { useKnownSession } from '../access/session.ts';
import { useAccessTexts } from '../access/texts.ts';
import { ApiProblem } from '../base/api.ts';
import { useTexts } from '../base/preferences.ts';
import { Icon } from './icon.tsx';
import { Prose } from './prose.tsx';

/**
 * Returns the advice to show when the console's server is unreachable. A user who signed in with the one-time link of `etcd-ops ui` is the
 * person who started the server, and can check it. Other users must ask an admin.
 */
export function useNoAnswerRemedy(): string {
  const texts = useTexts();
  return useKnownSession()?.ways.includes('link') === false ? texts.noServiceRemedy : texts.noAnswerRemedy;
}

/**
 * Returns whether an error only means that the private key for decrypting backups is missing. That is not shown as a failure, because many
 * installations keep the key elsewhere on purpose.
 */
export function lacksKey(error: Error | null): boolean {
  return error instanceof ApiProblem && error.problem.code === 'IDENTITY_MISSING';
}

/** Returns the cause of an error, or an empty text if its title already gives the cause. */
export function shownDetail(error: Pick<Problem, 'title' | 'detail' | 'isDetailOmitted'>): string {
  return error.isDetailOmitted === true || error.detail === error.title ? '' : error.detail;
}

/** Shows an error with its cause and remedy. */
export function Failure({ error, onRetry }: { error: Error; onRetry?: () => void }): ReactNode {
  const texts = useTexts();
  const remedy = useNoAnswerRemedy();
  // Any error other than an API response means that the server did not respond.
  const described =
    error instanceof ApiProblem
      ? error.problem
      : { title: texts.noAnswer, detail: texts.noAnswerWhy, remedy, code: '' };
  const { notInRole } = useAccessTexts();
  const missingRight =
    error instanceof ApiProblem && described.code === 'NOT_ALLOWED' ? error.problem.needs : undefined;
  if (lacksKey(error)) {
    return (
      <p className="no-key">
        <Prose text={texts.noKey} />
      </p>
    );
  }
  return (
    <section className="failure" role="alert">
      <Icon sign="bad" />
      <div>
        <strong>
          <Prose text={described.title} />
        </strong>
        {shownDetail(described) !== '' && (
          <p>
            <Prose text={described.detail} />
          </p>
        )}
        <p>
          <Prose text={missingRight === undefined ? described.remedy : notInRole(missingRight as Right)} />
        </p>
        {described.code !== '' && <p className="quiet small">{described.code}</p>}
        {onRetry !== undefined && (
          <button type="button" className="button" onClick={onRetry}>
            {texts.tryAgain}
          </button>
        )}
      </div>
    </section>
  );
}

/** The placeholder for a page whose data is still loading, or has failed to load. */
export function PendingPage(props: { title: string; error: Error | null; onRetry?: () => void }): ReactNode {
  const { title, error, onRetry } = props;
  const texts = useTexts();
  return (
    <main className="page">
      <h1>{title}</h1>
      {error === null ? <Waiting>{texts.asking}</Waiting> : <Failure error={error} {...(onRetry && { onRetry })} />}
    </main>
  );
}

/** A loading indicator. It appears after a short delay, because most responses arrive sooner. `share` is the progress, from 0 to 1. */
export function Waiting({ children, share }: { children: ReactNode; share?: number | undefined }): ReactNode {
  const texts = useTexts();
  return (
    <div className="waiting" role="status">
      <p>{children}</p>
      {share !== undefined && (
        <>
          <progress value={share} max={1} aria-label={texts.opening} />
          <span className="small">{texts.percent(Math.round(share * 100))}</span>
        </>
      )}
    </div>
  );
}

export function NothingRestorable(): ReactNode {
  const texts = useTexts();
  return (
    <main className="page">
      <h1>{texts.nothingRestorable}</h1>
      <p>{texts.nothingRestorableWhy}</p>
    </main>
  );
}
