import { CAPTURE_EVENTS } from './capture-events.ts';
import { MAINTENANCE_EVENTS } from './maintenance-events.ts';
import type { LogEvents } from './log-event.ts';
import { MIRROR_EVENTS } from './mirror-events.ts';
import { OPERATOR_EVENTS } from './operator-events.ts';
import { PROCESS_EVENTS } from './process-events.ts';
import { STORE_EVENTS } from './store-events.ts';
import { TASK_EVENTS } from './task-events.ts';

/** All log events, grouped by service. docs/LOGS.md is generated from this table. */
export const LOG_EVENTS: Readonly<Record<string, LogEvents>> = {
  'Every process': PROCESS_EVENTS,
  'Tasks, schedules and notifications': TASK_EVENTS,
  Watcher: CAPTURE_EVENTS,
  Uploader: STORE_EVENTS,
  'Garbage collector, maintainer, restorer': MAINTENANCE_EVENTS,
  Mirror: MIRROR_EVENTS,
  Operator: OPERATOR_EVENTS,
};

const NAMES = new Map(
  Object.values(LOG_EVENTS).flatMap((events) => Object.entries(events).map(([name, [, sentence]]) => [sentence, name])),
);

/** Returns the stable event name of a log message. */
export function eventOf(sentence: unknown): string | undefined {
  return typeof sentence === 'string' ? NAMES.get(sentence) : undefined;
}
