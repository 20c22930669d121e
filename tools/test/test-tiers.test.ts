import { expect, test } from 'vitest';
import { NIGHTLY_FILES } from './nightly-files.ts';
import { vitestArguments } from './test-tiers.ts';

const QUICK = ['--project=quick'];
const SLOW = ['--project=slow', '--project=integration', '--project=e2e', '--project=chaos'];
const NOT_NIGHTLY = Object.keys(NIGHTLY_FILES).map((name) => `--exclude=test/src/${name}.test.ts`);

test.each([
  [[], QUICK],
  [['--coverage'], [...QUICK, '--coverage']],
  [
    ['--quick', 'mirror'],
    [...QUICK, 'mirror'],
  ],
  [['--slow'], [...SLOW, ...NOT_NIGHTLY]],
  [['--slow', '--nightly'], SLOW],
  [['--all'], [...QUICK, ...SLOW, ...NOT_NIGHTLY]],
  [['bolt'], [...QUICK, ...SLOW, 'bolt']],
  [
    ['-t', 'a torn page'],
    [...QUICK, ...SLOW, '-t', 'a torn page'],
  ],
  [['--testNamePattern=torn'], [...QUICK, ...SLOW, '--testNamePattern=torn']],
  [
    ['--slow', 'mirror'],
    [...SLOW, 'mirror'],
  ],
  [
    ['--project', 'chaos'],
    ['--project', 'chaos'],
  ],
])('bin/test %j chooses its tiers', (given, expected) => {
  expect(vitestArguments(given)).toEqual(expected);
});
