import type { Cluster, Moment, Timeline } from '@etcd-ops/http-api';
import { Suspense, useRef, type ReactNode } from 'react';
import { NoAccess, useIsHidden } from './access/no-access.tsx';
import { useSession } from './access/session.ts';
import { ApiProblem } from './base/api.ts';
import { go, useRoute, type ClusterRoute, type Page, type Route } from './base/route.ts';
import { useClusters, useMoment, useTimeline } from './base/queries.ts';
import { unsavedHash } from './base/unsaved.ts';
import { ClusterPage } from './cluster/cluster-page.tsx';
import { InactiveDaemon } from './cluster/inactive-daemon.tsx';
import { FleetPage } from './fleet/fleet-page.tsx';
import { useOnlyCluster } from './fleet/use-fleet.ts';
import { useBrowsing, type Browsing } from './keys/browsing.ts';
import { focusDifference } from './keys/diff-view.tsx';
import { KeysPage } from './keys/keys-page.tsx';
import { useLive } from './live/use-live.ts';
import { ErrorBoundary } from './parts/error-boundary.tsx';
import { Failure, PendingPage } from './parts/failure.tsx';
import { lazily } from './parts/lazily.tsx';
import { ShortcutList, useShortcuts } from './parts/shortcuts.tsx';
import { TopBar } from './parts/top-bar.tsx';
import { routeAtPresent, StoredNowStrip, WhenStrip } from './parts/when-strip.tsx';
import { OutagePage } from './problems/outage-page.tsx';
import { usePresentMembers } from './problems/use-present-members.ts';
import { ChooseState, statesToChoose } from './restore/choose-state.tsx';
import { RestorePage } from './restore/restore-page.tsx';
import { RollbackPage } from './rollback/rollback-page.tsx';
import { FindLoss } from './timeline/find-loss.tsx';
import { UndeletePage } from './undelete/undelete-page.tsx';
import { StoredTimelinePage } from './timeline/stored-timeline-page.tsx';

/** The pages that always show the running cluster. The keys page also shows it, unless a point in time is chosen. */
const LIVE_PAGES: ReadonlySet<Page> = new Set(['watch', 'leases', 'users', 'members']);
const LivePages = lazily(async () => (await import('./live/live-pages.tsx')).LivePages);

const StoredRestorePage = lazily(async () => (await import('./restore/stored-restore-page.tsx')).StoredRestorePage);
const BackupsPage = lazily(async () => (await import('./backups/backups-page.tsx')).BackupsPage);
const DeletedPage = lazily(async () => (await import('./deleted/deleted-page.tsx')).DeletedPage);
const UsagePage = lazily(async () => (await import('./usage/usage-page.tsx')).UsagePage);

const TasksPage = lazily<object>(async () => (await import('./records/tasks-page.tsx')).TasksPage);
const AuditPage = lazily<object>(async () => (await import('./records/audit-page.tsx')).AuditPage);

/**
 * The console's router. It shows a page of the fleet or of one cluster, depending on the URL.
 *
 * In the code, a `Route` is the parsed URL. The `at` field of a route names the point in time to show. Without `at`, pages show the current
 * state.
 */
export function App(): ReactNode {
  const wanted = useRoute();
  const { data: session } = useSession();
  // While the daemon of this host is not active, its clusters are shown as repositories.
  const { data: clusters } = useClusters();
  const hasFleet = session?.hasFleet === true && clusters?.[0]?.source !== 'repository';
  const onlyCluster = useOnlyCluster(hasFleet);
  // If the console serves only one cluster, the start page is that cluster's overview. The overview's route is named `timeline`.
  const route = wanted.page === 'timeline' ? { ...wanted, cluster: wanted.cluster ?? onlyCluster } : wanted;
  // The fleet-wide pages can be shown without waiting for the names of the clusters.
  const isFleetWide = ['fleet', 'tasks', 'audit'].includes(route.page) || route.cluster === undefined;
  return hasFleet && isFleetWide ? <FleetPages page={route.page} /> : <PagesOfClusters route={route} />;
}

function PagesOfClusters({ route }: { route: Route }): ReactNode {
  const { data: clusters, error, refetch } = useClusters();
  const isHidden = useIsHidden(route.cluster);
  if (isHidden) return <FleetPages page="fleet" hidden={route.cluster} />;
  if (clusters === undefined) return <PendingPage title="etcd-ops" error={error} onRetry={() => void refetch()} />;
  const isFleet = clusters.length === 0 || clusters.some(({ source }) => source === 'fleet');
  const cluster = route.cluster ?? (isFleet ? undefined : clusters[0]?.name);
  if (cluster === undefined || (route.page === 'fleet' && isFleet)) return <FleetPages page={route.page} />;
  const source = clusters.find(({ name }) => name === cluster)?.source;
  const page = availablePage(route.page, source);
  return <FrameOfCluster route={{ ...route, cluster, page }} clusters={clusters} />;
}

interface ClusterProps {
  route: ClusterRoute;
  clusters: readonly Cluster[];
}

