import type { Timeline } from '@etcd-ops/http-api';
import { useContext, useState, type ReactNode } from 'react';
import { useRoleLimit } from '../access/use-role-limit.tsx';
import { momentPath } from '../base/api.ts';
import { useTexts } from '../base/preferences.ts';
import { useMoment, useNow } from '../base/queries.ts';
import { go, hrefOf, type ClusterRoute } from '../base/route.ts';
import { ErrorBoundary } from '../parts/error-boundary.tsx';
import { NothingRestorable } from '../parts/failure.tsx';
import { useMomentName } from '../parts/when-strip.tsx';
import { RollbackLink } from '../rollback/rollback-link.tsx';
import type { Browsing } from './browsing.ts';
import { CompareTools, WhichNow } from './compare-tools.tsx';
import { ComparedWith } from './compared-with.ts';
import { HistoryPane } from './history-pane.tsx';
import { KeyTree } from './key-tree.tsx';
import { Opened } from './opened.tsx';
import { readableKey } from './readable.ts';
import { SearchResults } from './search-results.tsx';
import type { TreeRow } from './tree-data.ts';
import { TreeTools } from './tree-tools.tsx';
import { ValuePane } from './value-pane.tsx';

/**
 * The key browser for backups. It shows the tree of keys at one point in time, and the value and history of the selected key. A point in
 * time is written `revision@timeline`. The page shows the point `at`, and compares it with the later point `since`. Both default to `now`,
 * the newest backup.
 */
export function KeysPage(props: { route: ClusterRoute; timeline: Timeline; browsing: Browsing }): ReactNode {
  const { route, timeline, browsing } = props;
  // "Now" stays fixed while the page is open, unless the user asks for a newer backup.
  const newestAtOpen = useNow(timeline);
  const [newestOnRequest, setNewestOnRequest] = useState<string>();
  const now = newestOnRequest ?? newestAtOpen;
  const newest = timeline.newest && `${timeline.newest.revision}@${timeline.newest.timeline}`;
  const at = route.at ?? now;
  if (at === undefined || now === undefined) {
    return <NothingRestorable />;
  }
  return (
    <Opened cluster={route.cluster} moments={[now, route.since ?? now, at]}>
      {({ hasObjects }) => (
        // Use a React key to remount the tree when `since` changes, because the tree caches its rows together with their comparison
        // results.
        <OpenKeys
          key={`${at}/${route.since ?? now}`}
          route={route}
          at={at}
          now={now}
          onNewest={newest === now ? undefined : () => setNewestOnRequest(newest)}
          browsing={browsing}
          hasObjects={hasObjects}
        />
      )}
    </Opened>
  );
}

interface OpenProps {
  route: ClusterRoute;
  at: string;
  now: string;
  /** Switches the comparison to a backup that was taken after the page opened. It is undefined if there is no newer backup. */
  onNewest: (() => void) | undefined;
  browsing: Browsing;
  hasObjects: boolean;
}

