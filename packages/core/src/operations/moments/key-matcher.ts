import { compareBytes } from '../../base/compare-bytes.ts';
import type { KeyRange } from './moment.ts';
import type { KeySelection } from './selected-moment.ts';

/**
 * Returns a function that checks whether the key at a given position in a buffer is selected. Keys outside the selected range are rejected
 * without being copied.
 */
export function keyMatcher(
  { from, to }: KeyRange,
  isSelected?: KeySelection['isSelected'],
): (bytes: Buffer, start: number, end: number) => boolean {
  return (bytes, start, end) =>
    end > start &&
    (from === undefined || compareBytes(bytes, start, end, from, 0, from.length) >= 0) &&
    (to === undefined || compareBytes(bytes, start, end, to, 0, to.length) < 0) &&
    (isSelected === undefined || isSelected(bytes.toString('latin1', start, end)));
}
