import type { Opening } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';
import { useOpening } from '../base/queries.ts';
import { hrefOf } from '../base/route.ts';
import { Failure, Waiting } from '../parts/failure.tsx';

/**
 * Shows progress while the server restores points in time for browsing, and then renders its children. The points in time are opened in the
 * given order. Put the newest point first, because the database restored for it usually also contains the earlier revisions.
 */
export function Opened(props: {
  cluster: string;
  moments: readonly [string, string, string?];
  /** Receives the server's description of the last point in time in the list. */
  children: (opening: Extract<Opening, { state: 'open' }>) => ReactNode;
}): ReactNode {
  const { cluster, moments } = props;
  const [firstMoment, secondMoment, thirdMoment = secondMoment] = moments;
  const texts = useTexts();
  // Hooks cannot be called in a loop, so there are always three queries. Each starts when the one before it is open.
  const first = useOpening(cluster, firstMoment);
  const second = useOpening(cluster, first.data?.state === 'open' ? secondMoment : undefined);
  const third = useOpening(cluster, second.data?.state === 'open' ? thirdMoment : undefined);
  if (third.data?.state === 'open') return props.children(third.data);
  // Show the progress of the first query that is not open yet.
  const { data, error, refetch } =
    first.data?.state !== 'open' ? first : second.data?.state !== 'open' ? second : third;
  const { bytesDone = 0, bytesTotal = 0 } = data?.state === 'opening' ? data : {};
  return (
    <main className="page">
      <h1>{error === null ? texts.opening : texts.keys}</h1>
      {error === null ? (
        <Waiting share={bytesTotal === 0 ? undefined : bytesDone / bytesTotal}>{texts.openingWhy}</Waiting>
      ) : (
        <>
          <Failure error={error} onRetry={() => void refetch()} />
          <a className="button" href={hrefOf({ page: 'timeline', cluster })}>
            {texts.anotherMoment}
          </a>
        </>
      )}
    </main>
  );
}
