import type { Cluster } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { AccountButton } from '../access/account-button.tsx';
import { useKnownSession } from '../access/session.ts';
import { go, hrefOf, isPlanPage, type Route } from '../base/route.ts';
import { isDark, LANGUAGE_TAGS, prefer, usePreferences, useTexts } from '../base/preferences.ts';
import { useDeletedTexts } from '../deleted/deleted-texts.ts';
import { useFleetTexts } from '../fleet/use-fleet-texts.ts';
import { useRestoreTexts } from '../restore/restore-texts.ts';
import icon from '../icon.svg';
import type { Choice } from './find-choices.ts';
import { Find } from './find.tsx';
import { Icon } from './icon.tsx';

const OTHER_LANGUAGE = { en: 'zh', zh: 'en' } as const;

/** The tabs of the top bar. The tabs needed in an emergency come first, because a phone has space for only a few. */
const TABS = [
  'timeline',
  'backups',
  'deleted',
  'restore',
  'members',
  'keys',
  'usage',
  'watch',
  'leases',
  'users',
] as const;

export function TopBar(props: {
  /** The current route. If it has no cluster, the page is about all clusters. */
  route: Route;
  clusters: readonly Cluster[];
  /** Whether the server can reach the running cluster. */
  isLive: boolean;
  onShortcuts: () => void;
}): ReactNode {
  const { route, clusters, isLive } = props;
  const { cluster, at } = route;
  const texts = useTexts();
  const fleetTexts = useFleetTexts();
  const deletedTexts = useDeletedTexts();
  const restoreTexts = useRestoreTexts();
  // The undelete and rollback pages have no tab of their own.
  const currentTab = isPlanPage(route.page) ? 'keys' : route.page;
  const isFleet = cluster === undefined || clusters.some(({ source }) => source === 'fleet');
  const source = clusters.find(({ name }) => name === cluster)?.source;
  const session = useKnownSession();
  const auditTabs = session?.rights.includes('admin') === true ? (['audit'] as const) : [];
  const canRestore = isFleet || source === 'repository';
  // The source `etcd` is a running cluster without backups.
  const isOffered = {
    timeline: source !== 'etcd',
    backups: canRestore,
    deleted: canRestore,
    restore: canRestore,
    members: isLive,
    keys: true,
    usage: true,
    watch: isLive,
    leases: isLive,
    users: isLive,
  };
  const names = { ...texts, timeline: texts.firstPage, deleted: deletedTexts.title, restore: restoreTexts.restore };
  const pages = TABS.filter((page) => isOffered[page]).map((page): Choice => ({
    name: names[page],
    route: { page, cluster, at: page === 'deleted' || page === 'backups' ? undefined : at },
  }));
  // If the console serves a single cluster, add the audit log tab here. In a fleet, that tab is beside the cluster list. A user who signed
  // in with the one-time link of `etcd-ops ui` gets no audit log tab, because that user can read the log in the terminal.
  if (!isFleet && session?.user !== undefined) {
    pages.push(...auditTabs.map((page) => ({ name: texts.audit, route: { page, cluster } })));
  }
  return (
    <header className="top-bar">
      <a className="logo" href={hrefOf(isFleet ? { page: 'fleet' } : { page: 'timeline', cluster })}>
        <img src={icon} alt="" width="18" height="18" />
        <span className={cluster === undefined ? undefined : 'logo-name'}>etcd-ops</span>
      </a>
      {cluster === undefined ? null : clusters.length > 1 ? (
        // Switching to another cluster resets the point in time to now.
        <select
          aria-label={texts.cluster}
          value={cluster}
          onChange={(event) =>
            go({ page: isPlanPage(route.page) ? 'timeline' : route.page, cluster: event.target.value })
          }
        >
          {clusters.map(({ name }) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      ) : (
        <strong className="cluster" title={cluster}>
          {cluster}
        </strong>
      )}
      {cluster === undefined ? (
        <nav aria-label="etcd-ops">
          {(['fleet', 'tasks', ...auditTabs] as const).map((page) => (
            <a key={page} href={hrefOf({ page })} aria-current={page === currentTab ? 'page' : undefined}>
              {page === 'fleet' ? fleetTexts.clusters : texts[page]}
            </a>
          ))}
        </nav>
      ) : (
        <nav aria-label={texts.cluster}>
          {pages.map(({ name, route: to }) => (
            <a
              key={name}
              href={hrefOf(to)}
              aria-current={to.page === currentTab ? 'page' : undefined}
              ref={to.page === currentTab ? centreTab : undefined}
              onKeyUp={({ currentTarget }) => centreTab(currentTarget)}
            >
              {name}
            </a>
          ))}
        </nav>
      )}
      <Tools onShortcuts={props.onShortcuts}>
        <Find
          route={route}
          pages={pages}
          clusters={clusters.map(({ name }) => name).filter((name) => name !== cluster)}
        />
      </Tools>
    </header>
  );
}

/** Scrolls a tab to the middle of the bar without scrolling the page. On a phone, the tabs scroll sideways. */
function centreTab(tab: HTMLAnchorElement | null): void {
  const tabs = tab?.parentElement;
  if (tab && tabs) tabs.scrollLeft = tab.offsetLeft - (tabs.clientWidth - tab.offsetWidth) / 2;
}

function Tools({ onShortcuts, children }: { onShortcuts: () => void; children: ReactNode }): ReactNode {
  const texts = useTexts();
  const preferences = usePreferences();
  return (
    <div className="tools">
      {children}
      <button type="button" onClick={onShortcuts} aria-label={texts.shortcuts}>
        <Icon sign="keyboard" />
      </button>
      <button
        type="button"
        lang={LANGUAGE_TAGS[OTHER_LANGUAGE[preferences.language]]}
        onClick={() => prefer({ language: OTHER_LANGUAGE[preferences.language] })}
      >
        {texts.otherLanguage}
      </button>
      <button
        type="button"
        aria-label={texts.theme}
        onClick={() => prefer({ theme: isDark(preferences) ? 'light' : 'dark' })}
      >
        <Icon sign="half" />
      </button>
      <AccountButton />
    </div>
  );
}
