import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { Readable } from 'node:stream';
import type { GcsServer } from '@etcd-ops/test-kit';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { storeFailure } from '../common/store-failures.ts';
import { imitateGcs, hurriedClock, type ImitatedCloud } from '../testing/imitated-clouds.ts';

const MEBIBYTE = 1024 * 1024;
const LARGE = randomBytes(15 * MEBIBYTE + 777);

let service: ImitatedCloud<GcsServer>;
beforeEach(async () => {
  service = await imitateGcs();
});
afterEach(async () => await service[Symbol.asyncDispose]());

describe('a resumable upload', () => {
  const upload = async (content: Buffer, as: 'file' | 'stream', spec = {}): Promise<void> => {
    const store = await service.open({ partsInFlightMax: 1, ...spec }, { clock: hurriedClock() });
    await writeFile(service.directory.file('large'), content);
    if (as === 'file') await store.putFile('large', service.directory.file('large'));
    else await store.putStream('large', Readable.from([content]));
    expect(service.server.objects.find('large')!.body.equals(content)).toBe(true);
  };
  /** The first byte of each request, in MiB. */
  const offsets = (): number[] =>
    service.server.seen
      .flatMap(({ headers }) => /^bytes (\d+)/.exec(headers['content-range'] ?? '')?.[1] ?? [])
      .map((at) => Number(at) / MEBIBYTE);

  test('sends a file in one request, but in parts where its rate is limited', async () => {
    await upload(LARGE, 'file');
    expect(offsets()).toEqual([0]);
    await upload(LARGE, 'file', { bytesPerSecondMax: MEBIBYTE });
    expect(offsets()).toEqual([0, 0, 5, 10, 15]);
  });

  test('skips what a broken request has delivered', async () => {
    service.server.keptBytesMax = 12 * MEBIBYTE;
    service.server.faults.add({ operation: 'append', effect: { kind: 'lose-answer' } });
    await upload(LARGE, 'file');
    expect(offsets()).toEqual([0, 0, 12, 15]);
  });

  test('sends again what the store did not keep', async () => {
    service.server.keptBytesMax = 3 * MEBIBYTE;
    await upload(LARGE.subarray(0, 10 * MEBIBYTE + 1), 'stream');
    expect(offsets()).toEqual([0, 3, 5, 8, 10]);
  });

  test('ends a stream at the edge of a piece, and rounds a part size that Google would refuse', async () => {
    await upload(LARGE.subarray(0, 12 * MEBIBYTE), 'stream', { partBytes: 6_000_000 });
    expect(offsets()).toEqual([0, 6]);
    expect(service.server.seen.at(-1)!.headers['content-range']).toBe(`bytes */${12 * MEBIBYTE}`);
  });

  test('is cancelled when the store keeps nothing', async () => {
    service.server.keptBytesMax = 0;
    await expect(upload(LARGE, 'stream')).rejects.toMatchObject({ code: 'STORE_FAILED' });
    expect(service.server.sessions.size).toBe(0);
  });

  test('that the store has lost may be tried again, and an older object does not pass for it', async () => {
    service.server.objects.write({ key: 'large', body: Buffer.alloc(LARGE.length) }, 1);
    service.server.faults.add({ operation: 'append', effect: { kind: 'refuse', status: 410, code: 'gone' } });
    await expect(upload(LARGE, 'file')).rejects.toMatchObject({ code: 'STORE_FAILED', retriable: true });
  });
});

test('the settings of a bucket show its policy, and the rules that can meet backups', async () => {
  service.server.settings = {
    retentionPolicy: { retentionPeriod: '604800', isLocked: true },
    lifecycle: {
      rule: [
        { action: { type: 'Delete' }, condition: { daysSinceNoncurrentTime: 30 } },
        { action: { type: 'Delete' }, condition: { age: 90, matchesPrefix: ['a/', 'b/'] } },
        { action: { type: 'Delete' }, condition: { age: 1, isLive: false } },
      ],
    },
  };
  expect(await (await service.open()).bucketFacts!()).toMatchObject({
    versioning: 'off',
    objectLock: { enabled: true, defaultMode: 'compliance', defaultDays: 7 },
    lifecycle: [
      { id: '1', prefix: '', expireVersionsAfterDays: 30 },
      { id: '2', prefix: 'a/', expireAfterDays: 90 },
      { id: '2', prefix: 'b/', expireAfterDays: 90 },
      { id: '3', prefix: '', expiresAllVersions: true },
    ],
  });
});

test.for([
  [{ retentionPolicy: { isLocked: true } }, { mode: 'compliance', ofBucket: true }],
  [
    { retentionPolicy: {}, objectRetention: { mode: 'Enabled' } },
    { mode: 'governance', ofBucket: false },
  ],
] as const)('the policy of a bucket with %j is a lock with %j', async ([settings, expected]) => {
  service.server.settings = settings;
  service.server.objectFields = { retentionExpirationTime: '2027-01-01T00:00:00Z', temporaryHold: true };
  service.server.objects.write({ key: 'a', body: Buffer.from('x') }, 1);
  const store = await service.open();
  for (const lock of await Promise.all([store.objectLock!('a'), store.objectLock!('a')])) {
    expect(lock).toEqual({ ...expected, retainUntilMs: Date.UTC(2027, 0), legalHold: true });
  }
  expect(service.server.count('bucket')).toBe(1);
});

test.for(['orgPolicyConstraintFailed', 'conditionNotMet'])(
  'a 412 %s does not pass for an object that exists',
  async (code) => {
    const effect = { kind: 'refuse', status: 412, code, message: 'Request violates a constraint.' } as const;
    service.server.faults.add({ operation: 'insert', effect });
    await expect((await service.open()).put('a', Buffer.from('x'), { ifAbsent: true })).rejects.toMatchObject({
      code: 'STORE_REFUSED',
      message: expect.stringContaining(code),
      cause: { message: expect.stringContaining('violates a constraint') },
    });
  },
);

test("a denied write or deletion has Google's reason in its message, and names Google's page and the access scope", async () => {
  const store = await service.open();
  await store.put('old', Buffer.from('x'));
  const message = 'Provided scope(s) are not authorized';
  for (const operation of ['insert', 'delete']) {
    service.server.faults.add({ operation, effect: { kind: 'refuse', status: 403, code: 'forbidden', message } });
  }
  const denied = {
    code: 'STORE_DENIED',
    message: expect.stringContaining(message),
    remedy: expect.stringMatching(/docs\/operations\/gcs\.md.*access scope/),
    facts: { remedyZh: expect.stringContaining('docs/zh/operations/gcs.md') },
  };
  await expect(store.put('new', Buffer.from('x'))).rejects.toMatchObject(denied);
  await expect(store.delete(['old'])).rejects.toMatchObject(denied);
});

test('a reason that quotes the token is shown without it, on one line', () => {
  const refusal = { action: 'Writing a', store: 'GCS b', status: 403, reason: 'forbidden', secrets: ['ya29.token'] };
  expect(storeFailure({ ...refusal, detail: 'No scope for\nya29.token.' }).message).toBe(
    'Writing a failed at GCS b: access denied (forbidden): No scope for ***',
  );
});
