import { expect, test } from 'vitest';
import { QuietRange } from './quiet-range.ts';

/** Gives answers with these revisions, and returns what each one confirms. */
function answer(range: QuietRange, heads: number[], { fromMs = 0, everyMs = 1_000 } = {}): (number | undefined)[] {
  return heads.map((head, index) => range.answer(head, fromMs + index * everyMs)?.revision);
}

test('confirms a revision after four more answers, unless an event comes between them', () => {
  const range = new QuietRange();
  expect(answer(range, [10, 11, 12, 13, 14, 15]).slice(3)).toEqual([undefined, 10, 11]);
  expect(range.event(13)).toBe(true);
  expect(range.isQuiet).toBe(false);
  expect(answer(range, [16, 17, 18, 19, 20], { fromMs: 6_000 }).slice(3)).toEqual([undefined, 16]);
  expect(range.event(16)).toBe(false);
});

test('answers that arrive together confirm nothing', () => {
  const range = new QuietRange();
  expect(answer(range, [10, 11, 12, 13, 14, 15], { everyMs: 1 }).filter(Boolean)).toEqual([]);
  expect(range.isQuiet).toBe(false);
});
