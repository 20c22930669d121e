import type { UndeleteLine } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { ApiProblem } from '../base/api.ts';
import { Failure } from '../parts/failure.tsx';
import { useUndeleteTexts } from './undelete-texts.ts';

/** Shows how far an undelete or a rollback has come, and why it failed. */
export function WriteProgress(props: {
  writeState: UndeleteLine | undefined;
  isBusy: boolean;
  error: Error | undefined;
  /** The accessible name of the progress bar. */
  label: string;
  /** What happens before the first key is written. */
  openingText: string;
}): ReactNode {
  const { writeState, isBusy, error } = props;
  const texts = useUndeleteTexts();
  return (
    <>
      <div role="status">
        {writeState?.state === 'opening' && <p>{props.openingText}</p>}
        {writeState?.state === 'writing' && (
          <>
            <p>{texts.writing(writeState.written, writeState.keys)}</p>
            <progress value={writeState.written} max={writeState.keys} aria-label={props.label} />
          </>
        )}
        {isBusy && <p className="soft small">{texts.goesOn}</p>}
      </div>
      {error !== undefined && <Failure error={error} />}
      {error !== undefined && !(error instanceof ApiProblem) && <p>{texts.lost}</p>}
    </>
  );
}
