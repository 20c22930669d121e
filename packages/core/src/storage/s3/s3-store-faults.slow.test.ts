import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { useRealTimeouts, type ServerFaultEffect } from '@etcd-ops/test-kit';
import { eventually } from '@etcd-ops/local-servers';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { ObjectStore } from '../common/object-store.ts';
import type { RequestName } from '../common/store-meter.ts';
import { BUCKET, ImitatedS3 } from '../testing/imitated-s3.ts';

const MEBIBYTE = 1024 * 1024;
const LARGE = randomBytes(16 * MEBIBYTE + 777);

let service: ImitatedS3;
let store: ObjectStore;
let open: (spec?: { requestTimeoutMs?: number }) => Promise<ObjectStore>;
let retried: RequestName[];
/** Recorded pauses between attempts; they take no real time. */
let waitsMs: number[];

beforeEach(async () => {
  service = await ImitatedS3.start();
  retried = [];
  waitsMs = [];
  let nowMs = 0;
  const clock = {
    now: () => nowMs,
    sleep: (ms: number): Promise<void> => {
      waitsMs.push(ms);
      nowMs += ms;
      return Promise.resolve();
    },
  };
  const meter = { operated: () => {}, retried: (request: RequestName) => void retried.push(request) };
  open = async (spec = {}) => await service.open(spec, { clock, meter });
  store = await open();
  await writeFile(join(service.directory, 'large'), LARGE);
});
afterEach(async () => await service[Symbol.asyncDispose]());

const BUSY: ServerFaultEffect = { kind: 'refuse', status: 503, code: 'SlowDown' };
const uploadLarge = async (): Promise<void> => await store.putFile('large', join(service.directory, 'large'));

describe('temporary failures are retried', () => {
  test('for every request of an upload, whatever the fault', async () => {
    const steps = ['HeadObject', 'CreateMultipartUpload', 'UploadPart', 'CompleteMultipartUpload'];
    for (const operation of steps) {
      for (const effect of [
        BUSY,
        { kind: 'lose-answer' },
        { kind: 'refuse', status: 500, code: 'InternalError' },
      ] as const) {
        service.server.faults.add({ operation, effect });
      }
    }
    for (const afterBytes of [0, 1, MEBIBYTE, 5 * MEBIBYTE]) {
      service.server.faults.add({ operation: 'UploadPart', effect: { kind: 'cut-request', afterBytes } });
    }
    await uploadLarge();
    expect((await store.get('large')).equals(LARGE)).toBe(true);
    expect(service.server.faults.left).toBe(0);
    expect(retried.length).toBeGreaterThanOrEqual(14);
  });

  test('after the delay that the store requests', async () => {
    service.server.faults.add({ operation: 'PutObject', effect: { ...BUSY, retryAfterSeconds: 7 } });
    await store.put('a', Buffer.from('x'));
    expect(waitsMs).toEqual([7000]);
  });

  test('until the deadline, and then the last reason is reported', async () => {
    service.server.faults.add({ operation: 'PutObject', times: 1000, effect: BUSY });
    await expect(store.put('a', Buffer.from('x'))).rejects.toMatchObject({
      code: 'STORE_BUSY',
      message: expect.stringMatching(/^Writing a failed at S3 backups at http:\/\/127\.0\.0\.1:\d+: .*SlowDown/),
    });
    const waitedMs = waitsMs.reduce((sum, ms) => sum + ms, 0);
    expect(waitedMs).toBeLessThanOrEqual(30_000);
    expect(waitedMs).toBeGreaterThan(15_000);
  });

  test('but permanent ones are not', async () => {
    service.server.faults.add({
      operation: 'PutObject',
      effect: { kind: 'refuse', status: 400, code: 'InvalidArgument' },
    });
    await expect(store.put('a', Buffer.from('x'))).rejects.toMatchObject({ code: 'STORE_REFUSED' });
    expect(waitsMs).toEqual([]);
  });
});

