import { CAPTURE_EVENTS } from './capture-events.ts';
import { MAINTENANCE_EVENTS } from './maintenance-events.ts';
import type { LogEvents } from './log-event.ts';
import { MIRROR_EVENTS } from './mirror-events.ts';
import { OPERATOR_EVENTS } from './operator-events.ts';
import { PROCESS_EVENTS } from './process-events.ts';
import { STORE_EVENTS } from './store-events.ts';
import { TASK_EVENTS } from './task-events.ts';

const GROUPS = {
  'Every process': PROCESS_EVENTS,
  'Tasks, schedules and notifications': TASK_EVENTS,
  Watcher: CAPTURE_EVENTS,
  Uploader: STORE_EVENTS,
  'Garbage collector, maintainer, restorer': MAINTENANCE_EVENTS,
  Mirror: MIRROR_EVENTS,
  Operator: OPERATOR_EVENTS,
};

/** All log events, grouped by service. docs/LOGS.md is generated from this table. */
export const LOG_EVENTS: Readonly<Record<string, LogEvents>> = GROUPS;

type Group = keyof typeof GROUPS;
export type LogEventName = { [G in Group]: keyof (typeof GROUPS)[G] }[Group];

/** The `msg` of each event, by its name. */
export const LOG_MESSAGES: ReadonlyMap<string, string> = new Map(
  Object.values(LOG_EVENTS).flatMap((events) => Object.entries(events).map(([name, [, message]]) => [name, message])),
);
