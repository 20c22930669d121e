import { ValueError } from '../../usage-error.ts';
import type { LocalizedText } from '../../language.ts';

/** The error for a text that is not a valid, unambiguous time. Its message says what to write instead. */
export class TimeError extends ValueError {
  /**
   * Whether the text looks like a time. If not, a caller that also accepts other values, such as pin names, should describe those values
   * instead of the time formats.
   */
  readonly isTimeLike: boolean;

  constructor(explanation: LocalizedText, { isTimeLike = true }: { isTimeLike?: boolean } = {}) {
    super(explanation);
    this.isTimeLike = isTimeLike;
  }
}

export function notATime(): TimeError {
  const explanation = {
    en: 'A time looks like 10m, 14:03, "yesterday 14:00", "2026-11-20 14:00 Asia/Shanghai" or 2026-11-20T06:00:00Z.',
    zh: '时间可写作 10分钟前、14:03、“昨天 14:00”、“2026-11-20 14:00 Asia/Shanghai” 或 2026-11-20T06:00:00Z。',
  };
  return new TimeError(explanation, { isTimeLike: false });
}
