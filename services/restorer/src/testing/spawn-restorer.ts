import {
  SERVICE_NODE_FLAGS,
  serviceEnvironment,
  serviceMain,
  spawnGuarded,
  type GuardedProcess,
} from '@etcd-ops/test-kit';
import { join } from 'node:path';
import type { RestorerFixture } from './restorer-fixture.ts';

/** Starts a restorer as a separate process. With `pausedUntil`, its restores pause halfway until a file with that name exists. */
export async function spawnRestorer(
  { dir, root, nats }: RestorerFixture,
  { pausedUntil, ...settings }: { pausedUntil?: string } & Record<`ETCD_OPS_${string}`, string> = {},
): Promise<GuardedProcess> {
  const main = pausedUntil === undefined ? serviceMain('restorer') : [join(import.meta.dirname, 'paused-restorer.ts')];
  return await spawnGuarded(process.execPath, [...SERVICE_NODE_FLAGS, ...main], {
    env: {
      PATH: process.env['PATH'],
      ETCD_OPS_TEST_TIMEOUT_FACTOR: process.env['ETCD_OPS_TEST_TIMEOUT_FACTOR'],
      ...serviceEnvironment(),
      ETCD_OPS_NATS_URL: nats.url,
      ETCD_OPS_STATE_DIR: dir.file('state'),
      ETCD_OPS_SPOOL_DIR: dir.file('spool'),
      ETCD_OPS_HTTP_HOST: '127.0.0.1',
      ETCD_OPS_HTTP_PORT: '0',
      ETCD_OPS_RESTORE_ROOTS: root,
      ...settings,
      ...(pausedUntil === undefined ? {} : { PAUSED_UNTIL: pausedUntil }),
    },
  });
}
