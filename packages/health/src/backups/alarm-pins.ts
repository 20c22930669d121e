import type { LocalizedText, PinRecord } from '@etcd-ops/core';

/**
 * The alarm about a large deletion creates a pin for the revision before that deletion. `id` and `at` are the id and the time of the
 * deletion.
 */
export interface AlarmPin {
  id: string;
  at: string;
  pin: string;
  pinnedUntil: string;
  /** What was deleted, if the caller has looked it up. */
  subject?: LocalizedText;
}

/** Returns the unexpired pins that deletion alarms have created. A pin is omitted if the deleted keys have been restored. */
export function alarmPins(pins: readonly { record: PinRecord }[], nowMs: number): AlarmPin[] {
  return pins.flatMap(({ record: { id, deletion, createdAt, until = '' } }) =>
    deletion !== undefined && Date.parse(until) > nowMs && !pins.some(({ record }) => record.undone === deletion)
      ? { id: deletion, at: createdAt, pin: id, pinnedUntil: until }
      : [],
  );
}
