import type { Moment, Point } from '@etcd-ops/http-api';
import { useState, type ReactNode, Suspense } from 'react';
import type { ClusterRoute } from '../base/route.ts';
import { useClusters, useTimeline } from '../base/queries.ts';
import { typedTime } from '../base/times.ts';
import { forgetKept, useKept } from '../base/use-kept.ts';
import { useClusterState } from '../cluster/use-cluster-state.ts';
import { useSettings } from '../cluster/settings.tsx';
import { Field } from '../live/field.tsx';
import { PendingPage, Waiting } from '../parts/failure.tsx';
import { lazily } from '../parts/lazily.tsx';
import { Directories } from './directories.tsx';
import { useHostRestores } from './host-restores.ts';
import { HostSummary } from './host-summary.tsx';
import { Choice, Question, RestoreHeading, WhichMoment } from './question.tsx';
import {
  buildRestoreRequest,
  choicesOf,
  isWholeCluster,
  readPeers,
  votersOf,
  writePeers,
  type Wanted,
} from './restore-request.ts';
import { useRestoreTexts } from './restore-texts.ts';
import { Summary } from './summary.tsx';
import { useFollowedPlan, useRestore } from './use-restore.ts';

const StoredRestorePage = lazily(async () => (await import('./stored-restore-page.tsx')).StoredRestorePage);
const RestoreSummary = lazily(async () => (await import('./stored-restore-page.tsx')).RestoreSummary);

interface RestoreProps {
  route: ClusterRoute;
  moment: Moment | undefined;
}

/** The restore wizard, which shows a plan and then restores a cluster into new data directories. */
export function RestorePage(props: RestoreProps): ReactNode {
  const [wizardKey, setWizardKey] = useState(0);
  const startOver = (): void => {
    forgetKept();
    setWizardKey(wizardKey + 1);
  };
  const { cluster } = props.route;
  const texts = useRestoreTexts();
  const hasDownloads = useClusters().data?.find(({ name }) => name === cluster)?.hasDownloads === true;
  const { data: settings } = useSettings(cluster);
  const { data: state } = useClusterState(cluster);
  const { data: timeline } = useTimeline(cluster);
  // A daemon without --restore-root cannot write data directories. The page then offers a download, and a command for directories.
  const isDownloadOnly =
    hasDownloads && settings?.restoreRoots.length === 0 && state !== undefined && timeline !== undefined;
  return (
    <Suspense fallback={<PendingPage title={texts.restore} error={null} />}>
      {isDownloadOnly ? (
        <StoredRestorePage {...props} timeline={timeline} peers={writePeers(votersOf(state.members)) || undefined} />
      ) : (
        <Wizard key={wizardKey} {...props} newest={hasDownloads ? timeline?.newest : undefined} onAnother={startOver} />
      )}
    </Suspense>
  );
}

/**
 * Asks which revision to restore and in what form, and shows the plan beside the questions. `useKept` preserves the answers across reloads.
 * `wanted` is one of `all` (all members on one machine), `hosts` (each member on its own host), `one` (a single member) and `file` (a
 * snapshot file).
 * @param newest The newest backup. It is given only if the server can write a snapshot file to download.
 */
