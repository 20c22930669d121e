import { afterEach, expect, test, vi } from 'vitest';
import { paced } from './paced-pages.ts';

afterEach(() => void vi.restoreAllMocks());

test.each([
  ['half of the time', 0.5, 8, 0, [8, 8, 8, 8]],
  ['a tenth of the time', 0.1, 2, 0, [18, 18, 18, 18]],
  ['work of the caller shortens the pause', 0.5, 8, 5, [3, 3, 3, 3]],
  ['a slow caller needs no pause', 0.5, 8, 9, []],
  ['short pauses add up', 0.5, 0.5, 0, [1, 1]],
])('%s', async (_, share, readingMs, workingMs, expected) => {
  let nowMs = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const pauses: number[] = [];
  const sleep = (ms: number): Promise<void> => {
    pauses.push(ms);
    nowMs += ms;
    return Promise.resolve();
  };
  async function* pages(): AsyncGenerator<number> {
    for (let page = 0; page < 4; page++) {
      nowMs += readingMs;
      yield page;
    }
  }
  const passed: number[] = [];
  for await (const page of paced(pages(), { share, clock: { sleep }, signal: new AbortController().signal })) {
    passed.push(page);
    nowMs += workingMs;
  }
  expect({ passed, pauses }).toEqual({ passed: [0, 1, 2, 3], pauses: expected });
});
