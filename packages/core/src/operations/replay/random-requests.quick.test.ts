import { missingBinary } from '@etcd-ops/local-servers';
import { etcdVersions } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { expectReplayAgrees } from './testing/random-requests.ts';

test('a replay agrees with etcd on random requests, also on those that it refuses', async (context) => {
  const errors = await expectReplayAgrees(etcdVersions().at(-1) ?? context.skip(missingBinary('etcd')), 18);
  for (const refusal of [
    'permission denied',
    'compacted',
    'lease not found',
    'too large lease TTL',
    'space exceeded',
  ]) {
    expect(errors).toContain(refusal);
  }
});
