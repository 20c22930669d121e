import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { Readable } from 'node:stream';
import {
  FOREIGN_ANSWERS,
  useRealTimeouts,
  type AzureServer,
  type GcsServer,
  type ServerFaultEffect,
} from '@etcd-ops/test-kit';
import { afterAll, afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { ObjectStore } from './common/object-store.ts';
import { storeAsOf } from './common/store-as-of.ts';
import { imitateAzure, imitateGcs, hurriedClock, type ImitatedCloud } from './testing/imitated-clouds.ts';
import { describeLocks, describeVersions } from './testing/versions-conformance.ts';

const MEBIBYTE = 1024 * 1024;
const LARGE = randomBytes(11 * MEBIBYTE + 777);

type World = ImitatedCloud<AzureServer | GcsServer>;

/** The operation names of each mock server, and the texts of its errors. */
const CLOUDS = [
  {
    name: 'ABS',
    start: imitateAzure as () => Promise<World>,
    deletions: 'unrecorded',
    put: 'PutBlob',
    read: 'GetBlob',
    list: 'ListBlobs',
    delete: 'DeleteBlob',
    upload: ['GetBlobProperties', 'PutBlock', 'PutBlockList'],
    part: 'PutBlock',
    refusals: [
      [503, 'ServerBusy', 'STORE_BUSY'],
      [403, 'AuthorizationPermissionMismatch', 'STORE_DENIED'],
      [403, 'AuthenticationFailed', 'STORE_CREDENTIALS'],
      [401, 'InvalidAuthenticationInfo', 'STORE_CREDENTIALS'],
      [400, 'Md5Mismatch', 'STORE_REFUSED'],
    ],
  },
  {
    name: 'GCS',
    start: imitateGcs as () => Promise<World>,
    deletions: 'time',
    put: 'insert',
    read: 'download',
    list: 'list',
    delete: 'delete',
    upload: ['get', 'start', 'append'],
    part: 'append',
    refusals: [
      [429, 'rateLimitExceeded', 'STORE_BUSY'],
      [403, 'forbidden', 'STORE_DENIED'],
      [401, 'authError', 'STORE_CREDENTIALS'],
      [400, 'invalid', 'STORE_REFUSED'],
    ],
  },
] as const;

const BUSY: ServerFaultEffect = { kind: 'refuse', status: 503, code: 'ServerBusy' };

describe.for(CLOUDS)('$name, imitated', (cloud) => {
  const versioned: World[] = [];
  afterAll(
    async () => void (await Promise.all(versioned.map(async (service) => await service[Symbol.asyncDispose]()))),
  );
  const openVersioned = async (): Promise<ObjectStore> => {
    const service = await cloud.start();
    versioned.push(service);
    service.server.objects.keepsVersions = true;
    service.server.pageSize = 10;
    return await service.open({ prefix: 'a/folder' });
  };
  describeVersions(cloud.name, openVersioned, { deletions: cloud.deletions, pageVersions: 10 });
  describeLocks(cloud.name, openVersioned);

  describe('with faults', () => {
    let service: World;
    let store: ObjectStore;
    let waitsMs: number[];
    beforeEach(async () => {
      service = await cloud.start();
      waitsMs = [];
      store = await service.open({}, { clock: hurriedClock(waitsMs) });
    });
    afterEach(async () => await service[Symbol.asyncDispose]());
    const fail = (operation: string, effect: ServerFaultEffect, times = 1): void =>
      service.server.faults.add({ operation, effect, times });
    const uploadFile = async (): Promise<void> => {
      await writeFile(service.directory.file('large'), LARGE);
      await store.putFile('large', service.directory.file('large'));
    };
    const uploadStream = async (): Promise<void> => void (await store.putStream('large', Readable.from([LARGE])));

    test.for([
      ['file', uploadFile],
      ['stream', uploadStream],
    ] as const)('every request of the upload of a %s is repeated, whatever the fault', async ([, upload]) => {
      for (const afterBytes of [0, MEBIBYTE]) fail(cloud.part, { kind: 'cut-request', afterBytes });
      for (const operation of cloud.upload) {
        for (const effect of [BUSY, { kind: 'lose-answer' } as const]) fail(operation, effect);
      }
      await upload();
      expect(service.server.faults.left).toBe(0);
      expect(service.server.objects.find('large')!.body.equals(LARGE)).toBe(true);
    });

    test('an upload that is denied shows nothing', async () => {
      fail(cloud.part, { kind: 'refuse', status: 403, code: 'Denied' });
      await expect(uploadFile()).rejects.toMatchObject({ code: 'STORE_DENIED' });
      expect(await Array.fromAsync(store.list(''))).toEqual([]);
    });

    test('a retry waits as long as the store asks', async () => {
      fail(cloud.put, { ...BUSY, retryAfterSeconds: 7 });
      await store.put('a', Buffer.from('x'));
      expect(waitsMs).toEqual([7000]);
    });

    test.for<readonly [number, string, string]>(cloud.refusals)('%i %s is %s', async ([status, code, expected]) => {
      fail(cloud.put, { kind: 'refuse', status, code }, 1000);
      await expect(store.put('a', Buffer.from('x'))).rejects.toMatchObject({
        code: expected,
        message: expect.stringMatching(
          new RegExp(`^Writing a failed at ${cloud.name} backups at http://127.0.0.1.*${code}`),
        ),
      });
      expect(waitsMs.length > 0).toBe(expected === 'STORE_BUSY');
    });

    test('a missing bucket is neither empty nor a missing object', async () => {
      const other = await service.open({ bucket: 'other' });
      const calls = [
        () => Array.fromAsync(other.list('')),
        () => other.stat('a'),
        () => other.get('a'),
        () => other.delete(['a']),
      ];
      for (const call of calls) await expect(call()).rejects.toMatchObject({ code: 'STORE_NO_BUCKET' });
    });

    test('the present does not pass for the past where the bucket does not tell that it has no versioning', async () => {
      await store.put('a', Buffer.from('first'));
      await store.put('a', Buffer.from('second'));
      const open = async (): Promise<ObjectStore> => {
        fail('bucket', { kind: 'refuse', status: 403, code: 'forbidden' });
        if ('allowsVersionLocks' in service.server) service.server.allowsVersionLocks = false;
        return await storeAsOf(await service.open(), Date.now());
      };
      await expect(open()).rejects.toMatchObject({ code: 'CONFIG_INVALID' });
      service.server.objects.keepsVersions = true;
      await store.delete(['a']);
      await expect(open()).resolves.toMatchObject({ asOfMs: expect.any(Number) });
    });

    test('a store that is gone is unreachable', async () => {
      await service.server.close();
      await expect(store.stat('a')).rejects.toMatchObject({ code: 'STORE_UNREACHABLE', retriable: true });
    });

    test('reading resumes where it broke off, but never in another version of the object', async () => {
      await store.put('a', LARGE.subarray(0, MEBIBYTE));
      fail(cloud.read, { kind: 'half-answer' }, 3);
      expect((await store.get('a')).equals(LARGE.subarray(0, MEBIBYTE))).toBe(true);
      fail(cloud.read, { kind: 'half-answer' });
      const reading = store.stream('a')[Symbol.asyncIterator]();
      await reading.next();
      await store.put('a', LARGE.subarray(1, MEBIBYTE + 1));
      await expect(Array.fromAsync({ [Symbol.asyncIterator]: () => reading })).rejects.toMatchObject({
        code: 'STORE_REFUSED',
        message: expect.stringContaining('replaced'),
      });
    });

    test('content that does not fit the stored checksum is refused', async () => {
      await store.put('a', Buffer.from('right'));
      service.server.objects.find('a')!.body = Buffer.from('wrong');
      await expect(store.get('a')).rejects.toMatchObject({ code: 'OBJECT_DAMAGED' });
    });

    test('a store that stays silent is asked again', async () => {
      useRealTimeouts();
      await store.put('a', Buffer.from('x'));
      fail(cloud.read, { kind: 'hold', until: new Promise(() => {}) });
      const impatient = await service.open({ requestTimeoutMs: 1000 }, { clock: hurriedClock() });
      expect((await impatient.get('a')).toString()).toBe('x');
      expect(service.server.faults.left).toBe(0);
    });

    test('a long list is read in stretches, and a failed page is asked for again', async () => {
      const keys = Array.from({ length: 900 }, (_, index) => `list/${String(index).padStart(5, '0')}`);
      for (const key of keys) service.server.objects.write({ key, body: Buffer.from('x') }, 1);
      service.server.pageSize = 25;
      for (const effect of [{ kind: 'half-answer' } as const, BUSY]) {
        service.server.faults.add({ operation: cloud.list, effect, every: 5, times: 3 });
      }
      expect((await Array.fromAsync(store.list('list/'))).map(({ key }) => key)).toEqual(keys);
      expect(service.server.seen.some(({ url }) => /start(?:From|Offset)=/.test(url))).toBe(true);
    });

    test('a conditional put whose answer was lost recognises its own object, and no other', async () => {
      await store.put('theirs', Buffer.from('theirs'), { ifAbsent: true });
      fail(cloud.put, { kind: 'lose-answer' });
      expect(await store.put('a', Buffer.from('mine'), { ifAbsent: true })).toBe('created');
      fail(cloud.put, BUSY);
      expect(await store.put('theirs', Buffer.from('mine'), { ifAbsent: true })).toBe('exists');
      expect(store.capabilities.conditionalPut).toBe(true);
    });

    test('a deletion outlasts faults, and a locked object does not keep the others', async () => {
      const keys = Array.from({ length: 40 }, (_, index) => `k${index}`);
      for (const key of keys) service.server.objects.write({ key, body: Buffer.from('x') }, 1);
      await store.extendLock!('k3', { retainUntilMs: Date.UTC(2200, 0), mode: 'governance' });
      for (const effect of [BUSY, { kind: 'lose-answer' } as const]) fail(cloud.delete, effect);
      await expect(store.delete(keys)).rejects.toMatchObject({
        code: 'STORE_DENIED',
        message: expect.stringContaining('k3'),
      });
      expect((await Array.fromAsync(store.list(''))).map(({ key }) => key)).toEqual(['k3']);
      expect(await store.objectLock!('k3')).toEqual({
        retainUntilMs: Date.UTC(2200, 0),
        mode: 'governance',
        legalHold: false,
      });
    });

    const pages = Object.entries(FOREIGN_ANSWERS);
    const foreign = [
      ...pages,
      ...pages.map(([name, answer]) => [`${name} with 404`, { ...answer, status: 404 }] as const),
    ];
    test.for(foreign)('%s passes for no success, no empty list and no missing object', async ([, answer]) => {
      service.server.faults.add({ times: 1000, effect: { kind: 'foreign-answer', answer } });
      const calls = [
        () => store.put('a', Buffer.from('x')),
        () => store.get('a'),
        () => store.stat('a'),
        () => store.delete(['a']),
        () => Array.fromAsync(store.list('')),
        () => Array.fromAsync(store.versions!.list('')),
        () => store.extendLock!('a', { retainUntilMs: Date.UTC(2200, 0), mode: 'compliance' }),
      ];
      for (const call of calls) {
        await expect(call()).rejects.toMatchObject({
          message: expect.stringContaining('did not come from an object store'),
        });
      }
    });
  });
});
