import { expect, test } from 'vitest';
import { Tally } from './tally.ts';

const LATE = '{"application":"late-kustomization"}';
const NO_ALARM = 'Error: no alarm was raised';

test.for([
  ['kubernetes', LATE, [], 'passed'],
  ['kubernetes', LATE, [NO_ALARM], 'expected'],
  ['kubernetes', LATE, [NO_ALARM, 'the disk has lost its data'], 'failed'],
  ['kubernetes', '{"application":"kustomization"}', [NO_ALARM], 'failed'],
  ['healing', LATE, [NO_ALARM], 'failed'],
] as const)('in the drill %s, the round %s with %j counts as %s', ([drill, round, findings, verdict]) => {
  const tally = new Tally(drill);
  expect(tally.count(round, findings).split(' ')[0]).toBe(verdict);
  expect(tally).toMatchObject({ passed: 0, failed: 0, expected: 0, [verdict]: 1 });
});
