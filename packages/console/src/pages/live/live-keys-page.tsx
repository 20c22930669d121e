import type { Moment, Timeline } from '@etcd-ops/http-api';
import { useState, type ReactNode } from 'react';
import { go, type ClusterRoute } from '../base/route.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { mayLeave } from '../base/unsaved.ts';
import type { Browsing } from '../keys/browsing.ts';
import { readable } from '../keys/readable.ts';
import { ErrorBoundary } from '../parts/error-boundary.tsx';
import { Failure } from '../parts/failure.tsx';
import { Icon } from '../parts/icon.tsx';
import { CreatePane, type NewKey } from './create-pane.tsx';
import { DeletePrefix } from './delete-prefix.tsx';
import { LiveTreePane } from './live-tree-pane.tsx';
import { LiveValuePanes } from './live-value-pane.tsx';
import { NoWrites } from './no-writes.tsx';
import { NowStrip } from './now-strip.tsx';
import { useLiveTexts } from './live-texts.ts';
import { useLive, type Live } from './use-live.ts';
import { useWrites, type Writes } from './use-writes.ts';

interface LiveKeysProps {
  route: ClusterRoute;
  live: Live;
  browsing: Browsing;
  timeline: Timeline | undefined;
  /** The revision of the backups that the user viewed before switching to the running cluster. */
  last: Moment | undefined;
}

/** The key browser for the running cluster. The tree stays at one revision until the user refreshes it, while the open value is polled. */
export function LiveKeysPage({ route, live, browsing, timeline, last }: LiveKeysProps): ReactNode {
  const texts = useTexts();
  const { cluster, key } = route;
  const { canWrite } = live;
  const writes = useWrites(cluster);
  const { dataUpdatedAt: atMs, refetch } = useLive(cluster);
  // The revision at which the tree is shown, and when that revision was current.
  const [treeState, setTreeState] = useState(() => ({ revision: live.revision, atMs }));
  const [newKey, setNewKey] = useState<NewKey>();
  const [prefixToDelete, setPrefixToDelete] = useState<string>();
  // Refresh the tree after a write from this page, so that the write appears immediately.
  if (writes.revision > treeState.revision) setTreeState({ revision: writes.revision, atMs: Date.now() });
  const refresh = (): void => setTreeState({ revision: Math.max(live.revision, writes.revision), atMs });
  // etcd cannot read a compacted revision, so the tree then moves to the current one.
  const [compacted, setCompacted] = useState<number>();
  if (compacted === treeState.revision && live.revision > compacted) refresh();
  const onCompacted = (): void => {
    setCompacted(treeState.revision);
    void refetch();
  };
  const onKey = (chosen: string): void => {
    // Ask for confirmation before discarding unsaved text. The console normally asks when the URL changes, but closing the form for a new
    // key does not change the URL.
    if (newKey !== undefined && !mayLeave()) return;
    setNewKey(undefined);
    go({ ...route, key: chosen });
  };
  const onCreate = (prefix: string): void => {
    if (newKey === undefined && mayLeave()) setNewKey({ key: prefix, text: '' });
  };
  const hasBackups = timeline?.newest !== undefined;
  return (
    <>
      <NowStrip
        route={route}
        timeline={timeline}
        last={last}
        shown={treeState}
        newest={live.revision}
        onRefresh={refresh}
      />
      <NoticeBar writes={writes} />
      <main className={key === undefined || newKey !== undefined ? 'keys' : 'keys has-key'}>
        <ErrorBoundary>
          <LiveTreePane
            cluster={cluster}
            live={live}
            browsing={browsing}
            onKey={onKey}
            revision={treeState.revision}
            selected={key}
            isBeside={newKey !== undefined}
            onCreate={onCreate}
            onDelete={setPrefixToDelete}
            onCompacted={onCompacted}
          />
        </ErrorBoundary>
        {newKey !== undefined ? (
          // Use a React key to reset the form when the back button leads to another etcd key. Otherwise the form would keep text that the
          // user agreed to discard.
          <CreatePane
            key={key}
            begin={newKey}
            cluster={cluster}
            writes={writes}
            onOpen={onKey}
            onEnd={() => setNewKey(undefined)}
          />
        ) : key === undefined ? (
          <section className="value-pane none">
            <h1>{texts.chooseKey}</h1>
            <p className="soft">{texts.chooseKeyWhy}</p>
            {!canWrite && <NoWrites cluster={cluster} />}
          </section>
        ) : (
          <ErrorBoundary key={key}>
            <LiveValuePanes
              route={route}
              canWrite={canWrite}
              backedUpTo={timeline?.newest?.revision}
              writes={writes}
              name={key}
              onCopy={setNewKey}
            />
          </ErrorBoundary>
        )}
      </main>
      {prefixToDelete !== undefined && (
        <DeletePrefix
          cluster={cluster}
          hasBackups={hasBackups}
          writes={writes}
          prefix={prefixToDelete}
          onEnd={() => setPrefixToDelete(undefined)}
        />
      )}
    </>
  );
}

function NoticeBar({ writes }: { writes: Writes }): ReactNode {
  const texts = useLiveTexts();
  const { language } = usePreferences();
  const { notice, error, isBusy } = writes;
  return (
    <>
      <div role="status" className="notice-place">
        {notice !== undefined && (
          <div className={notice.isRefusal === true ? 'notice refused' : 'notice'}>
            <Icon sign={notice.isRefusal === true ? 'warn' : 'check'} />
            <p>{readable(notice.text[language])}</p>
            {notice.undo.length > 0 && (
              <button type="button" className="button" disabled={isBusy} onClick={() => void writes.undo()}>
                {notice.undo[0]!.isLeaseOptional === true ? texts.undoWithoutLease : texts.undo}
              </button>
            )}
            <button type="button" className="button bare" onClick={() => writes.setNotice(undefined)}>
              {texts.dismiss}
            </button>
          </div>
        )}
      </div>
      {error !== undefined && <Failure error={error} />}
    </>
  );
}
