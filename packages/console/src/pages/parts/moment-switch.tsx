import type { ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';
import { Icon } from './icon.tsx';
import { Segments } from './segments.tsx';

/** A toggle between the current state and a point in time of the backups. */
export function MomentSwitch(props: {
  value: 'now' | 'then';
  /** The label of the point in time. */
  then: string;
  /** The label that replaces “Now” when the page shows stale data. */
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
