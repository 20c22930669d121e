import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { withNotedValues } from './plant-faults.ts';

test.for([
  ['a === 1 && b <= 2', true],
  ['isLate(a) || this.#hasEnded() || list.some((one) => one.includes(a))', true],
  ['list.push(a) === 1', false],
  ['this.#take?.() === 1', false],
  ['(a += 1) > 1', false],
  ['(await a) === 1', false],
] as const)('the value of %s is noted: %s', ([original, isNoted]) => {
  const noted: unknown[] = [];
  const noteValue = (constants: unknown) => (value: unknown) => {
    noted.push(JSON.stringify(constants));
    return value;
  };
  const code = withNotedValues('false ? 0 : (stryCov_9fa48("1", "2"), 7)', [
    { id: '2', original, replacement: 'false' },
  ]);
  expect([
    runInNewContext(code, { stryCov_9fa48: String, noteValue }),
    runInNewContext(code, { stryCov_9fa48: String }),
  ]).toEqual([7, 7]);
  expect(noted).toEqual(isNoted ? ['[["2",false]]'] : []);
});
