import type { RollbackSummary } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { TitledList } from '../parts/show-all.tsx';
import { useUndeleteTexts } from './undelete-texts.ts';

type Needs = Pick<RollbackSummary, 'terminating' | 'skipsTerminating' | 'holders' | 'missingReferences'>;

/** Whether the write must wait until a Terminating namespace is completely deleted. */
export function mustWait({ terminating, skipsTerminating }: Needs): boolean {
  return terminating !== undefined && skipsTerminating !== true;
}

/**
 * Warns about obstacles to an undelete or rollback. These are namespaces that are still Terminating, the objects whose finalizers block
 * those namespaces (`holders`), and missing objects that the restored objects refer to.
 */
export function PlanNeeds({ plan }: { plan: Needs }): ReactNode {
  const texts = useUndeleteTexts();
  const { terminating, holders = [], missingReferences } = plan;
  return (
    <>
      {terminating !== undefined && (
        <div className="plan-warning plan-volumes">
          <p>{(mustWait(plan) ? texts.terminating : texts.skipped)(terminating)}</p>
          <TitledList
            title={texts.blockers}
            lines={holders.map(({ name, finalizers }) => texts.blocker(name, finalizers.join(', ')))}
          />
        </div>
      )}
      {missingReferences !== undefined && (
        <div className="plan-warning plan-volumes">
          <TitledList title={texts.missingReferences} lines={missingReferences} />
        </div>
      )}
    </>
  );
}
