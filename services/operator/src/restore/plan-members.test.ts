import { formatInitialCluster } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { EtcdFlags } from './etcd-flags.ts';
import { pauseFirst } from './other-owners.ts';
import { planMembers } from './plan-members.ts';
import type { Container, StatefulSet } from './stateful-set.ts';

const POD = { name: 'POD', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } };
const PLAIN = {
  args: ['--data-dir=/var/lib/etcd', '--initial-advertise-peer-urls=http://$(POD).etcd:2380'],
  env: [POD],
};
const TWO = 'etcd-0=http://etcd-0.etcd:2380,etcd-1=http://etcd-1.etcd:2380';

function setOf(container: Partial<Container>, spec: Partial<StatefulSet['spec']> = {}): StatefulSet {
  const etcd = { name: 'etcd', volumeMounts: [{ name: 'data', mountPath: '/var/lib/etcd' }], ...container };
  return {
    metadata: { name: 'etcd', namespace: 'shop', uid: 'uid', resourceVersion: '1' },
    spec: {
      replicas: 2,
      volumeClaimTemplates: [{ metadata: { name: 'data' } }],
      template: { spec: { containers: [{ name: 'sidecar' }, etcd] } },
      ...spec,
    },
  };
}

function withSharedClaim(replicas: number): StatefulSet {
  const set = setOf(PLAIN, { replicas, volumeClaimTemplates: [] });
  set.spec.template.spec.volumes = ['other', 'data'].map((name) => ({
    name,
    persistentVolumeClaim: { claimName: name },
  }));
  return set;
}

function plan(set: StatefulSet, restore: object = {}) {
  return planMembers(set, { statefulSetName: 'etcd', ...restore });
}

test.for<[string, Partial<Container>]>([
  ['flags', PLAIN],
  [
    'flags with separate values',
    { command: ['etcd', '-data-dir', '/var/lib/etcd/', '--name', '$(POD)', '--initial-cluster', TWO], env: [POD] },
  ],
  [
    'variables',
    {
      env: [
        POD,
        { name: 'ETCD_NAME', value: '$(POD)' },
        { name: 'ETCD_DATA_DIR', value: '/var/lib/etcd' },
        { name: 'ETCD_INITIAL_ADVERTISE_PEER_URLS', value: 'http://$(POD).etcd:2380' },
      ],
    },
  ],
  [
    'a script',
    {
      command: [
        '/bin/sh',
        '-ec',
        '# not --data-dir=/old\nDIR="/var/lib/etcd"\nexec etcd --name $(hostname) \\\n  --data-dir "$DIR" --initial-advertise-peer-urls=http://${HOSTNAME}.etcd:2380',
      ],
    },
  ],
])('members are read from %s', ([, container]) => {
  const { members, clusterToken } = plan(setOf(container));
  expect([formatInitialCluster(members), clusterToken]).toEqual([TWO, 'etcd-cluster']);
  expect(members[1]!.data).toEqual({ path: '/var/lib/etcd', claim: 'data-etcd-1', mountPath: '/var/lib/etcd' });
});

test('the task names what a file of settings hides', () => {
  const set = setOf({ args: ['--config-file=/etc/etcd.yaml', ...PLAIN.args], env: [POD] }, { ordinals: { start: 4 } });
  expect(() => plan(set)).toThrow('Set it in restore.peerUrl');
  const { members, warnings } = plan(set, {
    dataDir: '/var/lib/etcd/new',
    peerUrl: 'https://{pod}.peers:2380',
    memberName: 'of-{pod}',
  });
  expect(members[0]).toMatchObject({
    name: 'of-etcd-4',
    pod: 'etcd-4',
    peerUrls: ['https://etcd-4.peers:2380'],
    data: { claim: 'data-etcd-4' },
  });
  expect(warnings).toHaveLength(1);
});

test('a StatefulSet that is stopped has the members of its initial cluster', () => {
  const stopped = setOf({ ...PLAIN, args: [...PLAIN.args, `--initial-cluster=${TWO}`] }, { replicas: 0 });
  expect(formatInitialCluster(plan(stopped).members)).toBe(TWO);
});

