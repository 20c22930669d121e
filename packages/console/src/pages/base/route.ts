import { useSyncExternalStore } from 'react';
import { mayLeave, unsavedHash } from './unsaved.ts';

const PAGES = [
  'timeline',
  'backups',
  'keys',
  'usage',
  'deleted',
  'undelete',
  'rollback',
  'fleet',
  'restore',
  'watch',
  'leases',
  'users',
  'members',
  'tasks',
  'audit',
] as const;
export type Page = (typeof PAGES)[number];

/** The console's route, which is kept in the URL fragment and so never reaches a server. It may hold names of keys, but no values. */
export interface Route {
  page: Page;
  cluster?: string | undefined;
  /** The chosen point in time as `revision@timeline`, such as `48210377@2`. Without this field, the page shows the current state. */
  at?: string | undefined;
  key?: string | undefined;
  /** The selected keys as JSON, such as `{"namespace":"shop"}` or `{"prefix":"/config/"}`. */
  select?: string | undefined;
  /** On the rollback page: the Helm release to which the rollback is limited. */
  release?: string | undefined;
  /** On the watch page: the prefix of the watched keys. */
  prefix?: string | undefined;
  /** A second point in time to compare with. */
  since?: string | undefined;
  /** On the usage page: how the keys are grouped, and which group is open. */
  by?: string | undefined;
  node?: string | undefined;
  /** On the cluster list: the text and state to filter by. On the keys page: the search text. */
  find?: string | undefined;
  state?: string | undefined;
  /** On the keys page: a point in time at which most keys were missing. The page then searches for the deletion of those keys. */
  lost?: string | undefined;
  /** On the audit page: the user and the cluster to filter by. */
  user?: string | undefined;
  of?: string | undefined;
}

const QUERY_PARAMETERS = [
  'cluster',
  'at',
  'key',
  'select',
  'release',
  'prefix',
  'since',
  'by',
  'node',
  'find',
  'state',
  'lost',
  'user',
  'of',
] as const satisfies (keyof Route)[];

export type ClusterRoute = Route & { cluster: string };

/** Returns whether a page plans an undelete or rollback of keys that were chosen on the keys page. */
export function isPlanPage(page: Page): boolean {
  return page === 'undelete' || page === 'rollback';
}

export function parseRoute(hash: string): Route {
  const [path = '', query = ''] = hash.replace(/^#\/?/, '').split('?');
  const parameters = new URLSearchParams(query);
  const parameter = (name: string): string | undefined => parameters.get(name) ?? undefined;
  const page = PAGES.find((one) => one === path) ?? 'timeline';
  return { page, ...Object.fromEntries(QUERY_PARAMETERS.map((name) => [name, parameter(name)])) };
}

export function hrefOf({ page, ...fields }: Route): string {
  const definedFields = Object.entries(fields).filter((entry): entry is [string, string] => entry[1] !== undefined);
  return `#/${page}?${new URLSearchParams(definedFields).toString()}`;
}

export function go(route: Route): void {
  location.hash = hrefOf(route);
}

/** Changes the URL without adding a history entry, for frequent small changes. */
export function adjust(route: Route): void {
  history.replaceState(history.state, '', hrefOf(route));
  // `replaceState` fires no event, but `useRoute` must be notified.
  dispatchEvent(new HashChangeEvent('hashchange'));
}

function subscribe(listener: () => void): () => void {
  const onChange = (): void => {
    const hash = unsavedHash();
    // The browser has already changed the URL, so put the old one back if the user decides to stay.
    if (hash !== undefined && hash !== location.hash && !mayLeave()) history.replaceState(null, '', hash);
    listener();
  };
  addEventListener('hashchange', onChange);
  return () => removeEventListener('hashchange', onChange);
}

/** Returns the URL hash to render. If the current page has unsaved text, its hash is returned until the user agrees to leave. */
function shownHash(): string {
  return unsavedHash() ?? location.hash;
}

export function useRoute(): Route {
  return parseRoute(useSyncExternalStore(subscribe, shownHash));
}
