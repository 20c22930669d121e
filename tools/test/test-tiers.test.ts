import { expect, test } from 'vitest';
import { vitestArguments } from './test-tiers.ts';

const QUICK = ['--project=quick'];
const SLOW = ['--project=path', '--project=slow', '--project=integration', '--project=e2e', '--project=chaos'];
const NIGHTLY = '--project=nightly';
const FILTERED = [NIGHTLY, '--project=real-node'];

test.each([
  [[], QUICK],
  [['--coverage'], [...QUICK, '--coverage']],
  [
    ['--quick', 'mirror'],
    [...QUICK, 'mirror'],
  ],
  [['--oldest'], [...QUICK, '--project=path']],
  [['--slow'], SLOW],
  [
    ['--slow', '--nightly'],
    [...SLOW, NIGHTLY],
  ],
  [['--all'], [...QUICK, ...SLOW]],
  [['bolt'], [...QUICK, ...SLOW, ...FILTERED, 'bolt']],
  [
    ['-t', 'a torn page'],
    [...QUICK, ...SLOW, ...FILTERED, '-t', 'a torn page'],
  ],
  [['--testNamePattern=torn'], [...QUICK, ...SLOW, ...FILTERED, '--testNamePattern=torn']],
  [
    ['--slow', 'mirror'],
    [...SLOW, ...FILTERED, 'mirror'],
  ],
  [
    ['--project', 'chaos'],
    ['--project', 'chaos'],
  ],
])('bin/test %j chooses its tiers', (given, expected) => {
  expect(vitestArguments(given)).toEqual(expected);
});
