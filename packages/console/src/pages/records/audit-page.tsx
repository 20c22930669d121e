import type { AuditPage as Page } from '@etcd-ops/http-api';
import { useInfiniteQuery } from '@tanstack/react-query';
import { useEffect, useState, type ReactNode } from 'react';
import { ask } from '../base/api.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { go, useRoute, type Route } from '../base/route.ts';
import { Field } from '../live/field.tsx';
import { Failure, Waiting } from '../parts/failure.tsx';
import { Form } from '../parts/form.tsx';
import { TableHead } from '../parts/table-head.tsx';
import { AuditRow } from './audit-row.tsx';
import { useAuditTexts } from './audit-texts.ts';

/** The page keeps looking through older entries until it has this many, because one response covers only a second of searching. */
const AUTO_FETCH_ENTRIES = 20;

export function AuditPage(): ReactNode {
  const texts = useAuditTexts();
  const common = useTexts();
  const { language } = usePreferences();
  const route = useRoute();
  const filter = { user: route.user, cluster: route.of, key: route.key };
  const { data, error, refetch, hasNextPage, isFetching, fetchNextPage } = useInfiniteQuery({
    queryKey: ['audit', language, filter],
    queryFn: async ({ pageParam: before }) => await ask<Page>('audit', { ...filter, before }),
    initialPageParam: undefined as number | undefined,
    getNextPageParam: ({ next }) => next,
    gcTime: 0,
  });
  document.title = `${common.audit} – etcd-ops`;
  const actions = data?.pages.flatMap((page) => page.actions) ?? [];
  const isSearching = error === null && (data === undefined || (hasNextPage && actions.length < AUTO_FETCH_ENTRIES));
  useEffect(() => {
    if (isSearching && hasNextPage && !isFetching) void fetchNextPage();
  }, [isSearching, hasNextPage, isFetching, fetchNextPage, data]);
  const isFiltered = Object.values(filter).some((one) => one !== undefined);
  return (
    <main className="page">
      <div className="lead">
        <h1>{texts.title}</h1>
        {data !== undefined && <p>{data.pages[0]!.isStored ? texts.stored : texts.recent}</p>}
      </div>
      <FilterForm key={JSON.stringify(filter)} route={route} isFiltered={isFiltered} onSame={() => void refetch()} />
      {filter.key !== undefined && <p className="soft small">{texts.keyFilterWhy}</p>}
      {actions.length > 0 && (
        <div className="table-scroll" role="region" aria-label={common.audit} tabIndex={0}>
          <table className="facts-table stacked audit">
            <TableHead columns={texts.columns} />
            <tbody>
              {actions.map((action) => (
                <AuditRow key={action.sequence} line={action} wantedKey={filter.key} />
              ))}
            </tbody>
          </table>
        </div>
      )}
      {isSearching && <Waiting>{common.asking}</Waiting>}
      {actions.length === 0 && !isSearching && error === null && (
        <p className="soft">{isFiltered ? texts.noMatch : texts.nothing}</p>
      )}
      {error !== null && <Failure error={error} onRetry={() => void refetch()} />}
      {hasNextPage && !isSearching && (
        <button type="button" className="button" disabled={isFetching} onClick={() => void fetchNextPage()}>
          {texts.older}
        </button>
      )}
    </main>
  );
}

/** The filter is kept in the URL, so that it survives a reload and can be shared. `onSame` is called if it is submitted unchanged. */
function FilterForm({
  route,
  isFiltered,
  onSame,
}: {
  route: Route;
  isFiltered: boolean;
  onSame: () => void;
}): ReactNode {
  const texts = useAuditTexts();
  const [user, setUser] = useState(route.user ?? '');
  const [of, setOf] = useState(route.of ?? '');
  const [key, setKey] = useState(route.key ?? '');
  const unfiltered: Route = { page: 'audit', cluster: route.cluster };
  const submit = (): void => {
    const next = { user: user.trim() || undefined, of: of.trim() || undefined, key: key || undefined };
    if (next.user === route.user && next.of === route.of && next.key === route.key) onSame();
    else go({ ...unfiltered, ...next });
  };
  return (
    <Form className="inline-form" onSubmit={submit}>
      <Field label={texts.user} value={user} onChange={setUser} />
      <Field label={texts.cluster} value={of} onChange={setOf} />
      <Field label={texts.key} value={key} hint={texts.keyHint} onChange={setKey} />
      <button type="submit" className="button">
        {texts.filter}
      </button>
      {isFiltered && (
        <button type="button" className="button bare" onClick={() => go(unfiltered)}>
          {texts.showAll}
        </button>
      )}
    </Form>
  );
}
