import { EtcdOpsError } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { sampleCluster, type SampleMember } from '@etcd-ops/health/testing';
import { readAfterElection } from './member-context.ts';

const dead: SampleMember = { answers: false };
const voting: SampleMember = {
  status: { leaderId: 0n },
  failure: new EtcdOpsError('ETCD_NO_LEADER', { message: 'no leader' }),
};

test.each([
  ['waits for an election', [voting, voting, dead], 'yes'],
  ['does not wait where too few members answer', [voting, dead, dead], 'no'],
])('a repair %s', async (_name, first, quorum) => {
  const observations = [first, [{}, {}, dead]].map((samples) => sampleCluster(samples));
  const cluster = await readAfterElection(() => Promise.resolve(observations.shift()!), new AbortController().signal);
  expect(cluster.quorum.value).toBe(quorum);
});
