import { Fragment, type ReactNode } from 'react';
import { CopyButton } from './copy-button.tsx';

/** A command of one line, with its Copy button beside it at every width. It wraps between its words. */
export function CommandLine({ command, isMain = false }: { command: string; isMain?: boolean }): ReactNode {
  return (
    <div className="command-line">
      <code>
        {command.split(' ').map((word, index) => (
          <Fragment key={index}>
            {index > 0 && ' '}
            <span>{word}</span>
          </Fragment>
        ))}
      </code>
      <CopyButton text={command} isMain={isMain} />
    </div>
  );
}

/** A command of several lines, with its Copy button below it. */
export function CommandBlock({ command }: { command: string }): ReactNode {
  return (
    <>
      <pre className="command" tabIndex={0}>
        {command}
      </pre>
      <CopyButton text={command} />
    </>
  );
}
