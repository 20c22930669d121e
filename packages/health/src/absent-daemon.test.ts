import { hostname } from 'node:os';
import { pidNamespaceId, processStart, type WriterEntry, type WriterRecord } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { isUnattended, judgeAbsence, judgeLease, type AbsentServices, type Lease } from './absent-daemon.ts';
import { describeProblem } from './describe-problem.ts';

const NOW_MS = Date.parse('2026-03-01T12:00:00Z');
const OWN_PROCESS = { place: pidNamespaceId(), pid: process.pid, start: processStart(process.pid)! };

function writer(ageS: number, record: Partial<WriterRecord> = {}): WriterEntry {
  const modifiedAtMs = NOW_MS - ageS * 1_000;
  const seenAt = new Date(modifiedAtMs).toISOString();
  const usual = { state: 'writes', host: 'cp1', process: { place: 'cp1', pid: 7, start: '1' }, timeline: 1 };
  return { modifiedAtMs, record: { ...usual, seenAt, silentMs: 0, ttlMs: 180_000, ...record } } as WriterEntry;
}

function standby(host: string, { ageS = 60, canCapture = true } = {}) {
  const modifiedAtMs = NOW_MS - ageS * 1_000;
  return { version: 1, kind: 'standby', host, member: 'a1', ttlMs: 600_000, canCapture, modifiedAtMs } as const;
}

function leaseOf(writers: WriterEntry[], standbys: ReturnType<typeof standby>[] = []): Lease {
  return judgeLease({ writers, standbys }, NOW_MS);
}

const STOPPED = { state: 'ended', graceMs: 120_000 } as const;
const LEASES = {
  other: leaseOf([writer(10)]),
  own: leaseOf([writer(10, { host: hostname(), process: OWN_PROCESS })]),
  handover: leaseOf([writer(10, STOPPED)], [standby('cp2')]),
  stopped: leaseOf([writer(10, STOPPED)], [standby('cp1')]),
  expired: leaseOf([writer(181)], [standby('cp2')]),
  unknown: { state: 'unknown' },
} satisfies Record<string, Lease>;

const failure = { code: 'BUS_UNREACHABLE', message: 'no access' };
const { pid } = process;

/** The columns are the leases above. `ok` is no problem. */
const MATRIX: [AbsentServices, string][] = [
  [{ state: 'none' }, 'ok ok daemon-changing no-daemon no-daemon ok'],
  [{ state: 'standby' }, 'ok ok daemon-changing daemon-changing no-daemon ok'],
  [{ state: 'exited' }, 'ok ok daemon-changing no-daemon no-daemon no-daemon'],
  [{ state: 'changing', pid }, 'ok daemon-changing daemon-changing daemon-changing no-daemon daemon-changing'],
  [{ state: 'silent', pid }, 'standby-down no-daemon no-daemon no-daemon no-daemon no-daemon'],
  [{ state: 'forbidden', failure }, 'ok ok daemon-changing no-daemon no-daemon services-unknown'],
  [{ state: 'fleet-silent' }, 'no-daemon no-daemon no-daemon no-daemon no-daemon no-daemon'],
  [{ state: 'unreachable', failure }, 'no-daemon no-daemon no-daemon no-daemon no-daemon no-daemon'],
  [
    { state: 'refused', failure },
    'services-unknown services-unknown daemon-changing+services-unknown no-daemon+services-unknown no-daemon+services-unknown services-unknown',
  ],
];

test.each(MATRIX)('the problems beside %o', (services, expected) => {
  const judged = Object.values(LEASES).map((lease) => {
    const { problems } = judgeAbsence(services, [lease]);
    return problems.map(({ id }) => id).join('+') || 'ok';
  });
  expect(judged.join(' ')).toBe(expected);
});

