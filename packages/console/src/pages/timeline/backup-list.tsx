import type { Timeline } from '@etcd-ops/http-api';
import { formatBytes, formatNumberOf, formatTime, PROOF_WORDS } from '@etcd-ops/texts';
import { useState, type ReactNode } from 'react';
import { textsHook, usePreferences, useTexts } from '../base/preferences.ts';
import { Icon } from '../parts/icon.tsx';
import { TableHead } from '../parts/table-head.tsx';
import { pinWords } from './overview.tsx';

const EN = {
  title: 'Backups and proofs',
  about: (fulls: number, time: string) =>
    `${formatNumberOf(fulls, 'full snapshot')} as of ${time}. A proof has passed if the cluster confirmed the data, and is unconfirmed if there was nothing to compare with.`,
  columns: ['Taken (UTC)', 'State', 'Size', 'Proofs'],
  state: (revision: string, timeline: number) => `Revision ${revision} of timeline ${timeline}`,
  encrypted: 'encrypted',
};
const ZH: typeof EN = {
  title: '备份与验证记录',
  about: (fulls, time) =>
    `截至 ${time} 共有 ${fulls} 个全量备份。“通过”表示数据已由集群确认，“未确认”表示当时没有可比对的对象。`,
  columns: ['备份时间（UTC）', '状态', '大小', '验证'],
  state: (revision, timeline) => `时间线 ${timeline} 的 revision ${revision}`,
  encrypted: '已加密',
};
const useListTexts = textsHook({ en: EN, zh: ZH });

/** Lists every full snapshot with its pins and proofs, newest first. The rows exist only while it is open, because there may be thousands. */
export function BackupList({ timeline: { fulls, pins, asOf } }: { timeline: Timeline }): ReactNode {
  const texts = useListTexts();
  const [isOpen, setIsOpen] = useState(false);
  if (fulls.length === 0) return undefined;
  return (
    <details className="backup-list" onToggle={(event) => setIsOpen(event.currentTarget.open)}>
      <summary>
        <h2>{texts.title}</h2>
      </summary>
      {isOpen && (
        <>
          <p className="soft">{texts.about(fulls.length, formatTime(asOf))}</p>
          <table className="facts-table stacked">
            <TableHead columns={texts.columns} />
            <tbody>
              {fulls.toReversed().map((full) => (
                <Row key={full.key ?? `${full.revision} ${full.time}`} full={full} pins={pins} />
              ))}
            </tbody>
          </table>
        </>
      )}
    </details>
  );
}

function Row({ full, pins }: { full: Timeline['fulls'][number]; pins: Timeline['pins'] }): ReactNode {
  const { key, time, revision, timeline, bytes, isEncrypted, proofs } = full;
  const [texts, common] = [useListTexts(), useTexts()];
  const { language } = usePreferences();
  return (
    <tr>
      <td title={key}>{time && formatTime(time)}</td>
      <td>
        {texts.state(revision.toLocaleString(language), timeline)}
        {pins
          .filter((pin) => pin.revision === revision && pin.timeline === timeline)
          .map((pin) => (
            <div key={pin.id}>
              <Icon sign="flag" /> {pinWords(pin, common)}
            </div>
          ))}
      </td>
      <td>
        {formatBytes(bytes)}
        {isEncrypted && <small className="tag">{texts.encrypted}</small>}
      </td>
      <td className="long">
        {proofs?.length === 0 && PROOF_WORDS.none[language]}
        {proofs?.map(({ proof, verdict, provedAt }) => (
          <div key={proof + provedAt} className={verdict === 'failed' ? 'late' : undefined}>
            <strong>{PROOF_WORDS[verdict][language]}</strong> {PROOF_WORDS[proof][language]} {formatTime(provedAt)}
          </div>
        ))}
      </td>
    </tr>
  );
}
