import type { Timeline } from '@etcd-ops/http-api';
import { needsComparison } from '@etcd-ops/texts';
import { useState, type ReactNode } from 'react';
import { usePreferences, useTexts } from '../base/preferences.ts';
import type { ClusterRoute } from '../base/route.ts';
import { shortTime } from '../base/times.ts';
import { Failure, Waiting } from '../parts/failure.tsx';
import { Prose } from '../parts/prose.tsx';
import { Segments } from '../parts/segments.tsx';
import { KeyExamples } from '../parts/show-all.tsx';
import { TimeText } from '../parts/time-text.tsx';
import { useDeletedTexts } from './deleted-texts.ts';
import { StandingReason } from './standing-reason.tsx';
import { undoHref, useDeleted, accidentOrDeletion, wordsOf, type Deletion } from './use-deleted.ts';
import { useStandings, type Standing } from './use-standings.ts';

const WEEK_MS = 7 * 86_400_000;
const LIMIT_FIRST = 50;
const LIMIT_MAX = 1_000;
/** The values of this many deletions are compared without a click. Each comparison opens a past state. */
const COMPARED_FIRST = 10;
const SEARCH_MARGIN_MS = 60_000;

type Span = 'day' | 'week' | 'all';

/** Lists the deletions found in the backups, newest first. Each has a link to a preview of undeleting its keys. */
export function DeletedPage({ route: { cluster }, timeline }: { route: ClusterRoute; timeline: Timeline }): ReactNode {
  const common = useTexts();
  const texts = useDeletedTexts();
  const { language } = usePreferences();
  const [openedMs] = useState(Date.parse(timeline.asOf));
  const [span, setSpan] = useState<Span>('day');
  const [withRoutine, setWithRoutine] = useState(false);
  const [limit, setLimit] = useState(LIMIT_FIRST);
  const { data, error, refetch, isPlaceholderData } = useDeleted(cluster, timeline, {
    limit,
    // The last day is the server's default.
    ...(span === 'day' ? {} : { since: new Date(span === 'week' ? openedMs - WEEK_MS : 0).toISOString() }),
    ...(withRoutine ? { routine: 'show' } : {}),
  });
  const count = (value: number): string => value.toLocaleString(language);
  const rows = withAccidents(data?.deletions ?? []);
  const [clicked, setClicked] = useState<readonly string[]>([]);
  const comparable = rows.filter((one) => one.isRestorable && needsComparison(one));
  const standingOf = useStandings(cluster, timeline, [
    ...comparable.filter(({ isRoutine }) => isRoutine !== true).slice(0, COMPARED_FIRST),
    ...comparable.filter(({ id }) => clicked.includes(id)),
  ]);
  const olderCount = data === undefined ? 0 : data.total - data.deletions.length;
  return (
    <main className="page deleted-page" aria-busy={isPlaceholderData}>
      <h1>{texts.title}</h1>
      <div className="deleted-tools">
        <Segments
          label={texts.span}
          value={span}
          choices={(['day', 'week', 'all'] as const).map((one) => [one, texts[one]] as const)}
          onChoose={setSpan}
        />
        <label>
          <input type="checkbox" checked={withRoutine} onChange={() => setWithRoutine(!withRoutine)} /> {texts.routine}
        </label>
      </div>
      {error !== null && <Failure error={error} onRetry={() => void refetch()} />}
      {timeline.newest === undefined && <p className="soft">{texts.none}</p>}
      {timeline.newest !== undefined && data === undefined && error === null && <Waiting>{common.loading}</Waiting>}
      {data !== undefined && (
        <>
          {data.gaps.map(({ first, last }) => (
            <p key={first} className="plan-warning">
              {texts.gap(count(first), count(last))}
            </p>
          ))}
          {data.total === 0 ? (
            <p>{texts.none}</p>
          ) : (
            <table>
              <thead>
                <tr>
                  <th scope="col">{texts.when}</th>
                  <th scope="col">{texts.what}</th>
                  <th scope="col" className="number">
                    {texts.keys}
                  </th>
                  <th scope="col">{texts.back}</th>
                  <td />
                </tr>
              </thead>
              <tbody>
                {rows.map((one) => (
                  <DeletionRow
                    key={one.id}
                    cluster={cluster}
                    timeline={timeline}
                    deletion={one}
                    standing={standingOf(one)}
                    href={undoHref(cluster, data.timeline, one)}
                    onCompare={() => setClicked([...clicked, one.id])}
                  />
                ))}
              </tbody>
            </table>
          )}
          {olderCount > 0 && limit < LIMIT_MAX && (
            <button type="button" className="button" onClick={() => setLimit(Math.min(LIMIT_MAX, limit * 5))}>
              {texts.more(count(olderCount))}
            </button>
          )}
          <p className="soft small">
            {olderCount > 0 && limit === LIMIT_MAX && <Prose text={`${texts.tooMany(count(olderCount))} `} />}
            {texts.upTo(shortTime(Date.parse(data.until), language))}
          </p>
        </>
      )}
    </main>
  );
}

