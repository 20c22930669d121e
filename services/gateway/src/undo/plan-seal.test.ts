import { expect, test } from 'vitest';
import { PlanSeal } from './plan-seal.ts';

const DIGEST = 'ab'.repeat(32);

test('only consoles with the same secret can read the digest of a plan', () => {
  const sealed = new PlanSeal('one').close(DIGEST);
  expect(Buffer.from(sealed, 'base64url').toString('hex')).not.toContain(DIGEST);
  expect(new PlanSeal('one').open(sealed)).toBe(DIGEST);
  const [first = '', ...rest] = sealed;
  const changed = [first === 'A' ? 'B' : 'A', ...rest].join('');
  expect([new PlanSeal('two').open(sealed), new PlanSeal('one').open(changed)]).toEqual([undefined, undefined]);
  for (const other of ['', 'a', DIGEST]) expect(new PlanSeal('one').open(other)).toBeUndefined();
});
