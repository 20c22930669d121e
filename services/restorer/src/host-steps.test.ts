import { spawnSync } from 'node:child_process';
import type { RestoreTask } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { hostSteps } from './host-steps.ts';
import type { TaskPlan } from './restore-plan.ts';

interface Scene {
  hosts?: string[];
  size?: number;
  hasOtherMembers?: boolean;
  walDir?: string;
  task?: Partial<RestoreTask>;
}

function stepsOf({
  hosts = ['a.invalid', 'b.invalid'],
  size = hosts.length,
  hasOtherMembers = false,
  walDir,
  task = {},
}: Scene) {
  const members = hosts.map((host, index) => ({
    member: `m${index}`,
    dataDir: `/restored/m${index}`,
    spec: { peerUrls: [`http://${host}:${2380 + index}`] },
    ...(index === 1 && { walDir }),
  }));
  const plan = { members: { members, initialCluster: Array.from({ length: size }) }, hasOtherMembers };
  return hostSteps(task as RestoreTask, plan as unknown as TaskPlan);
}

test.for<[Scene, boolean]>([
  [{}, true],
  [{ hosts: ['a.invalid'] }, true],
  [{ hasOtherMembers: true }, true],
  [{ hosts: ['localhost.invalid', 'not-localhost'] }, true],
  [{ hosts: ['a.invalid'], hasOtherMembers: true }, false],
  [{ size: 3 }, false],
  [{ walDir: '/log' }, false],
  [{ task: { snapshotFile: true } }, false],
  ...['a.invalid', 'localhost', '127.0.0.1', '0.0.0.0', '[::1]', '[::]', '-option', ''].map(
    (host): [Scene, boolean] => [{ hosts: ['a.invalid', host] }, false],
  ),
])('a restore with %j gets commands that replace the data of its hosts: %s', ([scene, expected]) => {
  expect(stepsOf(scene) !== undefined).toBe(expected);
});

test('each host gets its own data before any stops, and all stop before any starts', () => {
  const steps = stepsOf({ task: { startDataDir: '/data/{name}' } })!;
  const words = steps.map((step) => [...new Set(step.match(/\w\.invalid|\/\w+\/m\d|stop|start/g))].join(' '));
  expect(words.slice(0, 6)).toEqual([
    '/restored/m0 a.invalid /data/m0',
    '/restored/m1 b.invalid /data/m1',
    'a.invalid /data/m0 stop',
    'b.invalid /data/m1 stop',
    'a.invalid start',
    'b.invalid start',
  ]);
});

test.for([
  ['test -d', []],
  ['systemctl stop', ['stop']],
  ['test !', ['stop', 'member stage/replaced', 'stage/member member']],
  ['nothing', ['stop', 'stage/member member']],
] as const)('where `%s` fails, the swap does %j', ([failing, expected]) => {
  // These functions only print what a host would run.
  const host = `ssh() { eval "$2"; }; sudo() { echo "$*"; [ "$1 $2" != '${failing}' ]; }`;
  const { stdout } = spawnSync(
    '/bin/sh',
    ['-c', `PATH=; ${host}; ${stepsOf({ task: { startDataDir: '/dev/null' } })![2]}`],
    { encoding: 'utf8' },
  );
  const lines = stdout
    .replaceAll(/restore-\w+/g, 'stage')
    .replaceAll(/\/dev\/null\/|mv -T |systemctl | etcd/g, '')
    .trim()
    .split('\n');
  expect(lines.filter((line) => !line.startsWith('test'))).toEqual(expected);
});
