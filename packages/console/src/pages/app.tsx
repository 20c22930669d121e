import type { Cluster, Moment, Timeline } from '@etcd-ops/http-api';
import { Suspense, useRef, type ReactNode } from 'react';
import { useSession } from './access/session.ts';
import { ApiProblem } from './base/api.ts';
import { go, usePlace, type ClusterPlace, type Page, type Place } from './base/place.ts';
import { useClusters, useMoment, useTimeline } from './base/queries.ts';
import { unsavedHash } from './base/unsaved.ts';
import { ClusterPage } from './cluster/cluster-page.tsx';
import { FleetPage } from './fleet/fleet-page.tsx';
import { useOnlyCluster } from './fleet/use-fleet.ts';
import { useBrowsing, type Browsing } from './keys/browsing.ts';
import { focusDifference } from './keys/diff-view.tsx';
import { KeysPage } from './keys/keys-page.tsx';
import { useLive } from './live/use-live.ts';
import { Failure, PendingPage } from './parts/failure.tsx';
import { lazily } from './parts/lazily.tsx';
import { ShortcutList, useShortcuts } from './parts/shortcuts.tsx';
import { TopBar } from './parts/top-bar.tsx';
import { placeAtPresent, StoredNowStrip, WhenStrip } from './parts/when-strip.tsx';
import { OutagePage } from './problems/outage-page.tsx';
import { usePresentMembers } from './problems/use-present-members.ts';
import { RestorePage } from './restore/restore-page.tsx';
import { RollbackPage } from './rollback/rollback-page.tsx';
import { FindLoss } from './timeline/find-loss.tsx';
import { UndeletePage } from './undelete/undelete-page.tsx';
import { StoredTimelinePage } from './timeline/stored-timeline-page.tsx';

/** These pages show the running cluster. So does the keys page, unless a moment is chosen. */
const LIVE_PAGES: ReadonlySet<Page> = new Set(['watch', 'leases', 'users', 'members']);
const LivePages = lazily(async () => (await import('./live/live-pages.tsx')).LivePages);

const StoredRestorePage = lazily(async () => (await import('./restore/stored-restore-page.tsx')).StoredRestorePage);
const BackupsPage = lazily(async () => (await import('./backups/backups-page.tsx')).BackupsPage);
const DeletedPage = lazily(async () => (await import('./deleted/deleted-page.tsx')).DeletedPage);
const UsagePage = lazily(async () => (await import('./usage/usage-page.tsx')).UsagePage);

const TasksPage = lazily<object>(async () => (await import('./records/tasks-page.tsx')).TasksPage);
const AuditPage = lazily<object>(async () => (await import('./records/audit-page.tsx')).AuditPage);

/**
 * The console's router: shows a page of the fleet or of one cluster, as the URL says. A "place" is the parsed URL. Its `at` names a moment,
 * which is a past revision in the backups. Without `at`, pages show the present.
 */
export function App(): ReactNode {
  const wanted = usePlace();
  const { data: session } = useSession();
  const only = useOnlyCluster(session?.hasFleet === true);
  // The start page of a single cluster is its overview, which has the address `timeline`.
  const place = wanted.page === 'timeline' ? { ...wanted, cluster: wanted.cluster ?? only } : wanted;
  // The list of a fleet does not need the names of its clusters first.
  const isList = ['fleet', 'tasks', 'audit'].includes(place.page) || place.cluster === undefined;
  return session?.hasFleet === true && isList ? <FleetPages page={place.page} /> : <PagesOfClusters place={place} />;
}

function PagesOfClusters({ place }: { place: Place }): ReactNode {
  const { data: clusters, error, refetch } = useClusters();
  if (clusters === undefined) return <PendingPage title="etcd-ops" error={error} onRetry={() => void refetch()} />;
  const isFleet = clusters.length === 0 || clusters.some(({ source }) => source === 'fleet');
  const cluster = place.cluster ?? (isFleet ? undefined : clusters[0]?.name);
  if (cluster === undefined || (place.page === 'fleet' && isFleet)) return <FleetPages page={place.page} />;
  const source = clusters.find(({ name }) => name === cluster)?.source;
  const page = pageOf(place.page, source);
  return <FrameOfCluster place={{ ...place, cluster, page }} clusters={clusters} />;
}

