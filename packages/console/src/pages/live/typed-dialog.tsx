import { useState, type ReactNode } from 'react';
import { Form } from '../parts/form.tsx';
import { Field } from './field.tsx';
import { useAdminTexts } from './admin-texts.ts';
import { useModal } from './use-modal.ts';

/** A dialog in which the user types a word to confirm a permanent deletion or a far-reaching grant. */
export function TypedDialog(props: {
  title: string;
  children: ReactNode;
  label: string;
  wanted: string;
  action: string;
  onConfirm: () => void;
  onEnd: () => void;
}): ReactNode {
  const texts = useAdminTexts();
  const { dialog, close } = useModal(props.onEnd);
  const [typed, setTyped] = useState('');
  const isConfirmed = typed.trim() === props.wanted;
  return (
    <dialog {...dialog} aria-labelledby="typed-title">
      <h2 id="typed-title">{props.title}</h2>
      <Form
        onSubmit={() => {
          if (!isConfirmed) return;
          props.onConfirm();
          close();
        }}
      >
        {props.children}
        <Field label={props.label} value={typed} onChange={setTyped} />
        <div className="edit-actions">
          <button type="submit" className="button danger" disabled={!isConfirmed}>
            {props.action}
          </button>
          <button type="button" className="button" onClick={close}>
            {texts.cancel}
          </button>
        </div>
      </Form>
    </dialog>
  );
}
