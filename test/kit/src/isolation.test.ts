import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, test, vi } from 'vitest';
import { COMMAND_VARIABLES, removeUserSettings } from './isolation.ts';

test("the variables of the user's clusters are removed, and those of the tests stay", () => {
  const kept = { PATH: '/bin', ETCD_OPS_TEST_SEED: '7', ETCD_OPS_TOOLS_DIR: '/tools' };
  const removed = [
    'ETCDCTL_ENDPOINTS',
    'ETCD_OPS_CONFIG',
    'ETCD_NAME',
    'NATS_URL',
    'KUBECONFIG',
    'AWS_PROFILE',
    'LANG',
  ];
  const environment = { ...kept, ...Object.fromEntries(removed.map((name) => [name, 'x'])) };
  removeUserSettings(environment);
  expect(environment).toEqual(kept);
});

test.for([2379, 4222])('a connection to port %i is refused before it begins', async (port) => {
  // The name resolves to nothing, so even without the guard no server would be reached.
  const lookup = vi.fn<() => never>(() => {
    throw new Error('the connection has begun');
  });
  await expect(once(connect({ host: 'localhost', port, lookup }), 'connect')).rejects.toThrow('ECONNREFUSED');
  expect(lookup).not.toHaveBeenCalled();
});

test('a deprecation warning ends a test and a command', () => {
  expect(process.throwDeprecation).toBe(true);
  const script = "process.emitWarning('It is old', 'DeprecationWarning')";
  const result = spawnSync(process.execPath, ['--eval', script], { env: COMMAND_VARIABLES, encoding: 'utf8' });
  expect(result).toMatchObject({ status: 1, stderr: expect.stringContaining('DeprecationWarning: It is old') });
});
