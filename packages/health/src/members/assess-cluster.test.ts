import { EtcdOpsError } from '@etcd-ops/core';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { assessCluster } from './assess-cluster.ts';
import { trustedUrls, usableUrls } from './member-urls.ts';
import { hashed, sampleCluster, sampleFacts, type SampleMember } from '../testing/sample-members.ts';
import { describeVotes } from './votes.ts';
import { describeAdvice } from './way-out.ts';

const stopped: SampleMember = { answers: false };
const hidden: SampleMember = { answers: false, isConnected: true };
const silent: SampleMember = { answers: false, peer: 'silent' };
const failing = (code: 'ETCD_TLS' | 'ETCD_TIMEOUT' | 'ETCD_NO_LEADER') => new EtcdOpsError(code, { message: code });
const adviceOf = (...samples: SampleMember[]): string[] =>
  sampleCluster(samples).advice.map(({ problem, command }) => [problem, ...(command?.words ?? [])].join(' '));

describe('the quorum', () => {
  test.each<[string, SampleMember[], string, string]>([
    ['all answer', [{}, {}, {}], 'yes', '3 healthy; a quorum is 2: 1 more may fail.'],
    ['one is stopped', [{}, {}, stopped], 'yes', '2 healthy; a quorum is 2: one more failure stops all writes.'],
    [
      'only one can be reached',
      [{}, hidden, hidden],
      'yes',
      '2 not reachable from here; a quorum is 2: 3 members still vote, so 1 more may',
    ],
    [
      'one differs',
      [hashed(1), hashed(1), hashed(2)],
      'yes',
      '2 healthy, 1 with different data; a quorum is 2: 3 members still vote, so 1 more',
    ],
    ['two are stopped', [{}, stopped, stopped], 'no', '1 healthy; a quorum is 2: the cluster accepts no writes.'],
    ['one has no leader, and two are silent', [{}, silent, silent], 'unknown', 'it is not known whether'],
    ['one of two has no leader', [{}, silent], 'no', 'accepts no writes'],
    ['a learner has no vote', [{}, { isLearner: true, ...stopped }], 'yes', '1 voting member, 1 healthy'],
  ])('%s', (_name, samples, value, said) => {
    const cluster = sampleCluster(samples);
    expect(cluster.quorum.value).toBe(value);
    expect(describeVotes(cluster).en).toContain(said);
    expect(cluster.votes.mayFail >= 0).toBe(value === 'yes');
  });

  test('a refused certificate is no evidence that a member is stopped', () => {
    const refused = { ...stopped, failure: failing('ETCD_TLS') };
    const cluster = sampleCluster([{}, refused, refused]);
    expect([cluster.quorum.value, cluster.members[1]!.state, cluster.advice[0]!.problem]).toEqual([
      'unknown',
      'unreachable',
      'access',
    ]);
  });
});

test.each<[SampleMember, string]>([
  [{ failure: failing('ETCD_NO_LEADER'), status: { leaderId: 0n } }, 'cut-off'],
  [{ failure: failing('ETCD_TIMEOUT') }, 'behind'],
  [stopped, 'lost'],
  [silent, 'unreachable'],
  [{ ...silent, isConnected: false }, 'lost'],
  [hidden, 'unreachable'],
  [{ ...stopped, name: '' }, 'unstarted'],
])('the state of a member %#', (sample, state) => {
  expect(sampleCluster([{}, {}, sample]).members[2]!.state).toBe(state);
});

describe('the data', () => {
  const verdict = (...samples: SampleMember[]): string => {
    const { equal, members } = sampleCluster(samples);
    return `${equal.value}: ${members.map(({ sound }) => sound.value).join(' ')}`;
  };
  const short = { status: { revision: 2 } };

  test('is equal only if every voter was compared', () => {
    expect(verdict(hashed(5), hashed(5), hashed(5))).toBe('yes: yes yes yes');
    expect(verdict(hashed(5), hashed(5), stopped)).toBe('unknown: yes yes unknown');
    expect(verdict(hashed(5), hashed(6, 4), hashed(5))).toBe('unknown: yes unknown yes');
    expect(verdict({}, {}, {})).toBe('unknown: unknown unknown unknown');
    const { equal } = sampleCluster([hashed(5), hashed(5), { hashFailure: failing('ETCD_TIMEOUT') }]);
    expect(equal.reason.en).toBe('m3: HashKV failed: ETCD_TIMEOUT');
  });

  test('only a majority of all voters names the damaged member', () => {
    expect(verdict(hashed(5), hashed(6), hashed(5))).toBe('no: yes no yes');
    expect(verdict(hashed(5), hashed(6), stopped)).toBe('no: unknown unknown unknown');
    expect(verdict(hashed(5), hashed(6), hashed(5), stopped)).toBe('no: unknown unknown unknown unknown');
    expect(verdict(hashed(5), hashed(6), { ...hashed(5), isLearner: true })).toBe('no: unknown unknown unknown');
    expect(verdict(hashed(5), { ...hashed(6), isLearner: true })).toBe('no: yes no');
  });

  test('a lower revision at the same index is a difference, also without hashes or with equal ones', () => {
    expect(verdict({}, {}, short)).toBe('no: unknown unknown no');
    expect(verdict(hashed(5), hashed(5), { ...hashed(5), ...short })).toBe('no: yes yes no');
    expect(verdict(hashed(5), { ...hashed(5), ...short })).toBe('no: unknown unknown');
  });

  test('writes between the reads are never taken for a difference', () => {
    const reads = fc.array(fc.tuple(fc.nat(50), fc.nat(50)), { minLength: 2, maxLength: 5 });
    const isNeverDifferent = fc.property(reads, (pairs) => {
      const samples = pairs.map(([before, after]) => ({ readRevision: 100 - before, laterRevision: 100 + after }));
      expect(sampleCluster(samples).equal.value).toBe('unknown');
    });
    fc.assert(isNeverDifferent, { seed: 1 });
  });
});

