import type { AuditPage as Page } from '@etcd-ops/http-api';
import { useInfiniteQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { ask } from '../base/api.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { shortTime } from '../base/times.ts';
import { readable } from '../keys/readable.ts';
import { Failure, PendingPage } from '../parts/failure.tsx';
import { TableHead } from '../parts/table-head.tsx';
import { auditDetails, auditOutcome } from './audit-details.ts';
import { useRecordTexts } from './record-texts.ts';

export function AuditPage(): ReactNode {
  const texts = useRecordTexts();
  const common = useTexts();
  const { data, error, refetch, hasNextPage, isFetching, fetchNextPage } = useInfiniteQuery({
    queryKey: ['audit'],
    queryFn: async ({ pageParam: before }) => await ask<Page>('audit', { before }),
    initialPageParam: undefined as number | undefined,
    getNextPageParam: ({ next }) => next,
    gcTime: 0,
  });
  document.title = `${common.audit} – etcd-ops`;
  if (data === undefined) return <PendingPage title={common.audit} error={error} onRetry={() => void refetch()} />;
  const actions = data.pages.flatMap((page) => page.actions);
  return (
    <main className="page">
      <div className="lead">
        <h1>{texts.auditTitle}</h1>
        <p>{data.pages[0]!.isStored ? texts.stored : texts.recent}</p>
      </div>
      {actions.length === 0 ? (
        <p className="soft">{texts.nothing}</p>
      ) : (
        <div className="table-scroll" role="region" aria-label={common.audit} tabIndex={0}>
          <table className="facts-table stacked audit">
            <TableHead columns={texts.columns} />
            <tbody>
              {actions.map((action) => (
                <Row key={action.sequence} line={action} />
              ))}
            </tbody>
          </table>
        </div>
      )}
      {error !== null && <Failure error={error} />}
      {hasNextPage && (
        <button type="button" className="button" disabled={isFetching} onClick={() => void fetchNextPage()}>
          {texts.older}
        </button>
      )}
    </main>
  );
}

function Row({ line }: { line: Page['actions'][number] }): ReactNode {
  const { time, user, role, cluster = '', action, about = {}, outcome, address } = line;
  const texts = useRecordTexts();
  const { language } = usePreferences();
  // `action` is an HTTP method and a route. Its text is found by the method and the route's last part, as in `POST pins`.
  const actionKey = `${action.split(' ')[0]} ${action.split('/').findLast((part) => part !== '')}`;
  return (
    <tr>
      <td>
        <time dateTime={time} title={time}>
          {shortTime(Date.parse(time), language)}
        </time>
      </td>
      <td title={address}>
        {/* A request with a role but no user came through the one-time link. With neither, only its address is known. */}
        {user === undefined ? (role === undefined ? address : texts.byLink) : readable(user)}
        {user !== undefined && role !== undefined && <small className="tag">{role}</small>}
      </td>
      <td>{readable(cluster)}</td>
      <td title={action}>{texts.actions[actionKey] ?? action.replace(/\/api\/v1(?:\/clusters\/:cluster)?/, '')}</td>
      <td className="long">
        {auditDetails(about, language).map(([label, value], index) => (
          <span key={index} className="audit-detail">
            <span className="soft">{label}</span> {value}{' '}
          </span>
        ))}
      </td>
      <td className={outcome === 'ok' ? undefined : 'late'}>{auditOutcome(outcome, about, language)}</td>
    </tr>
  );
}
