import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { skipFor } from '../../test/kit/src/skip-for.ts';
import { HAS_PROC, stateOf } from './run-processes.ts';
import { stall } from './stall-processes.ts';

const own = (name: string): string => JSON.stringify(join(import.meta.dirname, name));
let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'etcd-ops runner-'));
  symlinkSync(join(import.meta.dirname, '..', '..', 'node_modules'), join(directory, 'node_modules'));
  writeFileSync(join(directory, 'package.json'), '{ "type": "module" }');
  writeFileSync(
    join(directory, 'vitest.config.ts'),
    `import { TotalsReporter } from ${own('totals-reporter.ts')};
     import { ProgressReporter } from ${own('test-progress.ts')};
     export default { test: {
       name: 'own', pool: 'forks', allowOnly: false, testTimeout: 120_000, provide: { hangTimeoutMs: Number(process.env.HANG_MS ?? 120_000) },
       experimental: { viteModuleRunner: false, nodeLoader: false }, setupFiles: [${own('test-setup.ts')}, ${own('test-watchdog.ts')}],
       reporters: [new ProgressReporter(), new TotalsReporter(process.env.ETCD_OPS_TEST_REPORT_DIR)] } };`,
  );
});

afterEach(() => {
  rmSync(directory, { recursive: true });
});

const PRELUDE = `import { execFile, execSync } from 'node:child_process';
  import { appendFileSync, statSync } from 'node:fs';
  import { beforeAll, describe, expect, it } from 'vitest';
  const countRun = (name = 'runs') => (appendFileSync(name, 'x'), statSync(name).size);`;

/** Starts the runner with a real vitest and these files. */
function start(files: Readonly<Record<string, string>>, args: readonly string[] = [], env: NodeJS.ProcessEnv = {}) {
  for (const [name, body] of Object.entries(files)) writeFileSync(join(directory, name), `${PRELUDE}\n${body}\n`);
  const temporary = mkdtempSync(join(directory, 'temporary-'));
  const child = spawn(
    process.execPath,
    [join(import.meta.dirname, 'run-tests.ts'), temporary, '--', '--project=own', ...args],
    {
      env: {
        PATH: process.env['PATH'],
        NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'],
        ETCD_OPS_TOOLS_DIR: directory,
        NO_COLOR: '1',
        TMPDIR: temporary,
        ...env,
      },
      cwd: directory,
    },
  );
  const ended = Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]).then(
    ([stdout, stderr]) => ({
      exitCode: child.exitCode,
      stdout,
      stderr,
      totals: stdout.trimEnd().split('\n').at(-1),
    }),
  );
  return { child, temporary, ended };
}

const run = (...given: Parameters<typeof start>) => start(...given).ended;
const read = (name: string): string => readFileSync(join(directory, name), 'utf8');

