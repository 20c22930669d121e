import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { judge, readTotals, type TestTotals } from './test-totals.ts';

const root = join(import.meta.dirname, '..', '..');
let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'etcd-ops-reporter-'));
  symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'));
  mkdirSync(join(directory, 'report'));
  writeFileSync(
    join(directory, 'vitest.config.ts'),
    `import { TotalsReporter } from ${JSON.stringify(join(import.meta.dirname, 'totals-reporter.ts'))};
     import { ProgressReporter } from ${JSON.stringify(join(import.meta.dirname, 'test-progress.ts'))};
     export default { test: { pool: 'forks', allowOnly: false, setupFiles: [${JSON.stringify(join(import.meta.dirname, 'test-setup.ts'))}, ${JSON.stringify(join(import.meta.dirname, 'test-watchdog.ts'))}], provide: { hangTimeoutMs: 15_000 }, reporters: [new ProgressReporter(), new TotalsReporter(${JSON.stringify(join(directory, 'report'))})] } };`,
  );
});

afterEach(() => {
  rmSync(directory, { recursive: true });
});

interface Run {
  readonly code: number | null;
  readonly totals: TestTotals | undefined;
  readonly output: string;
}

/** Runs a real vitest with these files. */
function runVitest(files: Readonly<Record<string, string>>, ...options: string[]): Run {
  for (const [name, body] of Object.entries(files)) {
    writeFileSync(join(directory, name), `import { beforeAll, describe, expect, it } from 'vitest';\n${body}\n`);
  }
  const vitest = join(root, 'node_modules', 'vitest', 'vitest.mjs');
  const { status, stdout, stderr } = spawnSync(process.execPath, [vitest, 'run', '--root', directory, ...options], {
    env: {
      ...process.env,
      NO_COLOR: '1',
      ETCD_OPS_TEST_REPORT_DIR: join(directory, 'report'),
      ETCD_OPS_TEST_LOG_DIR: join(directory, 'logs'),
    },
    cwd: directory,
    encoding: 'utf8',
    timeout: 60_000,
  });
  return { code: status, totals: readTotals(join(directory, 'report')), output: stdout + stderr };
}

const green = ({ code, totals }: Run): boolean => judge(totals, code ?? 137).green;

it('counts tests, and keeps the reasons of skipped ones', () => {
  const run = runVitest({
    'a.test.ts': `it('good', () => {}); it('bad', () => { expect(1).toBe(2); }); it('soon', (ctx) => ctx.skip('no docker')); it.todo('later');`,
  });
  expect(run.code).toBe(1);
  expect(run.totals).toEqual({
    state: 'finished',
    failures: [{ test: 'a.test.ts > bad', cause: expect.stringContaining('expected 1 to be 2') as string }],
    passed: 1,
    failed: 1,
    skipped: 2,
    troubles: [],
    files: [{ path: 'a.test.ts', ms: expect.any(Number) as number }],
    skips: [
      { test: 'a.test.ts > soon', reason: 'no docker' },
      { test: 'a.test.ts > later', reason: 'to do' },
    ],
  });
});

it('does not count tests excluded by a name filter', () => {
  const run = runVitest(
    {
      'a.test.ts': `describe('suite', () => { it('one', () => {}); it('two', () => {}); it('one, skipped', (ctx) => ctx.skip('why')); });`,
    },
    '-t',
    'suite > one',
  );
  expect(run.totals).toMatchObject({ passed: 1, failed: 0, skipped: 1 });
  expect(green(run)).toBe(true);
});

it.each([
  ['a file that does not load', `throw new Error('no such module');`, /a\.test\.ts: no such module/],
  [
    'a suite whose setup fails',
    `describe('s', () => { beforeAll(() => { throw new Error('no server'); }); it('x', () => {}); });`,
    /no server/,
  ],
  ['an unhandled rejection', `it('x', () => { void Promise.reject(new Error('lost')); });`, /lost/],
  ['a file without tests', 'export {};', /a\.test\.ts/],
])('is red for %s beside a good file', (_what, body, trouble) => {
  const run = runVitest({ 'a.test.ts': body, 'b.test.ts': `it('good', () => {});` });
  expect(run.totals).toMatchObject({ state: 'finished', failed: 1 });
  expect(run.totals?.troubles).toEqual([expect.stringMatching(trouble)]);
  expect(run.output).toMatch(/^FAILED a\.test\.ts$|Unhandled error/m);
  expect(green(run)).toBe(false);
});

