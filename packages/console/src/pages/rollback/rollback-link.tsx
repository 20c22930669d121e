import type { Selection } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { hrefOf, type ClusterPlace } from '../base/place.ts';
import { useLive } from '../live/use-live.ts';
import { useRollbackTexts } from './rollback-texts.ts';

/** Leads to the plan of a rollback, which needs the running cluster. */
export function RollbackLink({ place, select }: { place: ClusterPlace; select: Selection | undefined }): ReactNode {
  const texts = useRollbackTexts();
  const { data: live } = useLive(place.cluster);
  if (live?.state !== 'live' || select === undefined) return null;
  return (
    <a
      className="button"
      href={hrefOf({ ...place, page: 'rollback', select: JSON.stringify(select), release: undefined })}
    >
      {texts.openFolder}
    </a>
  );
}
