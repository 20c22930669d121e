import type { FleetCluster } from '@etcd-ops/http-api';
import { INVARIANT_IDS, INVARIANT_TEXTS, OFF_TEXTS, TRUTH_TEXTS } from '@etcd-ops/texts';
import type { ReactNode } from 'react';
import { usePreferences } from '../base/preferences.ts';
import { Icon } from '../parts/icon.tsx';

const TITLE = { en: 'What is checked', zh: '检查项' };
const SIGNS = { yes: ['fine', 'dot'], no: ['bad', 'bad'], unknown: ['soft', 'ring'], off: ['soft', 'ring'] } as const;

/** Shows the checklist of a cluster's health invariants. Without data, as when the server is down, each is shown as not checked. */
export function Invariants({ cluster }: { cluster: FleetCluster | undefined }): ReactNode {
  const { language } = usePreferences();
  return (
    <section aria-labelledby="invariants">
      <div className="section-head">
        <h2 id="invariants">{TITLE[language]}</h2>
      </div>
      <ul className="invariants">
        {INVARIANT_IDS.map((id) => {
          const found = cluster?.invariants?.[id] ?? 'unknown';
          const offText = found === 'yes' && cluster?.unconfigured?.includes(id) ? OFF_TEXTS[id] : undefined;
          const truth = offText === undefined ? found : 'off';
          const [color, sign] = SIGNS[truth];
          return (
            <li key={id}>
              <span className={`state-word ${color}`}>
                <Icon sign={sign} />
                {TRUTH_TEXTS[truth][language]}
              </span>
              <span>{(offText ?? INVARIANT_TEXTS[id])[language]}</span>
            </li>
          );
        })}
      </ul>
    </section>
  );
}
