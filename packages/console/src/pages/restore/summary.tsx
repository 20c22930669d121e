import type { RestoreBody, TaskState, RestorePlan } from '@etcd-ops/http-api';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { ask, clusterPath } from '../base/api.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { Failure, shownDetail, Waiting } from '../parts/failure.tsx';
import { Icon } from '../parts/icon.tsx';
import { Prose } from '../parts/prose.tsx';
import { formatBytes, shellCommand } from '@etcd-ops/texts';
import { StartCommands, StillRuns } from './after-restore.tsx';
import { FileSum } from './file-sum.tsx';
import { PlanFacts } from './plan-facts.tsx';
import type { Wanted } from './restore-request.ts';
import { useRestoreTexts } from './restore-texts.ts';
import { SameCommand } from './same-command.tsx';
import type { Restore } from './use-restore.ts';

const REFRESH_MS = 1_000;

interface SummaryProps {
  cluster: string;
  request: RestoreBody;
  wanted: Wanted;
  restore: Restore;
  onAnother: () => void;
  /** Another restore of this cluster is running. */
  isRunning: boolean;
  /**
   * Whether the form is complete. It is false while the chosen point in time is unresolved or the member list is invalid. In that case, the
   * displayed restore plan may still reflect earlier input.
   */
  isReady: boolean;
}

/** The last step of the restore wizard: the plan, the start button or the progress, and the equivalent command. */
export function Summary({ cluster, request, wanted, restore, isRunning, isReady, onAnother }: SummaryProps): ReactNode {
  const texts = useRestoreTexts();
  // `begin` starts the restore, and `begun` is set from then on. Its plan then stays on the page, whatever happens to the query.
  const { plan, begin, begun, reset } = restore;
  const { refetch, isPlaceholderData } = plan;
  const data = begun?.plan ?? plan.data;
  const error = begun === undefined ? plan.error : null;
  return (
    <aside aria-labelledby="summary">
      <section className="summary">
        <h2 id="summary">{texts.happens}</h2>
        {isRunning && begun === undefined && (
          <p className="plan-warning" role="status">
            <Icon sign="warn" />
            {texts.isRunning}
          </p>
        )}
        {error !== null && <Failure error={error} onRetry={() => void refetch()} />}
        {data === undefined && error === null && <Waiting>{texts.planning}</Waiting>}
        {data !== undefined && error === null && (
          <>
            <PlanFacts
              plan={data}
              isBumpGrowing={wanted !== 'file'}
              write={(bytes) =>
                wanted === 'file' ? texts.fileOf(bytes) : texts.directories(request.members.length, bytes)
              }
            />
            {begun === undefined && <StillRuns cluster={cluster} />}
            {begun !== undefined ? (
              <>
                <RestoreProgress cluster={cluster} id={begun.id} starts={data.starts} onAgain={reset} />
                <AnotherRestore onClick={onAnother} />
              </>
            ) : (
              <>
                <button
                  type="button"
                  className="button main past"
                  disabled={!isReady || isPlaceholderData || begin.isPending}
                  onClick={() => begin.mutate(data)}
                >
                  {wanted === 'file' ? texts.writeFile : texts.begin(request.members.length)}
                </button>
                <p className="soft small">{wanted === 'file' ? texts.fileHas : texts.after}</p>
              </>
            )}
            {wanted !== 'file' && <p className="soft small">{texts.newCluster}</p>}
            {begin.error !== null && <Failure error={begin.error} />}
          </>
        )}
      </section>
      {data !== undefined && <SameCommand command={shellCommand(data.command)} />}
    </aside>
  );
}

export function AnotherRestore({ onClick }: { onClick: () => void }): ReactNode {
  return (
    <button type="button" className="button" onClick={onClick}>
      {useRestoreTexts().anotherRestore}
    </button>
  );
}

function FileFacts({ file: { path, bytes, sha256 } }: { file: NonNullable<TaskState['file']> }): ReactNode {
  const texts = useRestoreTexts();
  return (
    <div role="status">
      <p className="restored">
        <Icon sign="check" />
        <strong>{texts.fileReady}</strong>
      </p>
      <p>
        <code className="sum">{path}</code>, {formatBytes(bytes)}
      </p>
      <FileSum sha256={sha256} name={path} />
    </div>
  );
}

/** Shows the progress of a restore. After a failure, the user can change the form and start again. */
export function RestoreProgress(props: {
  cluster: string;
  id: string;
  onAgain: () => void;
  /**
   * The member's name, if each member is being restored on its own host. The parent component then shows the next steps once, instead of
   * for each member.
   */
  member?: string;
  starts?: RestorePlan['starts'] | undefined;
}): ReactNode {
  const { cluster, id, onAgain, member, starts } = props;
  const texts = useRestoreTexts();
  const common = useTexts();
  const { language } = usePreferences();
  const { data, error, refetch } = useQuery({
    queryKey: ['task', cluster, id, language],
    queryFn: async () => await ask<TaskState>(clusterPath(cluster, `tasks/${encodeURIComponent(id)}`)),
    refetchInterval: ({ state }) => (['done', 'failed'].includes(state.data?.state ?? '') ? false : REFRESH_MS),
  });
  if (error !== null) return <Failure error={error} onRetry={() => void refetch()} />;
  const { state = 'waiting', bytesDone = 0, bytesTotal, file, failure, waitingFor, phase, continuesAt } = data ?? {};
  const waitReason = waitingFor?.reason ?? (phase === 'store-outage' ? 'store' : '');
  if (state === 'done' && file !== undefined) return <FileFacts file={file} />;
  if (state === 'done') {
    return (
      <>
        <p className="restored" role="status">
          <Icon sign="check" />
          <span>
            <strong>{texts.done}</strong> {member === undefined && texts.doneWhy}
          </span>
        </p>
        {continuesAt !== undefined && <p>{texts.startsAt(continuesAt.toLocaleString(language))}</p>}
        {starts !== undefined && <StartCommands starts={starts} />}
      </>
    );
  }
  return (
    <div role="status">
      {state !== 'failed' && (
        <>
          <p>
            <strong>{texts.waitsFor[waitReason] ?? texts.phases[state] ?? state}</strong>
          </p>
          <progress
            value={bytesTotal === undefined ? undefined : bytesDone}
            max={bytesTotal ?? 1}
            aria-label={member === undefined ? texts.restore : texts.title(member)}
          />
          {member === undefined && <p className="soft small">{texts.goesOn}</p>}
        </>
      )}
      {failure !== undefined && (
        <p className="plan-warning">
          <Icon sign="bad" />
          <span>
            <strong>{failure.title}</strong> <Prose text={`${shownDetail(failure)} ${failure.remedy}`} />
          </span>
        </p>
      )}
      {state === 'failed' && (
        <button type="button" className="button" onClick={onAgain}>
          {common.tryAgain}
        </button>
      )}
    </div>
  );
}
