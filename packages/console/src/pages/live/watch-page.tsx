import type { LiveChanges, Problem } from '@etcd-ops/http-api';
import { useEffect, useState, type ReactNode } from 'react';
import { ApiProblem, failureOf, ROOT_PATH } from '../base/api.ts';
import { go, hrefOf, type ClusterRoute } from '../base/route.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { shortTime } from '../base/times.ts';
import { readable, readableKey } from '../keys/readable.ts';
import { Failure, Waiting } from '../parts/failure.tsx';
import { Form } from '../parts/form.tsx';
import { TableHead } from '../parts/table-head.tsx';
import { Warning } from './edit-pane.tsx';
import { Field } from './field.tsx';
import { useAdminTexts } from './admin-texts.ts';
import { livePath } from './use-live.ts';
import { EMPTY_LOG, withChanges, withWaiting, type LoggedChange, type WatchLog } from './watch-log.ts';

/** The page that shows the changes under a prefix as they happen. */
export function WatchPage({ route }: { route: ClusterRoute }): ReactNode {
  const texts = useAdminTexts();
  const { watch } = useTexts();
  const { prefix = '', cluster } = route;
  const [typed, setTyped] = useState(prefix);
  return (
    <main className="page">
      <h1>{texts.watchTitle}</h1>
      <Form className="inline-form" onSubmit={() => go({ ...route, prefix: typed === '' ? undefined : typed })}>
        <Field label={texts.watchPrefix} value={typed} hint={texts.watchAllKeys} onChange={setTyped} />
        <button type="submit" className="button">
          {watch}
        </button>
      </Form>
      <Log key={prefix} cluster={cluster} prefix={prefix} />
    </main>
  );
}

interface Connection {
  state: 'connecting' | 'open' | 'lost';
  error: Error | undefined;
}

/** Subscribes to the server-sent events. The browser reconnects automatically, and sends the last revision that it received. */
function useWatch(
  cluster: string,
  prefix: string,
): [WatchLog, (change: (log: WatchLog) => WatchLog) => void, Connection] {
  const [log, setLog] = useState(EMPTY_LOG);
  const [connection, setConnection] = useState<Connection>({ state: 'connecting', error: undefined });
  useEffect(() => {
    const source = new EventSource(
      `${ROOT_PATH}api/v1/${livePath(cluster, '/watch')}?${new URLSearchParams({ prefix }).toString()}`,
    );
    source.addEventListener('open', () => setConnection({ state: 'open', error: undefined }));
    source.addEventListener('message', ({ data }: MessageEvent<string>) =>
      setLog((previous) => withChanges(previous, JSON.parse(data) as LiveChanges)),
    );
    // The server reports an error in the stream as a `problem` event. Closing the source stops the automatic reconnection.
    source.addEventListener('problem', ({ data }: MessageEvent<string>) => {
      source.close();
      setConnection({ state: 'lost', error: new ApiProblem(JSON.parse(data) as Problem) });
    });
    source.addEventListener('error', () => {
      const hasGivenUp = source.readyState === EventSource.CLOSED;
      if (hasGivenUp) void refusalOf(source.url).then((error) => setConnection({ state: 'lost', error }));
      else setConnection({ state: 'lost', error: undefined });
    });
    return () => source.close();
  }, [cluster, prefix]);
  return [log, setLog, connection];
}

/** Repeats the request to get its error, because an EventSource does not expose why it was rejected. */
async function refusalOf(url: string): Promise<Error> {
  const answer = await fetch(url).catch(() => undefined);
  if (answer?.ok === false) return await failureOf(answer);
  void answer?.body?.cancel();
  return new TypeError('closed');
}

function Log({ cluster, prefix }: { cluster: string; prefix: string }): ReactNode {
  const texts = useAdminTexts();
  const { language } = usePreferences();
  const [log, setLog, { state, error }] = useWatch(cluster, prefix);
  // `waiting` are the changes that arrived during a pause, and `lost` counts those that were dropped. `isGap` is set after a compaction.
  const { shown, waiting, isPaused, revision, lost, isGap } = log;
  return (
    <>
      <div className="edit-actions">
        <button
          type="button"
          className="button"
          onClick={() =>
            setLog((previous) => (previous.isPaused ? withWaiting(previous) : { ...previous, isPaused: true }))
          }
        >
          {isPaused ? texts.resume(waiting.length) : texts.pause}
        </button>
        <button
          type="button"
          className="button bare"
          onClick={() => setLog((previous) => ({ ...previous, shown: [], lost: 0, isGap: false }))}
        >
          {texts.clear}
        </button>
      </div>
      {error !== undefined && <Failure error={error} />}
      {state === 'lost' && error === undefined && <Warning text={texts.reconnecting} />}
      {isGap && <Warning text={texts.gap} />}
      {lost > 0 && <Warning text={texts.lost(lost)} />}
      {state === 'connecting' && revision === undefined && <Waiting>{texts.connecting}</Waiting>}
      {shown.length === 0 && revision !== undefined && (
        <p className="soft">{texts.waiting(revision.toLocaleString(language))}</p>
      )}
      {shown.length > 0 && <ChangeTable cluster={cluster} changes={shown} />}
    </>
  );
}

function ChangeTable({ cluster, changes }: { cluster: string; changes: readonly LoggedChange[] }): ReactNode {
  const texts = useAdminTexts();
  const { language } = usePreferences();
  return (
    <div className="table-scroll" role="region" aria-label={texts.watchTitle} tabIndex={0}>
      <table className="facts-table stacked">
        <TableHead columns={[texts.seenAt, texts.revision, texts.whatHappened, texts.key, texts.value]} />
        <tbody>
          {changes.map(({ id, seenMs, revision, action, key, text }) => (
            <tr key={id}>
              <td className="number">{shortTime(seenMs, language)}</td>
              <td className="number">{revision.toLocaleString(language)}</td>
              <td className={action}>{texts.actions[action]}</td>
              <td className="long">
                <a href={hrefOf({ page: 'keys', cluster, key })}>
                  <code>{readableKey(key)}</code>
                </a>
              </td>
              <td className="cut">
                <code>{readable(text ?? '')}</code>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
