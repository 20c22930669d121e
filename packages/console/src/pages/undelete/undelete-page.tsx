import type { UndeleteSummary, Moment, Problem, Selection, Timeline } from '@etcd-ops/http-api';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { useRoleLimit } from '../access/use-role-limit.tsx';
import { ask, momentPath } from '../base/api.ts';
import { hrefOf, type ClusterRoute } from '../base/route.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { useNow } from '../base/queries.ts';
import { useDeletedTexts } from '../deleted/deleted-texts.ts';
import { useDeleted, accidentOrDeletion, wordsOf } from '../deleted/use-deleted.ts';
import { useLive } from '../live/use-live.ts';
import type { Texts } from '../base/texts-en.ts';
import { readableKey } from '../keys/readable.ts';
import { CommandBlock } from '../parts/command-line.tsx';
import { Failure, shownDetail, Waiting } from '../parts/failure.tsx';
import { Icon } from '../parts/icon.tsx';
import { Prose } from '../parts/prose.tsx';
import { KeyExamples } from '../parts/show-all.tsx';
import { useMomentName } from '../parts/when-strip.tsx';
import { UndeleteForm } from './undelete-form.tsx';
import { Differences } from './differences.tsx';
import { KindChoices, useKinds } from './kinds.tsx';
import { OtherWays, useDestination } from './other-ways.tsx';
import { PlanVolumes } from './plan-volumes.tsx';
import { useUndeleteTexts } from './undelete-texts.ts';
import { shellCommand } from '@etcd-ops/texts';

interface UndeleteProps {
  route: ClusterRoute;
  timeline: Timeline;
  moment: Moment | undefined;
}

/** The undelete page. It shows no plan if the selection in the URL is truncated or invalid. */
export function UndeletePage(props: UndeleteProps): ReactNode {
  const { route } = props;
  const select = selectionOf(route.select);
  if (select !== undefined && route.at !== undefined) {
    return <UndeletePlan key={route.select} {...props} whole={select} />;
  }
  return <NothingSelected route={route} />;
}

export function NothingSelected({ route }: { route: ClusterRoute }): ReactNode {
  const texts = useTexts();
  return (
    <main className="page">
      <h1>{texts.chooseKey}</h1>
      <a className="button" href={hrefOf({ ...route, page: 'keys', select: undefined })}>
        {texts.backToKeys}
      </a>
    </main>
  );
}

/** Parses the JSON of a selection from the URL. The default is every key, and invalid JSON gives undefined. */
export function selectionOf(json = '{"prefix":""}'): Selection | undefined {
  try {
    const parsed: unknown = JSON.parse(json);
    return typeof parsed === 'object' && parsed !== null ? (parsed as Selection) : undefined;
  } catch {
    return undefined;
  }
}

