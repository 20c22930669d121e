import type { FleetCluster } from '@etcd-ops/http-api';
import { INVARIANT_IDS } from '@etcd-ops/texts';
import type { ReactNode } from 'react';
import { StateWord } from './state-word.tsx';
import { useSafetyTexts } from './safety-texts.ts';

const LEVELS = { yes: 'fine', no: 'bad', unknown: 'unknown', off: 'unknown' } as const;

/** Shows each invariant with its result. Without data, such as when the server is down, all results are unknown. */
export function Invariants({ cluster }: { cluster: FleetCluster | undefined }): ReactNode {
  const texts = useSafetyTexts();
  return (
    <section aria-labelledby="invariants">
      <div className="section-head">
        <h2 id="invariants">{texts.checks}</h2>
      </div>
      <ul className="invariants">
        {INVARIANT_IDS.map((id) => {
          const reportedResult = cluster?.invariants?.[id] ?? 'unknown';
          const shownResult = reportedResult === 'yes' && cluster?.unconfigured?.includes(id) ? 'off' : reportedResult;
          const words = { unknown: texts.notKnown, off: texts.notSetUp, ...texts.invariants[id] };
          return (
            <li key={id}>
              <span>{words.subject}</span>
              <StateWord level={LEVELS[shownResult]}>{words[shownResult]}</StateWord>
            </li>
          );
        })}
      </ul>
    </section>
  );
}
