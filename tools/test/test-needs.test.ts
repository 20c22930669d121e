import { expect, it } from 'vitest';
import { needsOf, parseFileList } from './test-needs.ts';

it('fetches nothing for a test of pure functions', () => {
  expect(needsOf(['packages/core/src/formats/bolt/damage.test.ts'])).toEqual([]);
});

it('finds programs that a helper of the test starts', () => {
  expect(needsOf(['packages/cli/src/completion/completion-script.slow.test.ts'])).toContain('shells');
  expect(needsOf(['tools/docs/src/observe.slow.test.ts'])).toContain('prometheus');
  expect(needsOf(['test/src/console/console.e2e.test.ts'])).toEqual(['servers', 'browser']);
});

it('fetches servers for each test with real servers', () => {
  expect(needsOf(['test/src/chaos/outages.chaos.test.ts'])).toEqual(['servers']);
});

it('fetches one version of the servers, and nothing else, for the quick tier', () => {
  expect(needsOf(['test/src/restore/restore.quick.test.ts', 'tools/test/test-needs.test.ts'])).toEqual(['server']);
});

it('fetches the programs of a real node for a file that vitest lists under the project real-node', () => {
  const tests = parseFileList('[real-node] test/src/real-node/chart.e2e.test.ts\n');
  expect(needsOf(tests)).toContain('kubelet');
});
