import { expect, test } from 'vitest';
import type { RemoteBucket } from '../remote/remote-bucket.ts';
import { remoteVersions } from '../remote/remote-versions.ts';
import { versionsOf } from './gcs-resources.ts';

test('generations of one millisecond keep their order when a page ends between them', async () => {
  const time = '2026-11-20T06:00:00.000Z';
  const items = [1, 2, 3, 4].map((at) => ({
    name: 'a',
    size: String(at),
    generation: `179515440000000${at}`,
    timeCreated: time,
    timeDeleted: time,
  }));
  const bucket: Pick<RemoteBucket, 'listVersionsPage'> = {
    listVersionsPage: async (_, { next }) =>
      next === undefined
        ? { versions: versionsOf(items.slice(0, 2)), next: 'more' }
        : { versions: versionsOf(items.slice(2)) },
  };
  const versions = await remoteVersions(bucket as RemoteBucket, '').ofKey('a');
  expect(versions.map(({ bytes }) => bytes)).toEqual([1, 2, 3, 4]);
});
