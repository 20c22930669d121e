import { expect, test } from 'vitest';
import { Phases } from './phases.ts';

test.each([
  { ends: 'before', expected: ['full 0', 'full 4', 'full 10', 'rows 0', 'rows 20'] },
  { ends: 'after', expected: ['full 0', 'full 4', 'full 10', 'rows 0', 'rows 7', 'rows 20'] },
])('a phase that begins during another one and ends $ends it is reported behind it', ({ ends, expected }) => {
  const seen: string[] = [];
  const phases = new Phases({ onProgress: (phase, bytesDone) => void seen.push(`${phase} ${bytesDone}`) });
  const [full, rows] = [phases.begin('full', 10), phases.begin('rows', 20)];
  rows.onBytes(3);
  full.onBytes(4);
  if (ends === 'before') rows.end();
  full.end();
  if (ends === 'after') {
    rows.onBytes(7);
    rows.end();
  }
  expect(seen).toEqual(expected);
});
