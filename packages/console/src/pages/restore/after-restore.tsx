import type { RestorePlan } from '@etcd-ops/http-api';
import { shellCommand } from '@etcd-ops/texts';
import type { ReactNode } from 'react';
import { CopyButton } from '../parts/copy-button.tsx';
import { Icon } from '../parts/icon.tsx';
import { useRestoreTexts } from './restore-texts.ts';
import { Problems } from '../problems/problems.tsx';
import { usePresentMembers } from '../problems/use-present-members.ts';

/** Warns that the old cluster is still running. */
export function StillRuns({ cluster }: { cluster: string }): ReactNode {
  const texts = useRestoreTexts();
  const { answering, outages } = usePresentMembers(cluster);
  if (answering.length === 0 || outages.length > 0) return null;
  return (
    <p className="plan-warning">
      <Icon sign="warn" />
      <span>{texts.stillRuns(answering)}</span>
    </p>
  );
}

/** Suggests repairing an unavailable cluster, because a restore would lose the writes that only the surviving members have. */
export function RepairFirst({ cluster }: { cluster: string }): ReactNode {
  const texts = useRestoreTexts();
  const { answering, outages } = usePresentMembers(cluster);
  return (
    <>
      <Problems problems={outages} />
      {outages.some(({ id }) => id === 'no-quorum') && answering.length > 0 && (
        <p className="plan-warning">
          <Icon sign="warn" />
          <span>{texts.survivors(answering)}</span>
        </p>
      )}
    </>
  );
}

/** The commands that start etcd on restored directories. */
export function StartCommands({ starts }: { starts: NonNullable<RestorePlan['starts']> }): ReactNode {
  const texts = useRestoreTexts();
  return (
    <>
      {starts.map(({ member, command }) => (
        <div key={member}>
          <div className="section-head">
            <h3>{texts.start(member)}</h3>
            <CopyButton text={shellCommand(command)} />
          </div>
          <pre className="start-command" tabIndex={0}>
            {shellCommand(command)}
          </pre>
        </div>
      ))}
      <p className="soft small">{starts.length === 0 ? texts.noStart : texts.startWhy}</p>
    </>
  );
}
