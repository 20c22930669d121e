import type { ReactNode } from 'react';
import { Icon } from '../parts/icon.tsx';
import type { Level } from './shown-health.ts';

const SIGNS = { fine: 'check', look: 'warn', bad: 'bad', unknown: 'ring' } as const;

/** Shows a state with an icon, so that its color is not the only cue. */
export function StateWord({ level, children }: { level: Level; children: ReactNode }): ReactNode {
  return (
    <span className={`state-word ${level}`}>
      <Icon sign={SIGNS[level]} />
      {children}
    </span>
  );
}
