import { useId, useState, type ReactNode } from 'react';
import { Form } from '../parts/form.tsx';
import { Field } from './field.tsx';
import { useLiveTexts } from './live-texts.ts';
import { useModal } from './use-modal.ts';

export interface DialogControls {
  close: () => void;
  /** Empties the field, so that the user must confirm again. */
  askAgain: () => void;
}

interface Confirmation {
  label: string;
  /** The word or number that the user must type. */
  wanted: string;
  /** The text of the button. */
  action: string;
  isBusy?: boolean;
  onConfirm: (controls: DialogControls) => void;
}

/** A dialog in which the user types a word or a number to confirm a permanent deletion or a far-reaching grant. */
export function TypedDialog(props: {
  title: string;
  className?: string;
  children: ReactNode;
  /** Without it, the dialog can only be closed, for example while it loads what it would delete. */
  confirmation: Confirmation | undefined;
  /** The text of the button that closes the dialog. The default is "Cancel". */
  closeLabel?: string | undefined;
  onEnd: () => void;
}): ReactNode {
  const { confirmation } = props;
  const texts = useLiveTexts();
  const titleId = useId();
  const { dialog, close } = useModal(props.onEnd);
  const [typed, setTyped] = useState('');
  const canSubmit = typed.trim() === confirmation?.wanted && confirmation.isBusy !== true;
  const submit = (): void => {
    if (canSubmit) confirmation.onConfirm({ close, askAgain: () => setTyped('') });
  };
  return (
    <dialog {...dialog} className={props.className} aria-labelledby={titleId}>
      <h2 id={titleId}>{props.title}</h2>
      <Form onSubmit={submit}>
        {props.children}
        {confirmation !== undefined && <Field label={confirmation.label} value={typed} focuses onChange={setTyped} />}
        <div className="edit-actions">
          {confirmation !== undefined && (
            <button type="submit" className="button danger" disabled={!canSubmit}>
              {confirmation.action}
            </button>
          )}
          <button type="button" className="button" onClick={close}>
            {props.closeLabel ?? texts.cancel}
          </button>
        </div>
      </Form>
    </dialog>
  );
}
