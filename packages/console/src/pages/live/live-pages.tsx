import type { Moment, Timeline } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { useRoleLimit } from '../access/use-role-limit.tsx';
import type { ClusterRoute } from '../base/route.ts';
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

const PAGES_WITH_TITLE = ['usage', 'watch', 'leases', 'users'] as const;

/** Shows the route's page of the running cluster, below the bar that says how current the data is. */
export function LivePages(props: {
  route: ClusterRoute;
  timeline: Timeline | undefined;
  /** The revision of the backups that the user viewed before switching to the running cluster. */
  last: Moment | undefined;
  browsing: Browsing;
}): ReactNode {
  const { route, timeline, last, browsing } = props;
  const texts = useTexts();
  const { isLimited } = useRoleLimit('write', route.cluster);
  const { data, error, refetch } = useLive(route.cluster);
  const strip = <NowStrip route={route} timeline={timeline} last={last} />;
  // The members page also works without a quorum, which is when it matters most.
  if (route.page === 'members') {
    return (
      <>
        {strip}
        <MembersPage route={route} />
      </>
    );
  }
  if (data?.state !== 'live') {
    return (
      <>
        {strip}
        <PendingPage
          title={texts[PAGES_WITH_TITLE.find((page) => page === route.page) ?? 'keys']}
          error={error}
          onRetry={() => void refetch()}
        />
      </>
    );
  }
  // Writing needs both a console that may write and a user whose role allows it.
  const canWrite = data.canWrite && !isLimited;
  const live = { ...data, canWrite };
  if (route.page === 'keys') {
    return <LiveKeysPage route={route} live={live} timeline={timeline} last={last} browsing={browsing} />;
  }
  return (
    <>
      {strip}
      {route.page === 'usage' && <UsagePage route={route} timeline={timeline} live={live} />}
      {route.page === 'watch' && <WatchPage route={route} />}
      {route.page === 'leases' && <LeasesPage route={route} canWrite={canWrite} />}
      {route.page === 'users' && <UsersPage route={route} canWrite={canWrite} />}
    </>
  );
}
