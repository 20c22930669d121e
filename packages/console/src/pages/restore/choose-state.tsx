import type { Moment } from '@etcd-ops/http-api';
import { isUnknownState, statesOffered } from '@etcd-ops/texts';
import type { ReactNode } from 'react';
import { hrefOf, type ClusterRoute } from '../base/route.ts';
import { OlderState } from '../parts/older-state.tsx';
import { Question } from './question.tsx';
import { useRestoreTexts } from './restore-texts.ts';

/** Returns the states to choose from if the point in time was found by a time whose state is unknown, and otherwise none. */
export function statesToChoose(moment: Moment | undefined): ReturnType<typeof statesOffered> {
  const unknown = moment?.warningFacts?.find(isUnknownState);
  return unknown === undefined ? [] : statesOffered(unknown.facts);
}

/** Precedes the restore page until the user has chosen a revision, because that page restores by revision and would refuse nothing. */
export function ChooseState({ route, moment }: { route: ClusterRoute; moment: Moment }): ReactNode {
  const { cluster, at } = route;
  const texts = useRestoreTexts();
  return (
    <main className="page restore">
      <div>
        <h1>{texts.title(cluster)}</h1>
        <Question title={texts.which}>
          <OlderState moment={moment} route={route} />
          <p className="choice-more">
            <a href={hrefOf({ page: 'timeline', cluster, at })}>{texts.another}</a>
          </p>
        </Question>
      </div>
    </main>
  );
}
