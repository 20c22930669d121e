import type { SearchPage } from '@etcd-ops/http-api';
import { useInfiniteQuery } from '@tanstack/react-query';
import { useEffect, type ReactNode } from 'react';
import { ask, isCompacted } from '../base/api.ts';
import { useTexts } from '../base/preferences.ts';
import { useSettled } from '../base/use-settled.ts';
import { Failure, Waiting } from '../parts/failure.tsx';
import { readable, readableKey, readableKeyPart } from './readable.ts';

/** The search continues automatically until it has found this many keys. */
const AUTO_FETCH_KEYS = 50;
/** The debounce delay of a value search, which may read the whole database. */
const PAUSE_MS = 500;

/** Lists the keys that contain a text. Results appear while the search continues. */
export function SearchResults(props: {
  /** The API path that serves the keys, as in `TreeSource`. */
  path: string;
  revision?: number | undefined;
  text: string;
  inValues: boolean;
  selected: string | undefined;
  onKey: (key: string) => void;
  onCompacted?: () => void;
}): ReactNode {
  const { path, revision, inValues, selected, onKey } = props;
  const texts = useTexts();
  const text = useSettled(props.text.trim(), inValues ? PAUSE_MS : 0);
  const search = useInfiniteQuery({
    queryKey: ['search', path, inValues, revision, text],
    queryFn: async ({ pageParam }) => {
      const query = { text, after: pageParam, revision };
      // A value search sends its text in the request's body instead of the URL, because the text may be secret.
      return inValues
        ? await ask<SearchPage>(`${path}/value-keys`, {}, query)
        : await ask<SearchPage>(`${path}/keys`, query);
    },
    enabled: text !== '',
    initialPageParam: undefined as string | undefined,
    getNextPageParam: ({ next }) => next,
  });
  const keys = search.data?.pages.flatMap((page) => page.keys);
  const excerpts = new Map(search.data?.pages.flatMap((page) => page.excerpts ?? []).map((one) => [one.key, one]));
  const { hasNextPage, isFetching, fetchNextPage, error } = search;
  // Fetch the next page of results automatically. The server limits the time that it spends on each page, so in a large cluster many pages
  // have no match.
  const shouldFetchMore = hasNextPage && !isFetching && error === null && (keys?.length ?? 0) < AUTO_FETCH_KEYS;
  useEffect(() => {
    if (shouldFetchMore) void fetchNextPage();
  }, [shouldFetchMore, fetchNextPage]);
  useEffect(() => {
    if (isCompacted(error)) props.onCompacted?.();
  }, [error]);
  if (search.error !== null) return <Failure error={search.error} onRetry={() => void search.refetch()} />;
  if (keys === undefined) return <Waiting>{texts.loading}</Waiting>;
  return (
    <div className="tree-scroll" aria-live="polite">
      {keys.length === 0 && !search.hasNextPage && (
        <p className="quiet empty">{(inValues ? texts.noValue : texts.noMatch)(text)}</p>
      )}
      <ul className="found">
        {keys.map((key) => (
          <li key={key}>
            <button type="button" aria-current={key === selected} onClick={() => onKey(key)}>
              {inValues ? readableKey(key) : <Marked text={readableKey(key)} wanted={text} />}
            </button>
            {inValues && <Excerpt excerpt={excerpts.get(key)} />}
          </li>
        ))}
      </ul>
      {search.hasNextPage && (
        <button
          type="button"
          className="button bare"
          disabled={search.isFetching}
          onClick={() => void search.fetchNextPage()}
        >
          {texts.moreFound}
        </button>
      )}
    </div>
  );
}

function Marked({ text, wanted }: { text: string; wanted: string }): ReactNode {
  const shown = readableKeyPart(wanted);
  const matchIndex = text.toLowerCase().indexOf(shown.toLowerCase());
  if (matchIndex === -1) return text;
  return (
    <>
      {text.slice(0, matchIndex)}
      <mark>{text.slice(matchIndex, matchIndex + shown.length)}</mark>
      {text.slice(matchIndex + shown.length)}
    </>
  );
}

/** Matches the binary bytes of a protobuf, which would make its strings hard to read. */
const BINARY_BYTES = /[\p{Cc}\uFFFD]+/gu;

/** Shows the text around a match in a value. The server sends no excerpt for a Secret. */
function Excerpt({ excerpt }: { excerpt: NonNullable<SearchPage['excerpts']>[number] | undefined }): ReactNode {
  const texts = useTexts();
  if (excerpt === undefined) return <p className="excerpt">{texts.secretHidden}</p>;
  const [before, match, after] = [excerpt.before, excerpt.match, excerpt.after].map((part) =>
    readable(part.replaceAll(BINARY_BYTES, ' ')),
  );
  return (
    <p className="excerpt">
      {before}
      <mark>{match}</mark>
      {after}
    </p>
  );
}
