import type { History } from '@etcd-ops/http-api';
import { formatBytes, changeLine, COMMA } from '@etcd-ops/texts';
import type { ReactNode } from 'react';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { go, hrefOf, type ClusterRoute } from '../base/route.ts';
import { shortPaths } from '../base/short-paths.ts';
import type { Texts } from '../base/texts-en.ts';
import { Failure, Waiting } from '../parts/failure.tsx';
import { useMomentName } from '../parts/when-strip.tsx';
import { LastChangeLink } from '../rollback/rollback-link.tsx';
import { readable } from './readable.ts';
import { useHistory, type StoredVersions } from './use-history.ts';

export type Version = History['versions'][number];

/**
 * Lists the backed-up versions of the key `name`, newest first, and marks the one that was current at `at` (`revision@timeline`). `reveals`
 * is true once the user has asked to see a Secret.
 */
export function HistoryPane(props: { route: ClusterRoute; at: string; name: string; reveals: boolean }): ReactNode {
  const { route, at, name, reveals } = props;
  const texts = useTexts();
  const { cluster } = route;
  const [revision = 0, timeline = 0] = at.split('@').map(Number);
  const history = useHistory(cluster, { key: name, timeline, reveals });
  const { versions, error } = history;
  const currentIndex = versions?.findIndex((version) => version.revision <= revision) ?? -1;
  return (
    <section className="history-pane" aria-labelledby="history-title">
      <h2 id="history-title">{texts.history}</h2>
      <LastChangeLink cluster={cluster} name={name} />
      {error !== null && <Failure error={error} onRetry={history.retry} />}
      {versions === undefined && error === null && <Waiting>{texts.loading}</Waiting>}
      {versions !== undefined && (
        <>
          <ol>
            {versions.map((version, index) => (
              <VersionRow
                key={version.revision}
                version={version}
                isCurrent={index === currentIndex}
                onChoose={() => go({ ...route, at: idOf(version), since: undefined })}
                changed={diffHref(route, version, versions[index + 1])}
              />
            ))}
          </ol>
          <HistoryEnd history={history} count={versions.length} />
        </>
      )}
    </section>
  );
}

/** The footer of a key's history, which loads older versions or says that there are none. */
export function HistoryEnd({ history, count }: { history: StoredVersions; count: number }): ReactNode {
  const texts = useTexts();
  if (history.older === 0) return <p className="quiet small">{texts.allVersions(count)}</p>;
  return (
    <button type="button" className="button" disabled={history.isFetching} onClick={history.readOlder}>
      {texts.showOlder(history.older)}
    </button>
  );
}

function idOf({ revision, timeline }: Version): string {
  return `${revision}@${timeline}`;
}

export function diffHref(route: ClusterRoute, version: Version, previous: Version | undefined): string | undefined {
  if (previous === undefined || version.action !== 'changed') return undefined;
  return hrefOf({ ...route, at: idOf(previous), since: idOf(version) });
}

export function VersionRow(props: {
  version: Version;
  isCurrent: boolean;
  onChoose: () => void;
  /** The URL of the diff between this version and the previous one. */
  changed?: string | undefined;
  note?: string | undefined;
}): ReactNode {
  const { version, isCurrent, onChoose, changed, note } = props;
  const texts = useTexts();
  const { language } = usePreferences();
  const nameOf = useMomentName();
  const momentName = nameOf(version);
  return (
    <li className={isCurrent ? 'current' : undefined}>
      <button type="button" aria-current={isCurrent} onClick={onChoose}>
        {/* If the time is not close to the write, it is only an upper bound. */}
        <strong>{version.isTimeClose || version.time === undefined ? momentName : texts.before(momentName)}</strong>
        {version.time !== undefined && <code>{version.revision.toLocaleString(language)}</code>}
        <span>
          {[describeVersion(version, texts), changeLine({ managers: version.managers }, language), note]
            .filter(Boolean)
            .join(COMMA[language])}
        </span>
      </button>
      {isCurrent && changed !== undefined && <a href={changed}>{texts.whatItChanged}</a>}
    </li>
  );
}

/** Describes a change: by its size if no fields are known, by the fields' names, or for a single field by its old and new value. */
function describeVersion({ action, changes, moreChanges, bytes }: Version, texts: Texts): string {
  if (action === 'created') return texts.created;
  if (action === 'deleted') return texts.deleted;
  const [first, ...others] = changes;
  if (first === undefined) return texts.otherBytes(formatBytes(bytes));
  const names = shortPaths(changes.map(({ path }) => path));
  if (others.length > 0) {
    const listed = readable(names.join(', '));
    return moreChanges === undefined ? listed : `${listed} ${texts.moreFields(moreChanges)}`;
  }
  return `${names[0]} ${readable(first.before ?? texts.absent)} → ${readable(first.after ?? texts.removed)}`;
}
