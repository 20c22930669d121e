import { describe, expect, test } from 'vitest';
import { repeatFailed, type Attempt } from './repeat-failed.ts';
import type { FileResult } from './test-totals.ts';
import { judge } from './test-verdict.ts';

const SLOW = 'a.e2e.test.ts';
const good = (path = SLOW): FileResult => ({ path, ms: 1, passed: 3, skips: [], failures: [] });
const bad = (path = SLOW, isOfEnvironment = true): FileResult => ({
  ...good(path),
  passed: 2,
  failures: [
    { test: 'restores', error: 'Error: it has ended with 5:\nno uploader answered', isOfEnvironment, load: 7 },
  ],
});
const skipping = (reason: string, path?: string): FileResult => ({ ...good(path), skips: [{ test: 'x', reason }] });

function run(...files: FileResult[]): Attempt {
  return {
    state: 'finished',
    files,
    troubles: [],
    exitCode: files.some(({ failures }) => failures.length > 0) ? 1 : 0,
  };
}

test('a run is green when something passed and nothing failed', () => {
  expect(judge(run(skipping('no docker')))).toMatchObject({
    green: true,
    findings: [],
    totals: '3 passed, 0 failed, 1 skipped',
  });
});

test.for<[string, Attempt, string]>([
  [
    `failed: ${SLOW} > restores: Error: it has ended with 5:\n  no uploader answered\n  load: 7.0`,
    run(bad()),
    '2 passed, 1',
  ],
  ['failed: the run ended with code 0 before vitest could report', { ...run(good()), state: 'running' }, '3 passed, 1'],
  ['failed: the run ended with code 1 although no test failed', { ...run(good()), exitCode: 1 }, '3 passed, 1'],
  ['no test ran', run(), '0 passed, 0'],
  ['no test ran', run({ ...skipping('no docker'), passed: 0 }), '0 passed, 0'],
])('a run is red with %j', ([finding, attempt, counts]) => {
  const { green, findings, totals } = judge(attempt);
  expect([green, findings, totals.split(' failed')[0]]).toEqual([false, [finding], counts]);
});

test('skipped tests are grouped by reason', () => {
  const { details } = judge(run(skipping('no docker', 'a'), skipping('no etcd 3.5', 'b'), skipping('no docker', 'c')));
  expect(details).toEqual(['skipped 2: no docker (a, c)', 'skipped 1: no etcd 3.5 (b)']);
});

test.each([
  { reason: 'no etcd below .tools or on PATH', usual: false, release: false },
  { reason: 'no nats-server below .tools or on PATH', usual: false, release: false },
  { reason: 'no etcd 3.7 below .tools or on PATH', usual: true, release: false },
  { reason: 'a reason that nobody has thought of', usual: true, release: false },
  { reason: 'a real node needs conntrack', usual: true, release: true },
  { reason: 'no containerd on PATH', usual: true, release: true },
])('a skip for "$reason" is green: $usual, and for a release: $release', ({ reason, usual, release }) => {
  const attempt = run(skipping(reason));
  expect([judge(attempt).green, judge(attempt, { isRelease: true }).green]).toEqual([usual, release]);
});

test('a failed download is named with its skips, and fails only a strict run', () => {
  const reasons = ['no kube-apiserver below .tools', 'no kubectl below .tools', 'no dex below /kubernetes/.tools'];
  const attempt = run(...reasons.map((reason) => skipping(reason)));
  const failedDownloads = ['kubernetes 1.34.3: the disk is full'];
  const line = 'not fetched, 2 skipped for it: kubernetes 1.34.3: the disk is full';
  expect(judge(attempt, { failedDownloads })).toMatchObject({ green: true, findings: [line] });
  expect(judge(attempt, { failedDownloads, isStrict: true })).toMatchObject({
    green: false,
    findings: [`failed: ${line}`],
  });
});

test('so is a download that a test has tried by itself', () => {
  const { findings } = judge(run(skipping('no network to fetch from'), skipping('no docker')), { isStrict: true });
  expect(findings).toEqual(['failed: not fetched, 1 skipped for it: no network to fetch from']);
});

test('the five slowest files of a larger run are named', () => {
  const files = [3, 1, 6, 2, 5, 4].map((seconds) => ({ ...good(`${seconds}.test.ts`), ms: seconds * 1000 }));
  expect(judge(run(...files)).details).toEqual([
    'slowest files:',
    ...[6, 5, 4, 3, 2].map((seconds) => `    ${seconds}.0 s  ${seconds}.test.ts`),
  ]);
});

/** Evaluates a run whose retries have the results in `given`. Any further retry passes. */
async function judgeRepeated(first: Attempt, ...given: Attempt[]) {
  let repeats = 0;
  const repeated = await repeatFailed(first, (path) => Promise.resolve(given[repeats++] ?? run(good(path))));
  return { ...judge(first, { repeated }), repeats };
}

describe('a failed file', () => {
  const four = ['a.e2e', 'b.path', 'c.integration', 'd.slow'].map((name) => bad(`${name}.test.ts`));

  test('that passes twice alone is unsteady, with its whole first error', async () => {
    const verdict = await judgeRepeated(run(bad(), good('b.test.ts')));
    expect(verdict).toMatchObject({ green: true, repeats: 2, totals: '6 passed, 0 failed, 0 skipped' });
    expect(verdict.findings[0]).toMatch(/^unsteady: a\.e2e.*ended with 5:\n {2}no uploader answered\n/);
  });

  test('may be one of three', async () => {
    expect(await judgeRepeated(run(...four.slice(1)))).toMatchObject({ green: true, repeats: 6 });
  });

  test.for<[string, number, Attempt, ...Attempt[]]>([
    ['it is one of four', 0, run(...four)],
    ['it is a unit test', 0, run(bad('a.test.ts'))],
    ['it is a quick test with servers', 0, run(bad('a.quick.test.ts'))],
    [
      'one of its errors does not come from the environment',
      0,
      run({ ...bad(), failures: [...bad().failures, ...bad(SLOW, false).failures] }),
    ],
    ['the run did not reach its end', 0, { ...run(bad()), state: 'running' }],
    ['a worker has crashed beside it', 2, { ...run(bad()), troubles: ['a worker has crashed'] }],
    ['the first repeat fails', 1, run(bad()), run(bad())],
    ['the second repeat fails', 2, run(bad()), run(good()), run(bad())],
    ['a repeat is killed', 1, run(bad()), { ...run(good()), exitCode: 137 }],
    ['a repeat runs another file', 1, run(bad()), run(good('b.e2e.test.ts'))],
    ['a repeat skips the failed test', 1, run(bad()), run({ ...skipping('no server'), passed: 2 })],
  ])('leaves the run red if %s', async ([, repeats, ...attempts]) => {
    const verdict = await judgeRepeated(...attempts);
    expect(verdict).toMatchObject({ green: false, repeats });
    expect(verdict.totals).not.toContain(' 0 failed');
  });
});
