import type { ReactNode } from 'react';
import { CopyButton } from './copy-button.tsx';

/** A command of one line, with its Copy button beside it at every width. */
export function CommandLine({ command }: { command: string }): ReactNode {
  return (
    <div className="command-line">
      <code>{command}</code>
      <CopyButton text={command} />
    </div>
  );
}
