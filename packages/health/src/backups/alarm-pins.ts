import type { LocalizedText, PinRecord } from '@etcd-ops/core';

/** The pin of a deletion's alarm. `id` and `at` are those of the deletion. */
export interface AlarmPin {
  id: string;
  at: string;
  pin: string;
  pinnedUntil: string;
  /** What was deleted, if the reader has looked that up. */
  subject?: LocalizedText;
}

/** Returns the pins of alarms that have not expired, and whose keys are not back. */
export function alarmPins(pins: readonly { record: PinRecord }[], nowMs: number): AlarmPin[] {
  return pins.flatMap(({ record: { id, deletion, createdAt, until = '' } }) =>
    deletion !== undefined && Date.parse(until) > nowMs && !pins.some(({ record }) => record.undone === deletion)
      ? { id: deletion, at: createdAt, pin: id, pinnedUntil: until }
      : [],
  );
}
