import type { LiveMembers } from '@etcd-ops/http-api';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { ask } from '../base/api.ts';
import type { ClusterPlace } from '../base/place.ts';
import { usePreferences } from '../base/preferences.ts';
import { useRepeated } from '../base/use-repeated.ts';
import { MemberTable, Sizes } from '../cluster/health.tsx';
import { Failure, PendingPage } from '../parts/failure.tsx';
import { useAdminTexts } from './texts/use-admin-texts.ts';
import { LIVE_MS, livePath } from './use-live.ts';

/** The members of the running cluster, its alarms and its size. */
export function MembersPage({ place }: { place: ClusterPlace }): ReactNode {
  const texts = useAdminTexts();
  const { language } = usePreferences();
  const { cluster } = place;
  const query = useQuery({
    queryKey: ['live-members', cluster],
    queryFn: async () => await ask<LiveMembers>(livePath(cluster, '/members')),
    refetchInterval: LIVE_MS,
  });
  const { data, error, refetch } = useRepeated(query);
  if (data === undefined) return <PendingPage title={texts.members} error={error} onRetry={() => void refetch()} />;
  const { members, unasked, alarms, quotaBytes, advice = [] } = data;
  const silent = members.filter(({ answers }) => !answers).length;
  const sizes = members.flatMap((member) => member.databaseBytes ?? []);
  const databaseBytes = sizes.length === 0 ? undefined : Math.max(...sizes);
  return (
    <main className="page">
      <h1>{silent === 0 ? texts.allAnswer(members.length) : texts.silentMembers(silent, members.length)}</h1>
      {error !== null && <Failure error={error} onRetry={() => void refetch()} />}
      {advice.map((one) => (
        <p key={one.en}>
          {one[language].split('`').map((part, index) => (index % 2 === 0 ? part : <code key={part}>{part}</code>))}
        </p>
      ))}
      <MemberTable members={members} />
      {unasked.length > 0 && <p className="quiet small">{texts.unasked(unasked.join(', '))}</p>}
      <Sizes members={members} alarms={alarms} databaseBytes={databaseBytes} quotaBytes={quotaBytes} />
    </main>
  );
}
