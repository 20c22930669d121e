import { EtcdOpsError } from '@etcd-ops/core';
import { describe, expect, test } from 'vitest';
import { reportFailure } from '../failure/failure.ts';
import { displayWidth } from '@etcd-ops/messages';
import { advertisedEndpoints } from './advertised-endpoints.ts';
import { agreementOf, divergedMembers, lagOf } from './judge-members.ts';
import { votersOf } from './member-facts.ts';
import { describeQuorum, quorumOf } from './quorum.ts';
import { renderMembers } from './render-members.ts';
import { troubleOf } from './run-members.ts';
import { sampleCluster, type SampleMember } from './testing/sample-members.ts';

test.each([
  [1, 1, 1, 0],
  [2, 2, 2, 0],
  [3, 3, 2, 1],
  [3, 1, 2, -1],
  [4, 4, 3, 1],
  [5, 4, 3, 1],
])('of %i voting members, %i healthy: %i are a quorum, and %i more may fail', (voters, healthy, needed, mayFail) => {
  expect(quorumOf({ voters, healthy })).toMatchObject({ needed, mayFail });
});

test('the sentence says what the next failure does', () => {
  expect(describeQuorum({ voters: 3, healthy: 2 }).en).toBe(
    '3 voting members, 2 healthy; a quorum is 2: one more failure stops all writes.',
  );
  expect(describeQuorum({ voters: 3, healthy: 1 }).zh).toContain('集群无法写入');
});

test('a learner has no vote; a member cut off from the leader has none either, unless there is no quorum', () => {
  const failure = new EtcdOpsError('ETCD_TIMEOUT', { message: 'no answer' });
  const votes = (...samples: SampleMember[]) => votersOf(sampleCluster(samples).members);
  expect(votes({}, {}, { failure }, { isLearner: true })).toEqual({ voters: 3, healthy: 2 });
  expect(votes({ failure }, { answers: false }, { answers: false })).toEqual({ voters: 3, healthy: 1 });
});

describe('HashKV', () => {
  const hashed = (...hashes: [hash: number, compactRevision: number][]) =>
    sampleCluster(
      hashes.map(([hash, compactRevision]) => ({ hash: { hash, compactRevision, revision: 7, memberId: 0n } })),
    ).members;

  test('equal answers agree, and the odd one out is named', () => {
    expect(agreementOf(hashed([5, 1], [5, 1], [5, 1]))).toBe('equal');
    expect(agreementOf(hashed([5, 1], [6, 1], [5, 1]))).toBe('different');
    expect(divergedMembers(hashed([5, 1], [6, 1], [5, 1]))).toEqual(['m2']);
    expect(divergedMembers(hashed([5, 1], [6, 1]))).toEqual([]);
    const [silent] = sampleCluster([{ answers: false }]).members;
    expect(divergedMembers([...hashed([5, 1], [6, 1], [5, 1]), silent!])).toEqual([]);
  });

  test('a compaction between two answers proves nothing', () => {
    expect(agreementOf(hashed([5, 1], [6, 4]))).toBe('unknown');
    expect(agreementOf(hashed([5, 1]))).toBe('unknown');
    expect(divergedMembers(hashed([5, 1], [6, 4], [5, 1]))).toEqual([]);
  });
});

test('a follower that answered later than the leader does not lag', () => {
  const { members } = sampleCluster([{}, { status: { raftAppliedIndex: 40n } }, { status: { raftAppliedIndex: 51n } }]);
  expect(members.map((member) => lagOf(member, members))).toEqual([0n, 10n, 0n]);
});

test('an advertised URL is used only where it means that member and hides the password as well', () => {
  const [member] = sampleCluster([{ clientUrls: ['http://10.0.0.1:2379/', 'https://localhost:2379'] }]).members;
  expect(advertisedEndpoints(member!, ['10.0.0.2:2379'])).toEqual(['http://10.0.0.1:2379']);
  expect(advertisedEndpoints(member!, ['https://10.0.0.2:2379'])).toEqual([]);
  expect(advertisedEndpoints(member!, ['https://127.0.0.1:1'])).toEqual(['https://localhost:2379']);
});

test('in Chinese, too, the first line of an error names the cluster of a fleet', () => {
  const failure = new EtcdOpsError('ETCD_TIMEOUT', { message: 'no answer', facts: { endpoint: 'a:1' } });
  const hashed = [5, 6].map((hash) => ({ hash: { hash, compactRevision: 1, revision: 7, memberId: 0n } }));
  const dead = { answers: false };
  const firstLines = [{ failure }, { facts: sampleCluster([{}, dead, dead]) }, { facts: sampleCluster(hashed) }].map(
    (one) => {
      let text = '';
      const error = troubleOf({ cluster: 'prod', ...one });
      reportFailure(error, { write: (part) => (text += part) }, { language: 'zh', format: 'text' });
      return text.split('\n')[0];
    },
  );
  expect(firstLines).toEqual([
    'etcd-ops: prod：etcd 未及时响应：a:1',
    'etcd-ops: prod：集群没有 leader',
    'etcd-ops: prod：校验失败：应当一致的内容不一致',
  ]);
});

test('the error of one cluster of a fleet keeps its cause and remedy', () => {
  const cause = new Error('connect ECONNREFUSED 10.0.0.1:2379');
  const details = { message: 'no endpoint answers', remedy: 'Start etcd there.', cause };
  const failure = new EtcdOpsError('ETCD_UNREACHABLE', details);
  expect(troubleOf({ cluster: 'prod', failure })).toMatchObject({ ...details, message: 'prod: no endpoint answers' });
});

describe('the table', () => {
  const facts = sampleCluster(
    [{ quotaBytes: 8_000_000 }, { answers: false }, { name: '', answers: false }],
    [{ memberId: 1n, kind: 'NOSPACE' }],
  );

  test('shows members and alarms, and explains the quorum', () => {
    const text = renderMembers([{ facts }], { language: 'en', terminalWidth: 200 });
    expect(text).toMatch(/^m1 +1 +leader .* 50 % +25 % \/ 8\.0 MB .*NOSPACE$/m);
    expect(text).toMatch(/^3 +3 +not started +http:\/\/10\.0\.0\.3:2379$/m);
    expect(text).toContain('3 voting members, 1 healthy');
  });

  test.each(['en', 'zh'] as const)('stays within 80 columns in %s, and repeats the member in each part', (language) => {
    const text = renderMembers([{ cluster: 'prod', facts }], { language, terminalWidth: 80 });
    const table = text.slice(0, text.lastIndexOf('\n\n'));
    for (const line of table.split('\n')) expect(displayWidth(line), line).toBeLessThanOrEqual(80);
    expect(table.match(/^prod +m1 /gm)?.length).toBeGreaterThan(1);
  });

  test('says so when a fleet has no such cluster', () => {
    expect(renderMembers([], { language: 'en' })).toBe('No cluster is managed, or none has these labels.');
  });

  test('a cluster that does not answer has a row, and only its failure further below', () => {
    const failure = new EtcdOpsError('ETCD_UNREACHABLE', { message: 'no endpoint can be used' });
    const clusters = [
      { cluster: 'gone', failure },
      { cluster: 'prod', facts: sampleCluster([{}]) },
    ];
    const [first, ...more] = renderMembers(clusters, { language: 'en', terminalWidth: 80 }).split('\n\n');
    expect(first).toMatch(/^gone$/m);
    expect(more.join('\n').match(/^gone .*/gm)).toHaveLength(1);
  });
});