/** Inserts a summary row above each accident, and lists the accident's deletions oldest first. */
function withAccidents(deletions: readonly Deletion[]): Deletion[] {
  return [...Map.groupBy(deletions, (one) => accidentOrDeletion(one).id).values()].flatMap((parts) => {
    const oldest = parts.at(-1)!;
    if (oldest.accident === undefined) return parts;
    const examples = parts.flatMap((part) => part.examples.slice(0, 1));
    const { part: _, ...whole } = accidentOrDeletion(oldest);
    return [{ ...whole, examples }, ...parts.toReversed()];
  });
}

interface RowProps {
  cluster: string;
  timeline: Timeline;
  deletion: Deletion;
  standing: Standing;
  href: string;
  onCompare: () => void;
}

/** One deletion, with a link that undoes it unless its old values are back. */
function DeletionRow({ cluster, timeline, deletion, standing, href, onCompare }: RowProps): ReactNode {
  const texts = useDeletedTexts();
  const { language } = usePreferences();
  const { id, time, before, keys, revision, pinnedUntil } = deletion;
  const isRestored = standing.answer === 'yes';
  const isUncompared = deletion.isRestorable && needsComparison(deletion) && standing.compareAgain === undefined;
  const what = wordsOf(deletion, language);
  const when = time ?? before;
  const count = (value: number): string => value.toLocaleString(language);
  const isPart = deletion.accident !== undefined && deletion.accident.id !== id;
  return (
    <tr className={isPart ? 'part' : undefined}>
      <td>
        {before !== undefined && `${texts.before} `}
        {/* `revision` is the last one before the deletion. Without an exact `time`, `before` is an upper bound. */}
        {when !== undefined && <TimeText time={when} revision={revision + 1} />}
      </td>
      <td className="what">
        <details>
          <summary>
            {what}
            {pinnedUntil !== undefined && <span className={isRestored ? 'tag' : 'tag alarm'}>{texts.alarm}</span>}
            {deletion.isRoutine === true && <span className="tag">{texts.isRoutine}</span>}
          </summary>
          <DeletedKeys cluster={cluster} timeline={timeline} deletion={deletion} />
          <p className="soft small">
            <code>{id}</code> {pinnedUntil !== undefined && texts.pinned(shortTime(Date.parse(pinnedUntil), language))}
          </p>
        </details>
        {standing.error !== undefined && !standing.isComparing && (
          <Failure error={standing.error} onRetry={standing.compareAgain!} />
        )}
      </td>
      <td className="number" data-label={texts.keys}>
        {count(keys)}
      </td>
      <td className="standing" data-label={texts.back}>
        {texts.answers[standing.answer]} <StandingReason standing={standing} />
        {isUncompared && (
          <button type="button" className="button" onClick={onCompare}>
            {texts.compare}
          </button>
        )}
      </td>
      <td>
        {isRestored ? null : deletion.isRestorable ? (
          <a className="button" href={href} aria-label={texts.undoWhat(what)}>
            {texts.undo}
          </a>
        ) : (
          <span className="soft small">{texts.notRestorable}</span>
        )}
      </td>
    </tr>
  );
}

/** Lists the first keys of a deletion, and all of them on request. */
function DeletedKeys({ cluster, timeline, deletion }: Pick<RowProps, 'cluster' | 'timeline' | 'deletion'>): ReactNode {
  const { id, keys, examples, time, before, isRoutine } = deletion;
  const texts = useTexts();
  const [showsAll, setShowsAll] = useState(false);
  const since = new Date(Date.parse(time ?? before ?? '') - SEARCH_MARGIN_MS || 0).toISOString();
  const query = { keysOf: id, since, ...(isRoutine === true && { routine: 'show' as const }) };
  const { data, error, refetch } = useDeleted(cluster, timeline, showsAll ? query : undefined);
  const shown = data?.deletions.toReversed().flatMap((part) => part.examples) ?? examples;
  return (
    <>
      <KeyExamples keys={shown} count={keys} onShowAll={() => setShowsAll(true)} />
      {error !== null && <Failure error={error} onRetry={() => void refetch()} />}
      {showsAll && data === undefined && error === null && <Waiting>{texts.loading}</Waiting>}
    </>
  );
}