describe('the advice', () => {
  test('names one command for each state, in the order in which they work', () => {
    expect(adviceOf({}, {}, {})).toEqual([]);
    expect(adviceOf({}, stopped, stopped)).toEqual(['no-quorum recover quorum']);
    expect(adviceOf({}, hidden, hidden)).toEqual(['member-unreachable']);
    expect(adviceOf(hashed(1), hashed(2), stopped)).toEqual(['members-differ', 'member-lost recover member m3']);
    expect(adviceOf({ ...hashed(2), quotaBytes: 2_000_000 }, hashed(1), hashed(1), hashed(1), stopped)).toEqual([
      'member-lost recover member m5',
      'member-differs recover member m1',
      'almost-full recover space',
    ]);
    expect(adviceOf({}, {}, {}, stopped, stopped)).toEqual(['member-lost recover member m4 m5']);
  });

  test('names no repair that cannot be made from here', () => {
    const sound = { ...hidden, ...hashed(1) };
    expect(adviceOf(hashed(2), sound, sound)[0]).toBe('member-differs');
    expect(adviceOf({ ...hidden, ...hashed(2) }, hashed(1), hashed(1))[0]).toBe('member-differs');
    expect(adviceOf(hashed(1), hashed(1), { ...hidden, ...hashed(2) })[0]).toBe('member-differs recover member m3');
  });

  test('for CORRUPT names a member that answers here, and only if all can be compared', () => {
    const wordsOf = (first: SampleMember) =>
      sampleCluster([first, hashed(1), hashed(1)], [{ memberId: 1n, kind: 'CORRUPT' }]).advice[0]!.command?.words;
    expect(wordsOf({ ...hidden, ...hashed(1) })).toEqual(['recover', 'member', 'm2']);
    expect(wordsOf(hidden)).toBeUndefined();
  });

  test('is to keep the data of a member that has more revisions than the majority', () => {
    const messageOf = (revision: number) => sampleCluster([{}, {}, { status: { revision } }]).advice[0]!.message.en;
    expect(messageOf(9)).toContain('Keep the data directory of m3');
    expect(messageOf(5)).not.toContain('Keep');
  });

  test('is a command that a shell takes as it is printed', () => {
    const [advice] = sampleCluster([{}, {}, { ...stopped, name: 'a b' }]).advice;
    expect(describeAdvice(advice!, ['--bucket', '/my backups']).zh).toContain(
      "`etcd-ops recover member 'a b' --bucket '/my backups'`",
    );
  });

  test('behind a proxy, asks for the address of a member', () => {
    const listFailure = new EtcdOpsError('ETCD_FAILED', { message: 'a proxy' });
    const cluster = assessCluster({ ...sampleFacts([{}]), members: [], listFailure });
    expect([cluster.quorum.value, cluster.equal.value, cluster.room.value]).toEqual(['yes', 'unknown', 'unknown']);
    expect(cluster.advice).toMatchObject([{ problem: 'not-listed', manual: { id: 'give-endpoints' } }]);
  });
});

test('a follower that answered later than the leader does not lag', () => {
  const { members } = sampleCluster([{}, { status: { raftAppliedIndex: 40n } }, { status: { raftAppliedIndex: 51n } }]);
  expect(members.map(({ lag }) => lag)).toEqual([0, 10, 0]);
});

test('an advertised URL is used only where it means that member and hides the password as well', () => {
  const urls = ['http://10.0.0.1:2379/', 'https://localhost:2379'];
  expect(usableUrls(urls, { endpoints: ['10.0.0.2:2379'] })).toEqual(['http://10.0.0.1:2379']);
  expect(usableUrls(urls, { endpoints: ['https://10.0.0.2:2379'] })).toEqual([]);
  expect(usableUrls(urls, { endpoints: ['10.0.0.2:2379'], tls: { caFile: 'ca.crt' } })).toEqual([]);
  expect(usableUrls(urls, { endpoints: ['https://127.0.0.1:1'] })).toEqual(['https://localhost:2379']);
});

test('a password follows an address from the backups only to a server that the given CA has signed', () => {
  const urls = [
    'http://10.0.0.2:2379',
    'https://10.0.0.2:2379',
    'http://127.example.com:2379',
    'https://a:b@10.0.0.3:2379',
  ];
  const access = { endpoints: ['http://127.0.0.1:2379'], auth: { username: 'root' } };
  expect(trustedUrls(urls, access)).toEqual([]);
  expect(trustedUrls(urls, { ...access, tls: { caFile: 'ca.crt', insecureSkipVerify: true } })).toEqual([]);
  expect(trustedUrls(urls, { ...access, tls: { caFile: 'ca.crt' } })).toEqual(['https://10.0.0.2:2379']);
});

test('members whose ports refuse this host are not lost if the quorum needs them', () => {
  const facts = sampleCluster([{}, { answers: false, isConnected: true }, { answers: false }]).facts;
  delete facts.members[1]!.isConnected;
  expect(assessCluster(facts).members.map(({ state }) => state)).toEqual(['healthy', 'unreachable', 'unreachable']);
});
