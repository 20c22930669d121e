import { renderOn } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { describeProblem } from '../describe-problem.ts';
import { sampleProblems } from '../testing/sample-problems.ts';
import { kindOf } from './problem.ts';

test.each(sampleProblems())('$id has a separate lead exactly if its command is check', ({ id, facts }) => {
  const { advice, lead, command } = kindOf(id).describe(facts);
  expect(lead !== undefined).toBe(command[0] === 'check');
  expect(renderOn(advice).en.endsWith(':')).toBe(lead === undefined);
});

test('the report of check does not advise to run check', () => {
  const problem = { id: 'no-daemon', facts: {} } as const;
  const whole = describeProblem(problem, { language: 'en' });
  const own = describeProblem(problem, { language: 'en', omitsCheck: true });
  expect(own.command).toEqual([]);
  expect(whole.advice).toBe(`${own.advice} ${kindOf(problem.id).describe(problem.facts).lead!.en}`);
});
