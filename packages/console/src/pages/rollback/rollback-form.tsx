import type {
  GuardedDeletion,
  RollbackBody,
  RollbackPlanRequest,
  RollbackSummary,
  UndeleteDone,
} from '@etcd-ops/http-api';
import { shellCommand } from '@etcd-ops/texts';
import { useState, type ReactNode } from 'react';
import { hrefOf, type ClusterRoute } from '../base/route.ts';
import { readableKey } from '../keys/readable.ts';
import { Field } from '../live/field.tsx';
import { CommandBlock } from '../parts/command-line.tsx';
import { Form } from '../parts/form.tsx';
import { Icon } from '../parts/icon.tsx';
import { ShowAll, TitledList } from '../parts/show-all.tsx';
import { useWriting } from '../undelete/undelete-form.tsx';
import { mustWait, PlanNeeds } from '../undelete/plan-needs.tsx';
import { useUndeleteTexts } from '../undelete/undelete-texts.ts';
import { WriteProgress } from '../undelete/write-progress.tsx';
import { useRollbackTexts } from './rollback-texts.ts';

interface RollbackFormProps {
  route: ClusterRoute;
  plan: RollbackSummary;
  request: RollbackPlanRequest;
  /** Whether the previewed changes are outdated, because the user has changed an option. */
  isOld: boolean;
  onKeep: (kinds: GuardedDeletion[]) => void;
  /** Plans the rollback again with the current options. */
  onCompare: () => void;
  onShowAll: () => void;
}

/**
 * The form that confirms and starts a rollback, and shows its progress. A rollback deletes keys that were created after the chosen point in
 * time. `plan.confirm` lists the kinds of objects whose deletion is risky, such as volumes. For each kind, the user must either allow the
 * deletion or keep the objects.
 */
export function RollbackForm({
  route,
  plan,
  request,
  isOld,
  onKeep,
  onCompare,
  onShowAll,
}: RollbackFormProps): ReactNode {
  const [texts, undeleteTexts] = [useRollbackTexts(), useUndeleteTexts()];
  const { cluster } = route;
  const { counts, confirm, terminating = [] } = plan;
  const { keep = [] } = request;
  const [typed, setTyped] = useState('');
  // A checkbox approves deleting exactly the objects listed beside it. It is cleared if that list changes when the rollback is planned
  // again.
  const [ticked, setTicked] = useState<readonly string[]>([]);
  const approvalId = (risky: RollbackSummary['confirm'][number]): string => JSON.stringify(risky);
  const { writeState, error, isBusy, write, forget } = useWriting<RollbackBody>(route, '/rollback', request);
  const compare = (): void => {
    forget();
    setTyped('');
    setTicked([]);
    onCompare();
  };
  if (writeState?.state === 'done') return <Done route={route} writeState={writeState} onCompare={compare} />;
  const total = counts.create + counts.revert + counts.delete;
  // The user must type the cluster's name, unless no key changes, and approve each risky kind.
  const isConfirmed =
    (typed === cluster || total === 0) && confirm.every((risky) => ticked.includes(approvalId(risky)));
  // Even without changes, there may be an interrupted rollback to continue, or volumes to handle.
  const hasWork = total > 0 || plan.continues || plan.volumes !== undefined;
  const canWrite = isConfirmed && !isBusy && !isOld && !mustWait(plan) && hasWork;
  const submit = (): void => {
    if (canWrite) void write({ ...request, plan: plan.plan, allowDelete: confirm.map(({ kind }) => kind) });
  };
  return (
    <Form className="undelete-form" onSubmit={submit}>
      {confirm.map((risky) => (
        <div key={risky.kind}>
          <label className="overwrite">
            <input
              type="checkbox"
              checked={ticked.includes(approvalId(risky))}
              onChange={({ target }) =>
                setTicked(
                  target.checked ? [...ticked, approvalId(risky)] : ticked.filter((tick) => tick !== approvalId(risky)),
                )
              }
            />
            <span>
              <strong>{texts.allow(texts.guarded[risky.kind])}</strong>
              {risky.examples.join(', ')}
            </span>
          </label>
          <ShowAll more={risky.keys - risky.examples.length} onShow={onShowAll} />
          <button type="button" className="button" onClick={() => onKeep([...keep, risky.kind])}>
            {texts.keep}
          </button>
        </div>
      ))}
      {keep.length > 0 && (
        <button type="button" className="button" onClick={() => onKeep([])}>
          {texts.keepNone}
        </button>
      )}
      {total > 0 && (
        <Field label={texts.typeName(cluster, total)} value={typed} onChange={(text) => setTyped(text.trim())} />
      )}
      <PlanNeeds plan={plan} />
      <button type="submit" className="button main past" disabled={!canWrite}>
        {texts.button(total)}
      </button>
      <WriteProgress
        writeState={writeState}
        isBusy={isBusy}
        error={error}
        label={texts.deed}
        openingText={texts.pinning}
      />
      {(error !== undefined || terminating.length > 0) && (
        <button type="button" className="button" onClick={compare}>
          {undeleteTexts.compareAgain}
        </button>
      )}
      {!isBusy && <p className="soft small">{texts.how}</p>}
    </Form>
  );
}

function Done({
  route,
  writeState,
  onCompare,
}: {
  route: ClusterRoute;
  writeState: UndeleteDone;
  onCompare: () => void;
}): ReactNode {
  const [texts, undeleteTexts] = [useRollbackTexts(), useUndeleteTexts()];
  const { verified = 0, missing = 0, changedMeanwhile, vanished = [], remaining = [], undo } = writeState;
  const linesOf = (keys: readonly string[]): string[] => keys.map((key) => readableKey(key));
  return (
    <div className="undelete-form" role="status">
      <p className={missing === 0 ? 'restored' : undefined}>
        {missing === 0 && <Icon sign="check" />}
        <strong>{texts.done(verified)}</strong>
      </p>
      {missing > 0 && <p className="plan-warning">{undeleteTexts.missing(missing)}</p>}
      <TitledList title={undeleteTexts.meanwhile(changedMeanwhile.length)} lines={linesOf(changedMeanwhile)} />
      <TitledList title={undeleteTexts.vanished(vanished.length)} lines={linesOf(vanished.map(({ key }) => key))} />
      <TitledList title={texts.remaining(remaining.length)} lines={linesOf(remaining)} />
      {undo !== undefined && (
        <>
          <a className="button" href={hrefOf({ ...route, at: undo.moment })}>
            {texts.undo}
          </a>
          <h3>{texts.undoCommand}</h3>
          <CommandBlock command={shellCommand(undo.command)} />
        </>
      )}
      <button type="button" className="button" onClick={onCompare}>
        {undeleteTexts.compareAgain}
      </button>
    </div>
  );
}
