import type { ClusterReport } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { conditionIn } from '../control/conditions.ts';
import { BACKUPS, type EtcdBackup } from '../resources/etcd-backup.ts';
import type { EtcdTask } from '../resources/etcd-task.ts';
import { backupEvents } from './backup-events.ts';
import { backupStatus } from './backup-status.ts';
import { judgeBackup, type BackupFacts } from './judge-backup.ts';
import { findRepair } from './running-repair.ts';

const NOW = Date.parse('2026-11-20T12:00:00Z');
const ago = (seconds: number): string => new Date(NOW - seconds * 1000).toISOString();
const BACKUP = { metadata: { namespace: 'shop', name: 'etcd', generation: 3 }, spec: { etcd: {} } } as EtcdBackup;
const CAPTURE = { at: ago(1), watching: true, timeline: 1, revision: 110, headRevision: 120 };
const LINE: ClusterReport = {
  cluster: 'shop_etcd',
  watcher: 'one',
  capture: CAPTURE,
  durable: { timeline: 1, revision: 100, at: ago(8) },
  last: { full: { at: ago(600), ok: true } },
  proven: { at: ago(500), verdict: 'ok', revision: 50, recoveryMs: 2_340 },
  schedules: { timezone: 'UTC', full: '@daily', deltaPeriodMs: 10_000, gcPeriodMs: 60_000 },
  failures: [],
};
const FACTS: BackupFacts = {
  accepted: { status: 'True', reason: 'Registered', message: '' },
  line: LINE,
  operatorNamespace: 'etcd-ops',
  listed: { range: { timeline: 1, from: 7, to: 100 }, isCurrent: true },
  storedUntilMs: NOW - 8_000,
};

test('a running backup shows its range, proof, lag and recovery time', () => {
  const status = backupStatus(BACKUP, FACTS, NOW);
  expect(BACKUPS.status.parse(status)).toEqual(status);
  expect(status).toMatchObject({
    restorable: { fromRevision: 7, toRevision: 100 },
    provenRevision: 50,
    lag: '7s',
    lagRevisions: 20,
    recoveryTime: '2.3s',
  });
  expect(status.conditions!.map((one) => `${one.type} ${one.status} ${one.observedGeneration}`)).toEqual([
    'Accepted True 3',
    'Ready True 3',
    'Proven True 3',
    'Healthy Unknown 3',
  ]);
  expect(backupStatus({ ...BACKUP, status }, FACTS, NOW + 5_000)).toEqual(status);
});

test('a range is not extended to a stored position, which may lie behind a gap', () => {
  const line = { ...LINE, durable: { timeline: 1, revision: 6_001_001, at: ago(1) } };
  expect(backupStatus(BACKUP, { ...FACTS, line }, NOW).restorable?.toRevision).toBe(100);
});

test('while the watcher is silent, the lag grows and the missing revisions are unknown', () => {
  const status = backupStatus(BACKUP, FACTS, NOW + 600_000);
  expect(status.lag).toBe('10m');
  expect(status).not.toHaveProperty('lagRevisions');
  expect(conditionIn(status, 'Ready')).toMatchObject({ status: 'False', reason: 'NoAnswer' });
});

const FAILURE = { of: 'capture', at: ago(3), code: 'ETCD_AUTH', message: 'The password is wrong' };

test.for<[Partial<BackupFacts>, string]>([
  [{ line: undefined, fleetProblem: 'no restorer' }, 'Unknown FleetUnreachable'],
  [{ line: undefined }, 'Unknown Starting'],
  [{ accepted: { ...FACTS.accepted, changedAtMs: NOW } }, 'Unknown Starting'],
  [{ listed: { range: undefined, isCurrent: true, problem: 'denied' } }, 'Unknown StoreUnreadable'],
  [{ listed: { range: undefined, isCurrent: true } }, 'False NothingRestorable'],
  [{ line: { ...LINE, capture: { ...CAPTURE, watching: false }, failures: [FAILURE] } }, 'False NotCaptured'],
  [{ line: { ...LINE, proven: { at: ago(5), verdict: 'failed' } } }, 'False ProofFailed'],
  [{ accepted: { status: 'True', reason: 'Suspended', message: '' } }, 'False Suspended'],
  [{ accepted: { status: 'False', reason: 'InvalidSpec', message: '' } }, 'False InvalidSpec'],
])('Ready is not true for case %#', ([facts, expected]) => {
  const { status, reason } = conditionIn(backupStatus(BACKUP, { ...FACTS, ...facts }, NOW), 'Ready')!;
  expect(`${status} ${reason}`).toBe(expected);
});

