import { execFileSync } from 'node:child_process';
import { PROBLEM_IDS, type HealthProblem } from '@etcd-ops/health';
import { ERROR_CODES } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { describeFailure } from '../control/conditions.ts';
import { resourceSurface } from '../control/field-names.ts';
import type { EtcdBackup } from '../resources/etcd-backup.ts';
import { TASKS } from '../resources/etcd-task.ts';
import { describeForKubectl } from './remedies.ts';

const CONTEXT = {
  backup: {
    metadata: { namespace: 'shop', name: 'main' },
    spec: { etcd: { service: { name: 'client' } } },
  } as EtcdBackup,
  members: [{ name: 'b', peerUrl: 'http://my-etcd-1.peers:2380' }],
  operatorNamespace: 'etcd-ops',
};
const TEXT = { en: 'text', zh: 'text' };
/** These serve every kind of problem. */
const FACTS = {
  ...Object.fromEntries(
    'voters answering keys keysBefore count revision limitMs after bytes quotaBytes freeBytes neededBytes'
      .split(' ')
      .map((name) => [name, 3]),
  ),
  ...Object.fromEntries(
    'sides cutOff actualPeerUrls hostFlags targetFlags storeFlags services recipients'
      .split(' ')
      .map((name) => [name, []]),
  ),
  members: ['b'],
  member: 'b',
  node: 'n3',
  name: 'billing',
  settings: ['retention'],
  aheadSeconds: -90,
  check: 'store',
  stopped: 'etcd',
  invariant: 'chain',
  message: TEXT,
  remedy: TEXT,
  folder: '/s3:',
  mistakenFor: 's3://a',
  endsAt: '2027-01-01T00:00:00Z',
};

/** Other problems have a fact of the same name, with another type. */
const OWN_FACTS: Record<string, object> = {
  damaged: { key: 'prod/full.db', reason: 'its checksum is wrong' },
  'deletions-unchecked': { reason: 'NATS did not respond' },
  'state-not-moved': { reason: TEXT },
  'lease-refused': { reason: { code: 'STORE_DENIED', message: 'AccessDenied' } },
};

const textOf = (id: string, facts: object): string =>
  describeForKubectl({ id, facts: { ...FACTS, ...OWN_FACTS[id], ...facts } } as HealthProblem, CONTEXT);

test('each problem and each failure has a remedy with kubectl, and none with our command', () => {
  const failing = (code: string) => ({ failure: { of: 'full', code, message: 'It failed' } });
  const texts = [
    ...PROBLEM_IDS.map((id) => textOf(id, failing('ETCD_AUTH'))),
    ...Object.keys(ERROR_CODES).map((code) => textOf('backup-fails', failing(code))),
  ];
  expect(texts.filter((text) => !text.includes('kubectl -n ') || text.includes('`etcd-ops '))).toEqual([]);
});

test('no condition advises describing its own resource, and a task still leads to its backup', () => {
  const failures = Object.keys(ERROR_CODES).map((code) => ({
    of: 'full',
    code,
    message: 'It failed',
    remedy: 'Run `etcd-ops status`.',
  }));
  const ofProblems = PROBLEM_IDS.flatMap((id) => failures.map((failure) => textOf(id, { failure })));
  expect(ofProblems.filter((text) => text.includes('describe etcdbackup'))).toEqual([]);
  // Backups and stores show these.
  expect(failures.map((one) => describeFailure(one)).filter((text) => text.includes('describe'))).toEqual([]);
  expect(describeFailure(failures[0]!, resourceSurface())).toContain('kubectl describe etcdbackups');
});

const MOMENT = { timeline: 2, revision: 9 };
const ODD_PREFIX = String.raw`/it's $HOME\n/中/`;

test.for<[string, object, object[]]>([
  ['member-down', {}, [{ replaceMember: { podName: 'my-etcd-1' } }]],
  ['no-quorum', {}, [{ restore: { statefulSetName: 'my-etcd' } }]],
  [
    'keys-lost',
    { before: MOMENT, pin: '0123abcd' },
    [{ restore: { statefulSetName: 'my-etcd', to: MOMENT } }, { unpin: { pin: '0123abcd' } }],
  ],
  ['deletion', { command: ['etcd-ops', 'undelete', '--deletion', 'x'] }, [{ undelete: { deletion: 'x' } }]],
  [
    'deletion',
    { ...MOMENT, name: ODD_PREFIX, command: ['etcd-ops', 'undelete'] },
    [{ undelete: { prefix: ODD_PREFIX, from: MOMENT } }],
  ],
  [
    'deletion',
    { ...MOMENT, command: ['etcd-ops', 'rollback', '--namespace', 'a'] },
    [{ rollback: { namespaces: ['a'], to: MOMENT } }],
  ],
])('a shell turns the remedy of %s into tasks', ([id, facts, expected]) => {
  const specs = (textOf(id, facts).match(/printf .*?(?= \| kubectl -n shop create)/g) ?? []).map((command) => {
    const { spec } = JSON.parse(execFileSync('sh', ['-c', command], { encoding: 'utf8' })) as { spec: object };
    return TASKS.spec.parse(spec);
  });
  expect(specs).toEqual(expected.map((work) => ({ backupName: 'main', ...work })));
});

test.for([
  [{}, /starts automatically.*restore\.source/],
  [{ fence: 'f1', side: 'newcomer' }, /stays fenced.*restore\.source.*main etcd-ops.io\/take-over=f1`/],
  [{ fence: 'f1', side: 'displaced' }, /originally held the backups of this etcd.*main etcd-ops.io\/take-over=f1`/],
] as const)('the advice beside another writer fits the side %j', ([facts, advice]) => {
  const failure = { of: 'full', code: 'REPOSITORY_IN_USE', message: 'It is in use', facts };
  for (const id of ['not-captured', 'backup-fails']) expect(textOf(id, { failure })).toMatch(advice);
});

test('a pending retention change names both values and its confirmation', () => {
  const within = (keepWithinMs: number) => ({ maxBackups: 240, keepWithinMs });
  const retentions = { from: within(180 * 86_400_000), to: within(60_000) };
  expect(textOf('settings-weakened', { retentions, isEdit: true, pendingSince: '2027-01-09T12:00:00.000Z' })).toMatch(
    /m means minutes.* 180d.* 1m.* until you confirm.*confirm-retention=2027-01-09T12:00:00.000Z`/,
  );
});
