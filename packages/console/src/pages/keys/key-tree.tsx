import { asyncDataLoaderFeature, hotkeysCoreFeature, type ItemInstance, type TreeInstance } from '@headless-tree/core';
import { useTree } from '@headless-tree/react';
import { useVirtualizer } from '@tanstack/react-virtual';
import { useContext, useEffect, useRef, useState, type KeyboardEvent, type ReactNode, type RefObject } from 'react';
import { isCompacted } from '../base/api.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { useIsMounted } from '../base/use-is-mounted.ts';
import { Failure, Waiting } from '../parts/failure.tsx';
import { Icon } from '../parts/icon.tsx';
import type { Browsing } from './browsing.ts';
import { ComparedWith } from './compared-with.ts';
import { readableKey } from './readable.ts';
import { loadRows, LOADING, ROOT, type NamedRow, type TreePart, type TreeRow, type TreeSource } from './tree-data.ts';
import { folderTowards } from './tree-target.ts';

const ROW_PX = 26;
const ROW_PX_TOUCH = 44;

/**
 * The keys or folders that the URL selected ("targets"), and that the user has since navigated away from. When the tree reloads, it does
 * not expand to show them again.
 */
const DISMISSED_TARGETS = new WeakSet<object>();

type Picking = Pick<Browsing, 'picked' | 'togglePicked'>;

interface KeyTreeProps {
  source: TreeSource;
  selected: string | undefined;
  onKey: (key: string) => void;
  onFolder: (row: TreeRow) => void;
  onCompacted?: () => void;
  /** The selection of keys to undelete, which the space bar toggles. It is undefined where keys cannot be undeleted. */
  picking?: Picking | undefined;
  /** The state that preserves the open and chosen folders when the tree is reloaded, even at another point in time. */
  browsing: Pick<Browsing, 'opened' | 'folder' | 'target' | 'chosen'>;
}

/** The tree of folders and keys. After a failure, the user can reload it. */
export function KeyTree(props: KeyTreeProps): ReactNode {
  const [attempt, setAttempt] = useState(0);
  // Reload the tree when the language changes, because some row names are translated at load time.
  const { language } = usePreferences();
  return (
    <Tree
      key={`${attempt}/${language}/${JSON.stringify(props.browsing.target)}`}
      {...props}
      onRetry={() => setAttempt(attempt + 1)}
    />
  );
}

/** Loads one level at a time, and renders only visible rows. */
function Tree(props: KeyTreeProps & { onRetry: () => void }): ReactNode {
  const { source, selected, picking, onRetry } = props;
  const texts = useTexts();
  const scroll = useRef<HTMLDivElement>(null);
  const scrollTo = useRef((_index: number): void => undefined);
  const { tree, error, isLoaded } = useRows(props, scrollTo);
  const items = tree.getItems();
  const rowPx = matchMedia('(pointer: coarse)').matches ? ROW_PX_TOUCH : ROW_PX;
  const virtualizer = useVirtualizer({
    count: items.length,
    getScrollElement: () => scroll.current,
    estimateSize: () => rowPx,
    overscan: 12,
  });
  scrollTo.current = (index) => virtualizer.scrollToIndex(index);
  const selectedIndex = selected === undefined ? -1 : items.findIndex((item) => item.getItemData().key === selected);
  const isSelectedLoaded = selectedIndex !== -1;
  useEffect(() => {
    // Scroll to the selected key once it is loaded, such as after a switch to another point in time. Tab then moves the focus to it.
    if (!isSelectedLoaded) return;
    scrollTo.current(selectedIndex);
    items[selectedIndex]!.setFocused();
    // The effect depends only on `isSelectedLoaded`, so that choosing a key that is already visible does not scroll the tree.
  }, [isSelectedLoaded]);
  if (error !== undefined) return <Failure error={error} onRetry={onRetry} />;
  return (
    <div ref={scroll} className="tree-scroll">
      {!isLoaded && <Waiting>{texts.loadingKeys}</Waiting>}
      {isLoaded && items.length === 0 && (
        <p className="quiet empty">{source.onlyDifferences ? texts.noDifference : texts.noKeys}</p>
      )}
      <div {...tree.getContainerProps(texts.treeOf)} className="tree" style={{ height: virtualizer.getTotalSize() }}>
        {virtualizer.getVirtualItems().map(({ index, start }) => {
          const item = items[index]!;
          const isSelected = selected !== undefined && selected === item.getItemData().key;
          return (
            <Row key={item.getKey()} item={item} top={start} height={rowPx} isSelected={isSelected} picking={picking} />
          );
        })}
      </div>
    </div>
  );
}

