import { EtcdOpsError } from '@etcd-ops/core';
import { describe, expect, test } from 'vitest';
import { hashed, sampleCluster, type SampleMember } from '@etcd-ops/health/testing';
import { planMembers } from './plan-member.ts';

const dead: SampleMember = { answers: false };
const peerUrls = ['http://10.0.0.3:2380'];
const ALL = ['backup', 'remove', 'add', 'start', 'promote'];
const plan = (member: string, samples: SampleMember[], more: object = {}) =>
  planMembers(sampleCluster(samples), { members: member.split(' '), ...more });
const remedy = (text: string) => expect.objectContaining({ remedy: expect.stringContaining(text) });

test('a lost member is backed up around, removed, and joins anew at its addresses', () => {
  const { rejoins, steps, why } = plan('m3', [{}, {}, dead]);
  expect(rejoins).toMatchObject([{ name: 'm3', peerUrls, clientUrls: ['http://10.0.0.3:2379'] }]);
  expect(steps).toEqual(ALL);
  expect(why.en).toBe(
    'm3 is lost; 3 voting members, 2 healthy: removing m3 leaves 2 of 2, a quorum without a spare member',
  );
});

test('an interrupted recovery continues where the cluster shows it to be', () => {
  const unstarted = { name: '', isLearner: true, ...dead };
  expect(plan('m3', [{}, {}], { peerUrls }).steps).toEqual(['add', 'start', 'promote']);
  for (const more of [{ peerUrls }, {}]) {
    expect(plan('m3', [{}, {}, unstarted], more).rejoins).toMatchObject([{ name: 'm3', steps: ['start', 'promote'] }]);
  }
  expect(plan('m3', [{}, {}, { isLearner: true }]).steps).toEqual(['promote']);
  expect(() => plan('m3', [{}, {}, {}])).toThrow('Nothing to recover: m3 is healthy');
  expect(() => plan('m3', [{}, {}])).toThrow('There is no member m3; the members are m1, m2');
});

test('a member keeps its name by whichever word it is chosen', () => {
  for (const word of ['3', '0x3', peerUrls[0]!]) {
    expect(plan(word, [{}, {}, dead]).rejoins).toMatchObject([{ name: 'm3' }]);
  }
});

test('a member that only cannot be reached is not replaced, unless the operator knows more and the others do not contradict', () => {
  const [silent, connected] = [
    { ...dead, peer: 'silent' as const },
    { ...dead, isConnected: true },
  ];
  expect(() => plan('m3', [{}, {}, silent])).toThrow(remedy('--stopped m3'));
  expect(plan('m3', [{}, {}, silent], { stopped: ['m3'] }).steps).toEqual(ALL);
  expect(() => plan('m3', [{}, {}, connected], { stopped: ['m3'] })).toThrow('but it is running');
  const failure = new EtcdOpsError('ETCD_TLS', { message: 'expired' });
  expect(() => plan('m3', [{}, {}, { ...dead, failure }])).toThrow(failure);
  expect(plan('m3', [{}, {}, { isLearner: true, ...connected }]).steps).toEqual(['promote']);
  expect(plan('m3', [{}, {}, { isLearner: true, ...dead }]).steps).toEqual(ALL.slice(1));
});

test('a member with other data than the majority is replaced, and none while there is no majority', () => {
  const cluster = [hashed(1), hashed(2), hashed(1)];
  expect(plan('m2', cluster).steps).toEqual(ALL);
  expect(() => plan('m1', cluster)).toThrow(remedy('`etcd-ops recover member m2`'));
  expect(plan('m3', [{}, {}, { status: { revision: 2 } }]).steps).toEqual(ALL);
  expect(() => plan('m2', [hashed(1), hashed(2), dead])).toThrow('no majority of them has the same data');
  expect(() => plan('m3', [hashed(1), hashed(2), dead])).toThrow('not known to be intact');
  expect(() => plan('m2', [{}, dead, dead])).toThrow('without a quorum');
  const hashFailure = new EtcdOpsError('ETCD_TIMEOUT', { message: 'slow' });
  expect(() => plan('m3', [hashed(1), hashed(1), { hashFailure }])).toThrow('not known whether its data is intact');
});

describe('with two of five members lost', () => {
  const five = (version: string): SampleMember[] => [
    { status: { version } },
    { status: { version } },
    { status: { version } },
    dead,
    dead,
  ];

  test.each([
    ['3.4.45', ['m5']],
    ['3.5.29', ['m5']],
    ['3.5.30', []],
    ['3.6.10', ['m5']],
    ['3.6.11', []],
    ['3.7.0', []],
  ])('etcd %s needs the removal of %j, too', (version, names) => {
    expect(plan('m4', five(version)).alsoRemoved.map(({ name }) => name)).toEqual(names);
  });

  test('both can be named, each with its own URLs', () => {
    const { rejoins, alsoRemoved, why } = plan('m4 m5', five('3.5.16'), { peerUrls: ['m5=http://h:1'] });
    expect(rejoins.map((one) => one.peerUrls)).toEqual([['http://10.0.0.4:2380'], ['http://h:1']]);
    expect([alsoRemoved, why.en]).toEqual([[], expect.stringContaining('removing m4, m5 leaves 3 of 3')]);
    expect(() => plan('m4 m5', five('3.5.16'), { peerUrls })).toThrow('each URL must begin with the name');
  });

  test('nothing is removed while another learner has the one place', () => {
    expect(() => plan('m4', [{}, {}, {}, dead, { isLearner: true }])).toThrow(remedy('members promote m5'));
  });
});

test('the alarm CORRUPT is disarmed last, and only with a proof', () => {
  const stepsWith = (...samples: SampleMember[]) =>
    planMembers(sampleCluster(samples, [{ memberId: 0n, kind: 'CORRUPT' }]), { members: ['m1'] }).steps;
  expect(stepsWith(hashed(2), hashed(1), hashed(1)).slice(-2)).toEqual(['promote', 'disarm']);
  expect(stepsWith(hashed(1), hashed(1), hashed(1))).toEqual(['disarm']);
  expect(stepsWith(hashed(1))).toEqual(['compare', 'disarm']);
  expect(() => stepsWith({}, {}, {})).toThrow('the CORRUPT alarm stays active');
  expect(() => stepsWith(hashed(1), hashed(1), dead)).toThrow(remedy('recover member m3'));
});

test('of members with one name, only an id or URL selects one, and only the damaged one is replaced', () => {
  const name = 'default';
  const samples = [{ ...hashed(1), name }, { ...hashed(2), name }, hashed(1)];
  expect(() => plan(name, samples)).toThrow(/2 members are called default: 1 \(http.*2 \(http/);
  expect(() => plan('1', samples)).toThrow('Nothing to recover');
  expect(plan('2', samples).rejoins).toMatchObject([{ name: '2', steps: ALL }]);
});
