import type { ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';
import { Icon } from './icon.tsx';
import { Segments } from './segments.tsx';

/** A toggle between the current state and a moment of the backups. */
export function MomentSwitch(props: {
  value: 'now' | 'then';
  /** Name of the moment. */
  then: string;
  onNow?: () => void;
  onThen?: () => void;
}): ReactNode {
  const { value, then, onNow, onThen } = props;
  const texts = useTexts();
  return (
    <Segments
      label={texts.chosenMoment}
      value={value}
      choices={[
        [
          'now',
          <>
            <span className="now-dot" />
            {texts.now}
          </>,
        ],
        [
          'then',
          <>
            <Icon sign="clock" />
            {then}
          </>,
        ],
      ]}
      onChoose={(choice) => {
        if (choice !== value) (choice === 'now' ? onNow : onThen)?.();
      }}
    />
  );
}