it('counts tests, and keeps the reasons of skipped ones', async () => {
  const result = await run({
    'a.test.ts': `import { skipFor } from ${own('../../test/kit/src/skip-for.ts')};
      describe('suite', skipFor('no server'), () => { describe('inner', () => { it('test', () => {}); }); });
      it('good', () => {}); it('bad', () => { expect([1]).toEqual([2]); }); it('soon', (ctx) => ctx.skip('no docker')); it.todo('later');`,
  });
  expect(result).toMatchObject({ exitCode: 1, totals: '1 passed, 1 failed, 3 skipped' });
  expect(result.stdout.match(/(?<=^skipped 1: ).*(?= \(a)/gm)).toEqual(['no server', 'no docker', 'to do']);
  expect(result.stdout).toMatch(
    /^failed: a\.test\.ts > bad: AssertionError.*- +2,\n +\+ +1,.*\nversions in bin\/test: .*Node \d/ms,
  );
});

it('does not count tests excluded by a name filter', async () => {
  const body = `describe('suite', () => { it('one', () => {}); it('two', () => {}); it('one, skipped', (ctx) => ctx.skip('why')); });`;
  expect(await run({ 'a.test.ts': body }, ['-t', 'suite > one'])).toMatchObject({
    exitCode: 0,
    totals: '1 passed, 0 failed, 1 skipped',
  });
});

it.each([
  ['a file that does not load', `throw new Error('no such module');`, /a\.test\.ts: Error: no such module/],
  ['an unhandled rejection', `it('x', () => { void Promise.reject(new Error('late')); });`, /a\.test\.ts: Error: late/],
  ['a file without tests', 'export {};', /a\.test\.ts/],
  ['a test that excludes the others', `it.only('x', () => {}); it('y', () => {});`, /a\.test\.ts.*only/],
  ['a crashed worker', `it('x', () => { process.kill(process.pid, 'SIGKILL'); });`, /unhandled/],
  [
    'a crash of vitest itself',
    `it('x', () => { process.kill(process.ppid, 'SIGKILL'); });`,
    /137 before vitest could report/,
  ],
])('is red for %s beside a good file', async (_what, body, failure) => {
  const { exitCode, stdout } = await run({ 'a.test.ts': body, 'b.test.ts': `it('good', () => {});` });
  expect(stdout.match(/^failed: .*/gm)).toContainEqual(expect.stringMatching(failure));
  expect(exitCode).toBe(1);
});

it('ends and names a test that blocks its worker, and a file that never loads', async () => {
  const files = {
    'a.test.ts': `it('good', () => {}); it('blocks', () => { Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0); }, 5_000);`,
    'b.test.ts': 'await new Promise(() => {});',
    'c.test.ts': `it('waits within its own timeout', () => new Promise((resolve) => setTimeout(resolve, 16_000)));`,
  };
  const { exitCode, stdout } = await run(files, ['--maxWorkers=3'], { HANG_MS: '15000' });
  expect(stdout.match(/^failed: .*hung.*/gm)?.toSorted()).toEqual([
    'failed: a.test.ts > blocks: it hung for 15 s, and was ended',
    'failed: b.test.ts: it hung for 15 s, and was ended',
  ]);
  expect(exitCode).toBe(1);
});

it('keeps the logs of a failed test only, through further runs and for a month', async () => {
  const old = join(directory, '.tools', 'test-logs', 'old');
  mkdirSync(old, { recursive: true });
  utimesSync(old, 1, 1);
  const { stdout, stderr } = await run({
    'a.test.ts': `const run = (word) => new Promise((resolve) => execFile('sh', ['-c', 'echo $0 happened >&2', word], (_, __, log) => resolve(log)));
      it('good', async () => { expect(await run('nothing')).toBe('nothing happened\\n'); });\n\n
      it('bad', async () => { await run('something'); expect(1).toBe(2); });`,
  });
  expect(stderr).toMatch(/FAILED a\.test\.ts > bad\n.*expected 1 to be 2.*\n {2}something happened\n/s);
  expect(stderr).not.toContain('nothing happened');

  expect(await run({}, ['no-such-file'])).toMatchObject({ exitCode: 1, totals: '0 passed, 0 failed, 0 skipped' });
  const logs = /^ {2}logs: (.*)/m.exec(stdout)![1]!;
  expect(readdirSync(logs).map((name) => readFileSync(join(logs, name), 'utf8'))).toEqual([
    expect.stringMatching(/\nsomething happened\n$/),
  ]);
  expect(readFileSync(join(logs, '..', '..', 'summary.txt'), 'utf8')).toContain('expected 1 to be 2');
  expect(existsSync(old)).toBe(false);
});

it('prints the logs of a set-up that failed', async () => {
  const result = await run({
    'a.test.ts': `const fail = () => new Promise((_, reject) => execFile('sh', ['-c', 'echo no $0 >&2', 'port'], () => reject(new Error('ended'))));
      describe('suite', () => { beforeAll(fail); it('test', () => {}); }); it('good', () => {});`,
  });
  expect(result.stderr).toMatch(
    /FAILED a\.test\.ts\nError: ended.*\n {2}no port\n.*Repeat it: .*bin\/test a\.test\.ts\n/s,
  );
  expect(result).toMatchObject({ exitCode: 1, totals: '1 passed, 1 failed, 1 skipped' });
});

it('prints a command that repeats only the failed test, whatever its name', async () => {
  const { stderr } = await run({
    'a.test.ts': `describe("--it's", () => { it('costs $5 (or [more])?', () => { expect(1).toBe(2); }); it('good', () => {}); });`,
  });
  const printed = /^Repeat it: .*bin\/test (.*)$/m.exec(stderr)![1]!;
  const words = spawnSync('sh', ['-c', `printf '%s\\n' ${printed}`], { encoding: 'utf8' })
    .stdout.trimEnd()
    .split('\n');
  expect((await run({}, words)).totals).toBe('0 passed, 1 failed, 0 skipped');
});

describe('a slow file that fails only once', () => {
  const files = {
    'a.e2e.test.ts': `it('chosen', () => {
      if (countRun() === 1) throw Object.assign(new Error('it gave up\\nafter 3 s'), { code: 'ECONNREFUSED' });
    });
    it('other', () => {});`,
  };

  it('runs twice more, alone and with the same options, and is unsteady', async () => {
    const result = await run({ ...files, 'b.e2e.test.ts': `it('chosen', () => void countRun('beside'));` }, [
      '-t',
      'chosen',
      'e2e',
    ]);
    expect(result.stdout).toMatch(
      /^unsteady: a\.e2e\.test\.ts > chosen: Error \[ECONNREFUSED\]: it gave up\n {2}after 3 s/m,
    );
    expect(result).toMatchObject({ exitCode: 0, totals: '2 passed, 0 failed, 0 skipped' });
    expect([read('runs'), read('beside')]).toEqual(['xxx', 'x']);
  });

  it.each(['STRICT', 'NIGHTLY', 'RELEASE'])('is red with ETCD_OPS_TEST_%s', async (name) => {
    const { exitCode } = await run(files, [], { [`ETCD_OPS_TEST_${name}`]: '1' });
    expect([exitCode, read('runs')]).toEqual([1, 'x']);
  });

  const refused = `Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' })`;

  it.for([
    ['an assertion that quotes a refused connection', `expect(1, 'connect ECONNREFUSED').toBe(0);`],
    [
      'an assertion behind a refused connection',
      `using _ = { [Symbol.dispose]() { throw ${refused}; } }; expect(1).toBe(0);`,
    ],
    [
      'an unhandled refused connection',
      `void Promise.reject(${refused}); await new Promise((end) => setTimeout(end, 50));`,
    ],
    ['the crash of its worker', `process.kill(process.pid, 'SIGKILL');`],
  ])('is red after %s', async ([, fault]) => {
    const { exitCode } = await run({
      'a.e2e.test.ts': `it('restores', async () => { if (countRun() === 1) { ${fault} } });`,
    });
    expect([exitCode, read('runs')]).toEqual([1, 'x']);
  });
});

describe('the processes of a run', skipFor(HAS_PROC ? undefined : 'this system has no /proc'), () => {
  // The orphan process has neither the environment variables nor the session of the run. The mount succeeds only as root.
  const leave = `execSync('mkdir kept "$TMPDIR/a b" && touch kept/file; mount --bind kept "$TMPDIR/a b";' +
    'env -i setsid sleep 600 & echo $! >part; mv part orphan', { stdio: 'ignore' });`;

  it.for([undefined, 'SIGTERM', 'SIGKILL'] as const)(
    'end with it, like its mounts and files (signal: %s)',
    async (signal) => {
      using stranger = spawn('sleep', ['600']);
      const hang = `it('hangs', () => { ${leave} return new Promise(() => {}); }, ${signal ? 120_000 : 1});`;
      const { child, temporary, ended } = start({ 'a.test.ts': hang });
      await expect.poll(() => existsSync(join(directory, 'orphan'))).toBe(true);
      if (signal) child.kill(signal);
      expect((await ended).exitCode).not.toBe(0);
      expect(stateOf(Number(read('orphan'))) ?? 'Z').toBe('Z');
      expect(existsSync(temporary)).toBe(false);
      expect(readdirSync(join(directory, 'kept'))).toEqual(['file']);
      expect(stranger.signalCode).toBeNull();
    },
  );

  it('are stalled with --stress, which stops at the first round that fails', async () => {
    const body = `it('x', async () => {
      await new Promise((resolve) => process.once('SIGCONT', resolve));
      if (countRun() === 2) throw new Error('It timed out');
    });`;
    const { exitCode, stdout } = await run({ 'a.e2e.test.ts': body }, ['--stress']);
    expect([exitCode, read('runs')]).toEqual([1, 'xx']);
    expect(readFileSync(/listed in (.*)/.exec(stdout)![1]!, 'utf8')).toMatch(/ ms \d+ node/);
  });

  it('go on after a stall, unless a test has stopped them', async () => {
    const child = spawn('sleep', ['600']);
    onTestFinished(() => void child.kill('SIGKILL'));
    const stopped = async (): Promise<void> => await expect.poll(() => stateOf(child.pid!)).toBe('T');
    await stall(child.pid!, stopped);
    expect(stateOf(child.pid!)).not.toBe('T');
    await stall(child.pid!, () => stopped().then(() => child.kill('SIGSTOP')));
    expect(await stall(child.pid!, stopped)).toBe(false);
    expect(stateOf(child.pid!)).toBe('T');
  });
});
