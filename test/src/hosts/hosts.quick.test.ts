import { existsSync } from 'node:fs';
import { missingHostPrograms } from '@etcd-ops/actions/hosts/testing';
import { missingServers, skipFor } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { startFolderCluster } from './folder-cluster.ts';

const options = { ...skipFor(missingHostPrograms() ?? missingServers()), timeout: 600_000 };

test(
  'a recovery on a host continues after an interruption, keeps the newest disk, and takes a larger bump',
  options,
  async () => {
    await using cluster = await startFolderCluster(1);
    const host = cluster.hosts[0]!;
    const revision = await host.keys.put('k', 'later');
    await expect(cluster.recover('quorum')).rejects.toMatchObject({ code: 'NOTHING_TO_DO' });

    await host.systemctl('stop');
    await expect(cluster.recover('quorum', { cutAt: 'swap' })).rejects.toThrow('interrupted');
    // A host that boots now must not start its old etcd.
    await host.systemctl('start');
    expect(existsSync(`${host.shell.root}/pid`)).toBe(false);

    const continued = { isContinued: true, revision, absent: [], backups: 'unknown' };
    expect(await cluster.recover('quorum')).toMatchObject(continued);
    expect(await cluster.values()).toEqual(['later']);
    expect(await host.keys.put('k', 'of the new cluster')).toBeGreaterThan(revision + 1_000_000);

    const wanted = { to: { kind: 'latest' as const }, bumpRevision: 1e12, markCompacted: true };
    expect(await cluster.recover('cluster', { wanted })).toMatchObject({ revision: 2, raisedTo: 1e12 + 2 });
    expect(await cluster.values()).toEqual(['stored']);
  },
);
