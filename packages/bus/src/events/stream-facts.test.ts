import { expect, test } from 'vitest';
import type { Bus } from '../connection.ts';
import { streamFacts } from './stream-facts.ts';

function answer(lastSequence: number, leader: string | undefined, ...others: string[]): object {
  return {
    config: { num_replicas: others.length === 0 ? 1 : 3 },
    state: { last_seq: lastSequence },
    cluster: { leader, replicas: others.map((name) => ({ name })) },
  };
}

/** The last answer is repeated. */
function answering(requestTimeoutMs: number, ...answers: object[]): Bus {
  const streams = { info: () => Promise.resolve(answers.length > 1 ? answers.shift() : answers[0]) };
  return { requestTimeoutMs, jsm: () => Promise.resolve({ streams }) } as unknown as Bus;
}

const OF_LEADER = answer(240, 'n2', 'n1', 'n3');

test.for([
  ['the leader', OF_LEADER],
  ['a single server', answer(240, undefined)],
] as const)('the first answer counts if it is that of %s', async ([, first]) => {
  const bus = answering(2_000, first, answer(241, undefined));
  expect(await streamFacts(bus, 'prod')).toMatchObject({ lastSequence: 240 });
});

test.for([
  ['knows no leader', answer(103, undefined, 'n1', 'n2', 'n3')],
  ['follows another', answer(103, 'n2', 'n2', 'n3')],
] as const)('the end of a replica that %s is not taken for that of the stream', async ([, stale]) => {
  expect(await streamFacts(answering(2_000, stale, OF_LEADER), 'prod')).toMatchObject({ lastSequence: 240 });
  await expect(streamFacts(answering(1, stale), 'prod')).rejects.toMatchObject({
    code: 'BUS_UNREACHABLE',
    retriable: true,
  });
});
