import type { Timeline } from '@etcd-ops/http-api';
import { useState, type ReactNode } from 'react';
import { usePreferences, useTexts } from '../base/preferences.ts';
import type { ClusterRoute } from '../base/route.ts';
import { shortTime } from '../base/times.ts';
import { readableKey } from '../keys/readable.ts';
import { Failure, Waiting } from '../parts/failure.tsx';
import { Prose } from '../parts/prose.tsx';
import { Segments } from '../parts/segments.tsx';
import { TimeText } from '../parts/time-text.tsx';
import { useDeletedTexts } from './deleted-texts.ts';
import { undoHref, useDeleted, accidentOrDeletion, wordsOf, type Deletion } from './use-deleted.ts';

const WEEK_MS = 7 * 86_400_000;
const LIMIT_FIRST = 50;
const LIMIT_MAX = 1_000;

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
                {withAccidents(data.deletions).map((one) => (
                  <DeletionRow key={one.id} deletion={one} href={undoHref(cluster, data.timeline, one)} />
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

/** One deletion, with a link that undoes it. The state `back` means that its keys exist again. */
function DeletionRow({ deletion, href }: { deletion: Deletion; href: string }): ReactNode {
  const texts = useDeletedTexts();
  const { language } = usePreferences();
  const { id, time, before, keys, lasting, back, state, examples, revision, pinnedUntil } = deletion;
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
            {pinnedUntil !== undefined && <span className={state === 'back' ? 'tag' : 'tag alarm'}>{texts.alarm}</span>}
            {deletion.isRoutine === true && <span className="tag">{texts.isRoutine}</span>}
          </summary>
          <ul>
            {examples.map((key) => (
              <li key={key}>{readableKey(key)}</li>
            ))}
            {keys > examples.length && <li>+ {count(keys - examples.length)}</li>}
          </ul>
          <p className="soft small">
            <code>{id}</code> {pinnedUntil !== undefined && texts.pinned(shortTime(Date.parse(pinnedUntil), language))}
          </p>
        </details>
      </td>
      <td className="number" data-label={texts.keys}>
        {count(keys)}
      </td>
      <td data-label={texts.back}>
        {state === 'partly-back' ? texts.partly(count(back), count(lasting)) : texts.states[state]}
      </td>
      <td>
        {state === 'back' ? null : deletion.isRestorable ? (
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
