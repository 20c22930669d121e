import { setImmediate } from 'node:timers/promises';
import { EtcdOpsError } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import type { ClusterSource } from '../sources/cluster-source.ts';
import { OpenedMoments } from './opened-moments.ts';

test('reports a failure that came between two requests, before it opens the moment again', async () => {
  let attempts = 0;
  let answer = Promise.withResolvers<void>();
  const source = {
    facts: { name: 'prod', source: 'repository', place: 'backups' },
    open: async () => {
      attempts += 1;
      await answer.promise;
      throw new Error('the store does not answer');
    },
  } as unknown as ClusterSource;
  await using moments = new OpenedMoments({ directory: 'unused', bytesMax: 0, ageMsMax: 1 });
  expect(await moments.progress(source, '5@1')).toMatchObject({ isOpen: false });
  answer.resolve();
  await setImmediate();
  answer = Promise.withResolvers<void>();
  await expect(moments.progress(source, '5@1')).rejects.toThrow('the store does not answer');
  expect(attempts).toBe(1);
  expect(await moments.progress(source, '5@1')).toMatchObject({ isOpen: false });
  expect(attempts).toBe(2);
  answer.resolve();
});

test('opens a moment anew after a file below it proved damaged, and closes the old one after its last reader', async () => {
  let attempts = 0;
  const closed: number[] = [];
  const open = async () => {
    const attempt = ++attempts;
    return { attempt, [Symbol.asyncDispose]: async () => void closed.push(attempt) };
  };
  const source = { facts: { name: 'prod' }, open } as unknown as ClusterSource;
  await using moments = new OpenedMoments({ directory: 'unused', bytesMax: 0, ageMsMax: 1 });
  const slow = Promise.withResolvers<void>();
  const reading = moments.use(source, '5@1', async () => await slow.promise);
  const damaged = moments.use(source, '5@1', async () => {
    throw new EtcdOpsError('OBJECT_DAMAGED', { message: 'the full has changed' });
  });
  await expect(damaged).rejects.toThrow('the full has changed');
  expect(await moments.use(source, '5@1', async (moment) => moment)).toMatchObject({ attempt: 2 });
  expect(closed).toEqual([]);
  slow.resolve();
  await reading;
  expect(closed).toEqual([1]);
});