interface ClusterProps {
  place: ClusterPlace;
  clusters: readonly Cluster[];
}

/** The frame around a cluster's pages. It stays mounted when the cluster changes, so that the cluster selector keeps the focus. */
function FrameOfCluster({ place: wanted, clusters }: ClusterProps): ReactNode {
  const { cluster } = wanted;
  const { data: live, error } = useLive(cluster);
  const dialog = useRef<HTMLDialogElement>(null);
  const showShortcuts = (): void => dialog.current?.showModal();
  useShortcuts({ '?': showShortcuts });
  // A cluster that the server does not reach has no such pages.
  const place = live?.state === 'none' && LIVE_PAGES.has(wanted.page) ? { ...wanted, page: 'keys' as const } : wanted;
  const isLive = live === undefined ? error instanceof ApiProblem : live.state !== 'none';
  const isFleet = clusters.some(({ source }) => source === 'fleet');
  const canRestore = canRestoreFrom(clusters.find(({ name }) => name === cluster)?.source);
  return (
    <>
      <TopBar place={place} clusters={clusters} isLive={isLive} onShortcuts={showShortcuts} />
      <ClusterPages key={cluster} place={place} isFleet={isFleet} canRestore={canRestore} />
      <ShortcutList dialog={dialog} isFleet={isFleet} canRestore={canRestore} />
    </>
  );
}

