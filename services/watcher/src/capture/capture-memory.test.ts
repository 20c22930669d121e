import { expect, test } from 'vitest';
import { CaptureMemory } from './capture-memory.ts';

const ROW_BYTES_MIN = 4_096;

const backlog = (revisionsBehind: number, revisionBytes: number) => ({ revisionsBehind, revisionBytes });

test('a plain watch asks for fragments only after a response was too large', () => {
  const memory = new CaptureMemory();
  expect(memory.wantsFragments(ROW_BYTES_MIN)).toBe(false);
  memory.hintRevisionBytes(1_000_000);
  memory.rememberRows({ revisionCount: 2_000, rowCount: 2_000, rowBytes: 2_000 * 100_000 });
  expect(memory.wantsFragments(ROW_BYTES_MIN)).toBe(false);
  memory.alwaysFragment();
  expect(memory.wantsFragments(ROW_BYTES_MIN)).toBe(true);
});

test('segments are split where rows are large or, while that is unknown, where the backlog is large', () => {
  const fresh = new CaptureMemory();
  // Revisions of thousands of small rows: splitting them would keep etcd busy for a minute.
  expect(fresh.wantsFragments(ROW_BYTES_MIN, backlog(500, 10_000))).toBe(false);
  expect(fresh.wantsFragments(ROW_BYTES_MIN, backlog(500, 20_000))).toBe(true);
  // However large the backlog, a response contains at most a thousand revisions.
  expect(fresh.wantsFragments(ROW_BYTES_MIN, backlog(1_000_000, 8_000))).toBe(false);

  for (const [rowBytes, isSplit] of [
    [100, false],
    [100_000, true],
  ] as const) {
    const seen = new CaptureMemory();
    seen.rememberRows({ revisionCount: 10, rowCount: 2_000, rowBytes: 2_000 * rowBytes });
    expect(seen.wantsFragments(ROW_BYTES_MIN, backlog(500, 1_000_000))).toBe(isSplit);
    seen.alwaysFragment();
    expect(seen.wantsFragments(ROW_BYTES_MIN, backlog(500, 100))).toBe(true);
  }
});
