import type {
  GuardedDeletion,
  Moment,
  RollbackPlanRequest,
  RollbackSummary,
  Selection,
  Timeline,
} from '@etcd-ops/http-api';
import { shellCommand } from '@etcd-ops/texts';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { useRoleLimit } from '../access/use-role-limit.tsx';
import { ask, momentPath } from '../base/api.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { useNow } from '../base/queries.ts';
import { hrefOf, type ClusterRoute } from '../base/route.ts';
import { useSettled } from '../base/use-settled.ts';
import { readableKey } from '../keys/readable.ts';
import { Field } from '../live/field.tsx';
import { useLive } from '../live/use-live.ts';
import { CommandBlock } from '../parts/command-line.tsx';
import { Failure, NothingRestorable, Waiting } from '../parts/failure.tsx';
import { ShowAll } from '../parts/show-all.tsx';
import { useMomentName } from '../parts/when-strip.tsx';
import { PlanVolumes } from '../undelete/plan-volumes.tsx';
import { Hindrance, LeftOut, nameOfSelection, NothingSelected, selectionOf } from '../undelete/undelete-page.tsx';
import { useUndeleteTexts } from '../undelete/undelete-texts.ts';
import { RollbackForm } from './rollback-form.tsx';
import { useRollbackTexts } from './rollback-texts.ts';

/** The debounce delay for typing a Helm release name, because each change plans the rollback again, which reads the cluster. */
const TYPING_MS = 700;

interface RollbackProps {
  route: ClusterRoute;
  timeline: Timeline;
  moment: Moment | undefined;
}

/**
 * Previews rolling back the selected keys to the revision in the URL (`route.at`). If the URL has no revision, it previews reverting one
 * key's most recent change. If the URL selects no keys, the page does not default to all keys.
 */
export function RollbackPage(props: RollbackProps): ReactNode {
  const { route } = props;
  const select = route.select === undefined ? undefined : selectionOf(route.select);
  // The `key` resets the form's state when the URL changes.
  if (select !== undefined && (route.at !== undefined || 'key' in select)) {
    return <RollbackPlan key={`${route.at} ${route.select}`} {...props} select={select} />;
  }
  return <NothingSelected route={route} />;
}

