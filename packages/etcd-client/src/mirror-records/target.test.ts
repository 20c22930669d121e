import { expect, test } from 'vitest';
import type { EtcdKeys } from '../etcd-keys.ts';
import type { KeyWrite } from '../wire/key-requests.ts';
import { checkpointKey, encodeRecord, NO_REQUESTS, requestsKey, type Checkpoint } from './checkpoint.ts';
import { MirrorTarget } from './target.ts';

const RESTORED: Checkpoint = {
  version: 1,
  source: { cluster: 'prod', clusterId: 'c', timeline: 1 },
  prefix: '',
  toPrefix: '',
  leases: 'keep',
  revision: 9,
  restoredAt: 10,
  writer: 'restore',
};

test('a restored target does not obey the requests that its source had, and takes new ones', async () => {
  const requests = { key: requestsKey('prod'), value: encodeRecord({ version: 1, promotedMs: 1 }), modRevision: 4 };
  const found = [{ key: checkpointKey('prod'), value: encodeRecord(RESTORED), modRevision: 10 }, requests];
  const keys = {
    readTogether: () => Promise.resolve({ clusterId: 1n, revision: 10, found }),
    write: ([guard]: { modRevision: number }[], [{ value }]: [KeyWrite]) => {
      if (guard!.modRevision !== requests.modRevision) return Promise.resolve({ outcome: 'conflict', revision: 10 });
      Object.assign(requests, { value, modRevision: 11 });
      return Promise.resolve({ outcome: 'done', revision: 11 });
    },
  } as unknown as EtcdKeys;
  const target = new MirrorTarget(keys, { name: 'prod' });
  await target.load();
  expect(target.requests).toEqual(NO_REQUESTS);
  expect(await target.writeRequests({ ...target.requests, paused: true })).toBe('done');
  await target.load();
  expect(target.requests).toEqual({ version: 1, paused: true });
});
