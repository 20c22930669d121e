import { useState, type ReactNode } from 'react';
import { go, type ClusterRoute } from '../base/route.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { Failure, Waiting } from '../parts/failure.tsx';
import { Form } from '../parts/form.tsx';
import { Problems } from '../problems/problems.tsx';
import { usePresentMembers } from '../problems/use-present-members.ts';
import { Warning } from './edit-pane.tsx';
import { Field } from './field.tsx';
import { useAdminTexts } from './admin-texts.ts';
import { useWatch } from './use-watch.ts';
import { LOG_MAX, withWaiting } from './watch-log.ts';
import { WatchTable } from './watch-table.tsx';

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

function Log({ cluster, prefix }: { cluster: string; prefix: string }): ReactNode {
  const texts = useAdminTexts();
  const { language } = usePreferences();
  const { log, setLog, isLost, error, retry } = useWatch(cluster, prefix);
  const { shown, waiting, isPaused, revision, dropped, droppedWaiting } = log;
  const { outages } = usePresentMembers(cluster, isLost);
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
          {isPaused ? texts.resume(waiting.length + droppedWaiting) : texts.pause}
        </button>
        <button
          type="button"
          className="button bare"
          onClick={() => setLog((previous) => ({ ...previous, shown: [], dropped: 0 }))}
        >
          {texts.clear}
        </button>
      </div>
      {error !== undefined && <Failure error={error} onRetry={retry} />}
      {isLost && error === undefined && <Warning text={texts.reconnecting} />}
      {isLost && outages.length > 0 && <Problems problems={outages} />}
      {dropped > 0 && <Warning text={texts.dropped(dropped, LOG_MAX)} />}
      {!isLost && revision === undefined && <Waiting>{texts.connecting}</Waiting>}
      {!isLost && shown.length + waiting.length === 0 && revision !== undefined && (
        <p className="soft">{texts.waiting(revision.toLocaleString(language))}</p>
      )}
      {shown.length > 0 && <WatchTable cluster={cluster} entries={shown} />}
    </>
  );
}
