import type { LeaseAction, LiveLeases } from '@etcd-ops/http-api';
import { useState, type ReactNode } from 'react';
import { ask } from '../base/api.ts';
import { hrefOf, type ClusterRoute } from '../base/route.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { age, zonedTime } from '../base/times.ts';
import { usePresent } from '../base/use-present.ts';
import { readableKey } from '../keys/readable.ts';
import { Failure, PendingPage } from '../parts/failure.tsx';
import { Form } from '../parts/form.tsx';
import { Prose } from '../parts/prose.tsx';
import { TableHead } from '../parts/table-head.tsx';
import { Field } from './field.tsx';
import { LeaseDialog } from './lease-dialog.tsx';
import { NoWrites } from './no-writes.tsx';
import { useAdminTexts } from './admin-texts.ts';
import { useLiveTexts } from './live-texts.ts';
import { useActing } from './use-acting.ts';
import { LIVE_MS, livePath } from './use-live.ts';

type Lease = LiveLeases['leases'][number];

/** The page that lists the leases of the running cluster, and the keys attached to them. */
export function LeasesPage({ route, canWrite }: { route: ClusterRoute; canWrite: boolean }): ReactNode {
  const texts = useAdminTexts();
  const { leases: title } = useTexts();
  const { language } = usePreferences();
  const { cluster } = route;
  const acting = useActing();
  const [grantedId, setGrantedId] = useState<string>();
  const [opened, setOpened] = useState<{ id: string; revokes: boolean }>();
  const { data, error, refetch } = usePresent({
    queryKey: ['live-leases', cluster],
    queryFn: async () => await ask<LiveLeases>(livePath(cluster, '/leases')),
    refetchInterval: LIVE_MS,
  });
  const act = async (action: LeaseAction): Promise<void> => {
    // `acting.run` returns undefined after a failure, and keeps the error.
    const answer = await acting.run(async () => await ask<{ id: string }>(livePath(cluster, '/leases'), {}, action));
    if (answer !== undefined) setGrantedId(action.action === 'grant' ? answer.id : undefined);
    await refetch();
  };
  if (data === undefined) return <PendingPage title={title} error={error} onRetry={() => void refetch()} />;
  return (
    <main className="page">
      <h1>{texts.leasesTitle(data.leases.length + data.more)}</h1>
      <p className="soft">{texts.leasesWhy}</p>
      <p className="quiet small">{texts.asOf(zonedTime(Date.parse(data.asOf), language))}</p>
      {!canWrite && <NoWrites cluster={cluster} />}
      <GrantForm canWrite={canWrite && !acting.isBusy} onGrant={(ttl) => void act({ action: 'grant', ttl })} />
      <p role="status">{grantedId !== undefined && texts.granted(grantedId)}</p>
      {(acting.error ?? error) && <Failure error={(acting.error ?? error)!} />}
      {data.more > 0 && <FindForm more={data.more} onFind={(id) => setOpened({ id, revokes: false })} />}
      {data.leases.length > 0 && (
        <LeaseTable
          cluster={cluster}
          canWrite={canWrite}
          leases={data.leases}
          onRenew={({ id }) => void act({ action: 'renew', id })}
          onRevoke={({ id }) => setOpened({ id, revokes: true })}
          onKeys={({ id }) => setOpened({ id, revokes: false })}
        />
      )}
      {opened !== undefined && (
        <LeaseDialog
          cluster={cluster}
          id={opened.id}
          onRevoke={opened.revokes ? (keys) => void act({ action: 'revoke', id: opened.id, keys }) : undefined}
          onEnd={() => setOpened(undefined)}
        />
      )}
    </main>
  );
}

/** Finds a lease that the list omits. */
function FindForm({ more, onFind }: { more: number; onFind: (id: string) => void }): ReactNode {
  const texts = useAdminTexts();
  const [typed, setTyped] = useState('');
  // etcdctl pads an ID with zeros.
  const id = /^0*([0-9a-f]{1,16})$/.exec(typed)?.[1];
  return (
    <>
      <p className="quiet">
        <Prose text={texts.moreLeases(more)} />
      </p>
      <Form
        className="inline-form"
        onSubmit={() => {
          if (id !== undefined) onFind(id);
        }}
      >
        <Field label={texts.leaseId} value={typed} onChange={(text) => setTyped(text.trim().toLowerCase())} />
        <button type="submit" className="button" disabled={id === undefined}>
          {texts.findLease}
        </button>
      </Form>
    </>
  );
}

function GrantForm({ canWrite, onGrant }: { canWrite: boolean; onGrant: (ttl: number) => void }): ReactNode {
  const texts = useAdminTexts();
  const [seconds, setSeconds] = useState('3600');
  const ttl = /^\d{1,9}$/.test(seconds) ? Number(seconds) : 0;
  return (
    <Form
      className="inline-form"
      onSubmit={() => {
        if (ttl > 0) onGrant(ttl);
      }}
    >
      <Field
        label={texts.grantSeconds}
        value={seconds}
        isWrong={ttl === 0}
        onChange={(text) => setSeconds(text.trim())}
      />
      <button type="submit" className="button" disabled={!canWrite || ttl === 0}>
        {texts.grant}
      </button>
    </Form>
  );
}

interface TableProps {
  cluster: string;
  canWrite: boolean;
  leases: readonly Lease[];
  onRenew: (lease: Lease) => void;
  onRevoke: (lease: Lease) => void;
  onKeys: (lease: Lease) => void;
}

function LeaseTable({ cluster, canWrite, leases, onRenew, onRevoke, onKeys }: TableProps): ReactNode {
  const texts = useAdminTexts();
  const common = useTexts();
  const liveTexts = useLiveTexts();
  const formatSeconds = (seconds: number): string => age(seconds * 1_000, common);
  return (
    <div className="table-scroll" role="region" aria-label={texts.lease} tabIndex={0}>
      <table className="facts-table stacked">
        <TableHead columns={[texts.lease, texts.endsIn, texts.itsKeys]} hasActions />
        <tbody>
          {leases.map((lease) => (
            <tr key={lease.id}>
              <td>
                <code>{lease.id}</code>
              </td>
              <td>
                {formatSeconds(lease.ttl)} <span className="quiet">{texts.of(formatSeconds(lease.granted))}</span>
              </td>
              <td className="long">
                {liveTexts.keysIn(lease.keys)}
                {lease.examples.map((key) => (
                  <a key={key} className="example" href={hrefOf({ page: 'keys', cluster, key })}>
                    <code>{readableKey(key)}</code>
                  </a>
                ))}
                {lease.keys > lease.examples.length && (
                  <button type="button" className="button" onClick={() => onKeys(lease)}>
                    {texts.showAllKeys(lease.keys)}
                  </button>
                )}
              </td>
              <td className="row-actions">
                <button type="button" className="button" disabled={!canWrite} onClick={() => onRenew(lease)}>
                  {texts.renew}
                </button>
                <button type="button" className="button" disabled={!canWrite} onClick={() => onRevoke(lease)}>
                  {texts.revoke}…
                </button>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
