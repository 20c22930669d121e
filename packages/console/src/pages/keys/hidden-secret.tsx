import type { ShownValue } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { useRoleLimit } from '../access/use-role-limit.tsx';
import { useTexts } from '../base/preferences.ts';
import { factsOf } from './value-forms.ts';

/** The placeholder for the value of a Kubernetes Secret, which is fetched only when the user reveals it. */
export function HiddenSecret(props: { cluster: string; value: ShownValue; onReveal: () => void }): ReactNode {
  const texts = useTexts();
  const { isLimited, note, noteId } = useRoleLimit('read-secrets', props.cluster);
  return (
    <div className="absent">
      <strong>{texts.secretHidden}</strong>
      <p>{factsOf(props.value, texts)}</p>
      <button type="button" className="button" disabled={isLimited} aria-describedby={noteId} onClick={props.onReveal}>
        {texts.showSecret}
      </button>
      {note}
    </div>
  );
}
