import { CAPTURE_EVENTS } from './capture-events.ts';
import { MAINTENANCE_EVENTS } from './maintenance-events.ts';
import type { FieldsOf, LogEvents } from './log-event.ts';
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

/** Turns the union `A | B` into the intersection `A & B`. */
type AllOf<Union> = (Union extends unknown ? (one: Union) => void : never) extends (all: infer All) => void
  ? All
  : never;

type Events = AllOf<(typeof GROUPS)[keyof typeof GROUPS]>;
export type LogEventName = keyof Events;

/** The fields that a call passes with an event. If the event is chosen at run time, the fields must satisfy each choice. */
export type LogFields<Name extends LogEventName> = AllOf<Name extends unknown ? FieldsOf<Events[Name][2]> : never>;

/** Returns the `msg` of an event. */
export function logMessage(name: LogEventName): string | undefined {
  return Object.values(LOG_EVENTS).find((events) => name in events)?.[name]?.[1];
}
