import type { Moment, Timeline } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { useRoleLimit } from '../access/use-role-limit.tsx';
import type { ClusterPlace } from '../base/place.ts';
import { useTexts } from '../base/preferences.ts';
import type { Browsing } from '../keys/browsing.ts';
import { PendingPage } from '../parts/failure.tsx';
import { LeasesPage } from './leases-page.tsx';
import { LiveKeysPage } from './live-keys-page.tsx';
import { MembersPage } from './members-page.tsx';
import { NowStrip } from './now-strip.tsx';
import { useLive } from './use-live.ts';
import { UsagePage } from '../usage/usage-page.tsx';
import { UsersPage } from './users-page.tsx';
import { WatchPage } from './watch-page.tsx';

const TITLES = ['usage', 'watch', 'leases', 'users'] as const;

/** The pages of a running cluster. */
export function LivePages(props: {
  place: ClusterPlace;
  timeline: Timeline | undefined;
  /** The revision of the backups that the user viewed before switching to the running cluster. */
  last: Moment | undefined;
  browsing: Browsing;
}): ReactNode {
  const { place, timeline, last, browsing } = props;
  const texts = useTexts();
  const { isLimited } = useRoleLimit('write', place.cluster);
  const { data, error, refetch } = useLive(place.cluster);
  const strip = <NowStrip place={place} timeline={timeline} last={last} />;
  // The members page also works without a quorum, which is when it matters most.
  if (place.page === 'members') {
    return (
      <>
        {strip}
        <MembersPage place={place} />
      </>
    );
  }
  if (data?.state !== 'live') {
    return (
      <>
        {strip}
        <PendingPage
          title={texts[TITLES.find((page) => page === place.page) ?? 'keys']}
          error={error}
          onRetry={() => void refetch()}
        />
      </>
    );
  }
  const canWrite = data.canWrite && !isLimited;
  const live = { ...data, canWrite };
  if (place.page === 'keys') {
    return <LiveKeysPage place={place} live={live} timeline={timeline} last={last} browsing={browsing} />;
  }
  return (
    <>
      {strip}
      {place.page === 'usage' && <UsagePage place={place} timeline={timeline} live={live} />}
      {place.page === 'watch' && <WatchPage place={place} />}
      {place.page === 'leases' && <LeasesPage place={place} canWrite={canWrite} />}
      {place.page === 'users' && <UsersPage place={place} canWrite={canWrite} />}
    </>
  );
}