function OpenKeys({ route, at, now, onNewest, browsing, hasObjects }: OpenProps): ReactNode {
  const texts = useTexts();
  const { cluster, key } = route;
  const { text, inValues, separator, setBy, setOnlyDifferences } = browsing;
  const by = hasObjects ? (browsing.by ?? 'object') : 'key';
  const [folder, setFolder] = useState<TreeRow>();
  const [revealedKey, setRevealedKey] = useState<string>();
  // A revealed Secret is hidden again as soon as another key is selected.
  if (revealedKey !== undefined && revealedKey !== key) setRevealedKey(undefined);
  const reveals = revealedKey !== undefined;
  const mayRead = !useRoleLimit('read', cluster).isLimited;
  const path = momentPath(cluster, at);
  const later = route.since ?? now;
  // There is nothing to compare if both points in time are the same.
  const since = at === later ? undefined : later;
  const laterMoment = useMoment(cluster, route.since).data;
  const nameOf = useMomentName();
  // Show the revision of the later point until its time has been fetched.
  const laterName = route.since === undefined ? undefined : nameOf(laterMoment ?? { revision: parseInt(route.since) });
  const onlyDifferences = browsing.onlyDifferences && since !== undefined;
  const onKey = (chosen: string): void => go({ ...route, key: chosen, select: undefined });
  return (
    <ComparedWith value={laterName}>
      <main className={key === undefined ? 'keys' : 'keys has-key'}>
        <section className="tree-pane" aria-label={texts.keys}>
          <TreeTools
            label={texts.treeOf}
            onBy={setBy}
            browsing={browsing}
            mayRead={mayRead}
            hasObjects={hasObjects}
            by={by}
          >
            {since !== undefined && (
              <label className="check">
                <input
                  type="checkbox"
                  checked={onlyDifferences}
                  onChange={() => setOnlyDifferences(!onlyDifferences)}
                />
                {texts.onlyDifferences}
              </label>
            )}
            <CompareTools route={route} at={at} since={laterMoment} />
            {route.at !== undefined && route.since === undefined && (
              <WhichNow cluster={cluster} now={now} onNewest={onNewest} />
            )}
          </TreeTools>
          {text.trim() === '' ? (
            <ErrorBoundary key={`${by}/${separator}/${onlyDifferences}`}>
              <KeyTree
                source={{ path, since, by, separator, onlyDifferences }}
                selected={key}
                onFolder={setFolder}
                picking={since === undefined ? undefined : browsing}
                onKey={onKey}
                browsing={browsing}
              />
            </ErrorBoundary>
          ) : (
            <ErrorBoundary>
              <SearchResults path={path} text={text} onKey={onKey} inValues={inValues && mayRead} selected={key} />
            </ErrorBoundary>
          )}
          {since !== undefined && <PickedFoot route={route} browsing={browsing} />}
          {since !== undefined && folder?.select !== undefined && text.trim() === '' && (
            <FolderFoot route={route} folder={folder} />
          )}
        </section>
        {key === undefined ? (
          <section className="value-pane none">
            <h1>{texts.chooseKey}</h1>
            <p className="soft">{texts.chooseKeyWhy}</p>
          </section>
        ) : (
          <>
            <ErrorBoundary key={`value ${key}`}>
              <ValuePane
                route={route}
                at={at}
                since={since}
                browsing={browsing}
                name={key}
                reveals={reveals}
                onReveal={() => setRevealedKey(key)}
              />
            </ErrorBoundary>
            <ErrorBoundary key={`history ${key}`}>
              <HistoryPane route={route} at={at} name={key} reveals={reveals} />
            </ErrorBoundary>
          </>
        )}
      </main>
    </ComparedWith>
  );
}

/** The footer for the selected keys, with a link that undeletes them together. */
function PickedFoot({ route, browsing }: { route: ClusterRoute; browsing: Browsing }): ReactNode {
  const texts = useTexts();
  const { picked, setPicked } = browsing;
  if (picked.length === 0) return null;
  return (
    <div className="folder-foot">
      <a className="button" href={hrefOf({ ...route, page: 'undelete', select: JSON.stringify({ keys: picked }) })}>
        {texts.undelete(texts.keysPicked(picked.length))}
      </a>
      <button type="button" className="button" onClick={() => setPicked([])}>
        {texts.pickNone}
      </button>
    </div>
  );
}

/** The footer for the chosen folder, with its changes and a link that undeletes it. */
function FolderFoot({ route, folder }: { route: ClusterRoute; folder: TreeRow }): ReactNode {
  const texts = useTexts();
  const isNow = useContext(ComparedWith) === undefined;
  const { keys, gone, changed, added } = folder;
  const isCounted = keys !== undefined;
  const changes =
    gone + changed + added === 0
      ? texts.noDifference
      : `${texts.gone(gone, isNow)}${texts.comma}${texts.changed(changed)}`;
  const name = readableKey(folder.name);
  return (
    <div className="folder-foot">
      <p>
        <strong>{name}</strong>: {isCounted ? changes : texts.counting}
      </p>
      {(gone + changed > 0 || !isCounted) && (
        <a className="button" href={hrefOf({ ...route, page: 'undelete', select: JSON.stringify(folder.select) })}>
          {texts.undeleteAll(name)}
        </a>
      )}
      <RollbackLink route={route} select={folder.select} />
    </div>
  );
}