test.for(['Ready', 'Healthy'])('without an answer of the fleet, %s leads to the pods of the services', (type) => {
  const status = backupStatus(BACKUP, { ...FACTS, line: undefined, fleetProblem: 'No restorer.' }, NOW);
  expect(conditionIn(status, type)?.message).toMatch(/^No restorer\. .*`kubectl -n etcd-ops get pods`/);
});

test('a cluster whose quorum is unknown is not ready', () => {
  const members = [{ name: 'a', version: '3.5.16' }, { name: 'b' }, { name: 'c' }];
  const etcd = {
    at: ago(1),
    members,
    alarms: [],
    verdict: { quorum: 'unknown', equal: 'unknown', room: 'yes', voters: 3 },
  };
  const readyOf = (line: ClusterReport) => conditionIn(backupStatus(BACKUP, { ...FACTS, line }, NOW), 'Ready');
  expect(readyOf({ ...LINE, capture: { ...CAPTURE, etcd } })).toMatchObject({
    status: 'False',
    reason: 'QuorumUnknown',
  });
});

test('the place of the backups is remembered until another one holds a backup', () => {
  const backup = { ...BACKUP, status: { store: 's3://old' } };
  const accepted = { ...FACTS.accepted, store: 's3://new' };
  const storeOf = (facts: Partial<BackupFacts>) => backupStatus(backup, { ...FACTS, accepted, ...facts }, NOW).store;
  expect(storeOf({ listed: { range: undefined, isCurrent: true } })).toBe('s3://old');
  expect(storeOf({ listed: { ...FACTS.listed!, isCurrent: false } })).toBe('s3://old');
  expect(storeOf({ line: undefined, listed: undefined })).toBe('s3://old');
  expect(storeOf({})).toBe('s3://new');
});

type Reading = NonNullable<ClusterReport['repository']>;

const ETCD = { at: ago(1), members: [{ name: 'etcd-0', version: '3.5.16' }], alarms: [], quotaBytes: 1_000 };
const EMPTIED = { id: 'keys-lost', facts: { keys: 0, keysBefore: 0, isOpen: true } };
const deletion = (id: string) => ({ id: 'deletion', facts: { id, pin: id } });

function withReading(problems: Reading['problems'], timeline = 1): BackupFacts {
  const repository = {
    at: ago(2),
    problems,
    invariants: { chain: 'yes', keys: 'yes' },
    restorable: { timeline: 1, revision: 100, at: ago(8) },
  };
  return { ...FACTS, line: { ...LINE, capture: { ...CAPTURE, etcd: ETCD, timeline }, repository } };
}

function outlineOf(facts: BackupFacts): string {
  const { ready, healthy } = judgeBackup(BACKUP, facts, NOW);
  return `${ready.status} ${ready.reason}, ${healthy.status} ${healthy.reason}`;
}

test.for<[string, Reading['problems'], number?]>([
  ['True Current, True Healthy', []],
  ['Unknown Starting, Unknown Starting', [], 2],
  ['False KeysLost, False KeysLost', [EMPTIED]],
  ['False KeysLost, False ClusterReplaced', [{ ...EMPTIED, id: 'cluster-replaced' }]],
  ['True Deletion, False Deletion', [deletion('a')]],
  ['True Current, False RecordMissing', [{ id: 'record-missing', facts: {} }]],
  ['False NewestNotRestorable, False NewestNotRestorable', [{ id: 'newest-not-restorable', facts: { revision: 5 } }]],
])('the problems of the repository give %s', ([expected, problems, timeline]) => {
  expect(outlineOf(withReading(problems, timeline))).toBe(expected);
});

test('each problem is one warning, also across a change of the leader', () => {
  const stateOf = (...found: Reading['problems']) => ({
    status: backupStatus(BACKUP, withReading(found), NOW),
    problems: judgeBackup(BACKUP, withReading(found), NOW).problems,
  });
  const [none, one, two] = [stateOf(), stateOf(deletion('a')), stateOf(deletion('a'), deletion('b'))];
  const warning = [{ reason: 'Deletion', isWarning: true }];
  expect(backupEvents(none, one)).toMatchObject(warning);
  expect(backupEvents(one, two)).toMatchObject(warning);
  expect(backupEvents(two, two)).toEqual([]);
  expect(backupEvents({ ...two, problems: undefined }, two)).toEqual([]);
  expect(backupEvents(two, none)).toMatchObject([{ reason: 'Current', isWarning: false }]);
});

