import { clientUrlOf, ModelEtcd, ModelKeys, peerUrlOf, type ModelMember } from '@etcd-ops/actions/members/testing';
import { expect, test } from 'vitest';
import { ModelCluster } from './testing/model-cluster.ts';

interface Scene {
  cluster: ModelCluster;
  etcd: ModelEtcd;
  keys: ModelKeys;
}

interface Row {
  members?: Partial<ModelMember>[];
  /** What the fullest volume has left. */
  freeBytes?: number;
  event?: (scene: Scene) => unknown;
  /** The phase of the task at once, and after 31 seconds. */
  phases: string;
  message: RegExp;
}

const POD_ADDRESS = '192.0.2.1';
const planOf = ({ cluster }: Scene) => cluster.task.status!.plan!;
const podOf = ({ cluster }: Scene) => cluster.pods.get('etcd-1')!;
const [SUCCEEDS, WAITS, FAILS] = ['Succeeded Succeeded', 'Running Running', 'Failed Failed'];

const ROWS: Record<string, Row> = {
  'all members agree': {
    phases: SUCCEEDS,
    message: /revision 50\. Its revision was bumped to 1\d{3}\..*its members hold the same data/,
  },
  'the plan has found a retired key and keys of the v2 API': {
    event: (scene) =>
      Object.assign(planOf(scene), { findings: [{ id: 'encryptionKeysMissing', message: 'KEY.' }], v2Keys: ['/a'] }),
    phases: SUCCEEDS,
    message: /KEY\. The keys of the v2 API \(\/a\).*v2 export \S+before-restore-/,
  },
  'the state may be older than requested': {
    event: (scene) => Object.assign(planOf(scene), { findings: [{ id: 'timeUncertain', message: 'OLDER.' }] }),
    phases: SUCCEEDS,
    message: /OLDER\./,
  },
  'a volume has no space for five files of the log': {
    freeBytes: 255_000_000,
    phases: SUCCEEDS,
    message: /only about 255 MB left.*removeOldData/,
  },
  'each volume has that space': {
    freeBytes: 256_000_000,
    phases: SUCCEEDS,
    message: /in each data directory\.$/,
  },
  'clients have written': { event: ({ etcd }) => etcd.revision++, phases: SUCCEEDS, message: /hold the same data/ },
  'the revision is one too low': { event: ({ etcd }) => etcd.revision--, phases: FAILS, message: /did not start from/ },
  'a member has other data': { members: [{}, {}, { data: 2 }], phases: FAILS, message: /members hold different data/ },
  'a member gives no hash': {
    members: [{}, {}, { hashFailure: 'ETCD_TIMEOUT' }],
    phases: SUCCEEDS,
    message: /were not compared/,
  },
  'a member is down': { members: [{}, {}, { state: 'lost' }], phases: WAITS, message: /m3 is/ },
  'a member cannot be reached from here': {
    members: [{}, {}, { state: 'hidden' }],
    phases: 'Running Succeeded',
    message: /were not compared/,
  },
  'a member is missing': { members: [{}, {}], phases: WAITS, message: /2 members instead of 3/ },
  'there is a member too many': { members: [{}, {}, {}, {}], phases: WAITS, message: /4 members instead of 3/ },
  'no member answers': { event: ({ cluster }) => cluster.routes.clear(), phases: WAITS, message: /has no etcd/ },
  'writes are refused': { event: ({ keys }) => (keys.trouble = 'refuses writes'), phases: WAITS, message: /refuses/ },
  'writes are lost': { event: ({ keys }) => (keys.trouble = 'loses writes'), phases: WAITS, message: /is missing/ },
  'the task is deleted': {
    event: ({ cluster }) => (cluster.task.metadata.deletionTimestamp = 'now'),
    phases: FAILS,
    message: /was not checked/,
  },
  'the StatefulSet is gone': {
    event: ({ cluster }) => (cluster.obstacle = 'the StatefulSet is gone'),
    phases: WAITS,
    message: /was deleted/,
  },
  'the StatefulSet is scaled down': { event: ({ cluster }) => cluster.scale(0), phases: WAITS, message: /0 replicas/ },
  'the StatefulSet is scaled up': { event: ({ cluster }) => cluster.scale(5), phases: WAITS, message: /5 replicas/ },
  'a pod is gone': { event: ({ cluster }) => cluster.pods.delete('etcd-1'), phases: WAITS, message: /no pod etcd-1/ },
  'a pod crashes': {
    event: (scene) => (podOf(scene).status = { containerStatuses: [{ state: { waiting: { reason: 'Crash' } } }] }),
    phases: WAITS,
    message: /etcd-1 is not ready: Crash/,
  },
  'no probe passes, so the Service leads nowhere': {
    event: (scene) => {
      scene.cluster.routes.clear();
      scene.cluster.warnings.push('Readiness probe failed:\nauthentication failed');
      podOf(scene).status = { phase: 'Running', containerStatuses: [{ name: 'etcd', ready: false }] };
    },
    phases: WAITS,
    message: /etcd-1 is not ready: Readiness probe failed: authentication failed.*kubectl -n shop logs etcd-1 -c etcd/,
  },
  'an unknown endpoint leads to other members': {
    event: (scene) => (planOf(scene).target = 'Unknown'),
    phases: FAILS,
    message: /has different members/,
  },
  'an unknown endpoint leads to a restored member': {
    event: (scene) => {
      planOf(scene).target = 'Unknown';
      planOf(scene).members![1]!.peerUrls = [peerUrlOf(2)];
    },
    phases: SUCCEEDS,
    message: /hold the same data/,
  },
  'another etcd is restored, and only that of the backup answers': {
    event: (scene) => (planOf(scene).target = 'OtherCluster'),
    phases: WAITS,
    message: /No pod of the StatefulSet has an IP address/,
  },
  'another etcd is restored, and answers at its pod': {
    event: (scene) => {
      planOf(scene).target = 'OtherCluster';
      podOf(scene).status = { podIP: POD_ADDRESS };
      scene.cluster.routes.clear();
      scene.cluster.routes.set(`http://${POD_ADDRESS}:2379`, clientUrlOf(2));
    },
    phases: SUCCEEDS,
    message: /hold the same data/,
  },
};

