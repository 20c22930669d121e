import { expect, test } from 'vitest';
import type { PlannedMember } from '../resources/task-plan.ts';
import { judgeTarget, type Target } from './restore-target.ts';
import type { Pod, StatefulSet } from './stateful-set.ts';

const SELECTORS: Record<string, object | undefined> = {
  etcd: { app: 'etcd' },
  locks: { app: 'locks' },
  exact: { app: 'etcd', tier: 'data' },
  sibling: { app: 'etcd', tier: 'locks' },
  both: { tier: 'data' },
  manual: undefined,
};
const TARGET: Target = {
  api: { get: async (path) => ({ spec: { selector: SELECTORS[path.split('/').at(-1)!] } }) as never },
  set: {
    metadata: { name: 'etcd', namespace: 'shop' },
    spec: { template: { metadata: { labels: { app: 'etcd', tier: 'data' } } } },
  } as unknown as StatefulSet,
  members: [{ pod: 'etcd-0', name: 'etcd-0', peerUrls: ['http://etcd-0.etcd:2380'] } as PlannedMember],
  pods: [{ metadata: {}, status: { podIP: '10.0.0.7' } } as Pod],
};
const SEEN = {
  nothing: [],
  it: [{ name: 'etcd-0', peerUrl: 'http://etcd-0.etcd:2380' }],
  another: [{ name: 'locks-0', peerUrl: 'http://locks-0.locks:2380' }],
  'a lone member': [{ name: 'default', peerUrl: 'http://localhost:2380' }],
};

test.for([
  ['etcd.shop.svc', 'nothing', 'SameCluster'],
  ['etcd.shop.svc', 'a lone member', 'SameCluster'],
  ['etcd-0.etcd.shop.svc.cluster.local', 'nothing', 'SameCluster'],
  ['etcd-0.etcd.shop', 'nothing', 'SameCluster'],
  ['10.0.0.7', 'nothing', 'SameCluster'],
  ['etcd.example.com', 'it', 'SameCluster'],
  ['exact.shop.svc', 'nothing', 'SameCluster'],
  ['sibling.shop.svc', 'nothing', 'OtherCluster'],
  ['locks.shop.svc', 'nothing', 'OtherCluster'],
  ['etcd-events-0.etcd-events.shop.svc', 'nothing', 'OtherCluster'],
  ['etcd-01.etcd.shop.svc', 'nothing', 'OtherCluster'],
  ['locks-0.locks.shop.svc', 'nothing', 'OtherCluster'],
  ['etcd-0.etcd.bank.svc', 'it', 'OtherCluster'],
  ['10.0.0.8', 'another', 'OtherCluster'],
  ['both.shop.svc', 'another', 'Unknown'],
  ['manual.shop.svc', 'nothing', 'Unknown'],
  ['etcd.example.com', 'a lone member', 'Unknown'],
] as const)('a backup of %s, where the watcher saw %s: %s', async ([host, seen, expected]) => {
  expect(await judgeTarget(TARGET, [`https://${host}:2379`], SEEN[seen])).toBe(expected);
});
