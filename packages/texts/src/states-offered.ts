import type { LocalizedText } from './language.ts';

export interface OfferedState {
  timeline: number;
  revision: number;
  name: LocalizedText;
}

/** Returns whether a warning says that the state at the requested time is unknown. */
export function isUnknownState(warning: { id: string } | undefined): boolean {
  return ['timeInPause', 'timeWithoutDeltas', 'timeAfterBackups'].includes(warning?.id ?? '');
}

/**
 * Returns the states that a user can restore instead of a time whose state is unknown, oldest first.
 * @param facts Those of the error TIME_UNCERTAIN, or of a warning for which `isUnknownState` holds.
 */
export function statesOffered({
  timeline,
  before,
  after,
  afterTimeline,
}: Readonly<Record<string, unknown>>): OfferedState[] {
  const state = (revision: unknown, name: LocalizedText): OfferedState => ({
    timeline: Number(timeline),
    revision: Number(revision),
    name,
  });
  if (after === undefined) return [state(before, { en: 'the state at the end of the backups', zh: '备份末尾的状态' })];
  if (afterTimeline !== undefined) {
    return [
      state(before, { en: 'the nearest earlier state', zh: '此前最近的状态' }),
      { ...state(after, { en: 'the nearest later state', zh: '此后最近的状态' }), timeline: Number(afterTimeline) },
    ];
  }
  return [
    state(before, { en: 'the state before the pause', zh: '中断之前的状态' }),
    state(after, { en: 'the state after the pause', zh: '中断之后的状态' }),
  ];
}

/** The options that select a point in time, by their names in a request. The state of a diverged history replaces all of them. */
export const MOMENT_OPTIONS: readonly string[] = [
  'revision',
  'time',
  'timeline',
  'snapshot',
  'allowOlder',
  'beforeDelete',
  'beforeDeletePrefix',
  'beforeDeleteNamespace',
];
