import type { FleetLine } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { conditionIn } from '../control/conditions.ts';
import { BACKUPS, type EtcdBackup } from '../resources/etcd-backup.ts';
import { backupStatus, type BackupFacts } from './backup-status.ts';

const NOW = Date.parse('2026-11-20T12:00:00Z');
const ago = (seconds: number): string => new Date(NOW - seconds * 1000).toISOString();
const BACKUP = { metadata: { namespace: 'shop', name: 'etcd', generation: 3 } } as EtcdBackup;
const CAPTURE = { at: ago(1), watching: true, timeline: 1, revision: 110, headRevision: 120 };
const LINE: FleetLine = {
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
  expect(conditionIn(status, 'Ready')).toMatchObject({ status: 'Unknown', reason: 'NoAnswer' });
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

test('a capture that has stopped is not ready, also while the quorum is unknown', () => {
  const members = [{ name: 'a', version: '3.5.16' }, { name: 'b' }, { name: 'c' }];
  const etcd = {
    at: ago(1),
    members,
    alarms: [],
    verdict: { quorum: 'unknown', equal: 'unknown', room: 'yes', voters: 3 },
  };
  const readyOf = (line: FleetLine) => conditionIn(backupStatus(BACKUP, { ...FACTS, line }, NOW), 'Ready');
  expect(readyOf({ ...LINE, capture: { ...CAPTURE, etcd } })).toMatchObject({
    status: 'Unknown',
    reason: 'QuorumUnknown',
  });
  expect(readyOf({ ...LINE, capture: { ...CAPTURE, etcd, watching: false }, failures: [FAILURE] })).toMatchObject({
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
