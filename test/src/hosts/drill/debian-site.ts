import assert from 'node:assert/strict';
import { eventually } from '@etcd-ops/test-kit';
import { startSshCluster } from '../../real-node/ssh-cluster.ts';
import type { Site } from './site.ts';

/** Longer etcd timeouts. All hosts share one disk, on which a sync can take longer than etcd's default election timeout. */
export const PATIENT = '--heartbeat-interval 300 --election-timeout 3000';

/** Debian's etcd as a unit of systemd. One member has its log in a folder of its own. */
export async function startDebianSite(): Promise<Site> {
  const cluster = await startSshCluster(
    ({ name }) => `${PATIENT} ${name === 'm3' ? '--wal-dir /var/lib/etcd/log' : ''}`,
  );
  const write = (value: string): Promise<number> => eventually(() => cluster.keys[0]!.put('k', value));
  return {
    cluster,
    stepMs: 600,
    write,
    makeMistake: async () => void (await write('a mistake')),
    loseData: (host) => host.run('systemctl stop etcd; rm -rf /var/lib/etcd/*'),
    async judge(value) {
      for (const member of cluster.keys) assert.equal(await member.get('k'), value);
      for (const host of cluster.hosts) {
        assert.doesNotMatch(await host.run('systemctl cat etcd; ls /var/lib/etcd/default'), /etcd-ops|^recovered-/m);
      }
    },
  };
}
