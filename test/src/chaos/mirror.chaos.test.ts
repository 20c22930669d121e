import { missingServers } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { etcdOpsMirror } from '../mirror/followers.ts';
import { runMirrorStorm } from './mirror-storm.ts';
import { chaosSeed } from './world/chaos-env.ts';
import { LIGHT_LOAD } from './world/storm-load.ts';

/** The long form is `bin/bench mirror-storm`. */
const seed = chaosSeed(21);

test(`a mirror is equal after every fault between both sides (ETCD_OPS_TEST_SEED=${seed})`, async (context) => {
  const reason = missingServers();
  if (reason !== undefined) context.skip(reason);
  const {
    keys,
    written,
    settleMs: _,
    ...faults
  } = await runMirrorStorm({ seed, rounds: 1, follower: etcdOpsMirror, ...LIGHT_LOAD });
  expect(faults).toEqual({ missing: 0, extra: 0, values: 0, leases: 0, lost: 0, outOfOrder: 0, torn: 0 });
  expect(keys).toBeGreaterThan(100);
  expect(written).toBeGreaterThan(100);
});
