import { randomBytes } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { outlastOutages } from '../common/outage-wait.ts';
import { storeFailure } from '../common/store-failures.ts';
import type { S3StoreSpec } from '../common/store-spec.ts';
import { remoteStoreOf } from './open-remote.ts';
import { PIECE_BYTES } from './read-pieces.ts';
import type { RemoteBucket } from './remote-bucket.ts';
import { readRange } from './remote-read.ts';

const CHUNK_BYTES = 1_000_000;
const FULL = randomBytes(18 * PIECE_BYTES + 5);
const MINUTE_MS = 60_000;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['performance'] });
  const cpu = vi.spyOn(process, 'threadCpuUsage').mockReturnValue({ user: 0, system: 0 });
  return () => {
    cpu.mockRestore();
    vi.useRealTimers();
  };
});

/** A store with one object. Its clock advances only in the pauses between retries, and each chunk makes the process idle for `chunkMs`. */
function distantStore(spec: Partial<S3StoreSpec> = {}) {
  const link = { chunkMs: 100, etag: '"1"', reason: 'ECONNREFUSED', downUntilMs: 0, onChunk: () => {} };
  const seen = { nowMs: 0, requests: 0, open: 0, openMax: 0, bytes: 0 };
  const reach = (): void => {
    if (seen.nowMs < link.downUntilMs) {
      throw storeFailure({ action: 'Reading', store: 'far', reason: link.reason, detail: '' });
    }
  };
  async function* body(from: number, to: number): AsyncGenerator<Buffer> {
    for (let at = from; at < to; at += CHUNK_BYTES) {
      await nextTurn();
      link.onChunk();
      reach();
      const chunk = FULL.subarray(at, Math.min(to, at + CHUNK_BYTES));
      vi.advanceTimersByTime(link.chunkMs);
      seen.bytes += chunk.length;
      yield chunk;
    }
  }
  const bucket = {
    description: 'far',
    limits: { deleteKeysMax: 1 },
    deleteBatch: async () => reach(),
    async read(key: string, { from, to = FULL.length }: { from: number; to?: number }) {
      seen.requests++;
      reach();
      seen.openMax = Math.max(seen.openMax, ++seen.open);
      const object = { key, bytes: FULL.length, modifiedAtMs: 0, etag: link.etag };
      return { object, start: from, end: to, body: body(from, to), discard: () => seen.open-- };
    },
  } as unknown as RemoteBucket;
  const clock = { now: () => seen.nowMs, sleep: async (ms: number) => void (seen.nowMs += ms) };
  const store = remoteStoreOf(bucket, { provider: 'S3', bucket: 'far', ...spec }, { clock, firstAnswerMs: 2_000 });
  const isWhole = async (): Promise<boolean> =>
    (await Array.fromAsync(store.stream('full')).then((chunks) => Buffer.concat(chunks))).equals(FULL);
  return { bucket, store, link, seen, isWhole, readByte: () => store.get('full', { length: 1 }) };
}

describe('a large object', () => {
  test.each([
    ['a slow link', 16, {}, {}],
    ['a limit of requests', 3, {}, { requestsInFlightMax: 3 }],
    ['a fast link', 1, { chunkMs: 4 }, {}],
    ['a weak ETag', 1, { etag: 'W/"1"' }, {}],
  ])('comes once and in order with %s, over %i connections', async (_, connections, traits, spec) => {
    const { link, seen, isWhole } = distantStore(spec);
    Object.assign(link, traits);
    expect(await isWhole()).toBe(true);
    expect(seen).toMatchObject({ openMax: connections, open: 0, bytes: FULL.length });
  });

  test('is not mixed with the object that replaces it', async () => {
    const { link, isWhole } = distantStore();
    link.onChunk = () => (link.etag = '"2"');
    await expect(isWhole()).rejects.toThrow('was replaced');
  });

  test('is read from the chosen version in every piece', async () => {
    const { bucket } = distantStore();
    const read = vi.spyOn(bucket, 'read');
    await Array.fromAsync(readRange(bucket, 'full', { versionId: 'old', connectionsMax: 2, length: 3 * PIECE_BYTES }));
    expect(read.mock.calls.map(([, , options]) => options?.versionId)).toEqual(['old', 'old', 'old', 'old']);
  });

  test('shares its buffers with other downloads, and returns them when its reader stops', async () => {
    const [stopped, beside, later] = [distantStore(), distantStore(), distantStore()];
    for await (const _ of stopped.store.stream('full')) {
      if (stopped.seen.requests === 1) continue;
      expect(await beside.isWhole()).toBe(true);
      break;
    }
    expect(await later.isWhole()).toBe(true);
    expect([stopped.seen.requests, beside.seen.openMax, later.seen.openMax]).toEqual([17, 2, 16]);
  });
});

describe('in an outage', () => {
  test.each(['ECONNREFUSED', 'ServiceUnavailable', 'WrongAnswer'])(
    'a restore waits through %s, says so and resumes',
    async (reason) => {
      const { link, seen, isWhole } = distantStore();
      link.onChunk = () => seen.bytes > FULL.length / 2 && Object.assign(link, { reason, downUntilMs: 8 * MINUTE_MS });
      const onProgress = vi.fn<() => void>();
      expect(await outlastOutages({ onProgress }, isWhole)).toBe(true);
      expect(onProgress).toHaveBeenCalledWith('store-outage', 0, 0);
      expect(seen.bytes).toBe(FULL.length);
    },
  );

  test('a restore gives up after ten minutes, and does not wait a second time', async () => {
    const { link, seen, readByte } = distantStore();
    await readByte();
    link.downUntilMs = Infinity;
    const twice = outlastOutages({ onProgress: () => {} }, () => readByte().catch(readByte));
    await expect(twice).rejects.toMatchObject({ code: 'STORE_UNREACHABLE' });
    expect(Math.floor(seen.nowMs / MINUTE_MS)).toBe(10);
  });

  test('a signal ends the wait', async () => {
    const { link, readByte } = distantStore();
    await readByte();
    link.downUntilMs = Infinity;
    const cancel = new AbortController();
    const waiting = outlastOutages({ signal: cancel.signal, onProgress: () => cancel.abort() }, readByte);
    await expect(waiting).rejects.toMatchObject({ code: 'CANCELLED' });
  });

  test.each([
    { what: 'a wrong address', withinMs: 7_000, isNew: true },
    { what: 'a wrong key', withinMs: 0, reason: 'InvalidAccessKeyId' },
    { what: "the user's own deadline", withinMs: 5_000, spec: { retryDeadlineMs: 5_000 } },
    { what: 'the release of a hold', withinMs: 30_000, isDelete: true },
    { what: 'other work on the same store', withinMs: 30_000, isOutside: true },
  ])('$what fails as soon as ever', async ({ withinMs, isNew, reason, spec, isDelete, isOutside }) => {
    const { store, link, seen, readByte } = distantStore(spec);
    if (isNew !== true) await outlastOutages({ onProgress: () => {} }, readByte);
    Object.assign(link, { downUntilMs: Infinity, reason: reason ?? link.reason });
    const work = (): Promise<unknown> => (isDelete === true ? store.delete(['hold']) : readByte());
    await expect(isOutside === true ? work() : outlastOutages({ onProgress: () => {} }, work)).rejects.toThrow(
      'failed at far',
    );
    expect(seen.nowMs).toBeLessThanOrEqual(withinMs);
  });
});