describe('reading resumes where it broke off', () => {
  test('after repeated partial answers', async () => {
    await store.put('a', LARGE.subarray(0, 4 * MEBIBYTE));
    service.server.faults.add({ operation: 'GetObject', times: 6, effect: { kind: 'half-answer' } });
    expect((await store.get('a')).equals(LARGE.subarray(0, 4 * MEBIBYTE))).toBe(true);
    expect(service.server.count('GetObject')).toBe(7);
    const [first, second] = service.server.seen.filter(({ operation }) => operation === 'GetObject');
    expect(second!.headers['if-match']).toBeUndefined();
    expect(first!.headers['range']).toBe('bytes=0-');
    expect(Number(/^bytes=(\d+)-/.exec(second!.headers['range']!)![1])).toBeGreaterThan(0);
  });

  test('but never from another version of the object', async () => {
    await store.put('a', LARGE.subarray(0, MEBIBYTE));
    service.server.faults.add({ operation: 'GetObject', effect: { kind: 'half-answer' } });
    const reading = store.stream('a')[Symbol.asyncIterator]();
    await reading.next();
    await store.put('a', LARGE.subarray(1, MEBIBYTE + 1));
    await expect(
      (async () => {
        while ((await reading.next()).done !== true);
      })(),
    ).rejects.toMatchObject({ code: 'STORE_REFUSED', message: expect.stringContaining('replaced') });
  });

  test('a store that stops answering gives a timeout', async () => {
    useRealTimeouts();
    const until = new Promise<void>(() => {});
    await store.put('a', Buffer.from('x'));
    service.server.faults.add({ operation: 'GetObject', effect: { kind: 'hold', until } });
    const impatient = await open({ requestTimeoutMs: 2_000 });
    expect((await impatient.get('a')).toString()).toBe('x');
    expect(retried).toEqual(['read']);
  });

  test('a failed page of a list is requested again, without duplicates', async () => {
    const keys = Array.from({ length: 2500 }, (_, index) => `list/${String(index).padStart(5, '0')}`);
    for (const key of keys) service.server.bucket(BUCKET).write(key, { body: Buffer.from('x'), modifiedAtMs: 0 });
    for (let page = 0; page < 3; page++) {
      service.server.faults.add({ operation: 'ListObjectsV2', effect: { kind: 'half-answer' } });
      service.server.faults.add({ operation: 'ListObjectsV2', effect: BUSY });
    }
    expect((await Array.fromAsync(store.list('list/'))).map(({ key }) => key)).toEqual(keys);
  });
});

describe('a conditional put', () => {
  test('whose answer was lost recognises its own object', async () => {
    await store.put('first', Buffer.from('x'), { ifAbsent: true });
    service.server.faults.add({ operation: 'PutObject', effect: { kind: 'lose-answer' } });
    expect(await store.put('a', Buffer.from('mine'), { ifAbsent: true })).toBe('created');
    expect(await store.put('a', Buffer.from('theirs'), { ifAbsent: true })).toBe('exists');
    expect((await store.get('a')).toString()).toBe('mine');
  });

  test('does not mistake an existing object for its own after a retry', async () => {
    await store.put('first', Buffer.from('x'), { ifAbsent: true });
    await store.put('a', Buffer.from('theirs'));
    service.server.faults.add({ operation: 'PutObject', effect: BUSY });
    expect(await store.put('a', Buffer.from('mine'), { ifAbsent: true })).toBe('exists');
  });

  test.each(['ignored', 'refused'] as const)(
    'on a server by which the condition is %s is detected, and existence is checked first',
    async (conditions) => {
      await using other = await ImitatedS3.start({ conditions });
      const opened = await other.open();
      expect(opened.capabilities.conditionalPut).toBe(true);
      expect(await opened.put('a', Buffer.from('one'), { ifAbsent: true })).toBe('created');
      expect(opened.capabilities.conditionalPut).toBe(false);
      expect(await opened.put('a', Buffer.from('two'), { ifAbsent: true })).toBe('exists');
      expect(await opened.put('b', Buffer.from('two'), { ifAbsent: true })).toBe('created');
      expect((await opened.get('a')).toString()).toBe('one');
    },
  );

  test.each([BUSY, { kind: 'lose-answer' } as const])(
    'whose trial meets a fault repeats the trial later',
    async (effect) => {
      // The first put succeeds; the trial after it fails at first.
      service.server.faults.add({ operation: 'PutObject', every: 2, effect });
      expect(await store.put('a', Buffer.from('mine'), { ifAbsent: true })).toBe('created');
      expect(service.server.faults.left).toBe(0);
      expect(store.capabilities.conditionalPut).toBe(true);
      await store.put('b', Buffer.from('mine'), { ifAbsent: true });
      expect(store.capabilities.conditionalPut).toBe(true);
    },
  );

  test('whose trial is refused has succeeded nevertheless', async () => {
    const refuse: ServerFaultEffect = { kind: 'refuse', status: 403, code: 'AccessDenied' };
    service.server.faults.add({ operation: 'PutObject', every: 2, effect: refuse });
    expect(await store.put('a', Buffer.from('mine'), { ifAbsent: true })).toBe('created');
    expect(await store.put('a', Buffer.from('theirs'), { ifAbsent: true })).toBe('exists');
  });

  test('is tested once per store, not for each object', async () => {
    for (let index = 0; index < 5; index++) await store.put(`k${index}`, Buffer.from('x'), { ifAbsent: true });
    expect(service.server.count('PutObject')).toBe(6);
    expect(store.capabilities.conditionalPut).toBe(true);
  });
});

