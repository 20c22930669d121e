import { useEffect, useRef, useState, type RefObject } from 'react';
import { adjust, type Route } from '../base/route.ts';
import { targetOf, treeFor, type TreeTarget } from './tree-target.ts';
import { useSearch, type Search } from './use-search.ts';

export type TreeBy = 'object' | 'key';

/** The view state of the key browser. It is kept when the user switches between the running cluster and the backups. */
export interface Browsing extends Search {
  /** How the tree groups keys. The default is by Kubernetes object, if there are any. */
  by: TreeBy | undefined;
  setBy: (by: TreeBy) => void;
  separator: string;
  setSeparator: (separator: string) => void;
  onlyDifferences: boolean;
  setOnlyDifferences: (only: boolean) => void;
  /** The keys that the user has selected to undelete together. */
  picked: readonly string[];
  setPicked: (keys: readonly string[]) => void;
  togglePicked: (key: string) => void;
  /** Ids of the open folders. */
  opened: RefObject<string[]>;
  /** The folder that is selected in the tree, by the `node` with which the API names it. */
  folder: RefObject<string | undefined>;
  /** The key or folder from the URL, at which the tree opens. */
  target: TreeTarget | undefined;
  /** The key that was last clicked in the tree. It is already visible, so the tree need not expand to show it. */
  chosen: RefObject<string | undefined>;
}

export function useBrowsing(route: Route): Browsing {
  const { text, setText, inValues, setInValues } = useSearch(route.cluster);
  useEffect(() => {
    if (route.page !== 'keys' || route.find === undefined) return;
    // Move the search text from the URL into the search field. It must not stay in the URL, because the user may switch to searching in
    // values, where the search text may be secret.
    setText(route.find);
    setInValues(false);
    adjust({ ...route, find: undefined });
  }, [route.page, route.find]);
  const [by, setBy] = useState<TreeBy>();
  const [separator, setSeparator] = useState('/');
  const [onlyDifferences, setOnlyDifferences] = useState(false);
  const [picked, setPicked] = useState<readonly string[]>([]);
  const togglePicked = (key: string): void =>
    setPicked(picked.includes(key) ? picked.filter((one) => one !== key) : [...picked, key]);
  const opened = useRef<string[]>([]);
  const folder = useRef<string>(undefined);
  const chosen = useRef<string>(undefined);
  const [target, setTarget] = useState<TreeTarget>();
  // If the URL names a new key or folder, open the tree there, and switch to the grouping that can show it. React allows setting state
  // during a render, if a condition prevents a loop.
  const urlTarget = route.page === 'keys' ? targetOf(route) : undefined;
  const isFromTree = route.key !== undefined && route.key === chosen.current;
  if (urlTarget !== undefined && !isFromTree && JSON.stringify(urlTarget) !== JSON.stringify(target)) {
    setTarget(urlTarget);
    setBy(treeFor(urlTarget) ?? by);
  }
  return {
    target,
    chosen,
    text,
    setText,
    inValues,
    setInValues,
    by,
    setBy,
    separator,
    setSeparator,
    onlyDifferences,
    setOnlyDifferences,
    picked,
    setPicked,
    togglePicked,
    opened,
    folder,
  };
}
