import type { ReactNode } from 'react';
import { usePrefixedCommands } from '../access/session.ts';
import { CopyButton } from '../parts/copy-button.tsx';
import { useRestoreTexts } from './restore-texts.ts';

/** The command that does the same as the page. */
export function SameCommand({ command }: { command: string }): ReactNode {
  const texts = useRestoreTexts();
  const shown = usePrefixedCommands(command);
  return (
    <section>
      <div className="section-head">
        <h2>{texts.command}</h2>
        <CopyButton text={shown} />
      </div>
      <pre className="command" tabIndex={0}>
        {shown}
      </pre>
    </section>
  );
}
