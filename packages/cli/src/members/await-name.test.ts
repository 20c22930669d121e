import { expect, test } from 'vitest';
import { awaitName } from './await-name.ts';
import type { ClusterFacts } from './member-facts.ts';
import { planChange } from './plan-change.ts';
import { sampleCluster } from './testing/sample-members.ts';

const unnamed = sampleCluster([{}, { name: '', isLearner: true, answers: false }]);
const named = sampleCluster([{}, { isLearner: true }]);

/** Returns the facts of each answer in turn, then the last one. */
async function read(word: string, answers: ClusterFacts[], timeoutMs = 60_000) {
  const waits: string[] = [];
  let reads = 0;
  const facts = await awaitName(word, {
    read: () => Promise.resolve(answers[Math.min(reads++, answers.length - 1)]!),
    timeoutMs,
    signal: new AbortController().signal,
    onWaiting: ({ en }) => waits.push(en),
  });
  return { facts, reads, waits };
}

test.each(['m2', 'http://10.0.0.2:2380'])('a member that was just started can be promoted as %s', async (word) => {
  const { facts, waits } = await read(word, [unnamed, unnamed, named]);
  expect(planChange(facts, { kind: 'promote', member: word }).steps).toHaveLength(1);
  expect(waits).toEqual([`etcd does not know the name of ${word} yet`]);
});

test('it waits for a limited time, and only if a member has no name yet', async () => {
  expect(await read('m2', [unnamed], 0)).toMatchObject({ facts: unnamed });
  expect(await read('m9', [named, unnamed])).toEqual({ facts: named, reads: 1, waits: [] });
});
