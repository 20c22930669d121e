import { Fragment, type ReactNode } from 'react';
import { usePrefixedCommands } from '../access/session.ts';
import { CopyButton } from './copy-button.tsx';

/** Shows a one-line command with a Copy button beside it. On a narrow screen, the command wraps between words. */
export function CommandLine({ command, isMain = false }: { command: string; isMain?: boolean }): ReactNode {
  const shown = usePrefixedCommands(command);
  return (
    <div className="command-line">
      <code>
        {shown.split(' ').map((word, index) => (
          <Fragment key={index}>
            {index > 0 && ' '}
            <span>{word}</span>
          </Fragment>
        ))}
      </code>
      <CopyButton text={shown} isMain={isMain} />
    </div>
  );
}

/** A command of several lines, with its Copy button below it. */
export function CommandBlock({ command }: { command: string }): ReactNode {
  const shown = usePrefixedCommands(command);
  return (
    <>
      <pre className="command" tabIndex={0}>
        {shown}
      </pre>
      <CopyButton text={shown} />
    </>
  );
}
