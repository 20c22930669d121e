import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { DirectoryStates } from './directory-states.ts';
import { newestDataDir } from './newest-data-dir.ts';

test(
  'names the revisions that are lost with a directory that the backups contradict',
  skipFor(missingServers()),
  async ({ signal }) => {
    await using scratch = tempDir();
    const dataDir = scratch.file('etcd');
    await using etcd = await startEtcd({ dataDir });
    for (const key of ['a', 'b', 'c']) await etcd.etcdctl('put', key, 'value');
    const status = await etcd.etcdctl('endpoint', 'status', '-w', 'fields');
    await etcd.stop();
    const clusterId = BigInt(/"ClusterID" : (\d+)/.exec(status)![1]!);
    await using states = new DirectoryStates({ kind: 'file' } as never, { signal, tempDir: scratch.path });
    states.doubtAbout = () => Promise.resolve({ en: 'its hash differs', zh: '哈希不同' });
    const newest = { revision: 2, users: {}, clusterId };
    const { found, notes } = await newestDataDir({ named: [], usual: [dataDir], states, newest }, signal);
    expect(found).toBeUndefined();
    expect(notes.map(({ en }) => en)).toEqual(
      expect.arrayContaining([
        `${dataDir} is not used: its hash differs`,
        expect.stringContaining(`the revisions 3 to 4 exist only in ${dataDir}`),
      ]),
    );
  },
);
