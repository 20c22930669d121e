import { assessCluster } from '@etcd-ops/health/members';
import { hashed, sampleCluster, type SampleMember } from '@etcd-ops/health/testing';
import { EtcdOpsError } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import type { CheckLevel } from './check-finding.ts';
import { judgeEtcd, type EtcdFacts } from './judge-etcd.ts';

const failed = new EtcdOpsError('ETCD_UNREACHABLE', { message: 'no answer' });
const denied = new EtcdOpsError('ETCD_AUTH', { message: 'permission denied' });
const noLeader = new EtcdOpsError('ETCD_NO_LEADER', { message: 'no leader' });
const badCa = new EtcdOpsError('ETCD_TLS', { message: 'bad CA' });
const sound: SampleMember = { ...hashed(1), quotaBytes: 9_000_000 };
const away: SampleMember = { answers: false, failure: failed };

const SOUND: EtcdFacts = {
  cluster: sampleCluster([sound, sound, sound]),
  rights: [],
  clocks: [{ endpoint: 'a:1', aheadMs: 0 }],
};
const of = (...samples: SampleMember[]) => ({ cluster: sampleCluster(samples) });
const changed = (facts: object) => ({ cluster: assessCluster({ ...SOUND.cluster.facts, ...facts }) });
const alarm = (memberId: bigint, kind: string) => changed({ alarms: [{ memberId, kind }] });
const clock = (aheadMs: number | undefined) => ({ clocks: [{ endpoint: 'a:1', aheadMs }] });
const lacks = (call: string): Partial<EtcdFacts> => ({
  rights: [{ credential: 'maintenance', calls: [call], error: denied }],
});

test('a healthy cluster passes every check', () => {
  const findings = judgeEtcd(SOUND);
  expect(findings.filter(({ level }) => level !== 'ok')).toEqual([]);
  expect([...new Set(findings.map(({ id }) => id.replace('etcd.', '')))].join(' ')).toBe(
    'endpoint quorum version lag members data space alarms rights clock',
  );
});

const CASES: [string, Partial<EtcdFacts>, string, CheckLevel, RegExp][] = [
  ['one endpoint is away', of({}, {}, away), 'endpoint', 'warn', /no answer/],
  ['all are away', of(away), 'endpoint', 'fail', /no answer/],
  ['one has a wrong certificate', of({}, {}, { answers: false, failure: badCa }), 'endpoint', 'fail', /bad CA/],
  ['no quorum', of({}, away, away), 'quorum', 'fail', /no leader/],
  ['two versions', of({}, { status: { version: '3.4.23' } }), 'version', 'warn', /3\.5\.16, 3\.4\.23/],
  ['an old version', of({ status: { version: '3.3.27' } }), 'version', 'warn', /older/],
  [
    'a follower lags',
    of({ status: { raftIndex: 9_000n, raftAppliedIndex: 9_000n } }, {}),
    'lag',
    'warn',
    /8950 raft entries/,
  ],
  [
    'a member without a leader',
    of({}, {}, { status: { leaderId: 0n }, failure: noLeader }),
    'lag',
    'fail',
    /no leader/,
  ],
  [
    'members that no endpoint names',
    changed({ endpoints: SOUND.cluster.facts.endpoints.slice(0, 2) }),
    'members',
    'ok',
    /all 3 answer/,
  ],
  [
    'a member that is hidden from here',
    of({}, {}, { ...away, isConnected: true }),
    'members',
    'skip',
    /^m3 cannot be reached/,
  ],
  [
    'a dead learner',
    of({}, { ...away, name: '', isLearner: true }),
    'members',
    'warn',
    /prevents other members from joining/,
  ],
  ['no list of members', changed({ members: [], listFailure: denied }), 'members', 'skip', /permission denied/],
  [
    'a member with fewer revisions',
    of({}, {}, { status: { revision: 2 } }),
    'data',
    'fail',
    /m3: at the same raft index, it is at revision 2/,
  ],
  ['a comparison that failed', of(sound, sound, { hashFailure: failed }), 'data', 'skip', /m3: HashKV failed/],
  ['a database that is almost full', of({ quotaBytes: 2_500_000 }), 'space', 'warn', /80 %/],
  ['an alarm', alarm(2n, 'NOSPACE'), 'alarms', 'fail', /NOSPACE at m2/],
  ['a corrupt member', alarm(2n, 'CORRUPT'), 'alarms', 'fail', /CORRUPT at m2/],
  ['an alarm of no member', alarm(0n, 'CORRUPT'), 'alarms', 'fail', /^CORRUPT$/],
  ['alarms that the credentials may not read', changed({ failure: denied }), 'alarms', 'skip', /permission denied/],
  ['no right to snapshots', lacks('Snapshot'), 'rights', 'fail', /permission denied/],
  ['no right to the auth status', lacks('AuthStatus'), 'rights', 'warn', /permission denied/],
  ['rights that cannot be tried', { rights: failed }, 'rights', 'skip', /no answer/],
  ['a clock that is off', clock(20_000), 'clock', 'warn', /20.* ahead of/],
  ['a clock that is wrong', clock(-200_000), 'clock', 'fail', /behind/],
  ['a clock that is not told', clock(undefined), 'clock', 'skip', /time on that clock is unknown/],
];

test.each(CASES)('%s', (_name, facts, id, level, why) => {
  const found = judgeEtcd({ ...SOUND, ...facts }).filter((one) => one.id === `etcd.${id}` && one.level === level);
  expect(found[0]?.why.en).toMatch(why);
  for (const finding of found) expect(finding.remedy !== undefined).toBe(['warn', 'fail'].includes(level));
});
