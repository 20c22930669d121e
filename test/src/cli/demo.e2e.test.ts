import { execFile } from 'node:child_process';
import { readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { undescribedPaths } from '@etcd-ops/docs';
import { etcdVersions, findBinary, missingBinary, tempDir, toolsDirectory } from '@etcd-ops/test-kit';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runCli, startCli } from '../fixture/index.ts';

const run = promisify(execFile);

interface Report {
  equal: boolean;
  load: { events: number; revision: number };
  store: { fulls: number; deltas: number; rows: number };
  restores: { title: string; equal: boolean; revision: number; keys: number; leases: number; differences: string[] }[];
  fork: { equal: boolean; timelines: number[] };
}

const versions = etcdVersions();
/** The demo on the newest one is that with `--keep`. */
const oldest = versions.slice(0, 1);

test.for(versions.length === 0 ? [missingBinary('etcd')] : [])('the tests of each version of etcd', (why, context) =>
  context.skip(why),
);

test.each(oldest)('the demo on etcd %s restores the exact state of the running cluster', async (version) => {
  if (findBinary('nats-server') === undefined) return expect.fail(missingBinary('nats-server'));
  const { exitCode, stdout, stderr } = await runCli(['demo', '--etcd-version', version, '-o', 'json', '--seed', '7']);
  expect(exitCode, stderr).toBe(0);
  const report = JSON.parse(stdout) as Report;
  expect(undescribedPaths('demo', report)).toEqual([]);
  expect(report.restores.map(({ title, equal, differences }) => ({ title, equal, differences }))).toEqual([
    { title: 'the newest state', equal: true, differences: [] },
    { title: 'the moment before the mistake', equal: true, differences: [] },
  ]);
  expect(report.fork).toMatchObject({ equal: true, timelines: [1, 2] });
  expect(report.equal).toBe(true);
  // The demo is meaningful only if it used both full snapshots and deltas, and if the simulated mistake changed the data.
  const [newest, before] = report.restores;
  expect(report.store.fulls).toBeGreaterThanOrEqual(3);
  expect(report.store.deltas).toBeGreaterThanOrEqual(4);
  expect(report.load.events).toBeGreaterThan(5_000);
  expect(newest!.revision).toBeGreaterThan(before!.revision);
  expect(newest!.leases).toBeGreaterThan(3);
});

test('a missing etcd version is named, together with the available ones', async () => {
  const { exitCode, stderr } = await runCli(['demo', '--etcd-version', '9.9']);
  expect(exitCode).toBe(12);
  expect(stderr).toContain('no etcd 9.9');
});

test('Ctrl-C leaves no directory and no process', async () => {
  const demoDirectories = ownDemoDirectories();
  await using demo = startCli(['demo']);
  await demo.printed('six services');
  expect(demoDirectories()).toHaveLength(1);
  demo.child.kill('SIGINT');
  const { exitCode } = await demo.result;
  expect(exitCode).toBe(130);
  expect(demoDirectories()).toEqual([]);
});

test('--keep suggests commands that work in any directory; Ctrl-C is then a normal end that leaves nothing', async (context) => {
  if (versions.length === 0) context.skip(missingBinary('etcd'));
  const demoDirectories = ownDemoDirectories();
  // The demo looks for the launcher beside the folder of the tools.
  await using checkout = tempDir('a checkout-');
  symlinkSync(toolsDirectory(), checkout.file('.tools'));
  symlinkSync(join(import.meta.dirname, '..', '..', '..', 'bin'), checkout.file('bin'));
  await using demo = startCli(['demo', '--keep'], { env: { ETCD_OPS_TOOLS_DIR: checkout.file('.tools') } });
  await demo.printed('tail -f');
  const said = demo.output();
  expect(said).toMatch(/^overall +EQUAL, /m);
  expect(said.match(/^ +equal: .*, takes writes, /gm)).toHaveLength(2);
  const commands = said.split('in another terminal:\n')[1]!.trimEnd().split('\n');
  expect(commands.length, said).toBe(6);
  for (const command of commands) {
    const bounded = command.replace('tail -f', 'tail');
    const { stdout } = await run('sh', ['-c', bounded], { cwd: '/', env: { PATH: '/usr/bin:/bin' } });
    expect(stdout, command).not.toBe('');
  }
  demo.child.kill('SIGINT');
  const { exitCode, stdout, stderr } = await demo.result;
  expect(exitCode, stderr).toBe(0);
  expect(stdout).toContain('The demo has stopped all its processes, and deleted its files.');
  expect(demoDirectories()).toEqual([]);
});

/** Gives the commands of this test a temporary directory of their own, because other tests run demos at the same time. */
function ownDemoDirectories(): () => string[] {
  const scratch = tempDir('with space-');
  vi.stubEnv('TMPDIR', scratch.path);
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await scratch.remove();
  });
  return () => readdirSync(scratch.path).filter((name) => name.startsWith('etcd-ops-demo-'));
}
