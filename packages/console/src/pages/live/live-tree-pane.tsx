import { useState, type ReactNode } from 'react';
import { useRoleLimit } from '../access/use-role-limit.tsx';
import { useTexts } from '../base/preferences.ts';
import { hrefOf } from '../base/route.ts';
import type { Browsing, TreeBy } from '../keys/browsing.ts';
import { KeyTree } from '../keys/key-tree.tsx';
import { SearchResults } from '../keys/search-results.tsx';
import type { TreeRow } from '../keys/tree-data.ts';
import { TreeTools } from '../keys/tree-tools.tsx';
import { useLiveTexts } from './live-texts.ts';
import { livePath, type Live } from './use-live.ts';

interface LiveTreeProps {
  cluster: string;
  live: Live;
  browsing: Browsing;
  /** The revision at which the keys are read. */
  revision: number;
  selected: string | undefined;
  /** Whether the form for a new key is open beside the tree. A phone screen is too narrow for both. */
  isBeside: boolean;
  onKey: (key: string) => void;
  /** Opens the form for a new key, with `begin` as the prefix of its name. */
  onCreate: (begin: string) => void;
  onDelete: (prefix: string) => void;
  /** Is called if etcd has compacted `revision`. */
  onCompacted: () => void;
}

/** The tree of keys in the running cluster, with a search field and the actions for a folder. */
export function LiveTreePane(props: LiveTreeProps): ReactNode {
  const { cluster, live, browsing, revision, selected, onKey, onCreate } = props;
  const texts = useTexts();
  const liveTexts = useLiveTexts();
  const { text, inValues, separator } = browsing;
  const mayRead = !useRoleLimit('read', cluster).isLimited;
  const by = live.hasObjects ? (browsing.by ?? 'object') : 'key';
  const [chosen, setChosen] = useState<{ row: TreeRow; revision: number }>();
  // Drop the chosen folder when the revision changes, because its key count is then stale.
  const folder = chosen?.revision === revision ? chosen.row : undefined;
  const path = livePath(cluster);
  const changeGrouping = (choice: TreeBy): void => {
    browsing.setBy(choice);
    setChosen(undefined);
  };
  return (
    <section className={props.isBeside ? 'tree-pane beside' : 'tree-pane'} aria-label={texts.keys}>
      <TreeTools
        label={liveTexts.runningCluster}
        hasObjects={live.hasObjects}
        onBy={changeGrouping}
        browsing={browsing}
        mayRead={mayRead}
        by={by}
      >
        <button
          type="button"
          className="button"
          disabled={!live.canWrite}
          onClick={() => onCreate(prefixOf(folder) ?? '')}
        >
          {liveTexts.newKey}
        </button>
      </TreeTools>
      {text.trim() === '' ? (
        <KeyTree
          key={`${by}/${separator}/${revision}`}
          source={{ path, revision, since: undefined, by, separator, onlyDifferences: false }}
          onFolder={(row) => setChosen({ row, revision })}
          selected={selected}
          onKey={onKey}
          browsing={browsing}
          onCompacted={props.onCompacted}
        />
      ) : (
        <SearchResults
          path={path}
          revision={revision}
          text={text}
          selected={selected}
          onKey={onKey}
          inValues={inValues && mayRead}
          onCompacted={props.onCompacted}
        />
      )}
      {folder !== undefined && (
        <FolderFoot folder={folder} cluster={cluster} canWrite={live.canWrite} onDelete={props.onDelete} />
      )}
    </section>
  );
}

function FolderFoot(props: {
  folder: TreeRow;
  cluster: string;
  canWrite: boolean;
  onDelete: (prefix: string) => void;
}): ReactNode {
  const { folder, cluster, canWrite, onDelete } = props;
  const liveTexts = useLiveTexts();
  const prefix = prefixOf(folder);
  if (prefix === undefined) return null;
  return (
    <div className="folder-foot">
      <p>
        <strong>{folder.name}</strong>: {liveTexts.keysIn(folder.keys ?? 0)}
      </p>
      <a className="button" href={hrefOf({ page: 'watch', cluster, prefix })}>
        {liveTexts.watchAll}
      </a>
      <button type="button" className="button" disabled={!canWrite} onClick={() => onDelete(prefix)}>
        {liveTexts.deleteAll(folder.name)}
      </button>
    </div>
  );
}

/** Returns a folder's key prefix. A folder that groups Kubernetes objects by namespace has none. */
function prefixOf(folder: TreeRow | undefined): string | undefined {
  return folder?.select !== undefined && 'prefix' in folder.select ? folder.select.prefix : undefined;
}
