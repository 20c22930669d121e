import type { ReactNode } from 'react';
import { readable } from '../keys/readable.ts';
import { useKnownSession, useSession } from './session.ts';
import { useAccessTexts } from './texts.ts';

/** Returns whether the user's roles do not apply to a cluster, such as one from another user's link. */
export function useIsHidden(cluster: string | undefined): boolean {
  const isLimited = useKnownSession()?.isLimited === true;
  const { data } = useSession(isLimited ? cluster : undefined);
  return isLimited && data?.isSignedIn === true && data.rights.length === 0;
}

/** The page for a cluster to which the user has no access. Without `cluster`, the user's labels match no cluster at all. */
export function NoAccess({ cluster }: { cluster?: string }): ReactNode {
  const texts = useAccessTexts();
  return (
    <main className="page no-access">
      <h1>{cluster === undefined ? texts.noClusterMatches : texts.clusterHidden(readable(cluster))}</h1>
      <p>{cluster === undefined ? texts.noClusterMatchesWhy : texts.clusterHiddenWhy}</p>
      <p>{texts.askForAccess}</p>
      {cluster !== undefined && (
        <p>
          <a className="button" href="#/">
            {texts.yourClusters}
          </a>
        </p>
      )}
    </main>
  );
}
