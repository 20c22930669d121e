import type { EtcdKeys, KeyWrite } from '@etcd-ops/etcd-client';
import { MirrorTarget, type Checkpoint, type Skip } from '@etcd-ops/etcd-client/mirror-records';
import { expect, test } from 'vitest';
import { requestSkips } from './request-skips.ts';

const CHECKPOINT: Checkpoint = {
  version: 1,
  source: { cluster: 'prod', clusterId: 'c', timeline: 1 },
  prefix: '',
  toPrefix: '',
  leases: 'keep',
  revision: 5,
  writer: 'w',
};
const CHECKPOINT_KEY = '/etcd-ops/mirror/prod/checkpoint';

/** Returns a target at revision 5 of the source, whose mirror advances just before and just after a request is written. */
async function targetOf({ before, after }: Record<'before' | 'after', Partial<Checkpoint>>): Promise<MirrorTarget> {
  const written: { key: Buffer; value: Buffer; modRevision: number }[] = [];
  const put = (key: Uint8Array | string, value: Uint8Array | string): number =>
    written.push({ key: Buffer.from(key), value: Buffer.from(value), modRevision: written.length + 1 });
  const move = (to: Partial<Checkpoint>): number => put(CHECKPOINT_KEY, JSON.stringify({ ...CHECKPOINT, ...to }));
  const at = (key: Uint8Array, revision = written.length) =>
    written.slice(0, revision).findLast((one) => one.key.equals(key));
  const keys = {
    readTogether: (wanted: Buffer[]) =>
      Promise.resolve({ revision: written.length, found: wanted.flatMap((key) => at(key) ?? []) }),
    async *scan(key: Buffer, { revision }: { revision: number }) {
      yield [at(key, revision)!];
    },
    write: (_: unknown, [{ key, value }]: [KeyWrite]) => {
      move(before);
      const revision = put(key, value!);
      move(after);
      return Promise.resolve({ outcome: 'done', revision });
    },
  } as unknown as EtcdKeys;
  move({});
  const target = new MirrorTarget(keys, { name: 'prod' });
  await target.load();
  return target;
}

test('skips a revision that a running mirror passes right after the request, and none that it wrote before', async () => {
  const skip = { revision: 7, timeline: 1 };
  const target = await targetOf({ before: { revision: 6 }, after: { revision: 9 } });
  await requestSkips(target, [skip]);
  await target.load();
  expect(target.requests.skips).toEqual([skip]);
  const late = await targetOf({ before: { revision: 7 }, after: { revision: 9 } });
  await expect(requestSkips(late, [skip])).rejects.toThrow(
    'Revision 7 cannot be skipped: the target cluster is already at revision 7',
  );
});

test('says when the target already has all or a part of what is skipped', async () => {
  const note = async (skip: Skip, before: Partial<Checkpoint>): Promise<string | undefined> =>
    (await requestSkips(await targetOf({ before, after: { revision: 9 } }), [skip]))[0]?.en;
  const deletions = { deletionsBelow: '/config/', beforeMs: 1 };
  const half = { revision: 6, part: 127 };
  expect(await note(deletions, half)).toContain('already had a part of revision 7');
  expect(await note({ revision: 7, timeline: 1 }, half)).toContain('already had a part of revision 7');
  expect(await note({ revision: 8, timeline: 1 }, half)).toBeUndefined();
  expect(await note({ revision: 7, timeline: 2 }, half)).toBeUndefined();
  expect(await note(deletions, { revision: 6 })).toBeUndefined();
  const untilSeven = { ...deletions, upTo: { timeline: 1, revision: 7 } };
  expect(await note(untilSeven, { revision: 6 })).toBeUndefined();
  expect(await note(untilSeven, { revision: 7 })).toContain('nothing is left to skip');
});
