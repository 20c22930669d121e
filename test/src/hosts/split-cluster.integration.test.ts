import { missingHostPrograms } from '@etcd-ops/actions/hosts/testing';
import { readRecordedCluster } from '@etcd-ops/core';
import { missingServers, skipFor } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { startFolderCluster, type FolderCluster } from './folder-cluster.ts';

const options = { ...skipFor(missingHostPrograms() ?? missingServers()), timeout: 600_000 };

/** Restores etcd's default member on each host, and gives each of the resulting clusters a value of its own. */
async function split(cluster: FolderCluster): Promise<void> {
  const { hosts, repository } = cluster;
  for (const host of hosts) await host.loseDisk();
  for (const { dataDir, walDir, systemctl } of hosts) {
    const log = walDir === undefined ? [] : ['--wal-dir', walDir];
    const alone = ['--initial-cluster', 'default=http://localhost:2380'];
    await repository.json(['restore', '--revision', '2@1', '--data-dir', dataDir, ...log, ...alone]);
    await systemctl('start');
  }
  await cluster.values();
  for (const { keys, name } of hosts) await keys.put('k', name);
}

test('recover cluster makes one cluster of split hosts, whether or not the split was backed up', options, async () => {
  await using cluster = await startFolderCluster(3);
  const { hosts, repository } = cluster;
  const recover = async (value: string): Promise<void> => {
    expect(await cluster.recover('cluster')).toMatchObject({ hosts: { length: 3 }, absent: [] });
    expect(await cluster.values()).toEqual([value, value, value]);
    await hosts[2]!.keys.put('k', 'shared');
    expect(await cluster.values()).toEqual(['shared', 'shared', 'shared']);
  };
  await split(cluster);
  await expect(cluster.recover('quorum')).rejects.toThrow('On m1, m2, m3, etcd runs as a separate cluster');
  await recover('stored');

  await split(cluster);
  await repository.backUp({ endpoints: [hosts[1]!.endpoint] });
  expect(await readRecordedCluster(repository.store, 'prod')).toMatchObject({ timeline: 2, members: { length: 1 } });
  await hosts[2]!.systemctl('stop');
  await expect(cluster.recover('cluster', { cutAt: 'swap' })).rejects.toThrow('interrupted');
  await recover('m2');
});