test('a log on a volume of its own is found', () => {
  const volumeMounts = [
    { name: 'data', mountPath: '/var/lib/etcd' },
    { name: 'log', mountPath: '/var/lib/etcd/wal', subPathExpr: '$(POD)' },
  ];
  const volumeClaimTemplates = ['data', 'log'].map((name) => ({ metadata: { name } }));
  const { members } = plan(
    setOf({ ...PLAIN, args: [...PLAIN.args, '--wal-dir=/var/lib/etcd/wal'], volumeMounts }, { volumeClaimTemplates }),
  );
  expect(members[0]!.wal).toMatchObject({ claim: 'log-etcd-0', subPath: 'etcd-0' });
});

test.for<[string, StatefulSet, object?]>([
  ['has 2 replicas, but the task specifies 1', setOf(PLAIN), { replicas: 1 }],
  [
    'a --wal-dir whose value the operator cannot determine',
    setOf({ ...PLAIN, args: [...PLAIN.args, '--wal-dir=$(NODE)'] }),
  ],
  ['Set restore.container to the container', setOf({ ...PLAIN, name: 'other' })],
  [
    'a --wal-dir whose value the operator cannot determine',
    setOf({ ...PLAIN, args: [...PLAIN.args, '--wal-dir=wal'] }),
  ],
  [
    'subPathExpr',
    setOf({ ...PLAIN, volumeMounts: [{ name: 'data', mountPath: '/var/lib/etcd', subPathExpr: '$(NODE)' }] }),
  ],
  ['a PersistentVolumeClaim of its own', withSharedClaim(2)],
  ['would delete its volumes', setOf(PLAIN, { persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' } })],
  [
    "with one of the chart's own snapshots",
    setOf({ ...PLAIN, env: [POD, { name: 'ETCD_DISASTER_RECOVERY', value: 'yes' }] }),
  ],
  [
    'its rolling update has a partition',
    {
      ...setOf(PLAIN, { updateStrategy: { rollingUpdate: { partition: 1 } } }),
      status: { currentRevision: 'a', updateRevision: 'b' },
    },
  ],
  ['is scaled to 0', setOf(PLAIN, { replicas: 0 })],
  ['is not on a PersistentVolumeClaim', setOf(PLAIN, { volumeClaimTemplates: [] })],
  ['is not on a PersistentVolumeClaim', setOf({ ...PLAIN, args: [...PLAIN.args, '--data-dir=/var/lib/etcd2'] })],
  [
    'Set it in restore.peerUrl',
    setOf({ ...PLAIN, env: [{ name: 'POD', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }] }),
  ],
  ['the same name or peer URL', setOf({ ...PLAIN, env: [{ name: 'POD', value: 'etcd' }] })],
  [
    'Set it in restore.dataDir',
    setOf({
      command: [
        'sh',
        '-c',
        `if a; then etcd --data-dir /var/lib/etcd/a; else etcd --data-dir /var/lib/etcd/b --initial-cluster ${TWO}; fi`,
      ],
    }),
  ],
])('a restore is refused: %s', ([message, set, restore]) => {
  expect(() => plan(set, restore)).toThrow(message);
});

test('a single member may have a claim without a template', () => {
  expect(plan(withSharedClaim(1)).members).toMatchObject([{ data: { claim: 'data' } }]);
});

test('the plan names the owner that would start the StatefulSet again', () => {
  const set = setOf(PLAIN);
  expect(pauseFirst(set)).toEqual([]);
  set.metadata.ownerReferences = [
    { apiVersion: 'druid.gardener.cloud/v1alpha1', kind: 'Etcd', name: 'main', uid: 'a', controller: true },
  ];
  expect(pauseFirst(set)).toEqual([
    expect.stringContaining('Etcd main (druid.gardener.cloud) owns etcd. Until the task has ended, pause'),
  ]);
});

test.for<[Partial<Container>, boolean]>([
  [{ args: ['--enable-v2', '--name=a'] }, true],
  [{ command: ['sh', '-c', 'exec etcd --enable-v2'] }, true],
  [{ env: [{ name: 'ETCD_ENABLE_V2', value: 'true' }] }, true],
  [{ args: ['--enable-v2=false'] }, false],
  [PLAIN, false],
])('with %j, the v2 API is on: %s', ([container, isOn]) => {
  const flags = new EtcdFlags({ name: 'etcd', ...container }, { name: 'etcd-0', namespace: 'shop', ordinal: 0 });
  expect(flags.isOn('enable-v2')).toBe(isOn);
});