function RollbackPlan({ route, timeline, moment, select }: RollbackProps & { select: Selection }): ReactNode {
  const [common, undeleteTexts, texts] = [useTexts(), useUndeleteTexts(), useRollbackTexts()];
  const momentName = useMomentName();
  const { cluster } = route;
  const isLastChange = route.at === undefined;
  const now = useNow(timeline);
  const at = route.at ?? now;
  const { data: live } = useLive(cluster);
  const { isLimited, note } = useRoleLimit('write', cluster);
  const [typedRelease, setRelease] = useState(route.release ?? '');
  const release = useSettled(typedRelease, TYPING_MS);
  const [keep, setKeep] = useState<GuardedDeletion[]>([]);
  const [leavesLeased, setLeavesLeased] = useState(false);
  const [listsAll, setListsAll] = useState(false);
  const showAll = (): void => setListsAll(true);
  const request: RollbackPlanRequest = {
    select,
    keep,
    ...(isLastChange && { lastChange: true }),
    ...(release !== '' && { release }),
    // Keys with a lease are normally rolled back too.
    ...(leavesLeased && { leasedKeys: 'leave-out' }),
  };
  const {
    data: plan,
    error,
    refetch,
    isFetching,
  } = useQuery({
    // After every write, the console refetches the queries whose TanStack query key begins with `plan`. When reverting an etcd key's most
    // recent change, use a different query key. Otherwise the page would refetch after the rollback, and offer to revert the rollback
    // itself.
    queryKey: [isLastChange ? 'last-change' : 'plan', cluster, 'rollback', at, request, listsAll],
    queryFn: async () =>
      await ask<RollbackSummary>(
        momentPath(cluster, at!, '/rollback-plan'),
        {},
        { ...request, ...(listsAll && { listsAll }) },
      ),
    enabled: at !== undefined,
    placeholderData: keepPreviousData,
    staleTime: 0,
    gcTime: 0,
  });
  // Before a rollback writes, it pins the backup of the current state, so that the rollback can be undone. If that is not possible, the
  // page offers only the CLI command.
  const canApplyHere = live?.state === 'live' && live.canWrite && !isLimited && plan?.unpinnable === false;
  return (
    <main className="undelete rollback">
      <section aria-labelledby="rollback-title">
        <h1 id="rollback-title">
          {(isLastChange ? texts.lastTitle : texts.title)(readableKey(nameOfSelection(select, common)))}
        </h1>
        {isLastChange
          ? plan !== undefined && <p className="soft">{texts.lastWhy(plan.revision)}</p>
          : moment !== undefined && <p className="soft">{texts.to(momentName(moment))}</p>}
        {at === undefined && <NothingRestorable />}
        {'namespace' in select && select.kinds === undefined && (
          <Field
            label={texts.release}
            hint={texts.releaseHint}
            value={typedRelease}
            onChange={(text) => setRelease(text.trim())}
          />
        )}
        {error !== null && <Failure error={error} onRetry={() => void refetch()} />}
        {at !== undefined && plan === undefined && error === null && <Waiting>{common.loading}</Waiting>}
        {plan !== undefined && (
          <>
            <PlanVolumes
              route={{ ...route, at }}
              plan={plan}
              apiPath="/rollback"
              request={canApplyHere ? request : undefined}
            />
            {plan.continues && <p className="plan-warning">{texts.continues}</p>}
            <Changes
              plan={plan}
              keysRoute={{ page: 'keys', cluster, at: `${plan.revision}@${at!.split('@')[1]}` }}
              onShowAll={showAll}
            />
            <LeftOut plan={plan} onShowAll={showAll} />
          </>
        )}
      </section>
      {plan !== undefined && (
        <aside aria-labelledby="deed-title">
          <h2 id="deed-title">{canApplyHere ? texts.deed : texts.commandTitle}</h2>
          {(plan.leased > 0 || leavesLeased) && (
            <label className="overwrite">
              <input type="checkbox" checked={leavesLeased} onChange={() => setLeavesLeased(!leavesLeased)} />
              <span>
                <strong>{texts.leaveLeased(plan.leased)}</strong>
                {texts.leaveLeasedWhy}
              </span>
            </label>
          )}
          {plan.unpinnable && <p className="plan-warning">{texts.unpinnable}</p>}
          {canApplyHere ? (
            <RollbackForm
              route={{ ...route, at, release: request.release }}
              plan={plan}
              request={request}
              isOld={isFetching || error !== null || release !== typedRelease}
              onKeep={setKeep}
              onShowAll={showAll}
              onCompare={() => void refetch()}
            />
          ) : (
            note
          )}
          {canApplyHere && <h3>{undeleteTexts.sameCommand}</h3>}
          <CommandBlock command={shellCommand(plan.command)} />
          {!canApplyHere && !isLimited && live?.hindrance !== undefined && <Hindrance {...live.hindrance} />}
        </aside>
      )}
    </main>
  );
}

/** Lists the planned changes. Deletions come first, because they are what distinguishes a rollback from an undelete. */
function Changes(props: { plan: RollbackSummary; keysRoute: ClusterRoute; onShowAll: () => void }): ReactNode {
  const { plan, keysRoute, onShowAll } = props;
  const { counts, changes, equal } = plan;
  const texts = useRollbackTexts();
  const { language } = usePreferences();
  const actions = (['delete', 'revert', 'create'] as const).filter((action) => counts[action] > 0);
  if (actions.length === 0) return <p className="nothing-to-do">{texts.nothingToDo}</p>;
  return (
    <>
      {actions.map((action) => {
        const shown = changes.filter((change) => change.action === action);
        return (
          <section key={action} className={`changes ${action}`}>
            <h2>{`${texts.actions[action]}: ${counts[action].toLocaleString(language)}`}</h2>
            {shown.some(({ diff }) => diff !== undefined) && <p className="soft small">{texts.legend}</p>}
            <ul>
              {shown.map(({ key, name, diff }) => (
                <li key={key}>
                  {readableKey(name)}{' '}
                  {action === 'revert' && <a href={hrefOf({ ...keysRoute, key })}>{texts.wholeValues}</a>}
                  {diff !== undefined && <Diff lines={diff} />}
                </li>
              ))}
            </ul>
            <ShowAll more={counts[action] - shown.length} onShow={onShowAll} />
          </section>
        );
      })}
      <p className="soft">{`${texts.equal}: ${equal.toLocaleString(language)}`}</p>
    </>
  );
}

/** Shows a diff, in which `-` marks the current value and `+` the value to restore. */
function Diff({ lines }: { lines: readonly string[] }): ReactNode {
  return (
    <pre>
      {lines.map((line, index) => (
        <span key={index} className={line.startsWith('-') ? 'now' : line.startsWith('+') ? 'then' : undefined}>
          {line}
        </span>
      ))}
    </pre>
  );
}
