import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { kindOfTest } from '../test/test-tiers.ts';
import { AREAS } from './areas.ts';

const cwd = join(import.meta.dirname, '..', '..');

test.for(Object.entries(AREAS))('the files of %s exist, and the nightly run plants faults in them', ([name, area]) => {
  expect([...area.files, ...area.tests].filter((pattern) => globSync(pattern, { cwd }).length === 0)).toEqual([]);
  // Mutation testing runs only quick tests, so a test file that moves to the slow tier stops covering its area.
  const isQuick = (path: string): boolean => kindOfTest(path).tier === 'quick';
  expect(area.tests.filter((pattern) => !globSync(pattern, { cwd }).some(isQuick))).toEqual([]);
  const workflow = readFileSync(join(cwd, '.github', 'workflows', 'nightly.yml'), 'utf8');
  expect(workflow).toMatch(new RegExp(`- tools/mutate/mutate.sh .*\\b${name}\\b`));
});
