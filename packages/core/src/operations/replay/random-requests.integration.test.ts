import { etcdReleases, etcdVersions } from '@etcd-ops/test-kit';
import { test } from 'vitest';
import { expectReplayAgrees } from './testing/random-requests.ts';

test.for(etcdReleases('3.4', '3.5', '3.6', '3.7'))(
  'a replay agrees with etcd %s on random requests',
  async (line, context) => {
    const versions = etcdVersions({ withBuilt: true }).filter((version) => version.startsWith(line));
    if (versions.length === 0) context.skip(`no etcd ${line}`);
    for (const version of versions) await expectReplayAgrees(version, 24);
  },
);