/** The frame around a cluster's pages. It stays mounted when the cluster changes, so that the cluster selector keeps the focus. */
function FrameOfCluster({ route: wanted, clusters }: ClusterProps): ReactNode {
  const { cluster } = wanted;
  const { data: live, error } = useLive(cluster);
  const dialog = useRef<HTMLDialogElement>(null);
  const showShortcuts = (): void => dialog.current?.showModal();
  useShortcuts({ '?': showShortcuts });
  // Fall back to the keys page if the server has no access to the running cluster.
  const route = live?.state === 'none' && LIVE_PAGES.has(wanted.page) ? { ...wanted, page: 'keys' as const } : wanted;
  // An error response means that the server has access to a running cluster, but that the cluster is failing.
  const isLive = live === undefined ? error instanceof ApiProblem : live.state !== 'none';
  const isFleet = clusters.some(({ source }) => source === 'fleet');
  const canRestore = canRestoreFrom(clusters.find(({ name }) => name === cluster)?.source);
  return (
    <>
      <TopBar route={route} clusters={clusters} isLive={isLive} onShortcuts={showShortcuts} />
      {clusters[0]?.isOfDaemon === true && !isFleet && <InactiveDaemon />}
      <ErrorBoundary key={cluster} isPage>
        {/* The audit log must not depend on the backups, which may be unreachable. */}
        {route.page === 'audit' ? (
          <Suspense fallback={<PendingPage title={cluster} error={null} />}>
            <AuditPage />
          </Suspense>
        ) : (
          <ClusterPages route={route} isFleet={isFleet} canRestore={canRestore} />
        )}
      </ErrorBoundary>
      <ShortcutList dialog={dialog} isFleet={isFleet} canRestore={canRestore} />
    </>
  );
}

/**
 * Returns the requested page, or a default page if the requested page is unavailable for this cluster. `source` is `etcd` for a running
 * cluster without backups.
 */
function availablePage(wanted: Page, source: Cluster['source'] | undefined): Page {
  if (source === 'etcd') {
    return ['timeline', 'backups', 'fleet', 'restore', 'deleted', 'undelete', 'rollback', 'tasks'].includes(wanted)
      ? 'keys'
      : wanted;
  }
  return wanted === 'fleet' ||
    wanted === 'tasks' ||
    (['backups', 'restore', 'deleted'].includes(wanted) && !canRestoreFrom(source))
    ? 'timeline'
    : wanted;
}

function canRestoreFrom(source: Cluster['source'] | undefined): boolean {
  return source === 'fleet' || source === 'repository';
}

/** @param hidden The cluster that the URL names, if the user has no access to it. */
function FleetPages({ page, hidden }: { page: Page; hidden?: string | undefined }): ReactNode {
  const dialog = useRef<HTMLDialogElement>(null);
  const showShortcuts = (): void => dialog.current?.showModal();
  useShortcuts({ '?': showShortcuts });
  return (
    <>
      <TopBar
        route={{ page: page === 'tasks' || page === 'audit' ? page : 'fleet' }}
        clusters={[]}
        isLive={false}
        onShortcuts={showShortcuts}
      />
      <Suspense fallback={<PendingPage title="etcd-ops" error={null} />}>
        <ErrorBoundary isPage>
          {page === 'tasks' ? (
            <TasksPage />
          ) : page === 'audit' ? (
            <AuditPage />
          ) : hidden === undefined ? (
            <FleetPage />
          ) : (
            <NoAccess cluster={hidden} />
          )}
        </ErrorBoundary>
      </Suspense>
      <ShortcutList dialog={dialog} isFleet canRestore />
    </>
  );
}

