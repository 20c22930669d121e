import { expect, test } from 'vitest';
import { EtcdOpsError } from '../base/errors.ts';
import { probeStore } from './probe/probe-store.ts';
import type { BehaviourName } from './probe/store-behaviours.ts';
import type { PartReceipt, RemoteBucket } from './remote/remote-bucket.ts';
import { RemoteStore } from './remote/remote-store.ts';
import { imitateAzure, hurriedClock } from './testing/imitated-clouds.ts';
import { MemoryVersions } from './testing/memory-versions.ts';

const PART_BYTES = 2 ** 20;

/** Returns a bucket that has every behaviour, with pages of 1,000 objects. */
function soundBucket(): RemoteBucket {
  const memory = new MemoryVersions('marker', Date.now());
  const parts: Uint8Array[] = [];
  const listPage = memory.listPage.bind(memory);
  return Object.assign(memory as RemoteBucket, {
    listPage: async (prefix: string, { after, next = after }: { after?: string; next?: string }) => {
      const { objects } = await listPage(prefix, { after: next });
      return { objects: objects.slice(0, 1000), next: objects.length > 1000 ? objects[999]!.key : undefined };
    },
    startUpload: () => Promise.resolve('id'),
    uploadPart: ({ partNumber, body }: { partNumber: number; body: Uint8Array }): Promise<PartReceipt> => {
      parts[partNumber - 1] = Buffer.from(body);
      return Promise.resolve({ partNumber, etag: '' });
    },
    completeUpload: async ({ key }: { key: string }) => void (await memory.put(key, Buffer.concat(parts), {})),
    abortUpload: () => Promise.resolve(),
  });
}

/** Probes the sound bucket with some of its methods replaced, and returns the answers that are not yes. */
async function doubtsAbout(change: (sound: RemoteBucket) => Partial<RemoteBucket>): Promise<Record<string, string>> {
  const sound = soundBucket();
  const changed: Partial<Record<PropertyKey, unknown>> = change(sound);
  const bucket = new Proxy(sound, {
    get: (target, name): unknown => {
      const value: unknown = changed[name] ?? Reflect.get(target, name);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
  const store = new RemoteStore(bucket, { prefix: '', partBytes: PART_BYTES, partsInFlightMax: 1 });
  const { results } = await probeStore(store, { prefix: 'probe/', partBytes: PART_BYTES, clock: hurriedClock() });
  return Object.fromEntries(results.filter(({ answer }) => answer !== 'yes').map(({ name, answer }) => [name, answer]));
}

const failing = (code: 'STORE_DENIED' | 'STORE_REFUSED' | 'STORE_BUSY') => () =>
  Promise.reject(new EtcdOpsError(code, { message: 'refused' }));

test.for<[BehaviourName, string, (sound: RemoteBucket) => Partial<RemoteBucket>]>([
  [
    'read',
    'reads from the beginning whatever the range',
    (sound) => ({
      read: async (key, range, options) => ({
        ...(await sound.read(key, range, options)),
        body: (await sound.read(key, { from: 0 }, options)).body,
      }),
    }),
  ],
  [
    'replace',
    'keeps the first content',
    (sound) => ({
      put: async (key, body, options) => {
        const outcome = await sound.put(key, body, { ifAbsent: true });
        return options.ifAbsent === true ? outcome : 'created';
      },
    }),
  ],
  ['conditional', 'ignores the condition', (sound) => ({ put: async (key, body) => await sound.put(key, body, {}) })],
  [
    'conditional',
    'tests the condition before it writes',
    (sound) => ({
      put: async (key, body, { ifAbsent }) =>
        ifAbsent === true && (await sound.stat(key, {})) ? 'exists' : await sound.put(key, body, {}),
    }),
  ],
  ['listing', 'lists new objects late', () => ({ listPage: () => Promise.resolve({ objects: [] }) })],
  ['deletion', 'only pretends to delete', () => ({ deleteBatch: () => Promise.resolve([]) })],
  ['deletion', 'refuses to delete', () => ({ deleteBatch: failing('STORE_DENIED') })],
  [
    'order',
    'lists nothing after a given key',
    (sound) => ({
      listPage: async (prefix, options) =>
        options.after === undefined ? await sound.listPage(prefix, options) : { objects: [] },
    }),
  ],
  [
    'paging',
    'ends a listing with its first page',
    (sound) => ({
      listPage: async (prefix, options) => ({ objects: (await sound.listPage(prefix, options)).objects }),
    }),
  ],
  ['large', 'takes no parts', () => ({ startUpload: failing('STORE_REFUSED') })],
  [
    'large',
    'joins parts in another order',
    (sound) => ({
      uploadPart: async (part, options) =>
        await sound.uploadPart!({ ...part, partNumber: 4 - part.partNumber }, options),
    }),
  ],
  [
    'versions',
    'keeps only the newest version',
    (sound) => ({
      listVersionsPage: async (prefix, options) => ({
        versions: (await sound.listVersionsPage!(prefix, options)).versions
          .filter(({ isDeleteMarker }) => !isDeleteMarker)
          .slice(0, 1),
      }),
    }),
  ],
  ['locks', 'ignores locks', () => ({ extendLock: () => Promise.resolve() })],
])('only %s is denied for a store that %s', async ([name, , change]) => {
  const denied = Object.entries(await doubtsAbout(change)).filter(([, answer]) => answer === 'no');
  expect(denied).toEqual([[name, 'no']]);
});

test('a sound store has every behaviour', async () => {
  expect(await doubtsAbout(() => ({}))).toEqual({});
});

test('an outage, and a permission that backups do not need, leave the answer unknown', async () => {
  const change = () => ({ startUpload: failing('STORE_BUSY'), extendLock: failing('STORE_DENIED') });
  expect(await doubtsAbout(change)).toEqual({ large: 'unknown', locks: 'unknown' });
});

test('a locked container of Azure has no fault, and is not filled with objects that must stay', async () => {
  await using service = await imitateAzure();
  Object.assign(service.server.objects, { keepsVersions: true, defaultLock: { days: 30, isLocked: true } });
  const store = await service.open();
  const { results, isClean } = await probeStore(store, { prefix: 'probe/' });
  expect(results.filter(({ answer }) => answer !== 'yes')).toMatchObject([
    { name: 'deletion', answer: 'unknown' },
    { name: 'paging', answer: 'unknown', lacks: 'deletion' },
  ]);
  expect(isClean).toBe(false);
  expect((await Array.fromAsync(store.list(''))).length).toBeLessThan(25);
});
