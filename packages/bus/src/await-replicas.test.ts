import { expect, test, vi } from 'vitest';
import { awaitReplicas } from './await-replicas.ts';
import type { Bus } from './connection.ts';

const PEERS = { current: { current: true }, behind: { current: false }, offline: { current: false, offline: true } };

test.for<{ copies: number; peers: (keyof typeof PEERS)[]; leader?: string; waits: boolean }>([
  { copies: 3, peers: ['current', 'current'], waits: false },
  { copies: 3, peers: ['current', 'offline'], waits: false },
  { copies: 2, peers: ['current'], waits: false },
  { copies: 2, peers: ['behind'], waits: true },
  { copies: 3, peers: ['current', 'behind'], waits: true },
  { copies: 3, peers: ['offline', 'behind'], waits: true },
  { copies: 3, peers: ['current'], waits: true },
  { copies: 5, peers: ['current', 'current', 'current', 'behind'], waits: true },
  { copies: 3, peers: ['current', 'current'], leader: '', waits: true },
])('the leader and every running replica are awaited: %j', async ({ copies, peers, leader = 'n1', waits }) => {
  const config = { num_replicas: copies };
  const caughtUp = { leader: 'n1', replicas: Array.from({ length: copies - 1 }, () => PEERS.current) };
  const info = vi
    .fn<() => Promise<object>>(async () => ({ config, cluster: caughtUp }))
    .mockResolvedValueOnce({ config, cluster: { leader, replicas: peers.map((peer) => PEERS[peer]) } });
  await awaitReplicas({ connected: true, jsm: async () => ({ streams: { info } }) } as unknown as Bus, 'S');
  expect(info).toHaveBeenCalledTimes(waits ? 2 : 1);
});