function Wizard({
  route,
  moment,
  newest,
  onAnother,
}: RestoreProps & { newest: Point | undefined; onAnother: () => void }): ReactNode {
  const { cluster, at } = route;
  const texts = useRestoreTexts();
  /** The point in time in the URL, if the user has chosen to restore the newest backup instead. */
  const [ignoredAt, setIgnoredAt] = useKept<string | undefined>('passedOver', undefined);
  const isNewest = at === undefined || ignoredAt === at;
  const [wanted, setWanted] = useKept<Wanted>('wanted', 'all');
  const [isDownload, setIsDownload] = useKept('isDownload', false);
  const pointToDownload = isDownload ? (isNewest ? newest : moment) : undefined;
  const { data: settings } = useSettings(cluster);
  const [typedRoot, setRoot] = useKept<string | undefined>('root', undefined);
  const root = typedRoot ?? `${settings?.restoreRoots[0] ?? '/restored'}/${cluster}`;
  const { data: state, error, refetch } = useClusterState(cluster);
  // A timestamp such as `2026-12-20-02-58-40`, for the names of new folders.
  const [openedAt] = useKept('openedAt', typedTime(Date.now()).replaceAll(/\D+/g, '-'));
  const answers = {
    wanted,
    moment: isNewest ? undefined : moment,
    fileFolder: `snapshot-${openedAt}`,
    // Use a new folder for each attempt, because directories from an earlier attempt have different data and must not be mixed in.
    root: wanted === 'hosts' ? `${root.replace(/(?<!\/)\/+$/, '')}/restore-${openedAt}` : root,
  };
  const [typedPeers, setPeers] = useKept<string | undefined>('peers', undefined);
  const knownVoters = votersOf(state?.members ?? []);
  const peersText = typedPeers ?? writePeers(knownVoters);
  const peers = readPeers(peersText);
  const request = buildRestoreRequest(answers, peers ?? []);
  const arePeersValid = !isWholeCluster(wanted) || peers !== undefined;
  const isReady =
    !isDownload && arePeersValid && state !== undefined && settings !== undefined && (isNewest || moment !== undefined);
  const restore = useRestore(cluster, request, isReady && wanted !== 'hosts');
  const hosts = useHostRestores(cluster, request, isReady && wanted === 'hosts');
  useFollowedPlan(cluster, isNewest && isReady ? (wanted === 'hosts' ? hosts : restore) : undefined);
  // This also detects a restore that was started before the page loaded, or by another user.
  const isRunning = state?.tasks.some((task) => task.state === 'running' && task.kind === 'restore') ?? false;
  if (state === undefined) return <PendingPage title={texts.restore} error={error} onRetry={() => void refetch()} />;
  return (
    <main className="page restore">
      <div>
        <RestoreHeading cluster={cluster} />
        <WhichMoment
          route={route}
          moment={moment}
          isNewest={isNewest}
          newest={texts.newest}
          setIsNewest={(wantsNewest) => setIgnoredAt(wantsNewest ? at : undefined)}
        />
        <Question title={texts.what}>
          {/* A restore on the members' hosts is offered only if the cluster has restorer pools for them. */}
          {choicesOf(wanted === 'hosts' || settings?.memberPools !== undefined).map((one) => (
            <Choice
              key={one}
              name="wanted"
              isChosen={!isDownload && wanted === one}
              onChoose={() => {
                setIsDownload(false);
                setWanted(one);
              }}
              title={one === 'all' ? texts.all((peers ?? knownVoters).length) : texts[one]}
            >
              {texts[`${one}Why`]}
            </Choice>
          ))}
          {newest !== undefined && (
            <Choice name="wanted" isChosen={isDownload} onChoose={() => setIsDownload(true)} title={texts.downloadFile}>
              {texts.fileHereWhy}
            </Choice>
          )}
          {!isDownload && isWholeCluster(wanted) && (
            <div className="directories">
              <Field label={texts.members} value={peersText} isWrong={peers === undefined} onChange={setPeers} />
              {peers === undefined && <p className="plan-warning">{texts.membersWrong}</p>}
            </div>
          )}
          {!isDownload && (
            <Directories
              request={request}
              root={root}
              onRoot={setRoot}
              hosts={wanted === 'hosts' ? hosts : undefined}
            />
          )}
        </Question>
      </div>
      {pointToDownload !== undefined ? (
        <Suspense fallback={<Waiting>{texts.planning}</Waiting>}>
          <RestoreSummary cluster={cluster} shown={pointToDownload} directories={undefined} isNewest={isNewest} />
        </Suspense>
      ) : wanted === 'hosts' ? (
        <HostSummary cluster={cluster} hosts={hosts} isRunning={isRunning} isReady={isReady} onAnother={onAnother} />
      ) : (
        <Summary
          cluster={cluster}
          request={request}
          wanted={wanted}
          restore={restore}
          isRunning={isRunning}
          isReady={isReady}
          onAnother={onAnother}
        />
      )}
    </main>
  );
}
