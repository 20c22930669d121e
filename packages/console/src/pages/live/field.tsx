import type { ReactNode } from 'react';

/** A text input with its label above it, without autocompletion or spelling correction. */
export function Field(props: {
  label: string;
  value: string;
  hint?: string;
  isWrong?: boolean;
  type?: 'text' | 'password';
  /** Whether the field takes the focus when it appears. */
  focuses?: boolean;
  onChange: (typed: string) => void;
}): ReactNode {
  return (
    <label className="field">
      {props.label}
      <input
        type={props.type ?? 'text'}
        className="code"
        value={props.value}
        placeholder={props.hint}
        aria-invalid={props.isWrong ?? false}
        autoComplete={props.type === 'password' ? 'new-password' : 'off'}
        spellCheck={false}
        autoFocus={props.focuses ?? false}
        onChange={({ target }) => props.onChange(target.value)}
      />
    </label>
  );
}
