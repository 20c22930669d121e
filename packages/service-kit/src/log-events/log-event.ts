/**
 * A log event: its level (the highest level, if it varies), its message, and an explanation for operators. `runbook` is a section of
 * docs/operations. Operators search and count by the event's name, so the name must never change.
 */
export type LogEvent = readonly [
  level: 'fatal' | 'error' | 'warn' | 'info' | 'debug',
  message: string,
  meaning?: string,
  runbook?: string,
];

export type LogEvents = Readonly<Record<string, LogEvent>>;