/** Previews restoring the deleted keys from the chosen point in time, and shows the equivalent command. */
function UndeletePlan({ route, timeline, moment, whole }: UndeleteProps & { whole: Selection }): ReactNode {
  const kinds = useKinds(whole);
  const { select } = kinds;
  const texts = useTexts();
  const momentName = useMomentName();
  const now = useNow(timeline);
  const undeleteTexts = useUndeleteTexts();
  const destination = useDestination(whole);
  const [overwrite, setOverwrite] = useState(false);
  const [listsAll, setListsAll] = useState(false);
  const showAll = (): void => setListsAll(true);
  const { data: live, error: liveError } = useLive(route.cluster);
  const isRunning = live?.state === 'live';
  const { isLimited, note } = useRoleLimit('write', route.cluster);
  const { cluster, at } = route;
  const { kubeTarget } = destination.fields;
  const request = { select, overwrite, ...destination.fields };
  const {
    data: plan,
    error,
    refetch,
    isPlaceholderData,
    isFetching,
  } = useQuery({
    queryKey: ['plan', cluster, at, isRunning ? 'running' : now, select, overwrite, destination.fields, listsAll],
    queryFn: async () => {
      return await ask<UndeleteSummary>(
        momentPath(cluster, at!, '/plan'),
        {},
        { ...request, ...(!isRunning && { now }), ...(listsAll && { listsAll }) },
      );
    },
    // Wait until it is known whether the cluster runs, because that decides what the plan compares with.
    enabled: at !== undefined && now !== undefined && (live !== undefined || liveError !== null),
    placeholderData: keepPreviousData,
    // If the undelete is planned against the running cluster, plan it again whenever the page opens. If it compares two backups, the result
    // never changes, so cache it.
    ...(isRunning || kubeTarget !== undefined ? { gcTime: 0 } : { staleTime: Infinity }),
  });
  // Writing through a Kubernetes API server needs no access to etcd. In that case, the console's server sends the confirmation token
  // (`plan.plan`) only if writing is allowed.
  const canWrite = kubeTarget !== undefined || (isRunning && live.canWrite);
  const isHere = canWrite && !isLimited && plan?.plan !== undefined;
  const selectionName = useSelectionName(select, { route, timeline, moment });
  // Show diffs only for an undelete in place, because they compare two values of the same key in this cluster.
  const isInPlace = Object.keys(destination.fields).length === 0;
  return (
    <main className="undelete">
      <section aria-labelledby="undelete-title">
        <h1 id="undelete-title">{texts.undeleteTitle(selectionName)}</h1>
        {error !== null && <Failure error={error} onRetry={() => void refetch()} />}
        {plan === undefined && error === null && <Waiting>{texts.loading}</Waiting>}
        {plan !== undefined && moment !== undefined && (
          <>
            <p className="soft">
              {(plan.plan ?? kubeTarget) !== undefined
                ? undeleteTexts.withCluster(momentName(moment), kubeTarget)
                : texts.asItWas(momentName(moment), momentName(plan.comparedWith))}
            </p>
            <PlanVolumes route={route} plan={plan} apiPath="/return" request={isHere ? request : undefined} />
            <Sums plan={plan} />
            <Groups plan={plan} onShowAll={showAll} />
            <KindChoices plan={plan} kinds={kinds} />
            {isInPlace && (
              <Differences
                plan={plan}
                cluster={cluster}
                at={at!}
                thenName={momentName(moment)}
                now={isRunning ? undefined : now}
                onShowAll={showAll}
              />
            )}
            <LeftOut plan={isInPlace ? plan : { leftOut: plan.leftOut }} onShowAll={showAll} />
          </>
        )}
        <OtherWays
          route={route}
          select={select}
          destination={destination}
          isRunning={isRunning}
          kubeTargets={plan?.kubeTargets}
        />
      </section>
      {plan !== undefined && (hasWork(plan) || isHere) && (
        <ApplySection
          plan={plan}
          overwrite={overwrite}
          setOverwrite={setOverwrite}
          isHere={isHere}
          hindrance={isLimited || kubeTarget !== undefined ? undefined : live?.hindrance}
        >
          {isHere ? (
            <UndeleteForm
              route={route}
              plan={plan}
              request={request}
              isOld={isPlaceholderData || isFetching || destination.isTyping}
              onCompare={() => void refetch()}
            />
          ) : (
            note
          )}
        </ApplySection>
      )}
    </main>
  );
}

/** Returns the label of the selection. A deletion is labelled with its id until its details have been fetched. */
function useSelectionName(select: Selection, { route, timeline, moment }: UndeleteProps): string {
  const texts = useTexts();
  const deletedTexts = useDeletedTexts();
  const { language } = usePreferences();
  const time = 'deletion' in select ? moment?.time : undefined;
  // Start the search for the deletion slightly before the chosen point in time. The chosen revision comes before the deletion, but the time
  // recorded for that revision may be equal to the deletion's time, or even slightly later.
  const query =
    time === undefined ? undefined : { since: new Date(Date.parse(time) - 60_000).toISOString(), limit: 1_000 };
  const { data } = useDeleted(route.cluster, timeline, query);
  if (!('deletion' in select)) return readableKey(nameOfSelection(select, texts));
  const listed = data?.deletions ?? [];
  // The id of an accident is the id of one of its deletions, followed by `-all`.
  const accidentPart = listed.find(({ id }) => select.deletion === `${id}-all`);
  const found =
    accidentPart === undefined ? listed.find(({ id }) => id === select.deletion) : accidentOrDeletion(accidentPart);
  return found === undefined ? readableKey(deletedTexts.deletion(select.deletion)) : wordsOf(found, language);
}

function hasWork({ returns, overwritten, changed }: UndeleteSummary): boolean {
  return returns + overwritten + changed > 0;
}

export function nameOfSelection(select: Selection, texts: Texts): string {
  if ('deletion' in select) return select.deletion;
  if ('namespace' in select) return texts.ofNamespace(select.namespace);
  if ('keys' in select) return texts.keysPicked(select.keys.length);
  return ('key' in select ? select.key : select.prefix) || texts.everything;
}

/** Shows the plan's key counts as proportional bars. `returns` counts the deleted keys that will be restored. */
function Sums({ plan }: { plan: UndeleteSummary }): ReactNode {
  const texts = useTexts();
  const { language } = usePreferences();
  const { returns, overwritten, changed, equal } = plan;
  // The undelete also skips changed keys. Subtract them here, because they have their own count.
  const leftOut = plan.leftOut.reduce((sum, { keys }) => sum + keys, 0) - changed;
  if (!hasWork(plan)) {
    return <p className="nothing-to-do">{leftOut > 0 ? texts.allLeftOut(leftOut) : texts.nothingToDo}</p>;
  }
  const sums = [
    ['returns', returns, texts.areUndeleted],
    ['overwritten', overwritten, texts.areOverwritten],
    ['changed', changed, texts.stayChanged],
    ['left-out', leftOut, texts.areLeftOut],
    ['equal', equal, texts.areEqual],
  ] as const;
  return (
    <dl className="sums">
      {sums
        .filter(([, count]) => count > 0)
        .map(([name, count, words]) => (
          <div key={name} className={name} style={{ flexGrow: count }}>
            <dd>{count.toLocaleString(language)}</dd>
            <dt>{words(count)}</dt>
          </div>
        ))}
    </dl>
  );
}