test.each([
  ['a minute has passed', leaseOf([writer(60, STOPPED)], [standby('cp2')])],
  ['the standby has expired', leaseOf([writer(10, STOPPED)], [standby('cp2', { ageS: 601 })])],
  ['the standby cannot capture', leaseOf([writer(10, STOPPED)], [standby('cp2', { canCapture: false })])],
  ['the cluster was removed', leaseOf([writer(10, { ...STOPPED, isRemoved: true })], [standby('cp2')])],
])('a stop is no handover if %s', (_, lease) => {
  expect(judgeAbsence({ state: 'none' }, [lease]).problems).toMatchObject([{ id: 'no-daemon' }]);
  expect(isUnattended(lease)).toBe(true);
});

test('a restarted daemon that claims the lease is not missing', () => {
  const lease = leaseOf([writer(1, { state: 'claims' })]);
  expect(judgeAbsence({ state: 'none' }, [lease]).problems).toMatchObject([{ id: 'daemon-changing' }]);
  expect(isUnattended(lease)).toBe(false);
});

test.for([
  [10, 'cp2'],
  [300, 'cp1'],
] as const)('beside a claim of cp1, a stop of cp2 that is %i s old names %s', ([ageS, host]) => {
  const lease = leaseOf([writer(1, { state: 'claims' }), writer(ageS, { ...STOPPED, host: 'cp2' })]);
  expect(lease).toMatchObject({ state: 'released', host, successors: ['cp1'] });
});

test('a host does not count on its own standby after that has exited', () => {
  const lease = leaseOf([writer(10, STOPPED)], [standby(hostname())]);
  expect(judgeAbsence({ state: 'exited' }, [lease]).problems).toMatchObject([{ id: 'no-daemon' }]);
});

test.each([
  [LEASES.stopped, /^The daemon on cp1 has stopped/],
  [LEASES.expired, /^The daemon on cp1 has not renewed its lease/],
  [leaseOf([writer(10, { silentMs: 181_000 })]), /^The daemon on cp1 cannot reach etcd/],
])('a workstation names the host of the daemon that has failed', (lease, message) => {
  const { problems } = judgeAbsence({ state: 'none' }, [lease]);
  const described = problems.map((problem) => describeProblem(problem, { language: 'en' }));
  expect(described).toMatchObject([{ message: expect.stringMatching(message) }]);
});

test('of several repositories, only the one whose lease has expired lacks a daemon', () => {
  expect(judgeAbsence({ state: 'none' }, [LEASES.other, LEASES.unknown, LEASES.expired])).toMatchObject({
    problems: [],
    ofClusters: [[], [], [{ id: 'no-daemon' }]],
  });
});

const ONE_OFF = { ...STOPPED, isOneOff: true } as const;

test.each([
  ['one-off backups with deltas', [writer(900, ONE_OFF)], 'unused'],
  ['one-off backups without deltas', [writer(900, { state: 'ended' })], 'unused'],
  ['one-off backups after the clean stop of a daemon', [writer(900, STOPPED), writer(90, ONE_OFF)], 'unused'],
  ['a one-off backup after the crash of a daemon', [writer(900), writer(90, ONE_OFF)], 'expired'],
  ['a daemon that stopped after a one-off backup', [writer(900, ONE_OFF), writer(90, STOPPED)], 'ended'],
  ['a suspended cluster', [writer(10, { isRemoved: true, isSuspended: true })], 'suspended'],
])('the lease of %s', (_, writers, state) => expect(leaseOf(writers).state).toBe(state));

test('a repository with one-off backups needs a daemon only on a host that has one', () => {
  const leases = [leaseOf([writer(900, ONE_OFF)])];
  expect(judgeAbsence({ state: 'none' }, leases).problems).toEqual([]);
  expect(judgeAbsence({ state: 'exited' }, leases).problems).toMatchObject([{ id: 'no-daemon' }]);
});

test('the advice for a missing daemon names the command that rebuilds lost hosts', () => {
  const [problem] = judgeAbsence({ state: 'none' }, [LEASES.expired]).problems;
  expect(describeProblem(problem!, { language: 'en' }).advice).toContain('`etcd-ops recover quorum`');
});
