import type { Moment } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { useTimeline } from '../base/queries.ts';
import { adjust, hrefOf, type ClusterRoute } from '../base/route.ts';
import { OlderState } from '../parts/older-state.tsx';
import { useMomentName } from '../parts/when-strip.tsx';
import { RepairFirst } from './after-restore.tsx';
import { useRestoreTexts } from './restore-texts.ts';

/** The top of the restore wizard, above its questions. */
export function RestoreHeading({ cluster }: { cluster: string }): ReactNode {
  const texts = useRestoreTexts();
  return (
    <>
      <h1>{texts.title(cluster)}</h1>
      <RepairFirst cluster={cluster} />
      <p className="soft">{texts.promise}</p>
    </>
  );
}

/** One question of the restore wizard, with its answers. */
export function Question({ title, children }: { title: string; children: ReactNode }): ReactNode {
  return (
    <fieldset className="question">
      <legend>{title}</legend>
      {children}
    </fieldset>
  );
}

export function Choice(props: {
  name: string;
  title: string;
  isChosen: boolean;
  onChoose: () => void;
  children?: ReactNode;
}): ReactNode {
  const { name, title, isChosen, onChoose, children } = props;
  return (
    <label className="choice">
      <input type="radio" name={name} checked={isChosen} onChange={onChoose} />
      <span>
        <strong>{title}</strong>
        {children !== undefined && <span className="soft">{children}</span>}
      </span>
    </label>
  );
}

/** Offers the points in time to restore: the newest one, the one chosen on the chart of the backups, and the pins. */
export function WhichMoment(props: {
  route: ClusterRoute;
  moment: Moment | undefined;
  /** The label of the newest point in time. */
  newest: string;
  isNewest: boolean;
  setIsNewest: (isNewest: boolean) => void;
}): ReactNode {
  const { route, moment, newest, isNewest, setIsNewest } = props;
  const { cluster, at } = route;
  const texts = useRestoreTexts();
  const nameOf = useMomentName();
  const pins = useTimeline(cluster).data?.pins.filter(({ name }) => name !== undefined) ?? [];
  const pinsByMoment = Map.groupBy(pins.toReversed(), ({ revision, timeline }) => `${revision}@${timeline}`);
  const choose = (id: string): void => {
    setIsNewest(false);
    adjust({ ...route, at: id });
  };
  return (
    <Question title={texts.which}>
      <Choice name="moment" isChosen={isNewest} onChoose={() => setIsNewest(true)} title={newest}>
        {texts.newestWhy}
      </Choice>
      {moment !== undefined && !pinsByMoment.has(moment.id) && (
        <Choice
          name="moment"
          isChosen={!isNewest}
          onChoose={() => setIsNewest(false)}
          title={texts.chosen(nameOf(moment))}
        />
      )}
      {[...pinsByMoment].map(([id, pinsOfMoment]) => (
        <Choice
          key={id}
          name="moment"
          isChosen={!isNewest && at === id}
          onChoose={() => choose(id)}
          title={pinsOfMoment.map(({ name }) => name).join(', ')}
        >
          {nameOf(pinsOfMoment[0]!)}
        </Choice>
      ))}
      {!isNewest && <OlderState moment={moment} route={route} />}
      <p className="choice-more">
        <a href={hrefOf({ page: 'timeline', cluster, at })}>{texts.another}</a>
      </p>
    </Question>
  );
}
