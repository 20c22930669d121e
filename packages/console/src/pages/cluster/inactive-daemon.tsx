import type { ReactNode } from 'react';
import { useSafetyTexts } from './safety-texts.ts';

/** The notice above the pages of a daemon that is a standby or has stopped. */
export function InactiveDaemon(): ReactNode {
  return (
    <aside className="inactive-daemon soft small" aria-live="polite">
      {useSafetyTexts().daemonInactive}
    </aside>
  );
}
