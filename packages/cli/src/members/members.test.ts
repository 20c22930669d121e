import { hashed, sampleCluster } from '@etcd-ops/health/testing';
import { membersFailure } from '@etcd-ops/actions/members';
import { EtcdOpsError } from '@etcd-ops/core';
import { displayWidth } from '@etcd-ops/texts';
import { describe, expect, test } from 'vitest';
import { reportFailure } from '../failure/failure.ts';
import { renderMembers } from './render-members.ts';

test('in Chinese, too, the first line of an error names the cluster of a fleet', () => {
  const failure = new EtcdOpsError('ETCD_TIMEOUT', { message: 'no answer', facts: { endpoint: 'a:1' } });
  const dead = { answers: false };
  const firstLines = [
    { failure },
    { assessment: sampleCluster([{}, dead, dead]) },
    { assessment: sampleCluster([hashed(5), hashed(6)]) },
  ].map((one) => {
    let text = '';
    const error = membersFailure([{ cluster: 'prod', ...one }], 'auto');
    reportFailure(error, { write: (part) => (text += part) }, { language: 'zh', format: 'text' });
    return text.split('\n')[0];
  });
  expect(firstLines).toEqual([
    'etcd-ops: prod：etcd 未及时响应：a:1',
    'etcd-ops: prod：集群没有 leader',
    'etcd-ops: prod：各成员的数据不一致',
  ]);
});

test('the error of one cluster of a fleet keeps its cause and remedy', () => {
  const cause = new Error('connect ECONNREFUSED 10.0.0.1:2379');
  const details = { message: 'no endpoint answers', remedy: 'Start etcd there.', cause };
  const failure = EtcdOpsError.relayed('ETCD_UNREACHABLE', details);
  expect(membersFailure([{ cluster: 'prod', failure }], 'auto')).toMatchObject({
    ...details,
    message: 'prod: no endpoint answers',
  });
});

describe('the table', () => {
  const assessment = sampleCluster(
    [{ quotaBytes: 8_000_000 }, { answers: false }, { name: '', answers: false }],
    [{ memberId: 1n, kind: 'NOSPACE' }],
  );

  test('shows members and alarms, and explains the quorum', () => {
    const text = renderMembers([{ assessment }], { language: 'en', terminalWidth: 200 });
    expect(text).toMatch(/^m1 +1 +follower .* 50 % +25 % \/ 8\.0 MB .*NOSPACE; no leader$/m);
    expect(text).toMatch(/^3 +3 +not started +http:\/\/10\.0\.0\.3:2379$/m);
    expect(text).toContain('3 voting members, 1 healthy');
  });

  test('calls a member that has not started by the name of the one that it stands for', () => {
    const replaces = { ...sampleCluster([{}, {}, {}]).facts.members[2]!, id: 9n };
    const awaiting = sampleCluster([{}, {}, { name: '', answers: false, isLearner: true, replaces }]);
    expect(renderMembers([{ assessment: awaiting }], { language: 'en', terminalWidth: 200 })).toMatch(
      /^m3 +3 +not started /m,
    );
  });

  test.each(['en', 'zh'] as const)('stays within 80 columns in %s, and repeats the member in each part', (language) => {
    const text = renderMembers([{ cluster: 'prod', assessment }], { language, terminalWidth: 80 });
    const table = text.slice(0, text.lastIndexOf('\n\n'));
    for (const line of table.split('\n')) expect(displayWidth(line), line).toBeLessThanOrEqual(80);
    expect(table.match(/^prod +m1 /gm)?.length).toBeGreaterThan(1);
  });

  test('says so when a fleet has no such cluster', () => {
    expect(renderMembers([], { language: 'en' })).toBe(
      'No cluster was found. Either no cluster is configured, or none has the given labels.',
    );
  });

  test('a cluster that does not answer has a row, and only its failure further below', () => {
    const failure = new EtcdOpsError('ETCD_UNREACHABLE', { message: 'no endpoint can be used' });
    const clusters = [
      { cluster: 'gone', failure },
      { cluster: 'prod', assessment: sampleCluster([{}]) },
    ];
    const [first, ...more] = renderMembers(clusters, { language: 'en', terminalWidth: 80 }).split('\n\n');
    expect(first).toMatch(/^gone$/m);
    expect(more.join('\n').match(/^gone .*/gm)).toHaveLength(1);
  });
});
