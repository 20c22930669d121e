import type { LiveHistory, LiveTimeline } from '@etcd-ops/http-api';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useEffect, type ReactNode } from 'react';
import { ask } from '../base/api.ts';
import { useTexts } from '../base/preferences.ts';
import { go, type ClusterRoute } from '../base/route.ts';
import { diffHref, VersionRow, type Version, HistoryEnd } from '../keys/history-pane.tsx';
import { useHistory, type StoredVersions } from '../keys/use-history.ts';
import { Failure, Waiting } from '../parts/failure.tsx';
import { LastChangeLink } from '../rollback/rollback-link.tsx';
import { useLiveTexts } from './live-texts.ts';
import { livePath } from './use-live.ts';

/** How often the page checks which timeline the cluster is on. The interval can be long, because only a restore starts a new timeline. */
const TIMELINE_STALE_MS = 30_000;

interface LiveHistoryProps {
  route: ClusterRoute;
  name: string;
  /** The revision of the current value. When it changes, the key has a new version. */
  current: number | undefined;
  /** The version that is compared with the current one. */
  compared: number | undefined;
  /** The newest revision in the backups, if there are any. */
  backedUpTo: number | undefined;
  /** Whether the user has asked to see the value of this Secret. */
  reveals: boolean;
  onCompare: (revision: number | undefined) => void;
}

/**
 * Lists the versions of a key from both etcd and the backups. Clicking a version that etcd has not compacted compares it with the current
 * value. Clicking any other version opens it in the backup browser.
 */
export function LiveHistoryPane(props: LiveHistoryProps): ReactNode {
  const { route, name, current, compared, backedUpTo, reveals, onCompare } = props;
  const { cluster } = route;
  const texts = useTexts();
  const liveTexts = useLiveTexts();
  const hasBackups = backedUpTo !== undefined;
  const { data, error, refetch, isFetching, fetchNextPage } = useInfiniteQuery({
    queryKey: ['live-history', cluster, name, current],
    queryFn: async ({ pageParam: revision }) =>
      await ask<LiveHistory>(livePath(cluster, '/history'), { key: name, revision }),
    initialPageParam: undefined as number | undefined,
    getNextPageParam: ({ next }) => next,
    select: ({ pages }) => ({ begins: pages.at(-1)!.begins, versions: pages.flatMap((page) => page.versions) }),
    staleTime: Infinity,
  });
  const backups = useStoredHistory(cluster, { name, hasBackups, reveals });
  const stored = new Set(backups.versions?.map(({ revision }) => revision));
  // Read the backups again when they have reached a version that so far only etcd had.
  const reached = data?.versions.find(({ revision }) => revision <= (backedUpTo ?? 0))?.revision;
  const isOutdated = backups.versions !== undefined && reached !== undefined && !stored.has(reached);
  useEffect(() => {
    if (isOutdated) backups.retry();
  }, [isOutdated, reached]);
  // The versions from the backups are loaded page by page, newest first. Until all pages are loaded, hide any version from etcd that is
  // older than the oldest version loaded so far. Otherwise the merged list would have holes.
  const oldestShownRevision = backups.older > 0 ? backups.versions!.at(-1)!.revision : 0;
  const versions = mergeVersions(
    data?.versions.filter(({ revision }) => revision >= oldestShownRevision) ?? [],
    backups.versions ?? [],
  );
  const oldestInEtcd = data?.versions.at(-1)?.revision;
  // `begins` says why etcd's own history goes back no further. That does not matter if the backups continue it.
  const showsBeginning =
    backups.versions === undefined
      ? !backups.isFetching
      : data?.begins !== 'created' &&
        oldestInEtcd !== undefined &&
        oldestInEtcd >= oldestShownRevision &&
        !stored.has(oldestInEtcd);
  const isMissing = ({ revision }: Version): boolean =>
    backups.versions !== undefined && !stored.has(revision) && !(backups.isFetching && revision <= backedUpTo!);
  const choose = (version: Version): void => {
    if (version.revision === current) return onCompare(undefined);
    // A timeline number of 0 means that the version came from etcd instead of the backups, so there is no backup to open.
    if (version.action === 'deleted' && version.timeline === 0) return onCompare(undefined);
    const isInEtcd = data?.versions.some(({ revision }) => revision === version.revision) === true;
    if (version.action !== 'deleted' && isInEtcd) return onCompare(version.revision);
    go({ ...route, at: `${version.revision}@${version.timeline}` });
  };
  return (
    <section className="history-pane live" aria-labelledby="history-title">
      <h2 id="history-title">{texts.history}</h2>
      {hasBackups && <LastChangeLink cluster={cluster} name={name} />}
      {error !== null && <Failure error={error} onRetry={() => void refetch()} />}
      {data === undefined && error === null && <Waiting>{liveTexts.loading}</Waiting>}
      <ol>
        {versions.map((version, index) => (
          <VersionRow
            key={`${version.timeline}/${version.revision}`}
            version={version}
            isCurrent={version.revision === (compared ?? current)}
            onChoose={() => choose(version)}
            note={isMissing(version) ? liveTexts.notBackedUp : undefined}
            changed={
              stored.has(version.revision) && stored.has(versions[index + 1]?.revision ?? 0)
                ? diffHref(route, version, versions[index + 1])
                : undefined
            }
          />
        ))}
      </ol>
      {data !== undefined && showsBeginning && (
        <p className="quiet small">
          {versions.length === 0 && data.begins !== 'unknown' ? liveTexts.noHistory : liveTexts.begins[data.begins]}
        </p>
      )}
      {data?.begins === 'cut' && showsBeginning && (
        <button type="button" className="button" disabled={isFetching} onClick={() => void fetchNextPage()}>
          {liveTexts.showOlder}
        </button>
      )}
      {backups.isOther && <p className="quiet small">{liveTexts.otherTimeline}</p>}
      {backups.error !== null && backups.error.message !== error?.message && (
        <Failure error={backups.error} onRetry={backups.retry} />
      )}
      {backups.versions !== undefined && <HistoryEnd history={backups} count={stored.size} />}
    </section>
  );
}

interface StoredHistory extends StoredVersions {
  /** Whether the backups belong to a different timeline than the running cluster. Equal revision numbers then refer to different data. */
  isOther: boolean;
}

/** Reads the versions of a key from the backups, provided that the backups and the running cluster share the same timeline. */
function useStoredHistory(
  cluster: string,
  { name, hasBackups, reveals }: { name: string; hasBackups: boolean; reveals: boolean },
): StoredHistory {
  const liveTimeline = useQuery({
    queryKey: ['continued-timeline', cluster],
    queryFn: async () => await ask<LiveTimeline>(livePath(cluster, '/timeline')),
    enabled: hasBackups,
    staleTime: TIMELINE_STALE_MS,
  });
  const timeline = liveTimeline.data?.timeline;
  const history = useHistory(cluster, { key: name, timeline, reveals });
  return {
    ...history,
    ...(liveTimeline.error !== null && { error: liveTimeline.error, retry: () => void liveTimeline.refetch() }),
    isFetching: liveTimeline.isFetching || history.isFetching,
    isOther: liveTimeline.data !== undefined && timeline === undefined,
  };
}

/** Merges the versions from etcd and the backups, newest first. If both have a version, the backup's entry wins, because it has a time. */
function mergeVersions(live: readonly Version[], stored: readonly Version[]): Version[] {
  const known = new Set(stored.map(({ revision }) => revision));
  const all = [...live.filter(({ revision }) => !known.has(revision)), ...stored];
  return all.toSorted((left, right) => right.revision - left.revision);
}
