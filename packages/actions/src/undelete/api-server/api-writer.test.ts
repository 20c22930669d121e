import { systemClock } from '@etcd-ops/core';
import { KubernetesError } from '@etcd-ops/kubernetes/api';
import { locateObject } from '@etcd-ops/kubernetes/objects';
import { expect, test, vi } from 'vitest';
import type { ApiContext, ApiStep } from './api-planner.ts';
import { ApiWriter } from './api-writer.ts';

interface Mill {
  metadata: { name: string; uid?: string; resourceVersion?: string; labels?: object; ownerReferences?: object[] };
  spec: { size: string };
  status?: object;
}

const mill = (size: string, name = 'web'): Mill =>
  ({ apiVersion: 'a.io/v1', kind: 'Mill', metadata: { name, namespace: 'shop' }, spec: { size } }) as Mill;

/** An API server that checks preconditions, and lets another client write just before one of the requests. */
function serverWith(objects: Mill[], other?: { before: number; write: (present: Mill) => Mill }) {
  const stored = new Map<string, Mill>();
  let [revision, requests] = [0, 0];
  const store = ({ metadata, ...rest }: Mill): Mill => {
    const resourceVersion = String(++revision);
    const object = { ...rest, metadata: { ...metadata, uid: metadata.uid ?? `uid-${revision}`, resourceVersion } };
    stored.set(metadata.name, object);
    return object;
  };
  const at = (path: string): Mill | undefined => {
    if (requests++ === other?.before) store(other.write(stored.get('web')!));
    return stored.get(path.split('/').at(-1)!);
  };
  const check = (path: string, { resourceVersion }: Partial<Mill['metadata']> = {}): void => {
    const present = at(path)!.metadata.resourceVersion;
    if ((resourceVersion ?? present) !== present) throw new KubernetesError(409, 'it was modified');
  };
  const api = {
    get: async (path: string) => at(path),
    async create(path: string, object: Mill) {
      if (at(`${path}/${object.metadata.name}`) !== undefined) throw new KubernetesError(409, 'it exists');
      if (object.spec.size === 'forbidden') throw new KubernetesError(403, 'a policy refuses it');
      return store(object);
    },
    async replace(path: string, object: Mill) {
      check(path, object.metadata);
      return store(object);
    },
    async delete(path: string, preconditions?: Mill['metadata']) {
      if (stored.get('web')!.spec.size === 'forbidden') throw new KubernetesError(403, 'a policy refuses it');
      check(path, preconditions);
      stored.delete('web');
    },
  };
  const writerOf = (steps: ApiStep[], orphans = false): ApiWriter =>
    new ApiWriter({ steps, uids: new Map() }, { ...({ api } as unknown as ApiContext), orphans });
  return { stored, planned: objects.map(store), writerOf };
}

function stepOf(manifest: Mill, more: object = {}): ApiStep {
  const { name } = manifest.metadata;
  const key = Buffer.from(`/registry/a.io/mills/shop/${name}`);
  const source = { key, stored: { object: { metadata: { uid: `old-${name}` } } } };
  const step = { key, location: locateObject(String(key)), manifest, source, ownerReferences: [], stage: 0 };
  return { ...step, ...more } as unknown as ApiStep;
}

const OTHER_WRITES: Readonly<Record<string, (present: Mill) => Mill>> = {
  status: (present) => ({ ...present, status: { ready: true } }),
  spec: (present) => ({ ...present, spec: { size: 'theirs' } }),
  labels: (present) => ({ ...present, metadata: { ...present.metadata, labels: { a: 'b' } } }),
  uid: (present) => ({ ...present, metadata: { ...present.metadata, uid: 'anew' } }),
};

test.for(Object.entries(OTHER_WRITES))(
  'another %s since the plan is neither overwritten nor deleted, unless it is only a status',
  async ([field, write]) => {
    const goesOn = field === 'status';
    const reverted = serverWith([mill('planned')], { before: 0, write });
    const unwritten = await reverted.writerOf([stepOf(mill('old'), { today: reverted.planned[0] })]).writeAll();
    expect([unwritten.length === 0, reverted.stored.get('web')!.spec.size === 'old']).toEqual([goesOn, goesOn]);

    for (const before of [0, 1]) {
      const { stored, planned, writerOf } = serverWith([mill('planned')], { before, write });
      const { key, location } = stepOf(planned[0]!);
      expect([await writerOf([]).delete(key, location, planned[0] as never), stored.size === 0]).toEqual([
        goesOn,
        goesOn,
      ]);
    }
  },
);

test.for([
  ['old', 0],
  ['theirs', 1],
] as const)('an object that another client has created as %s stays, and %i are missing', async ([size, missing]) => {
  const { stored, planned, writerOf } = serverWith([mill(size)]);
  expect(await writerOf([stepOf(mill('old'))]).writeAll()).toHaveLength(missing);
  expect([...stored.values()]).toEqual(planned);
});

test.for([
  ['old', false, [{ uid: 'uid-1' }]],
  ['forbidden', false, 'not written'],
  ['forbidden', true, undefined],
] as const)('with its owner %s and orphans %s, an object has the owners %j', async ([size, orphans, owners]) => {
  const { stored, writerOf } = serverWith([]);
  const owned = stepOf(mill('old'), { stage: 1, ownerReferences: [{ uid: 'old-owner' }] });
  await writerOf([stepOf(mill(size, 'owner')), owned], orphans).writeAll();
  expect(stored.has('web') ? stored.get('web')!.metadata.ownerReferences : 'not written').toEqual(owners);
});

test.for(Object.entries(OTHER_WRITES))(
  'another %s after the write is seen when it is read back',
  async ([field, write]) => {
    using _sleep = vi.spyOn(systemClock, 'sleep').mockResolvedValue();
    const { planned, writerOf } = serverWith([mill('planned')], { before: 1, write });
    const writer = writerOf([stepOf(mill('old'), { today: planned[0] })]);
    await writer.writeAll();
    const { verified, vanished, changedAgain } = await writer.readBack({ checksContent: true });
    expect([verified, vanished.length, changedAgain.length]).toEqual(
      { status: [1, 0, 0], uid: [0, 1, 0] }[field] ?? [0, 0, 1],
    );
  },
);

test('a creation and a deletion that are refused are both reported', async () => {
  const { planned, writerOf } = serverWith([mill('forbidden')]);
  const [created, deleted] = [stepOf(mill('forbidden', 'other')), stepOf(planned[0]!)];
  const writer = writerOf([created]);
  await writer.writeAll();
  await writer.delete(deleted.key, deleted.location, planned[0] as never);
  const { refused } = await writer.readBack({ checksContent: false });
  expect(refused.map(({ key }) => key)).toEqual([created, deleted].map(({ key }) => String(key)));
});
