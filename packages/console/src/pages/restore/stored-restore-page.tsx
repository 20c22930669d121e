import type { Moment, SnapshotPlan, Timeline } from '@etcd-ops/http-api';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { ask, momentPath } from '../base/api.ts';
import { usePreferences } from '../base/preferences.ts';
import type { ClusterRoute } from '../base/route.ts';
import { useKept } from '../base/use-kept.ts';
import { Field } from '../live/field.tsx';
import { Failure, NothingRestorable, Waiting } from '../parts/failure.tsx';
import { useMomentName } from '../parts/when-strip.tsx';
import { shellCommand } from '@etcd-ops/texts';
import { StillRuns } from './after-restore.tsx';
import { PlanFacts } from './plan-facts.tsx';
import { Choice, Question, RestoreHeading, WhichMoment } from './question.tsx';
import { directoriesCommand, namesMembers } from './restore-request.ts';
import { useRestoreTexts } from './restore-texts.ts';
import { SameCommand } from './same-command.tsx';
import { SnapshotFile } from './snapshot-file.tsx';

interface StoredRestoreProps {
  route: ClusterRoute;
  timeline: Timeline;
  moment: Moment | undefined;
  /** The members in the syntax of --initial-cluster, if they are known. */
  peers?: string | undefined;
}

/** The restore page for when no restorer service can write data directories. It offers a snapshot file to download, or a command. */
export function StoredRestorePage({ route, timeline, moment, peers }: StoredRestoreProps): ReactNode {
  const { cluster, at } = route;
  const texts = useRestoreTexts();
  const nameOf = useMomentName();
  // `useKept` preserves the answers across reloads.
  const [isNewest, setIsNewest] = useKept('isNewest', at === undefined);
  const [isFile, setIsFile] = useKept('isFile', true);
  const [members, setMembers] = useKept('members', peers ?? 'default=http://localhost:2380');
  const [directory, setDirectory] = useKept('directory', `/srv/restore/${cluster}/{name}`);
  const [token] = useState(newClusterToken);
  const { newest } = timeline;
  if (newest === undefined) {
    return <NothingRestorable />;
  }
  const point = isNewest || moment === undefined ? newest : moment;
  const directories = isFile ? undefined : { members, directory, token };
  return (
    <main className="page restore">
      <div>
        <RestoreHeading cluster={cluster} />
        <WhichMoment
          route={route}
          moment={moment}
          setIsNewest={setIsNewest}
          newest={`${texts.newest}: ${nameOf(newest)}`}
          isNewest={point === newest}
        />
        <Question title={texts.what}>
          <Choice name="wanted" isChosen={isFile} onChoose={() => setIsFile(true)} title={texts.file}>
            {texts.fileHereWhy}
          </Choice>
          <Choice name="wanted" isChosen={!isFile} onChoose={() => setIsFile(false)} title={texts.dirs}>
            {texts.dirsWhy}
          </Choice>
          {!isFile && (
            <div className="directories">
              <Field label={texts.members} value={members} isWrong={!namesMembers(members)} onChange={setMembers} />
              {!namesMembers(members) && <p className="plan-warning">{texts.membersWrong}</p>}
              <Field
                label={texts.pattern}
                value={directory}
                isWrong={directory.trim() === ''}
                onChange={setDirectory}
              />
              {directory.trim() === '' && <p className="plan-warning">{texts.directoryMissing}</p>}
            </div>
          )}
        </Question>
        {!isFile && <StillRuns cluster={cluster} />}
      </div>
      <RestoreSummary cluster={cluster} shown={point} directories={directories} isNewest={point === newest} />
    </main>
  );
}

function newClusterToken(): string {
  return `restored-${crypto.getRandomValues(new Uint32Array(1))[0]!.toString(16).padStart(8, '0')}`;
}

/** Shows the restore plan. Below it, shows either the download of a snapshot file or the command that restores data directories. */
export function RestoreSummary(props: {
  cluster: string;
  shown: { revision: number; timeline: number; time?: string | undefined };
  /** The data directories to restore, or undefined for a snapshot file. */
  directories: { members: string; directory: string; token: string } | undefined;
  isNewest: boolean;
}): ReactNode {
  const { cluster, shown, directories, isNewest } = props;
  const texts = useRestoreTexts();
  const { language } = usePreferences();
  const at = `${shown.revision}@${shown.timeline}`;
  const { data, error, refetch } = useQuery({
    queryKey: ['snapshot-plan', cluster, language, at],
    queryFn: async () => {
      // Store the plan together with its point in time. While a new plan loads, the old plan is then still shown with the matching command.
      return { ...shown, ...(await ask<SnapshotPlan>(momentPath(cluster, at, '/snapshot-plan'))) };
    },
    placeholderData: keepPreviousData,
  });
  const commandWords =
    directories === undefined ? data?.command : directoriesCommand(data?.commandStart ?? [], directories);
  return (
    <aside aria-labelledby="summary">
      <section className="summary">
        <h2 id="summary">{texts.happens}</h2>
        {error !== null && <Failure error={error} onRetry={() => void refetch()} />}
        {data === undefined && error === null && <Waiting>{texts.planning}</Waiting>}
        {data !== undefined && (
          <PlanFacts
            plan={data}
            write={directories === undefined ? texts.fileOf : texts.dirOf}
            isBumpGrowing={directories !== undefined}
          />
        )}
        {directories === undefined ? (
          // A file is cleared when the user chooses another point in time, but not when a newer backup arrives.
          <SnapshotFile key={isNewest ? 'newest' : at} cluster={cluster} at={at} />
        ) : (
          <p className="soft small">
            {texts.commandHere} {texts.newCluster}
          </p>
        )}
      </section>
      {data !== undefined && commandWords !== undefined && <SameCommand command={shellCommand(commandWords)} />}
    </aside>
  );
}