interface Rows {
  tree: TreeInstance<TreeRow>;
  error: Error | undefined;
  isLoaded: boolean;
}

/**
 * Creates the tree, which loads each folder when it is opened. Each load also expands the next folder on the way to the URL's target, and
 * selects the chosen folder again with its fresh data. A folder's row has a `node`, and a key's row has a `key`.
 */
function useRows(
  {
    source,
    onKey,
    onFolder,
    onCompacted,
    browsing: { opened, folder: chosenFolder, target, chosen: chosenKey },
  }: KeyTreeProps,
  scrollTo: RefObject<(index: number) => void>,
): Rows {
  const texts = useTexts();
  const [error, setError] = useState<Error>();
  const [isLoaded, setLoaded] = useState(false);
  const isMounted = useIsMounted();
  const reselectFolder = (rows: readonly NamedRow[]): void => {
    const sameFolder = rows.find(({ data }) => data.node !== undefined && data.node === chosenFolder.current);
    if (sameFolder !== undefined) onFolder(sameFolder.data);
  };
  const addCounts = async (folder: TreePart): Promise<void> => {
    const { rows } = await loadRows(source, { ...folder, counts: 'always' }, texts);
    // Stop if the user has switched to another key tree, so that this tree does not change the selected folder.
    if (!isMounted.current) return;
    updateRows(tree, folder.parent, rows);
    reselectFolder(rows);
  };
  const expandTowardsTarget = (rows: readonly NamedRow[]): void => {
    const next = target === undefined || DISMISSED_TARGETS.has(target) ? undefined : folderTowards(target, rows);
    if (target === undefined || next === undefined) return;
    if (!('key' in target)) chosenFolder.current = next.data.node;
    tree.applySubStateUpdate('expandedItems', (ids) => [...new Set([...ids, next.id])]);
  };
  const load = async (folder: TreePart): Promise<NamedRow[]> => {
    try {
      const { rows, isUncounted } = await loadRows(source, folder, texts);
      // If counting the keys is slow, the rows are shown first and their counts follow.
      if (isUncounted) addCounts(folder).catch(setError);
      expandTowardsTarget(rows);
      reselectFolder(rows);
      return rows;
    } catch (failure) {
      // Collapse the failed folder, so that a retry can show the rest of the tree. After a compaction, a newer revision can show it too.
      if (!isCompacted(failure)) opened.current = opened.current.filter((id) => id !== folder.parent);
      else onCompacted?.();
      setError(failure as Error);
      return [];
    } finally {
      setLoaded(true);
    }
  };
  // Replaces the "Show more" row (`item`) with the next page of its folder.
  const loadMore = async (item: ItemInstance<TreeRow>, more: NonNullable<TreeRow['more']>): Promise<void> => {
    const rows = await load(more);
    const parent = tree.getItemInstance(more.parent);
    for (const { id, data } of rows) tree.getItemInstance(id).updateCachedData(data, true);
    const loadedIds = parent.getChildren().map((child) => child.getId());
    parent.updateCachedChildrenIds([...loadedIds.filter((id) => id !== item.getId()), ...rows.map(({ id }) => id)]);
  };
  const tree = useTree<TreeRow>({
    rootItemId: ROOT,
    initialState: { expandedItems: opened.current },
    getItemName: (item) => item.getItemData().name,
    isItemFolder: (item) => item.getItemData().node !== undefined || item.getId() === ROOT,
    createLoadingItemData: () => LOADING,
    dataLoader: { getItem: () => LOADING, getChildrenWithData: async (parent) => await load({ parent }) },
    onPrimaryAction: (item) => {
      const row = item.getItemData();
      if (target !== undefined) DISMISSED_TARGETS.add(target);
      if (row.key !== undefined) onKey((chosenKey.current = row.key));
      else if (row.more !== undefined) void loadMore(item, row.more);
      else {
        chosenFolder.current = row.node;
        onFolder(row);
      }
    },
    scrollToItem: (item) => scrollTo.current(item.getItemMeta().index),
    features: [asyncDataLoaderFeature, hotkeysCoreFeature],
  });
  if (error === undefined) opened.current = tree.getState().expandedItems;
  return { tree, error, isLoaded };
}

