import { expect, test } from 'vitest';
import { vitestArguments } from './test-tiers.ts';

const QUICK = ['--project=quick'];
const SLOW = ['--project=path', '--project=slow', '--project=integration', '--project=e2e', '--project=chaos'];
const NIGHTLY = '--project=nightly';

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
  [['bolt'], [...QUICK, ...SLOW, NIGHTLY, 'bolt']],
  [
    ['-t', 'a torn page'],
    [...QUICK, ...SLOW, NIGHTLY, '-t', 'a torn page'],
  ],
  [['--testNamePattern=torn'], [...QUICK, ...SLOW, NIGHTLY, '--testNamePattern=torn']],
  [
    ['--slow', 'mirror'],
    [...SLOW, NIGHTLY, 'mirror'],
  ],
  [
    ['--project', 'chaos'],
    ['--project', 'chaos'],
  ],
])('bin/test %j chooses its tiers', (given, expected) => {
  expect(vitestArguments(given)).toEqual(expected);
});
