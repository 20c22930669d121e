import type { UndeleteSummary } from '@etcd-ops/http-api';
import { shellLine, shellSequence } from '@etcd-ops/texts';
import type { ReactNode } from 'react';
import type { ClusterRoute } from '../base/route.ts';
import { readable } from '../keys/readable.ts';
import { CommandBlock } from '../parts/command-line.tsx';
import { Failure } from '../parts/failure.tsx';
import { Prose } from '../parts/prose.tsx';
import { useWriting } from './undelete-form.tsx';
import { useUndeleteTexts } from './undelete-texts.ts';
import { namesOfVolumes, useVolumeTexts } from './volume-texts.ts';

interface PlanVolumesProps {
  route: ClusterRoute;
  plan: Pick<
    UndeleteSummary,
    'volumes' | 'keepCommands' | 'keepPlan' | 'pendingDeletions' | 'emptyClaims' | 'manualSteps'
  >;
  /** The API route that applies the plan: `/return` for an undelete, and `/rollback` for a rollback. */
  apiPath: '/return' | '/rollback';
  /** The request from which the undelete or rollback was planned. It is undefined if this page may not write. */
  request: object | undefined;
}

/**
 * Warns about PersistentVolumes whose disks are already lost, or are about to be deleted ("endangered"). The warning appears above the
 * preview of an undelete or rollback. A button protects the endangered volumes immediately, by setting their reclaim policy to Retain.
 */
export function PlanVolumes({ route, plan, apiPath, request }: PlanVolumesProps): ReactNode {
  const [texts, undeleteTexts] = [useVolumeTexts(), useUndeleteTexts()];
  const { volumes = [], keepCommands = [], keepPlan, pendingDeletions, emptyClaims, manualSteps = [] } = plan;
  const { error, isBusy, write } = useWriting(route, apiPath);
  const endangered = volumes.filter(({ isEndangered }) => isEndangered);
  const retained = volumes.filter(({ isEndangered }) => !isEndangered);
  const command = keepCommands.map(shellLine).join('\n');
  return (
    <>
      {endangered.length > 0 && (
        <div className="plan-warning plan-volumes">
          <strong role="alert">{texts.endangered(namesOfVolumes(endangered))}</strong>
          {/* `keepPlan` identifies a plan that only protects the volumes. */}
          {request !== undefined && keepPlan !== undefined && (
            <button
              type="button"
              className="button main past"
              disabled={isBusy}
              onClick={() => void write({ ...request, plan: keepPlan })}
            >
              {texts.keep(endangered.length)}
            </button>
          )}
          {error !== undefined && <Failure error={error} />}
          <p>{texts.how}</p>
          <CommandBlock command={command} />
        </div>
      )}
      {retained.length > 0 && <p role="status">{texts.kept(namesOfVolumes(retained))}</p>}
      {manualSteps.map(({ text, commands }) => (
        <div key={text.en} className="plan-warning plan-volumes">
          <p>{readable(texts.pick(text))}</p>
          {commands.length > 0 && <CommandBlock command={shellSequence(commands.map(shellLine))} />}
        </div>
      ))}
      {pendingDeletions !== undefined && (
        <p className="plan-warning">
          <span>
            <Prose text={texts.pending(readable(pendingDeletions.join(', ')))} />
          </span>
        </p>
      )}
      {emptyClaims !== undefined && <p className="plan-warning">{undeleteTexts.emptyClaims(emptyClaims)}</p>}
    </>
  );
}
