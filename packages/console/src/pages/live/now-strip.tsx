import type { Moment, Timeline } from '@etcd-ops/http-api';
import { useQueryClient } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { ApiProblem } from '../base/api.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { go, type ClusterRoute } from '../base/route.ts';
import { useOldestAnswer } from '../base/shown-answers.ts';
import { age, shortTime } from '../base/times.ts';
import { useClock, useIsOld } from '../base/use-clock.ts';
import { useClusterTexts } from '../cluster/cluster-texts.ts';
import { Icon } from '../parts/icon.tsx';
import { MomentSwitch, NowLabel } from '../parts/moment-switch.tsx';
import { useMomentName } from '../parts/when-strip.tsx';
import { useLiveTexts } from './live-texts.ts';
import { refreshLive, useLive } from './use-live.ts';

/** The bar above pages of the running cluster. It shows the revision and age of the data, and a switch to the backups. */
export function NowStrip(props: {
  route: ClusterRoute;
  timeline: Timeline | undefined;
  /** The point in time that the user viewed before switching to the running cluster. */
  last: Moment | undefined;
  /** The revision and time of the page's data, once it is loaded. */
  shown?: { revision: number; atMs: number } | undefined;
  /** The current revision of etcd. */
  newest?: number | undefined;
  onRefresh?: () => void;
}): ReactNode {
  const { route, timeline, last, shown, newest = 0 } = props;
  const texts = useTexts();
  const liveTexts = useLiveTexts();
  const { language } = usePreferences();
  const nowMs = useClock();
  const nameOf = useMomentName();
  const clusterTexts = useClusterTexts();
  const { error, dataUpdatedAt } = useLive(route.cluster);
  // A status below 500 means that the request was rejected, not that the cluster is down.
  const isUnreachable = error !== null && !(error instanceof ApiProblem && error.problem.status < 500);
  const backup = timeline?.newest;
  const pastMomentId = last?.id ?? (backup === undefined ? undefined : `${backup.revision}@${backup.timeline}`);
  const newerRevisions = shown === undefined ? 0 : newest - shown.revision;
  const queries = useQueryClient();
  const oldestAnswerMs = useOldestAnswer();
  // Determine the age of the data on the page. The console polls etcd's current revision, and the keys are up to date as long as that
  // revision is unchanged. The members page ignores the result of this polling, because the polling fails without a quorum.
  const polledMs = route.page === 'members' || dataUpdatedAt === 0 ? Infinity : dataUpdatedAt;
  const outdatedKeysMs = shown !== undefined && newerRevisions > 0 ? shown.atMs : Infinity;
  // The page is as old as its oldest part. Infinity stands for a part that does not count.
  const oldestMs = Math.min(oldestAnswerMs, polledMs, outdatedKeysMs);
  const isOld = useIsOld(oldestMs) || (isUnreachable && polledMs < Infinity);
  const staleLabel = isOld ? texts.asOf(shortTime(oldestMs, language)) : undefined;
  const onRefresh = props.onRefresh ?? (isOld ? () => refreshLive(queries) : undefined);
  return (
    <section className={isUnreachable ? 'when live silent' : 'when live'} aria-label={liveTexts.runningCluster}>
      {pastMomentId === undefined ? (
        <p className="direction">
          <NowLabel dated={staleLabel} />
        </p>
      ) : (
        <MomentSwitch
          value="now"
          dated={staleLabel}
          then={last === undefined ? liveTexts.newestBackup : nameOf(last)}
          onThen={() => go({ ...route, page: route.page === 'usage' ? 'usage' : 'keys', at: pastMomentId })}
        />
      )}
      <p className="facts">
        {isUnreachable && (
          <span className="state-word bad" role="status">
            <Icon sign="bad" />
            {dataUpdatedAt === 0 ? clusterTexts.silent : clusterTexts.silentSince(shortTime(dataUpdatedAt, language))}
          </span>
        )}
        {shown !== undefined && (
          <>
            <code>{texts.revision(shown.revision.toLocaleString(language))}</code>
            <span>{liveTexts.readAgo(age(nowMs - shown.atMs, texts))}</span>
          </>
        )}
      </p>
      {onRefresh !== undefined && (
        <p className="facts">
          {newerRevisions > 0 && <span>{liveTexts.newerRevisions(newerRevisions)}</span>}
          <button type="button" className="button" onClick={onRefresh}>
            {liveTexts.refresh}
          </button>
        </p>
      )}
    </section>
  );
}
