import type { RestorePlan } from '@etcd-ops/http-api';
import { shellCommand } from '@etcd-ops/texts';
import type { ReactNode } from 'react';
import { CopyButton } from '../parts/copy-button.tsx';
import { Icon } from '../parts/icon.tsx';
import { useRestoreTexts } from './restore-texts.ts';

/** Warns that members of the old cluster answer. */
export function StillRuns({ plan: { answering } }: { plan: Pick<RestorePlan, 'answering'> }): ReactNode {
  const texts = useRestoreTexts();
  if (answering === undefined) return null;
  return (
    <p className="plan-warning">
      <Icon sign="warn" />
      <span>{texts.stillRuns(answering)}</span>
    </p>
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