/** Chooses between the pages of the running cluster, those of its backups, and the outage page. */
function ClusterPages(props: { route: ClusterRoute; isFleet: boolean; canRestore: boolean }): ReactNode {
  const { route, isFleet, canRestore } = props;
  const { cluster, at, page } = route;
  const { data: timeline, error, refetch } = useTimeline(cluster);
  const moment = useMoment(cluster, at);
  // Remember the last chosen point in time, so that the user can switch back to it from the present.
  const lastChosenAt = useRef(at);
  lastChosenAt.current = at ?? lastChosenAt.current;
  const lastMoment = useMoment(cluster, lastChosenAt.current);
  const { data: live, error: liveError } = useLive(cluster);
  const browsing = useBrowsing(route);
  const canShowMoment = page === 'keys' || page === 'usage';
  // The keys and usage pages show the present unless the URL names a point in time. The pages of `LIVE_PAGES` always do.
  const wantsPresent = canShowMoment ? (at ?? route.since ?? route.lost) === undefined : LIVE_PAGES.has(page);
  // If the console's server does not respond, show the backup pages, because their error message explains what to do.
  const isLive = wantsPresent && (live === undefined ? liveError instanceof ApiProblem : live.state === 'live');
  const isLiveStatePending = wantsPresent && live === undefined && liveError === null;
  useShortcuts({
    'g t': () => go({ page: 'timeline', cluster, at }),
    ...(isFleet ? { 'g f': () => go({ page: 'fleet' }) } : {}),
    ...(canRestore ? { 'g r': () => go({ page: 'restore', cluster, at }) } : {}),
    ',': () => focusDifference(-1),
    '.': () => focusDifference(1),
    'g k': () => go({ page: 'keys', cluster, at }),
    n: () =>
      go(at === undefined || LIVE_PAGES.has(page) ? routeAtMoment(route, lastChosenAt.current) : routeAtPresent(route)),
  });
  // Check whether the page needs an etcd quorum. If quorum is lost, the outage page replaces it, because its requests would only time out
  // without showing the cause.
  const needsQuorum = wantsPresent && page !== 'members';
  const mayLackQuorum = needsQuorum && (live === undefined || liveError !== null);
  const { outages } = usePresentMembers(cluster, mayLackQuorum);
  document.title = `${cluster} – etcd-ops`;
  // A page with unsaved text is never replaced. Neither is a running watch, which would lose its rows and its position.
  const isWatching = page === 'watch' && live !== undefined;
  if (mayLackQuorum && outages.length > 0 && unsavedHash() === undefined && !isWatching) {
    return <OutagePage route={route} timeline={timeline} outages={outages} />;
  }
  // The overview and a fleet's restore page can be shown before the timeline has loaded.
  const needsTimeline = page !== 'timeline' && !(isFleet && page === 'restore');
  return (
    <>
      {isLive && (
        <Suspense fallback={<PendingPage title={cluster} error={null} />}>
          <LivePages route={route} timeline={timeline} browsing={browsing} last={lastMoment.data} />
        </Suspense>
      )}
      {!['timeline', 'backups', 'restore'].includes(page) && !isLive && moment.data !== undefined && (
        <WhenStrip route={route} timeline={timeline} moment={moment.data} />
      )}
      {canShowMoment && at === undefined && !isLive && !isLiveStatePending && timeline?.newest !== undefined && (
        <StoredNowStrip route={route} newest={timeline.newest} last={lastMoment.data} />
      )}
      {isLiveStatePending && <PendingPage title={cluster} error={null} />}
      {timeline === undefined && needsTimeline && !isLive && !isLiveStatePending ? (
        <PendingPage title={cluster} error={error} onRetry={() => void refetch()} />
      ) : (
        // The overview page already shows this error below its headline.
        error !== null && !isLive && page !== 'timeline' && <Failure error={error} onRetry={() => void refetch()} />
      )}
      {/* Pages that open a point in time show this error themselves. If the timeline request fails too, only its error is shown. */}
      {moment.error !== null &&
        !canShowMoment &&
        (page !== 'timeline' || (moment.error instanceof ApiProblem && error === null)) && (
          <Failure error={moment.error} onRetry={() => void moment.refetch()} />
        )}
      <StoredPages
        route={route}
        timeline={timeline}
        browsing={browsing}
        isFleet={isFleet}
        moment={moment.data}
        isNow={isLive || isLiveStatePending}
      />
    </>
  );
}

/** Returns the route of the same page at a point in time. Pages that show only the running cluster are replaced by the keys page. */
function routeAtMoment(route: ClusterRoute, at: string | undefined): ClusterRoute {
  return at === undefined ? route : { ...route, page: LIVE_PAGES.has(route.page) ? 'keys' : route.page, at };
}

function StoredPages(props: {
  route: ClusterRoute;
  timeline: Timeline | undefined;
  moment: Moment | undefined;
  browsing: Browsing;
  isFleet: boolean;
  /**
   * Whether the page shows the running cluster instead of the backups. It is also true while it is still unknown whether the running
   * cluster is available.
   */
  isNow: boolean;
}): ReactNode {
  const { route, timeline, moment, browsing, isFleet, isNow } = props;
  const { page } = route;
  const Overview = isFleet ? ClusterPage : StoredTimelinePage;
  if (page === 'timeline') return <Overview route={route} timeline={timeline} moment={moment} />;
  if (page === 'restore' && moment !== undefined && statesToChoose(moment).length > 0) {
    return <ChooseState route={route} moment={moment} />;
  }
  if (page === 'restore' && isFleet) return <RestorePage route={route} moment={moment} />;
  if (timeline === undefined || isNow) return null;
  return (
    <Suspense fallback={<PendingPage title={route.cluster} error={null} />}>
      {page === 'restore' && <StoredRestorePage route={route} timeline={timeline} moment={moment} />}
      {page === 'keys' &&
        (route.lost === undefined ? (
          <KeysPage route={route} timeline={timeline} browsing={browsing} />
        ) : (
          <FindLoss route={route} timeline={timeline} />
        ))}
      {page === 'backups' && <BackupsPage route={route} timeline={timeline} moment={moment} hasServices={isFleet} />}
      {page === 'usage' && <UsagePage route={route} timeline={timeline} />}
      {page === 'rollback' && <RollbackPage route={route} timeline={timeline} moment={moment} />}
      {page === 'deleted' && <DeletedPage route={route} timeline={timeline} />}
      {page === 'undelete' && <UndeletePage route={route} timeline={timeline} moment={moment} />}
    </Suspense>
  );
}
