import type { ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';
import { Icon } from './icon.tsx';
import { Segments } from './segments.tsx';

/** A toggle between the current state and a moment of the backups. */
export function MomentSwitch(props: {
  value: 'now' | 'then';
  /** Name of the moment. */
  then: string;
  /** Replaces “Now” where the page shows an older state. */
  dated?: string | undefined;
  onNow?: () => void;
  onThen?: () => void;
}): ReactNode {
  const { value, then, dated, onNow, onThen } = props;
  const texts = useTexts();
  return (
    <Segments
      label={texts.chosenMoment}
      value={value}
      choices={[
        ['now', <NowLabel key="now" dated={dated} />],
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

export function NowLabel({ dated }: { dated: string | undefined }): ReactNode {
  const texts = useTexts();
  return (
    <>
      <span className={dated === undefined ? 'now-dot' : 'now-dot dated'} />
      {dated ?? texts.now}
    </>
  );
}