test.for<[object, string]>([
  [{ phase: 'Running', step: 'Probe' }, 'KeysLost'],
  [{ phase: 'Running', step: 'Fill' }, 'Restoring'],
  [{ phase: 'Running', step: 'Fill', plan: { target: 'OtherCluster' } }, 'KeysLost'],
  [{ phase: 'Failed', step: 'Check', finishedAt: ago(1) }, 'KeysLost'],
  [{ phase: 'Succeeded', step: 'Check', finishedAt: ago(1) }, 'KeysLost'],
  [{ phase: 'Succeeded', step: 'Check', finishedAt: ago(61) }, 'KeysLost'],
])('beside a restore with %j, the reason is %s', ([status, reason]) => {
  const task = { metadata: { name: 'back' }, spec: { backupName: 'etcd' }, status } as EtcdTask;
  const repair = findRepair([task], BACKUP, [], NOW);
  expect(outlineOf({ ...withReading([EMPTIED]), repair })).toBe(`False ${reason}, False KeysLost`);
});

test.for<[string, { stopped: number; down: number; replaces?: true; ended?: number }, string]>([
  ['a restore', { stopped: 590, down: 580 }, 'False Restoring, False Restoring'],
  ['a restore that has just ended', { stopped: 100, down: 90, ended: 5 }, 'False Restoring, False Restoring'],
  ['a restore of over ten minutes', { stopped: 610, down: 600 }, 'False Restoring, False NoQuorum'],
  ['a restore that began later', { stopped: 60, down: 90 }, 'False Restoring, False NoQuorum'],
  ['the replacement of one member', { stopped: 60, down: 50, replaces: true }, 'False NoQuorum, False NoQuorum'],
])('etcd has no quorum during %s', ([, { stopped, down, replaces, ended }, expected]) => {
  const phase = ended === undefined ? { phase: 'Running' } : { phase: 'Succeeded', finishedAt: ago(ended) };
  const task = {
    metadata: { name: 'back' },
    spec: { backupName: 'etcd', ...(replaces && { replaceMember: { podName: 'etcd-1' } }) },
    status: { ...phase, step: 'Fill', stoppedAt: ago(stopped) },
  } as EtcdTask;
  const members = [...ETCD.members, { name: 'etcd-1' }, { name: 'etcd-2' }];
  const verdict = { quorum: 'no', equal: 'unknown', room: 'yes', voters: 3 };
  const etcd = { ...ETCD, members, verdict, problemsSince: { 'no-quorum': ago(down) } };
  const line = { ...LINE, capture: { ...CAPTURE, etcd } };
  expect(outlineOf({ ...FACTS, line, repair: findRepair([task], BACKUP, members, NOW) })).toBe(expected);
});

test('a suspended cluster is a warning', () => {
  expect(outlineOf({ ...FACTS, accepted: { ...FACTS.accepted, reason: 'Suspended' } })).toBe(
    'False Suspended, False Suspended',
  );
});

test('a missing service counts only if it delays the backups', () => {
  const without = (service: string) =>
    outlineOf({ ...withReading([]), serviceProblems: [{ id: 'service-missing', facts: { service } }] });
  expect(without('uploader')).toBe('False ServiceMissing, False ServiceMissing');
  expect(without('gateway')).toBe('True Current, True Healthy');
});

test('a new cluster is not ready, and raises no warning until its first backup is overdue', () => {
  const { cluster, schedules } = LINE;
  const judgedAfter = (seconds: number) => {
    const line = { cluster, schedules, last: {}, failures: [], lease: { seen: [] }, registeredAt: ago(seconds) };
    return judgeBackup(BACKUP, { ...FACTS, line, listed: undefined }, NOW);
  };
  expect(judgedAfter(10)).toMatchObject({ ready: { status: 'False', reason: 'FirstBackup' } });
  expect(judgedAfter(10).problems).toBeUndefined();
  expect(judgedAfter(300)).toMatchObject({ ready: { status: 'False' }, problems: [{ reason: 'NotCaptured' }] });
});

test.for<[string, object, string]>([
  ['etcd-1', { phase: 'Running' }, 'ReplacingMember'],
  ['etcd-2', { phase: 'Running' }, 'MemberDown'],
  ['etcd-1', { phase: 'Succeeded', finishedAt: ago(5) }, 'ReplacingMember'],
  ['etcd-1', { phase: 'Succeeded', finishedAt: ago(20) }, 'MemberDown'],
])('with etcd-1 down and a replacement of %s that is %j, the reason is %s', ([name, state, reason]) => {
  const status = { ...state, step: 'Check', plan: { members: [{ name }] } };
  const task = {
    metadata: { name: 'one' },
    spec: { backupName: 'etcd', replaceMember: { podName: name } },
    status,
  } as EtcdTask;
  const members = [...ETCD.members, { name: 'etcd-1' }, { name: 'etcd-2', version: '3.5.16' }];
  const capture = { ...CAPTURE, etcd: { ...ETCD, members, problemsSince: { 'member-down': ago(10) } } };
  const repair = findRepair([task], BACKUP, members, NOW);
  expect(outlineOf({ ...FACTS, line: { ...LINE, capture }, repair })).toContain(`True ${reason},`);
});
