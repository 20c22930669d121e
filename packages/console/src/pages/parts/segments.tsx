import type { ReactNode } from 'react';

/** A segmented control, which shows a few options side by side. */
export function Segments<Value extends string>(props: {
  label: string;
  value: Value | undefined;
  choices: readonly (readonly [Value, ReactNode])[];
  onChoose: (value: Value) => void;
}): ReactNode {
  return (
    <div className="segments" role="group" aria-label={props.label}>
      {props.choices.map(([value, shown]) => (
        <button key={value} type="button" aria-pressed={value === props.value} onClick={() => props.onChoose(value)}>
          {shown}
        </button>
      ))}
    </div>
  );
}
