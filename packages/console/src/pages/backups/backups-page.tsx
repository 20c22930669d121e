import type { Moment, Timeline } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { usePreferences } from '../base/preferences.ts';
import type { ClusterRoute } from '../base/route.ts';
import { zonedTime } from '../base/times.ts';
import { ErrorBoundary } from '../parts/error-boundary.tsx';
import { BackUp } from './back-up.tsx';
import { BackupList } from './backup-list.tsx';
import { useBackupTexts } from './backup-texts.ts';
import { Pins } from './pins.tsx';

/** The page that lists a cluster's full snapshots, its retention policy, and its pins. */
export function BackupsPage(props: {
  route: ClusterRoute;
  timeline: Timeline;
  moment: Moment | undefined;
  /** Whether a daemon or a fleet is available to take backups and to pin them. */
  hasServices: boolean;
}): ReactNode {
  const { route, timeline, moment, hasServices } = props;
  const { cluster } = route;
  const texts = useBackupTexts();
  const { language } = usePreferences();
  return (
    <main className="page backups">
      <div className="lead">
        <h1>{texts.title(timeline.fulls.length)}</h1>
        <p>{texts.about(zonedTime(Date.parse(timeline.asOf), language))}</p>
        {hasServices && <BackUp cluster={cluster} pins={timeline.pins} />}
      </div>
      <ErrorBoundary>
        <BackupList cluster={cluster} timeline={timeline} />
      </ErrorBoundary>
      <ErrorBoundary>
        <Pins cluster={cluster} timeline={timeline} moment={moment} hasServices={hasServices} />
      </ErrorBoundary>
    </main>
  );
}
