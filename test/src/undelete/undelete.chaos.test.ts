import { missingServers } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { chaosSeed } from '../chaos/world/chaos-env.ts';
import { ROLLBACK_STORIES } from './rollback-round.ts';
import { runUndeleteDrill } from './undelete-drill.ts';

/** The long form is `bin/chaos undelete`. */
const seed = chaosSeed(29);

test(`undelete and rollback bring back what the model says after random accidents (ETCD_OPS_TEST_SEED=${seed})`, async (context) => {
  const reason = missingServers();
  if (reason !== undefined) context.skip(reason);
  const { rounds, stalled, findings } = await runUndeleteDrill({ seed, batches: [1, 7], rollbacks: ROLLBACK_STORIES });
  expect(findings).toEqual([]);
  expect(rounds - stalled).toBeGreaterThan(0);
});