it('is red for a test that excludes the others', () => {
  const run = runVitest({ 'a.test.ts': `it.only('x', () => {}); it('y', () => {});` });
  expect(run.totals?.failed).toBeGreaterThan(0);
  expect(green(run)).toBe(false);
});

it('is red when a worker crashes during its tests', () => {
  const run = runVitest({
    'a.test.ts': `it('x', async () => { process.kill(process.pid, 'SIGKILL'); await new Promise(() => {}); });`,
    'b.test.ts': `it('good', () => {});`,
  });
  expect(run.totals?.failed).toBeGreaterThan(0);
  expect(green(run)).toBe(false);
});

it('ends and names a test that blocks its worker, and a file that never loads', () => {
  const files = {
    'a.test.ts': `it('good', () => {}); it('blocks', () => { Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0); });`,
    'b.test.ts': 'await new Promise(() => {});',
    'c.test.ts': `it('waits within its own timeout', () => new Promise((resolve) => setTimeout(resolve, 16_000)), 60_000);`,
  };
  const run = runVitest(files, '--maxWorkers=3');
  expect(run.totals?.troubles.filter((line) => line.includes('hung')).toSorted()).toEqual([
    'a.test.ts > blocks: it hung for 15 s, and was ended',
    'b.test.ts: it hung for 15 s, and was ended',
  ]);
  expect(green(run)).toBe(false);
});

it('is red when vitest itself crashes', () => {
  const run = runVitest({
    'a.test.ts': `it('x', async () => { process.kill(process.ppid, 'SIGKILL'); await new Promise((resolve) => setTimeout(resolve, 200)); });`,
  });
  expect(run.totals?.state).toBe('running');
  expect(green(run)).toBe(false);
});

it('is red when no file matches', () => {
  const run = runVitest({ 'a.test.ts': `it('x', () => {});` }, 'no-such-file');
  expect(green(run)).toBe(false);
});

it('names the reason of a skipped suite, and keeps the logs of a failed test only', () => {
  const { totals, output } = runVitest({
    'a.test.ts': `import { execFile } from 'node:child_process';
      import { skipFor } from ${JSON.stringify(join(root, 'test/kit/src/skip-for.ts'))};
      const run = (word) => new Promise((resolve) => execFile('sh', ['-c', 'echo $0 happened >&2', word], (_, __, log) => resolve(log)));
      describe('suite', skipFor('no server'), () => { describe('inner', () => { it('test', () => {}); }); });
      it('good', async () => { expect(await run('nothing')).toBe('nothing happened\\n'); });
      it('bad', async () => { await run('something'); expect(1).toBe(2); });`,
  });
  expect(totals).toMatchObject({
    passed: 1,
    skips: [{ reason: 'no server' }],
    failures: [{ test: 'a.test.ts > bad' }],
  });
  const logs = totals!.failures![0]!.logs!;
  expect(readdirSync(logs).map((name) => readFileSync(join(logs, name), 'utf8'))).toEqual([
    expect.stringMatching(/\nsomething happened\n$/),
  ]);
  expect(judge(totals, 1).lines).toContain(`  logs: ${logs}`);
  expect(output).toMatch(/FAILED a\.test\.ts > bad\n.*expected 1 to be 2.*\n {2}something happened\n/s);
  expect(output).not.toContain('nothing happened');
});

it('prints the logs of a set-up that failed', () => {
  const { output } = runVitest({
    'a.test.ts': `import { execFile } from 'node:child_process';
      const fail = () => new Promise((_, reject) => execFile('sh', ['-c', 'echo no $0 >&2', 'port'], () => reject(new Error('ended'))));
      describe('suite', () => { beforeAll(fail); it('test', () => {}); });`,
  });
  expect(output).toMatch(/FAILED a\.test\.ts\nError: ended.*\n {2}no port\n.*Repeat it: .*bin\/test a\.test\.ts\n/s);
});

it('prints a command that repeats only the failed test, whatever its name', () => {
  const files = {
    'a.test.ts': `describe("--it's", () => { it('costs $5 (or [more])?', () => { expect(1).toBe(2); }); it('good', () => {}); });`,
  };
  const printed = /^Repeat it: .*bin\/test (.*)$/m.exec(runVitest(files).output)![1]!;
  const words = spawnSync('sh', ['-c', `printf '%s\\n' ${printed}`], { encoding: 'utf8' })
    .stdout.trimEnd()
    .split('\n');
  expect(runVitest(files, ...words).totals).toMatchObject({ passed: 0, failed: 1, skipped: 0 });
});
