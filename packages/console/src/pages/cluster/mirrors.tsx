import type { ClusterMirror } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { age } from '../base/times.ts';
import { useClock } from '../base/use-clock.ts';
import { Icon } from '../parts/icon.tsx';
import { TableHead } from '../parts/table-head.tsx';
import { useClusterTexts } from './cluster-texts.ts';

export function Mirrors({ mirrors }: { mirrors: readonly ClusterMirror[] }): ReactNode {
  const texts = useClusterTexts();
  if (mirrors.length === 0) return null;
  return (
    <section aria-labelledby="mirrors">
      <h2 id="mirrors">{texts.mirrors}</h2>
      <div className="wide-table" tabIndex={0} role="group" aria-label={texts.mirrors}>
        <table className="facts-table">
          <TableHead columns={[texts.target, texts.state, texts.behind, texts.comparison]} />
          <tbody>
            {mirrors.map((mirror) => (
              <Mirror key={mirror.name} mirror={mirror} />
            ))}
          </tbody>
        </table>
      </div>
    </section>
  );
}

function Mirror({ mirror }: { mirror: ClusterMirror }): ReactNode {
  const { name, target, state, at, differences, comparedAt } = mirror;
  const texts = useClusterTexts();
  const common = useTexts();
  const nowMs = useClock();
  const hasStoppedReporting = state === 'silent';
  const ageOf = (time: string): string => age(nowMs - Date.parse(time), common);
  return (
    <tr>
      <th scope="row">
        {target}
        <small className="tag">{name}</small>
      </th>
      <td>
        <span className={`state-word ${hasStoppedReporting ? 'bad' : 'fine'}`}>
          <Icon sign={hasStoppedReporting ? 'bad' : 'dot'} />
          {hasStoppedReporting ? texts.silentFor(ageOf(at)) : texts.mirrorStates[state]}
        </span>
      </td>
      <td>
        <Behind mirror={mirror} />
      </td>
      <td className={differences === undefined || differences === 0 ? '' : 'late'}>
        {comparedAt === undefined
          ? '–'
          : `${differences === 0 ? texts.equal : texts.differ(differences ?? 0)}, ${common.ago(ageOf(comparedAt))}`}
      </td>
    </tr>
  );
}

/** Shows a mirror's lag in revisions and in time, and how much of it is the intended delay. */
function Behind({ mirror: { behindRevisions, lagMs, delayMs = 0 } }: { mirror: ClusterMirror }): ReactNode {
  const texts = useClusterTexts();
  const common = useTexts();
  const { language } = usePreferences();
  if (lagMs === undefined && behindRevisions === undefined) return '–';
  const parts = [
    ...(behindRevisions === undefined ? [] : [texts.revisions(behindRevisions, language)]),
    ...(lagMs === undefined ? [] : [age(lagMs, common)]),
  ];
  return (
    <>
      {parts.join(', ')}
      {delayMs > 0 && <small className="quiet"> {texts.onPurpose(age(delayMs, common))}</small>}
    </>
  );
}
