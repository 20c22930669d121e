import { rm } from 'node:fs/promises';
import { nextMembership, type RecordedCluster } from '@etcd-ops/core';
import { eventually, missingServers, skipFor, startEtcd } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { assessCluster } from './assess-cluster.ts';
import { describeEtcd } from './describe-etcd.ts';
import { judgeMembers } from './judge-members.ts';
import { MemberReader, readMembers } from './read-members.ts';

describe('one endpoint of three members', skipFor(missingServers()), () => {
  test('does not pass for the cluster after it has started alone', async () => {
    await using etcd = await startEtcd({ members: 3 });
    const endpoints = [etcd.endpoint.replace('127.0.0.1', 'localhost')];
    const { clusterId, members } = await readMembers({ endpoints }, { hash: 'never' });
    const recorded = {
      clusterId,
      timeline: 1,
      endpoints,
      localEndpoints: endpoints,
      ...nextMembership(undefined, members),
    };
    const further: string[] = [];
    const expectProblem = async (changes: Partial<RecordedCluster>, ...problems: object[]): Promise<void> =>
      await eventually(async () => {
        using reader = new MemberReader(
          { endpoints: [...endpoints, ...further], recorded: { ...recorded, ...changes } },
          { isPolling: true },
        );
        const facts = await reader.observe({ hash: 'never', split: 'sides' });
        expect(judgeMembers(describeEtcd(assessCluster(facts)))).toMatchObject(problems);
      });
    const first = etcd.members[0]!;
    await first.kill();
    await rm(first.dataDir, { recursive: true });
    await first.restart([`--initial-cluster=m1=${first.peerUrl}`]);
    await expectProblem({}, { id: 'member-down', facts: { foreign: ['m1'] } });

    // The others serve no client that is known here.
    const hidden = recorded.members.map((member) => ({ ...member, clientUrls: [] }));
    await expectProblem({ members: hidden }, { id: 'majority-elsewhere', facts: { members: ['m2', 'm3'] } });

    // It was recorded as the whole cluster while the others were off.
    const alone = await readMembers({ endpoints }, { hash: 'never' });
    const changes = { clusterId: alone.clusterId, ...nextMembership(recorded, alone.members) };
    await expectProblem(changes, { id: 'split', facts: { sides: [['m1'], ['m2', 'm3']] } });

    // A rebuild would have bumped this cluster's revision above that of the old members.
    await fetch(`${first.endpoint}/v3/kv/put`, { method: 'POST', body: JSON.stringify({ key: btoa('later') }) });
    await expectProblem(changes, { id: 'member-removed', facts: { members: ['m2', 'm3'] } });

    // A recovery over ssh adds a learner for the first member that it leaves out. The second one is found without a quorum, too.
    const second = etcd.members[1]!;
    const body = JSON.stringify({ peerURLs: [second.peerUrl], isLearner: true });
    await fetch(`${first.endpoint}/v3/cluster/member/add`, { method: 'POST', body });
    await expectProblem(changes, { id: 'member-returned', facts: { members: ['m2', 'm3'] } });
    further.push(...etcd.endpoints.slice(1));
    await expectProblem(changes, { id: 'member-returned', facts: { members: ['m2', 'm3'] } });
    await second.kill();
    await expectProblem(
      changes,
      { id: 'member-joining', facts: { member: 'm2' } },
      { id: 'member-returned', facts: { members: ['m3'] } },
    );
  });
});
