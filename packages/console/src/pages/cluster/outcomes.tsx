import { OUTCOME_IDS, type Outcomes } from '@etcd-ops/texts';
import type { ReactNode } from 'react';
import { useSafetyTexts } from './safety-texts.ts';
import { LEVEL_NAMES } from './shown-health.ts';
import { StateWord } from './state-word.tsx';

/** Shows the four outcomes from which the verdict follows, and the protections that are not configured. */
export function OutcomeList(props: { outcomes: Outcomes; unconfigured?: readonly string[] | undefined }): ReactNode {
  const { outcomes, unconfigured = [] } = props;
  const texts = useSafetyTexts();
  return (
    <section aria-labelledby="outcomes">
      <div className="section-head">
        <h2 id="outcomes">{texts.checks}</h2>
      </div>
      <ul className="outcomes">
        {OUTCOME_IDS.map((id) => (
          <li key={id}>
            <span>{texts.outcomes[id]}</span>
            <StateWord level={LEVEL_NAMES[outcomes[id]]}>{texts.levels[outcomes[id]]}</StateWord>
          </li>
        ))}
        {(['keys', 'alerts'] as const)
          .filter((id) => unconfigured.includes(id))
          .map((id) => (
            <li key={id}>
              <span>{texts.protections[id]}</span>
              <StateWord level="unknown">{texts.notSetUp}</StateWord>
            </li>
          ))}
      </ul>
    </section>
  );
}
