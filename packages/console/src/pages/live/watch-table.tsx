import type { LiveValue } from '@etcd-ops/http-api';
import { formatBytes } from '@etcd-ops/texts';
import { useQuery } from '@tanstack/react-query';
import { memo, useState, type ReactNode } from 'react';
import { ask } from '../base/api.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { hrefOf } from '../base/route.ts';
import { shortTime } from '../base/times.ts';
import { readable, readableKey } from '../keys/readable.ts';
import { ValueText } from '../keys/shown-value.tsx';
import { factsOf, formsOf, plainTextIn } from '../keys/value-forms.ts';
import { CopyButton } from '../parts/copy-button.tsx';
import { Failure, Waiting } from '../parts/failure.tsx';
import { useShowAll } from '../parts/show-all.tsx';
import { TableHead } from '../parts/table-head.tsx';
import { useAdminTexts } from './admin-texts.ts';
import { Warning } from './edit-pane.tsx';
import { useLiveTexts } from './live-texts.ts';
import { livePath } from './use-live.ts';
import { useModal } from './use-modal.ts';
import type { Change, Gap, LogEntry } from './watch-log.ts';

const INITIAL_ROWS_MAX = 1_000;

/** Lists the entries of a watch, newest first. */
export function WatchTable({ cluster, entries }: { cluster: string; entries: readonly LogEntry[] }): ReactNode {
  const texts = useAdminTexts();
  const common = useTexts();
  const { showsAll, button: showAllButton } = useShowAll();
  const [opened, setOpened] = useState<Change>();
  const rows = showsAll ? entries : entries.slice(0, INITIAL_ROWS_MAX);
  return (
    <>
      {rows.length < entries.length && (
        <p className="edit-actions watch-more">
          {texts.newestRows(rows.length, entries.length)}
          {showAllButton(common.showAll)}
        </p>
      )}
      <div className="table-scroll" role="region" aria-label={texts.watchTitle} tabIndex={0}>
        <table className="facts-table stacked watch-table">
          <TableHead columns={[texts.seenAt, texts.revision, texts.whatHappened, texts.key, texts.value]} />
          <tbody>
            {rows.map((entry) => (
              <Row key={entry.id} cluster={cluster} entry={entry} onOpen={setOpened} />
            ))}
          </tbody>
        </table>
      </div>
      {opened !== undefined && <WholeValue cluster={cluster} change={opened} onEnd={() => setOpened(undefined)} />}
    </>
  );
}

const Row = memo(function Row(props: {
  cluster: string;
  entry: LogEntry;
  onOpen: (change: Change) => void;
}): ReactNode {
  const { cluster, entry, onOpen } = props;
  const texts = useAdminTexts();
  const { language } = usePreferences();
  const seen = <td className="number">{shortTime(entry.seenMs, language)}</td>;
  if ('gap' in entry) {
    return (
      <tr className="watch-gap">
        {seen}
        <td className="long" colSpan={4}>
          <GapNote {...entry.gap} />
        </td>
      </tr>
    );
  }
  const { revision, action, key } = entry.change;
  return (
    <tr>
      {seen}
      <td className="number">{revision.toLocaleString(language)}</td>
      <td className={`number ${action}`}>{texts.actions[action]}</td>
      <td className="long">
        <a href={hrefOf({ page: 'keys', cluster, key })}>
          <code>{readableKey(key)}</code>
        </a>
      </td>
      <td className="long watched">
        {action !== 'deleted' && <Beginning change={entry.change} onOpen={() => onOpen(entry.change)} />}
      </td>
    </tr>
  );
});

function GapNote({ after, upTo, lost }: Gap): ReactNode {
  const texts = useAdminTexts();
  if (lost !== undefined) return <Warning text={texts.lost(lost, after + 1, upTo)} />;
  return <Warning text={upTo < after ? texts.wentBack(after, upTo) : texts.gap(after + 1, upTo)} />;
}

/** Shows a value or its beginning, or says why it is not shown. */
function Beginning({ change, onOpen }: { change: Change; onOpen: () => void }): ReactNode {
  const texts = useAdminTexts();
  const { secretHidden } = useTexts();
  const { text, bytes, isCut, isHidden } = change;
  if (isHidden === true) return <span className="quiet">{secretHidden}</span>;
  if (bytes === 0) return <span className="quiet">{texts.emptyValue}</span>;
  if (text !== undefined && isCut !== true) return <code>{readable(text)}</code>;
  return (
    <>
      {text === undefined ? <span className="quiet">{texts.notText}</span> : <code>{readable(text)}…</code>}{' '}
      <button type="button" className="button" onClick={onOpen}>
        {texts.showWhole(formatBytes(bytes))}
      </button>
    </>
  );
}

/** Shows the value that a change wrote. It is read from etcd, because the watch sends only its beginning. */
function WholeValue({ cluster, change, onEnd }: { cluster: string; change: Change; onEnd: () => void }): ReactNode {
  const texts = useTexts();
  const liveTexts = useLiveTexts();
  const { language } = usePreferences();
  const { dialog, close } = useModal(onEnd);
  const { key, revision } = change;
  const { data, error, refetch } = useQuery({
    queryKey: ['watched-value', cluster, key, revision],
    queryFn: async () => await ask<LiveValue>(livePath(cluster, '/value'), { key, revision }),
    gcTime: 0,
  });
  const value = data?.isHidden === true ? undefined : data?.value;
  const [form = 'hex'] = formsOf(value);
  return (
    <dialog {...dialog} className="whole-value" aria-labelledby="whole-title">
      <h2 id="whole-title">{readableKey(key)}</h2>
      <div className="value-tools">
        <button type="button" className="button" onClick={close}>
          {liveTexts.dismiss}
        </button>
        {value !== undefined && <CopyButton text={plainTextIn(value, form)} />}
        <span className="quiet small">
          {liveTexts.versionAt(revision.toLocaleString(language))}
          {value !== undefined && `${texts.stop}${factsOf(value, texts)}`}
        </span>
      </div>
      {error !== null && <Failure error={error} onRetry={() => void refetch()} />}
      {data === undefined && error === null && <Waiting>{liveTexts.loading}</Waiting>}
      {data !== undefined && value === undefined && <p>{data.isHidden ? texts.secretHidden : liveTexts.absent}</p>}
      {value !== undefined && <ValueText value={value} form={form} />}
    </dialog>
  );
}
