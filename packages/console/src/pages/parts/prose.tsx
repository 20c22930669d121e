import { Fragment, type ReactNode } from 'react';
import { usePrefixedCommands } from '../access/session.ts';
import { usePreferences } from '../base/preferences.ts';
import { shortTime } from '../base/times.ts';

const COMMAND = /`([^`\n]+)`/;
const UTC = /(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z)/;

/** Renders a message from the server, which has commands in backticks. Its times are shown in the user's time zone. */
export function Prose({ text }: { text: string }): ReactNode {
  const { language } = usePreferences();
  const withTimes = (part: string): ReactNode[] =>
    part.split(UTC).map((piece, index) =>
      index % 2 === 1 ? (
        <time key={index} dateTime={piece} title={piece}>
          {shortTime(Date.parse(piece), language)}
        </time>
      ) : (
        piece
      ),
    );
  return usePrefixedCommands(text)
    .split(COMMAND)
    .map((part, index) =>
      index % 2 === 1 ? <code key={index}>{part}</code> : <Fragment key={index}>{withTimes(part)}</Fragment>,
    );
}
