import { EtcdOpsError, type RestoreTarget } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { RepositoryFollower, type RepositoryFollowerOptions } from './repository-follower.ts';
import { RepositorySource } from './repository-source.ts';

test('replays the deltas that there are before it takes a newer full snapshot: the event stream may have the rest', async () => {
  const checkpoint = { revision: 5, source: { clusterId: 'c', timeline: 1 } };
  const deltas = [
    { first: 4, last: 7, bytes: 1 },
    { first: 8, last: 9, bytes: 1 },
    { first: 12, last: 13, bytes: 1 },
  ];
  const done: string[] = [];
  const inventory = { timelines: [{ timeline: 1, deltas }] };
  const repository = Object.assign(new RepositorySource({} as never), {
    find: () => Promise.resolve({ plan: { timeline: 1, revision: 20 }, clusterId: 'c', inventory }),
    async *replay(_: unknown, { from, to }: { from: number; to: number }) {
      done.push(`replay ${from} to ${to}`);
      checkpoint.revision = to;
      yield { revisions: [], ttls: new Map() };
    },
  });
  const follower = new RepositoryFollower({
    repository,
    delayMs: 0,
    target: { checkpoint, requests: {} },
    logger: { info: () => {} },
    need: { isDue: false, judge: () => Promise.resolve() },
    metrics: { state: () => {} },
    copier: { copy: ({ revision }: { revision: number }) => Promise.resolve(done.push(`copy ${revision}`)) },
    newWriter: () => ({ add: () => {}, drain: () => Promise.resolve('done') }),
  } as unknown as RepositoryFollowerOptions);
  await follower.catchUp();
  await follower.catchUp();
  expect(done).toEqual(['replay 5 to 9', 'copy 20']);
});

test.for([
  ['the revision of the checkpoint', [5, 20], 'again', [5]],
  ['a later state, if retention removed that revision', [20], 'again', [20]],
  ['nothing, while the backups are behind the checkpoint', [3], 'wait', []],
] as const)('compares the target with %s', async ([, kept, outcome, compared]) => {
  const checkpoint = { revision: 5, source: { clusterId: 'c', timeline: 1 } };
  const copied: number[] = [];
  const repository = Object.assign(new RepositorySource({} as never), {
    async find(goal: RestoreTarget) {
      const revision = kept.findLast((one) => goal.kind !== 'revision' || one === goal.revision);
      if (revision === undefined) throw new EtcdOpsError('REVISION_NOT_RESTORABLE', { message: 'It is not kept' });
      return { plan: { timeline: 1, revision }, clusterId: 'c' };
    },
  });
  const follower = new RepositoryFollower({
    repository,
    delayMs: 0,
    target: { checkpoint, requests: {} },
    logger: { info: () => {} },
    need: { isDue: true, judge: () => Promise.resolve() },
    metrics: { state: () => {} },
    copier: { copy: ({ revision }: { revision: number }) => Promise.resolve(copied.push(revision)) },
  } as unknown as RepositoryFollowerOptions);
  expect(await follower.compareAgain(checkpoint as never)).toBe(outcome);
  expect(copied).toEqual(compared);
});
