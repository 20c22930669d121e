import { cpSync, globSync, readFileSync } from 'node:fs';
import { missingHostPrograms } from '@etcd-ops/actions/hosts/testing';
import { eventually, missingServers, NIGHTLY_ONLY, skipFor } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { askMember, untilServing } from '../fixture/index.ts';
import { startFolderCluster } from './folder-cluster.ts';

describe(
  'a recovery over the hosts',
  { ...skipFor(missingHostPrograms() ?? missingServers()), timeout: 600_000 },
  () => {
    test('goes on without two hosts, and takes them in after they have revived the old cluster', async () => {
      await using cluster = await startFolderCluster(3);
      const [first, others] = [cluster.hosts[0]!, cluster.hosts.slice(1)];
      for (const host of others) await Object.assign(host, { isSilent: true }).systemctl('stop');
      expect((await cluster.recover('quorum', { stopped: ['m2', 'm3'] })).absent.toSorted()).toEqual(['m2', 'm3']);
      await first.keys.put('k', 'new');
      for (const host of others) await Object.assign(host, { isSilent: false }).systemctl('start');
      await untilServing(others.map(({ endpoint }) => endpoint));
      await expect(cluster.replace('m1')).rejects.toMatchObject({ code: 'MEMBER_CHANGE_REFUSED' });

      await expect(cluster.replace('m3', 'moving its old data')).rejects.toThrow('interrupted');
      for (const name of ['m3', 'm2']) await cluster.replace(name);
      expect(await cluster.values()).toEqual(['new', 'new', 'new']);
      const members = await askMember(first.endpoint, (member) => member.memberList());
      expect(members.map(({ isLearner }) => isLearner)).toEqual([false, false, false]);
      await expect(cluster.recover('undo')).rejects.toThrow('joined the cluster afterwards');
    });

    test('keeps a snapshot until a replacement ends, and moves the data of its member alone', async () => {
      await using cluster = await startFolderCluster(3);
      const hostsWith = (pattern: (host: (typeof cluster.hosts)[number]) => string) =>
        cluster.hosts.filter((host) => globSync(pattern(host)).length > 0).map(({ name }) => name);
      const remains = () => ({
        snapshot: hostsWith(({ shell }) => `${shell.root}/var/lib/*/before-member.db`),
        setAside: hostsWith(({ dataDir }) => `${dataDir}/member.lost-*`),
      });
      await cluster.hosts[1]!.systemctl('stop');
      await expect(cluster.replace('m3')).rejects.toMatchObject({ code: 'NOTHING_TO_DO' });

      await expect(cluster.replace('m2', 'moving its old data')).rejects.toThrow('interrupted');
      expect(remains()).toEqual({ snapshot: ['m1'], setAside: [] });
      expect(await cluster.replace('m2')).toMatchObject({ isPlan: false, steps: ['start', 'promote'] });
      expect(remains()).toEqual({ snapshot: [], setAside: ['m2'] });
      expect(await cluster.values()).toEqual(['stored', 'stored', 'stored']);
    });

    test('keeps the newest state when its only disk is lost in the middle, and no backup has seen it', async () => {
      await using cluster = await startFolderCluster(2);
      const [first, second] = [cluster.hosts[0]!, cluster.hosts[1]!];
      await first.keys.put('k', 'last');
      await second.loseDisk();
      await first.systemctl('stop');
      for (const cutAt of ['stop-etcd', 'read-disks', 'prepare', 'swap'] as const) {
        await expect(cluster.recover('quorum', { cutAt })).rejects.toThrow('interrupted');
      }
      await first.loseDisk();
      await cluster.recover('quorum');
      expect(await cluster.values()).toEqual(['last', 'last']);
    });

    test('lets the user choose once the cluster has run on, and raises the revision when it undoes a recovery', async () => {
      await using cluster = await startFolderCluster(1);
      const { keys } = cluster.hosts[0]!;
      await expect(cluster.recover('cluster', { cutAt: 'compare' })).rejects.toThrow('interrupted');
      await keys.put('k', 'later');
      await expect(cluster.recover('cluster')).rejects.toMatchObject({ code: 'RECOVERY_RUNNING' });
      await cluster.recover('cluster', { restart: true });
      expect(await cluster.values()).toEqual(['stored']);

      const revision = await keys.put('/custom/masterleases/192.0.2.7', '');
      await eventually(() => readFileSync(`${cluster.hosts[0]!.dataDir}/member/snap/db`).includes('masterleases'));
      expect(await cluster.recover('undo')).toMatchObject({ otherApiServers: ['192.0.2.7'] });
      expect(await cluster.values()).toEqual(['later']);
      expect(await keys.put('k', 'next')).toBeGreaterThan(revision);
      await expect(cluster.recover('undo')).rejects.toMatchObject({ code: 'NOTHING_TO_DO' });
    });

    test('undoes Kubernetes without a host that has gone off since the recovery', skipFor(NIGHTLY_ONLY), async () => {
      await using cluster = await startFolderCluster(3);
      const [{ keys }, third] = [cluster.hosts[0]!, cluster.hosts[2]!];
      await keys.put('k', 'later');
      await cluster.recover('cluster');
      const revision = await keys.put('/registry/masterleases/192.0.2.7', '');
      await eventually(() =>
        cluster.hosts.every(({ dataDir }) => readFileSync(`${dataDir}/member/snap/db`).includes('masterleases')),
      );
      await Object.assign(third, { isSilent: true }).systemctl('stop');
      expect(await cluster.recover('undo', { stopped: ['m3'] })).toMatchObject({ absent: ['m3'] });
      expect(await keys.put('other', '')).toBeGreaterThan(revision);
      await Object.assign(third, { isSilent: false }).systemctl('start');
      await cluster.replace('m3');
      expect(await cluster.values()).toEqual(['later', 'later', 'later']);
    });

    test('does not take a cluster that refuses the user for one without a quorum, and undoes without a user', async () => {
      await using cluster = await startFolderCluster(1);
      const host = cluster.hosts[0]!;
      const calls = {
        'user/add': { name: 'root', password: 'secret' },
        'user/grant': { user: 'root', role: 'root' },
        enable: {},
      };
      for (const [path, body] of Object.entries(calls)) {
        await fetch(`${host.endpoint}/v3/auth/${path}`, { method: 'POST', body: JSON.stringify(body) });
      }
      const credentials = { auth: { username: 'root', passwordFile: host.shell.write('password', 'wrong') } };
      await expect(cluster.recover('quorum', { credentials })).rejects.toMatchObject({ code: 'ETCD_AUTH' });
      await cluster.recover('cluster');
      await cluster.recover('undo', { credentials });

      await host.systemctl('stop');
      await expect(cluster.recover('quorum')).rejects.toMatchObject({
        code: 'ETCD_AUTH',
        remedy: expect.stringContaining('Run the same command again with --resume, and add --user'),
      });
    });

    test('refuses the data of another cluster, and a distribution', async () => {
      await using cluster = await startFolderCluster(1);
      await using other = await startFolderCluster(1);
      const host = cluster.hosts[0]!;
      await host.loseDisk();
      cpSync(`${other.hosts[0]!.dataDir}-log`, `${host.dataDir}-log`, { recursive: true });
      await expect(cluster.recover('cluster')).rejects.toMatchObject({ code: 'DATA_DIR_FOREIGN' });
      await cluster.recover('cluster', { allowOtherCluster: true });
      expect(await cluster.values()).toEqual(['stored']);
      host.shell.write('var/lib/rancher/k3s/server/db/etcd/name', '');
      await expect(cluster.recover('cluster')).rejects.toMatchObject({
        remedy: expect.stringContaining('distributions.md#k3s'),
      });
    });
  },
);