/** Replaces the data of rows, and adds the folders that were found only while counting keys. */
function updateRows(tree: TreeInstance<TreeRow>, parentId: string, rows: readonly NamedRow[]): void {
  const folders = rows.filter(({ data }) => data.node !== undefined);
  for (const { id, data } of folders) tree.getItemInstance(id).updateCachedData(data, true);
  const parent = tree.getItemInstance(parentId);
  const knownIds = parent.getChildren().map((child) => child.getId());
  parent.updateCachedChildrenIds([...new Set([...knownIds, ...folders.map(({ id }) => id)])]);
}

interface RowProps {
  item: ItemInstance<TreeRow>;
  top: number;
  height: number;
  isSelected: boolean;
  picking: Picking | undefined;
}

function Row({ item, top, height, isSelected, picking }: RowProps): ReactNode {
  const { more, key, ...data } = item.getItemData();
  const name = readableKey(data.name);
  const { level } = item.getItemMeta();
  const isPicked = key !== undefined && picking?.picked.includes(key) === true;
  const onSpace = (event: KeyboardEvent): void => {
    if (event.key !== ' ' || key === undefined || picking === undefined) return;
    // Prevent the click that the space bar causes. Some browsers send it on keydown, and others on keyup.
    event.preventDefault();
    if (event.type === 'keyup') picking.togglePicked(key);
  };
  return (
    <button
      type="button"
      {...item.getProps()}
      // Remove the label, so that screen readers read the whole row and not only its name.
      aria-label={undefined}
      aria-selected={isSelected && key !== undefined}
      aria-checked={isPicked || undefined}
      onKeyDown={onSpace}
      onKeyUp={onSpace}
      className={more === undefined ? 'row' : 'row more'}
      style={{ transform: `translateY(${top}px)`, height, paddingLeft: `calc(var(--gutter) - 16px + ${level * 16}px)` }}
    >
      <span className={item.isExpanded() ? 'twist open' : 'twist'}>
        {item.isFolder() ? <Icon sign="right" /> : isPicked && <Icon sign="check" />}
      </span>
      <span className="name" title={name}>
        {name}
      </span>
      <Marks row={item.getItemData()} isFolder={item.isFolder()} />
    </button>
  );
}

/** Shows what has changed since the chosen point in time, as counts for folders and as words for keys. */
function Marks({ row, isFolder }: { row: TreeRow; isFolder: boolean }): ReactNode {
  const texts = useTexts();
  const { language } = usePreferences();
  const isNow = useContext(ComparedWith) === undefined;
  const { keys, gone, changed, added } = row;
  if (keys === undefined) return isFolder ? <span className="count">{texts.counting}</span> : null;
  // Each mark is a CSS class, a short label and a tooltip.
  const marks = [
    ...(gone === 0
      ? []
      : [
          [
            'gone',
            isFolder ? `−${gone.toLocaleString(language)}` : isNow ? texts.goneWord : texts.goneLater,
            texts.gone(gone, isNow),
          ],
        ]),
    ...(changed === 0
      ? []
      : [['changed', isFolder ? `±${changed.toLocaleString(language)}` : texts.changedWord, texts.changed(changed)]]),
    ...(added === 0
      ? []
      : [['added', isFolder ? `+${added.toLocaleString(language)}` : texts.addedWord, texts.added(added)]]),
  ];
  if (marks.length === 0) return isFolder ? <span className="count">{keys.toLocaleString(language)}</span> : null;
  return marks.map(([kind, shown, tooltip]) => (
    <span key={kind} className={`became ${kind}`} title={tooltip}>
      {shown}
    </span>
  ));
}
