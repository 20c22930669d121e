import { clusterSpecSchema } from '@etcd-ops/bus';
import { startEtcd } from '@etcd-ops/local-servers';
import { distinctEtcdVersions } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { askMembers, describeMembers } from './etcd-health.ts';

const versions = distinctEtcdVersions();
const QUOTA_BYTES = 1_000_000;

test.for(versions.length === 0 ? ['no etcd'] : [])('the tests of each version of etcd', (why, context) =>
  context.skip(why),
);

test.each(versions)('etcd %s reports its quota, and the alarm when it is reached', async (version) => {
  await using etcd = await startEtcd({ version, extraFlags: [`--quota-backend-bytes=${QUOTA_BYTES}`] });
  const spec = clusterSpecSchema.parse({
    version: 1,
    name: 'small',
    endpoints: etcd.endpoints,
    store: { provider: 'Local', bucket: '/nowhere' },
  });
  const health = async () => [...(await askMembers([spec])).values()].map(describeMembers)[0];
  await expect.poll(health, { timeout: 60_000 }).toMatchObject({ alarms: [], quotaBytes: QUOTA_BYTES });
  const fill = async (): Promise<void> => {
    for (let index = 0; index < 50; index++) await etcd.etcdctl('put', `key ${index}`, 'x'.repeat(100_000));
  };
  await expect(fill()).rejects.toThrow(/space exceeded/);
  await expect
    .poll(health, { timeout: 60_000 })
    .toMatchObject({ alarms: [{ kind: 'NOSPACE', member: 'm1' }], quotaBytes: QUOTA_BYTES });
});