test.for(Object.entries(ROWS))('a restore is judged by what it finds when %s', async ([, row]) => {
  const cluster = new ModelCluster('Parallel');
  for (let turn = 0; turn < 30 && cluster.task.status?.step !== 'Check'; turn++) {
    await cluster.reconcile();
    cluster.advanceOthers();
  }
  using etcd = new ModelEtcd(row.members ?? [{}, {}, {}]);
  using keys = new ModelKeys(etcd);
  etcd.revision = cluster.task.status!.raisedRevision!;
  cluster.routes.set(cluster.endpoint, clientUrlOf(1));
  cluster.task.status!.result!.freeBytes = row.freeBytes;
  row.event?.({ cluster, etcd, keys });

  const phases = [];
  for (const passedMs of [0, 31_000]) {
    cluster.nowMs += passedMs;
    await cluster.reconcile();
    phases.push(cluster.task.status?.phase);
  }
  const { phase, message, result } = cluster.task.status!;
  expect([phases.join(' '), message]).toEqual([row.phases, expect.stringMatching(row.message)]);
  const isRestored = phase === 'Succeeded';
  expect(result).toEqual({ pin: 'pin', freeBytes: row.freeBytes, ...(isRestored && { timeline: 2, revision: 50 }) });
  if (keys.trouble === undefined) expect(keys.writes).toEqual(isRestored ? ['put', 'delete'] : []);
  expect([cluster.violations, etcd.calls]).toEqual([[], []]);
});

test.for<[Partial<ModelMember>[], RegExp]>([
  [[{}, {}, {}], /unchanged, and all members are serving again/],
  [[{}, {}], /not all members are serving again.*without etcd-2.*"podName":"etcd-2"/],
  [[{}, { state: 'lost' }, { state: 'lost' }], /not all members are serving again.*"restore"/],
])('a cancelled restore reports the members %j', async ([members, message]) => {
  const cluster = new ModelCluster('Parallel');
  using _ = new ModelEtcd(members.map((member, index) => ({ name: `etcd-${index}`, ...member })));
  cluster.routes.set(cluster.endpoint, clientUrlOf(1));
  for (let turn = 0; turn < 50 && !cluster.isOver; turn++) {
    if (cluster.task.status?.step === 'Fill') {
      cluster.task.metadata.deletionTimestamp = 'now';
    }
    await cluster.reconcile();
    cluster.advanceOthers();
    cluster.nowMs += 20_000;
  }
  expect(cluster.task.status).toMatchObject({ phase: 'Failed', message: expect.stringMatching(message) });
});