function Groups({ plan: { groups }, onShowAll }: { plan: UndeleteSummary; onShowAll: () => void }): ReactNode {
  const texts = useTexts();
  const { language } = usePreferences();
  if (groups.length === 0) return null;
  return (
    <table className="groups">
      <thead>
        <tr>
          <th scope="col">{texts.inOrder}</th>
          <th scope="col" className="number">
            {texts.undeleted}
          </th>
          <th scope="col" className="number">
            {texts.overwritten}
          </th>
        </tr>
      </thead>
      <tbody>
        {groups.map(({ name, returns, overwritten, examples }) => (
          <tr key={name}>
            <td>
              <Examples name={name} examples={examples} count={returns + overwritten} onShowAll={onShowAll} />
            </td>
            <td className="number">{returns.toLocaleString(language)}</td>
            <td className={overwritten > 0 ? 'number over' : 'number quiet'}>{overwritten.toLocaleString(language)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

export function LeftOut(props: {
  plan: Pick<UndeleteSummary, 'leftOut' | 'different'>;
  onShowAll: () => void;
}): ReactNode {
  const { plan, onShowAll } = props;
  const texts = useTexts();
  const { language } = usePreferences();
  // Changed keys are listed with their differences.
  const leftOut = plan.leftOut.filter(({ reason }) => reason !== 'changed' || plan.different === undefined);
  if (leftOut.length === 0) return null;
  return (
    <>
      <h2>{texts.leftOut}</h2>
      {leftOut.map(({ reason, keys, examples }) => (
        <Examples
          key={reason}
          name={`${keys.toLocaleString(language)}: ${texts.because[reason] ?? reason}`}
          examples={examples}
          count={keys}
          onShowAll={onShowAll}
        />
      ))}
    </>
  );
}

function Examples(props: {
  name: string;
  examples: readonly string[];
  count: number;
  onShowAll: () => void;
}): ReactNode {
  const { name, examples, count, onShowAll } = props;
  return (
    <details>
      <summary>{readableKey(name)}</summary>
      <KeyExamples keys={examples} count={count} onShowAll={onShowAll} />
    </details>
  );
}

interface ApplySectionProps {
  plan: UndeleteSummary;
  overwrite: boolean;
  setOverwrite: (is: boolean) => void;
  /** Whether the page has a button that writes the keys. Otherwise, only the command can write them. */
  isHere: boolean;
  /** The reason why the page has no such button. */
  hindrance: Problem | undefined;
  children: ReactNode;
}

function ApplySection({ plan, overwrite, setOverwrite, isHere, hindrance, children }: ApplySectionProps): ReactNode {
  const texts = useTexts();
  const undeleteTexts = useUndeleteTexts();
  const differingCount = plan.changed + plan.overwritten;
  return (
    <aside aria-labelledby="deed-title">
      <h2 id="deed-title">{isHere ? undeleteTexts.title : texts.commandTitle}</h2>
      {differingCount > 0 && (
        <label className="overwrite">
          <input type="checkbox" checked={overwrite} onChange={() => setOverwrite(!overwrite)} />
          <span>
            <strong>{texts.overwriteToo(differingCount)}</strong>
            {texts.overwriteWhy}
          </span>
        </label>
      )}
      {children}
      {isHere && <h3>{undeleteTexts.sameCommand}</h3>}
      <CommandBlock command={shellCommand(plan.command)} />
      <p className="soft small">
        {plan.commandUses === 'nats'
          ? undeleteTexts.commandOverNats
          : plan.commandUses !== undefined
            ? texts.commandHereWhy
            : texts.commandWhy}
      </p>
      {!isHere && (
        <ul className="promises">
          {texts.promises.map((promise) => (
            <li key={promise}>
              <Icon sign="check" />
              {promise}
            </li>
          ))}
        </ul>
      )}
      {!isHere && hindrance !== undefined && <Hindrance {...hindrance} />}
    </aside>
  );
}

/** Explains why the page offers only the command, and how to enable the button. */
export function Hindrance(problem: Problem): ReactNode {
  return (
    <section className="hindrance">
      <h3>{problem.title}</h3>
      <p className="soft small">
        <Prose text={`${shownDetail(problem)} ${problem.remedy}`} />
      </p>
    </section>
  );
}
