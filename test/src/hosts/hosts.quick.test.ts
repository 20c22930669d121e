import { existsSync, globSync } from 'node:fs';
import { missingHostPrograms } from '@etcd-ops/actions/hosts/testing';
import { freePorts, missingServers, skipFor } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { startFolderCluster } from './folder-cluster.ts';

const options = { ...skipFor(missingHostPrograms() ?? missingServers()), timeout: 600_000 };

test('a recovery on a host continues, is undone, and keeps the newest disk', options, async () => {
  await using cluster = await startFolderCluster(1);
  const host = cluster.hosts[0]!;
  const revision = await host.keys.put('k', 'later');
  await expect(cluster.recover('quorum')).rejects.toMatchObject({ code: 'NOTHING_TO_DO' });
  const listening = { initialCluster: `m2=${host.endpoint}`, stopped: ['m2'] };
  await expect(cluster.recover('cluster', listening)).rejects.toMatchObject({ code: 'DATA_DIR_IN_USE' });

  await expect(cluster.recover('cluster', { cutAt: 'swap' })).rejects.toThrow('interrupted');
  // A host that boots now must not start its old etcd.
  await host.systemctl('start');
  expect(existsSync(`${host.shell.root}/pid`)).toBe(false);
  await expect(cluster.recover('cluster', { wish: ['--time', '1h'] })).rejects.toThrow('in its step swap');
  await expect(cluster.recover('cluster', { cutAt: 'compare' })).rejects.toThrow('interrupted');
  expect(await cluster.values()).toEqual(['stored']);
  expect(await host.keys.put('k', 'of the new cluster')).toBeGreaterThan(revision + 1_000_000);
  expect(await cluster.recover('cluster')).toMatchObject({ isContinued: true, backups: 'unknown' });
  expect(await cluster.values()).toEqual(['of the new cluster']);

  await cluster.recover('undo');
  expect(await cluster.values()).toEqual(['later']);

  await host.systemctl('stop');
  await expect(cluster.recover('quorum', { initialCluster: await silentMember() })).rejects.toThrow(
    'may still run on m2',
  );
  expect(await cluster.recover('quorum')).toMatchObject({ revision, absent: [] });
  expect(await cluster.values()).toEqual(['later']);
});

test('a replacement keeps a snapshot until it ends, and moves the data of its member alone', options, async () => {
  await using cluster = await startFolderCluster(3);
  const hostsWith = (pattern: (host: (typeof cluster.hosts)[number]) => string) =>
    cluster.hosts.filter((host) => globSync(pattern(host)).length > 0).map(({ name }) => name);
  const remains = () => ({
    snapshot: hostsWith(({ shell }) => `${shell.root}/var/lib/*/before-member.db`),
    setAside: hostsWith(({ dataDir }) => `${dataDir}/member.lost-*`),
  });
  await expect(cluster.replace('m9')).rejects.toThrow('There is no member m9');
  await cluster.hosts[1]!.systemctl('stop');
  await expect(cluster.replace('m3')).rejects.toMatchObject({ code: 'NOTHING_TO_DO' });

  await expect(cluster.replace('m2', 'moving its old data')).rejects.toThrow('interrupted');
  expect(remains()).toEqual({ snapshot: ['m1'], setAside: [] });
  expect(await cluster.replace('m2')).toMatchObject({ isPlan: false, steps: ['start', 'promote'] });
  expect(remains()).toEqual({ snapshot: [], setAside: ['m2'] });
  expect(await cluster.values()).toEqual(['stored', 'stored', 'stored']);
});

async function silentMember(): Promise<string> {
  return `m2=http://127.0.0.1:${(await freePorts(1))[0]}`;
}
