import { expect, test } from 'vitest';
import { Tally } from './tally.ts';

const LATE = '{"application":"late-kustomization"}';
const NO_ALARM = 'Error: no alarm was raised (plain claims, 1 deletions beyond the hourly limit)';

test.for([
  ['kubernetes', LATE, [], 'passed'],
  ['kubernetes', LATE, [NO_ALARM], 'expected'],
  ['kubernetes', LATE, [NO_ALARM, 'the disk has lost its data'], 'failed'],
  ['kubernetes', '{"application":"kustomization"}', [NO_ALARM], 'failed'],
  ['kubernetes', LATE, [NO_ALARM.replace('1', '0')], 'failed'],
  ['healing', LATE, [NO_ALARM], 'failed'],
] as const)('in the drill %s, the round %s with %j counts as %s', ([drill, round, findings, verdict]) => {
  const tally = new Tally(drill);
  expect(tally.count(round, findings).split(' ')[0]).toBe(verdict);
  expect(tally).toMatchObject({ passed: 0, failed: 0, expected: 0, [verdict]: 1 });
});

test('the summary names an entry until it occurs, and a round that needed a person has not passed', () => {
  const tally = new Tally('healing');
  tally.count('NATS frozen', []);
  tally.count('NATS disk full', [], { neededPerson: true });
  expect(tally.summary(7)).toEqual([
    'the expected failure task-lost-by-hanging-node did not occur; rounds of its kind: 1',
    'seed 7: 1 passed, 0 failed, 0 expected to fail, 1 needed a person',
  ]);
  tally.count('NATS frozen', ['prod: over its budget, by one redelivery after a node froze']);
  expect(tally.summary(7)).toEqual(['seed 7: 1 passed, 0 failed, 1 expected to fail, 1 needed a person']);
});
