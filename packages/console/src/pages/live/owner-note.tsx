import type { LiveValue } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { CopyButton } from '../parts/copy-button.tsx';
import { shellCommand } from '@etcd-ops/messages';
import { useLiveTexts } from './texts/use-live-texts.ts';

/** How to change an object of Kubernetes, whose key is not written here. */
export function OwnerNote(props: { owner: NonNullable<LiveValue['owner']>; exists: boolean }): ReactNode {
  const texts = useLiveTexts();
  const { owner, exists } = props;
  if (owner.edit === undefined || !exists) return <p className="quiet small">{texts.ownedWithoutCommand}</p>;
  return (
    <div className="owner">
      <p className="soft small">{texts.ownedByApiServer}</p>
      {[owner.edit, owner.delete ?? []].map((words) => {
        const command = shellCommand(words);
        return (
          <p key={command}>
            <code>{command}</code>
            <CopyButton text={command} />
          </p>
        );
      })}
    </div>
  );
}
