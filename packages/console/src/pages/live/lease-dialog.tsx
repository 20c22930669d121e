import type { LiveLeases } from '@etcd-ops/http-api';
import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { ask } from '../base/api.ts';
import { useTexts } from '../base/preferences.ts';
import { age } from '../base/times.ts';
import { readableKey } from '../keys/readable.ts';
import { CopyButton } from '../parts/copy-button.tsx';
import { Failure, Waiting } from '../parts/failure.tsx';
import { useAdminTexts } from './admin-texts.ts';
import { useLiveTexts } from './live-texts.ts';
import { TypedDialog } from './typed-dialog.tsx';
import { livePath } from './use-live.ts';

/** Lists all keys of a lease. With `onRevoke`, the user can then revoke the lease by typing the number of these keys. */
export function LeaseDialog(props: {
  cluster: string;
  id: string;
  onRevoke: ((keys: number) => void) | undefined;
  onEnd: () => void;
}): ReactNode {
  const { cluster, id, onRevoke } = props;
  const texts = useAdminTexts();
  const common = useTexts();
  const liveTexts = useLiveTexts();
  const { data, error, refetch } = useQuery({
    queryKey: ['lease', cluster, id],
    queryFn: async () => await ask<LiveLeases>(livePath(cluster, '/leases'), { id }),
    gcTime: 0,
  });
  const lease = data?.leases.find((one) => one.id === id);
  return (
    <TypedDialog
      title={(onRevoke === undefined ? texts.keysOfLease : texts.revokeTitle)(id)}
      className="lease-dialog"
      confirmation={
        lease &&
        onRevoke && {
          label: texts.typeCount(lease.keys),
          wanted: String(lease.keys),
          action: texts.revoke,
          onConfirm({ close }) {
            onRevoke(lease.keys);
            close();
          },
        }
      }
      closeLabel={onRevoke === undefined ? liveTexts.dismiss : undefined}
      onEnd={props.onEnd}
    >
      {error !== null && <Failure error={error} onRetry={() => void refetch()} />}
      {data === undefined && error === null && <Waiting>{liveTexts.loading}</Waiting>}
      {data !== undefined && lease === undefined && <p>{texts.leaseGone}</p>}
      {lease !== undefined && (
        <p>
          {onRevoke === undefined
            ? `${liveTexts.keysIn(lease.keys)}${common.stop}${texts.endsIn} ${age(lease.ttl * 1_000, common)}`
            : texts.revokeWhy(lease.keys)}
        </p>
      )}
      {lease !== undefined && lease.keys > 0 && (
        <>
          {/* One text instead of a list, because a lease may have a hundred thousand keys. */}
          <pre className="lease-keys" role="region" aria-label={texts.itsKeys} tabIndex={0}>
            {lease.examples.map(readableKey).join('\n')}
          </pre>
          <CopyButton text={lease.examples.join('\n')} />
        </>
      )}
    </TypedDialog>
  );
}