describe('an upload that cannot be finished', () => {
  test.each([1, 2, 3, 4])('at part %i rejects, shows nothing and leaves no parts', async (partNumber) => {
    service.server.faults.add({
      operation: 'UploadPart',
      matches: ({ query }) => query.get('partNumber') === String(partNumber),
      effect: { kind: 'refuse', status: 403, code: 'AccessDenied' },
    });
    await expect(uploadLarge()).rejects.toMatchObject({ code: 'STORE_DENIED' });
    expect(await store.stat('large')).toBeUndefined();
    expect(service.server.bucket(BUCKET).uploads.size).toBe(0);
  });

  test('because its completion fails rejects, even if the abort fails too; the sweep removes the parts', async () => {
    const refuse: ServerFaultEffect = { kind: 'refuse', status: 403, code: 'AccessDenied' };
    service.server.faults.add({ operation: 'CompleteMultipartUpload', effect: refuse });
    service.server.faults.add({ operation: 'AbortMultipartUpload', effect: refuse });
    await expect(uploadLarge()).rejects.toMatchObject({ code: 'STORE_DENIED' });
    expect(await Array.fromAsync(store.list(''))).toEqual([]);
    expect(service.server.bucket(BUCKET).uploads.size).toBe(1);
    const nowMs = Date.now();
    expect(await store.sweepAbandoned!('', { olderThanMs: 60_000, nowMs })).toBe(0);
    expect(await store.sweepAbandoned!('', { olderThanMs: 60_000, nowMs: nowMs + 120_000 })).toBe(1);
    expect(service.server.bucket(BUCKET).uploads.size).toBe(0);
  });

  test('because the answer is 200 with an error inside, as S3 sends it, rejects', async () => {
    service.server.faults.add({
      operation: 'CompleteMultipartUpload',
      times: 50,
      effect: { kind: 'refuse', status: 200, code: 'InternalError' },
    });
    await expect(uploadLarge()).rejects.toMatchObject({ code: 'STORE_BUSY' });
    expect(await store.stat('large')).toBeUndefined();
    expect(service.server.bucket(BUCKET).uploads.size).toBe(0);
  });
});

test('many abandoned uploads are swept page by page, and those of other clusters are kept', async () => {
  const bucket = service.server.bucket(BUCKET);
  for (let index = 0; index < 2100; index++) {
    const key = index % 3 === 0 ? `prod-2/${index}` : `prod/${index % 50}`;
    const uploadId = String(index).padStart(6, '0');
    bucket.uploads.set(uploadId, { uploadId, key, startedAtMs: 0, parts: new Map() });
  }
  expect(await store.sweepAbandoned!('prod/', { olderThanMs: 1000, nowMs: Date.now() })).toBe(1400);
  expect([...bucket.uploads.values()].every(({ key }) => key.startsWith('prod-2/'))).toBe(true);
});

test('an upload that still receives parts is kept, however long ago it began', async () => {
  const bucket = service.server.bucket(BUCKET);
  const [now, hour] = [Date.now(), 3_600_000];
  const leave = (uploadId: string, startedHours: number, partHours: number[]): void => {
    const parts = partHours.map((hours, index) => {
      const part = { body: Buffer.alloc(1), etag: '"x"', checksums: {}, modifiedAtMs: now - hours * hour };
      return [index + 1, part] as const;
    });
    bucket.uploads.set(uploadId, {
      uploadId,
      key: 'prod/x',
      startedAtMs: now - startedHours * hour,
      parts: new Map(parts),
    });
  };
  // The newest part is on the second page.
  leave('slow', 30, [...Array.from({ length: 1000 }, () => 29), 2, 29]);
  leave('dead', 30, [29, 25]);
  leave('empty', 30, []);
  leave('young', 3, []);
  leave('endless', 24 * 8, [1]);
  const sweep = async (): Promise<number> => await store.sweepAbandoned!('', { olderThanMs: 24 * hour, nowMs: now });
  service.server.faults.add({
    operation: 'ListParts',
    times: 3,
    effect: { kind: 'refuse', status: 403, code: 'AccessDenied' },
  });
  expect(await sweep()).toBe(1);
  expect([...bucket.uploads.keys()]).toEqual(['slow', 'dead', 'empty', 'young']);
  expect(await sweep()).toBe(2);
  expect([...bucket.uploads.keys()]).toEqual(['slow', 'young']);
});

test('parts are uploaded in parallel, up to the limit', async () => {
  const { server } = service;
  const limited = await service.open({ partsInFlightMax: 2 });
  // The first part is answered only when the second is in flight.
  const until = eventually(() => expect(server.inFlightMax).toBe(2));
  server.faults.add({ operation: 'UploadPart', effect: { kind: 'hold', until } });
  await limited.putFile('large', join(service.directory, 'large'));
  await until;
  expect(server.inFlightMax).toBe(2);
});

test('all uploads of a store share its bandwidth limit', async () => {
  waitsMs = [];
  const clock = { now: () => 0, sleep: (ms: number): Promise<void> => Promise.resolve(void waitsMs.push(ms)) };
  const slow = await service.open({ bytesPerSecondMax: MEBIBYTE }, { clock });
  for (let index = 0; index < 3; index++) await slow.put(`slow/${index}`, LARGE.subarray(0, MEBIBYTE));
  expect(waitsMs).toEqual([1000, 2000]);
});
