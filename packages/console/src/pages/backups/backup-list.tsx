import type { Timeline } from '@etcd-ops/http-api';
import { formatBytes, PROOF_WORDS } from '@etcd-ops/texts';
import type { ReactNode } from 'react';
import { usePreferences } from '../base/preferences.ts';
import { hrefOf } from '../base/route.ts';
import { exactTime, typedTime } from '../base/times.ts';
import { usePinLabel, type PinLabel } from '../deleted/use-alarm-pins.ts';
import { Icon } from '../parts/icon.tsx';
import { useShowAll } from '../parts/show-all.tsx';
import { TableHead } from '../parts/table-head.tsx';
import { useBackupTexts } from './backup-texts.ts';

/** The number of rows shown at first. Older rows are rendered on request, because there may be thousands. */
const FIRST_ROWS = 12;

interface ListProps {
  cluster: string;
  timeline: Timeline;
}

/** Lists the full snapshots, newest first, with their pins, their verification results, and links to restore or browse them. */
export function BackupList({ cluster, timeline }: ListProps): ReactNode {
  const texts = useBackupTexts();
  const pinLabel = usePinLabel(cluster, timeline);
  const { showsAll, button: showAllButton } = useShowAll();
  const { fulls } = timeline;
  if (fulls.length === 0) return undefined;
  const shown = fulls.toReversed().slice(0, showsAll ? undefined : FIRST_ROWS);
  const shownVerdicts = new Set<string>(shown.flatMap(({ proofs = [] }) => proofs.map(({ verdict }) => verdict)));
  return (
    <div className="backup-list">
      <table className="facts-table stacked">
        <TableHead columns={texts.columns} hasActions />
        <tbody>
          {shown.map((full) => (
            <Row
              key={full.key ?? `${full.revision} ${full.time}`}
              cluster={cluster}
              timeline={timeline}
              full={full}
              pinLabel={pinLabel}
            />
          ))}
        </tbody>
      </table>
      {shown.length < fulls.length && showAllButton(texts.older(fulls.length - shown.length))}
      {/* The legend explains only the verdicts that occur in the table. */}
      {Object.entries(texts.verdicts).map(
        ([verdict, meaning]) =>
          shownVerdicts.has(verdict) && (
            <p key={verdict} className="soft">
              {meaning}
            </p>
          ),
      )}
    </div>
  );
}

/** One full snapshot. `isLeaving` means that retention will delete it. Its timeline is named only if the cluster has several. */
function Row({
  cluster,
  timeline: { pins, forks, fulls },
  full,
  pinLabel,
}: ListProps & { full: Timeline['fulls'][number]; pinLabel: PinLabel }): ReactNode {
  const { key, time, revision, timeline, bytes, isEncrypted, isLeaving, proofs } = full;
  const texts = useBackupTexts();
  const { language } = usePreferences();
  const at = `${revision}@${timeline}`;
  return (
    <tr>
      <th scope="row" title={key}>
        {time === undefined ? '–' : exactTime(Date.parse(time))}
      </th>
      <td>
        {texts.state(revision.toLocaleString(language), forks.length > 0 ? timeline : undefined)}
        {isLeaving && <small className="tag">{texts.isLeaving}</small>}
        {pins
          .filter((pin) => pin.revision === revision && pin.timeline === timeline)
          // The snapshots of an idle cluster have the same revision, and a pin keeps only one of them.
          .filter((pin) => pin.full === key || !fulls.some((one) => one.key === pin.full && one.revision === revision))
          .map((pin) => (
            <div key={pin.id}>
              <Icon sign="flag" /> {pinLabel(pin)}
            </div>
          ))}
      </td>
      <td>
        {formatBytes(bytes)}
        {isEncrypted && <small className="tag">{texts.encrypted}</small>}
      </td>
      <td className="long">
        {proofs?.every(({ proof }) => proof !== 'chain') && <span className="soft">{texts.noTest}</span>}
        {proofs?.map(({ proof, verdict, provedAt }) => (
          <div key={proof + provedAt} className={verdict === 'failed' ? 'late' : undefined}>
            {PROOF_WORDS[proof][language]} <strong>{PROOF_WORDS[verdict][language]}</strong>{' '}
            <span className="quiet">{typedTime(Date.parse(provedAt))}</span>
          </div>
        ))}
      </td>
      <td className="row-actions">
        <a className="button" href={hrefOf({ page: 'restore', cluster, at })}>
          {texts.restore}
        </a>
        <a className="button" href={hrefOf({ page: 'keys', cluster, at })}>
          {texts.seeKeys}
        </a>
      </td>
    </tr>
  );
}