/** Returns the wanted page, or a default one if the cluster lacks it. The source `etcd` is a running cluster without backups. */
function pageOf(wanted: Page, source: Cluster['source'] | undefined): Page {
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

function FleetPages({ page }: { page: Page }): ReactNode {
  const dialog = useRef<HTMLDialogElement>(null);
  const showShortcuts = (): void => dialog.current?.showModal();
  useShortcuts({ '?': showShortcuts });
  return (
    <>
      <TopBar
        place={{ page: page === 'tasks' || page === 'audit' ? page : 'fleet' }}
        clusters={[]}
        isLive={false}
        onShortcuts={showShortcuts}
      />
      <Suspense fallback={<PendingPage title="etcd-ops" error={null} />}>
        {page === 'tasks' ? <TasksPage /> : page === 'audit' ? <AuditPage /> : <FleetPage />}
      </Suspense>
      <ShortcutList dialog={dialog} isFleet canRestore />
    </>
  );
}

/** Chooses between the pages of the running cluster, those of its backups, and the outage page. */
function ClusterPages(props: { place: ClusterPlace; isFleet: boolean; canRestore: boolean }): ReactNode {
  const { place, isFleet, canRestore } = props;
  const { cluster, at, page } = place;
  const { data: timeline, error, refetch } = useTimeline(cluster);
  const moment = useMoment(cluster, at);
  const lastAt = useRef(at);
  lastAt.current = at ?? lastAt.current;
  const last = useMoment(cluster, lastAt.current);
  const { data: live, error: liveError } = useLive(cluster);
  const browsing = useBrowsing(place);
  const hasMoment = page === 'keys' || page === 'usage';
  const isPresent = hasMoment ? (at ?? place.since ?? place.lost) === undefined : LIVE_PAGES.has(page);
  // Without an answer of the server, the page of the backups tells what to do.
  const isLive = isPresent && (live === undefined ? liveError instanceof ApiProblem : live.state === 'live');
  const isUnknown = isPresent && live === undefined && liveError === null;
  useShortcuts({
    'g t': () => go({ page: 'timeline', cluster, at }),
    ...(isFleet ? { 'g f': () => go({ page: 'fleet' }) } : {}),
    ...(canRestore ? { 'g r': () => go({ page: 'restore', cluster, at }) } : {}),
    ',': () => focusDifference(-1),
    '.': () => focusDifference(1),
    'g k': () => go({ page: 'keys', cluster, at }),
    n: () =>
      go(at === undefined || LIVE_PAGES.has(page) ? placeAtMoment(place, lastAt.current) : placeAtPresent(place)),
  });
  // Without a quorum, etcd lets these pages wait and then time out, which hides the cause.
  const needsQuorum = isPresent && page !== 'members';
  const isInDoubt = needsQuorum && (live === undefined || liveError !== null);
  const { outages } = usePresentMembers(cluster, isInDoubt);
  document.title = `${cluster} – etcd-ops`;
  if (isInDoubt && outages.length > 0 && unsavedHash() === undefined) {
    return <OutagePage place={place} timeline={timeline} outages={outages} />;
  }
  return (
    <>
      {isLive && (
        <Suspense fallback={<PendingPage title={cluster} error={null} />}>
          <LivePages place={place} timeline={timeline} browsing={browsing} last={last.data} />
        </Suspense>
      )}
      {!['timeline', 'backups', 'restore'].includes(page) && !isLive && moment.data !== undefined && (
        <WhenStrip place={place} timeline={timeline} moment={moment.data} />
      )}
      {hasMoment && at === undefined && !isLive && !isUnknown && timeline?.newest !== undefined && (
        <StoredNowStrip place={place} newest={timeline.newest} last={last.data} />
      )}
      {isUnknown && <PendingPage title={cluster} error={null} />}
      {timeline === undefined && page !== 'timeline' && !(isFleet && page === 'restore') && !isLive && !isUnknown ? (
        <PendingPage title={cluster} error={error} onRetry={() => void refetch()} />
      ) : (
        // The first page of a fleet's cluster shows it below its verdict.
        error !== null &&
        !isLive &&
        !(isFleet && page === 'timeline') && <Failure error={error} onRetry={() => void refetch()} />
      )}
      {/* Pages that open a moment show its failure themselves. If the timeline fails too, it does. */}
      {moment.error !== null &&
        !hasMoment &&
        (page !== 'timeline' || (moment.error instanceof ApiProblem && error === null)) && (
          <Failure error={moment.error} onRetry={() => void moment.refetch()} />
        )}
      <StoredPages
        place={place}
        timeline={timeline}
        browsing={browsing}
        isFleet={isFleet}
        moment={moment.data}
        isNow={isLive || isUnknown}
      />
    </>
  );
}

/** The same page at a moment; the keys instead of a page that shows only the running cluster. */
function placeAtMoment(place: ClusterPlace, at: string | undefined): ClusterPlace {
  return at === undefined ? place : { ...place, page: LIVE_PAGES.has(place.page) ? 'keys' : place.page, at };
}

/** The pages about backups. */
function StoredPages(props: {
  place: ClusterPlace;
  timeline: Timeline | undefined;
  moment: Moment | undefined;
  browsing: Browsing;
  isFleet: boolean;
  /** The running cluster is shown instead, or may be. */
  isNow: boolean;
}): ReactNode {
  const { place, timeline, moment, browsing, isFleet, isNow } = props;
  const { page } = place;
  const Overview = isFleet ? ClusterPage : StoredTimelinePage;
  if (page === 'timeline') return <Overview place={place} timeline={timeline} moment={moment} />;
  if (page === 'restore' && isFleet) return <RestorePage place={place} moment={moment} />;
  if (timeline === undefined || isNow) return null;
  return (
    <Suspense fallback={<PendingPage title={place.cluster} error={null} />}>
      {page === 'restore' && <StoredRestorePage place={place} timeline={timeline} moment={moment} />}
      {page === 'keys' &&
        (place.lost === undefined ? (
          <KeysPage place={place} timeline={timeline} browsing={browsing} />
        ) : (
          <FindLoss place={place} timeline={timeline} />
        ))}
      {page === 'backups' && <BackupsPage place={place} timeline={timeline} moment={moment} hasServices={isFleet} />}
      {page === 'audit' && <AuditPage />}
      {page === 'usage' && <UsagePage place={place} timeline={timeline} />}
      {page === 'rollback' && <RollbackPage place={place} timeline={timeline} moment={moment} />}
      {page === 'deleted' && <DeletedPage place={place} timeline={timeline} />}
      {page === 'undelete' && <UndeletePage place={place} timeline={timeline} moment={moment} />}
    </Suspense>
  );
}
