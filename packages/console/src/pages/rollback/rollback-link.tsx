import type { Selection } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { hrefOf, type ClusterRoute } from '../base/route.ts';
import { useLive } from '../live/use-live.ts';
import { useRollbackTexts } from './rollback-texts.ts';

/** The link to the preview of a rollback. The preview needs access to the running cluster. */
export function RollbackLink({ route, select }: { route: ClusterRoute; select: Selection | undefined }): ReactNode {
  const texts = useRollbackTexts();
  const { data: live } = useLive(route.cluster);
  if (live?.state !== 'live' || select === undefined) return null;
  return (
    <a
      className="button"
      href={hrefOf({ ...route, page: 'rollback', select: JSON.stringify(select), release: undefined })}
    >
      {texts.openFolder}
    </a>
  );
}

/** The link to the preview of reverting a key's most recent change. */
export function LastChangeLink({ cluster, name }: { cluster: string; name: string }): ReactNode {
  const texts = useRollbackTexts();
  const { data: live } = useLive(cluster);
  if (live?.state !== 'live') return null;
  return (
    <a
      className="button last-change"
      href={hrefOf({ page: 'rollback', cluster, select: JSON.stringify({ key: name }) })}
    >
      {texts.openLast}
    </a>
  );
}
