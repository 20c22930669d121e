import { once } from 'node:events';
import { eventually, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { systemClock, type Clock } from '../../base/clock.ts';
import { responseTimeout } from '../../base/response-timer.ts';
import { LocalStore } from '../local/local-store.ts';
import { hurriedClock, imitateAzure, imitateGcs } from '../testing/imitated-clouds.ts';
import { ImitatedS3 } from '../testing/imitated-s3.ts';
import { unlessAborted } from './part-reader.ts';

const NEVER = new Promise<never>(() => {});
const passed = responseTimeout(1);
await once(passed, 'abort');
const silence = (where: string) => ({
  code: 'STORE_UNREACHABLE',
  message: expect.stringContaining(`${where} did not respond in time`),
});

describe.for([
  ['a deadline', passed.reason as unknown],
  ['a stop', undefined],
] as const)('%s', ([, reason]) => {
  const ending = () => {
    const controller = new AbortController();
    return { signal: AbortSignal.any([controller.signal]), end: () => controller.abort(reason) };
  };
  const unlessStopped = (failure: object): object => (reason === undefined ? { code: 'CANCELLED' } : failure);

  test.for([
    ['S3', () => ImitatedS3.start()],
    ['Azure', () => imitateAzure()],
    ['Google', imitateGcs],
  ] as const)('ends a call to a silent %s, and the calls after it', async ([, start]) => {
    await using service = await start();
    const [store, { signal, end }] = [await service.open(), ending()];
    service.server.faults.add({ matches: () => (end(), true), effect: { kind: 'hold', until: NEVER } });
    const expected = unlessStopped(silence(store.description));
    await expect(Array.fromAsync(store.list('', { signal }))).rejects.toMatchObject(expected);
    await expect(Array.fromAsync(store.list('', { signal }))).rejects.toMatchObject(expected);
    await expect(store.put('a', Buffer.from('x'), { signal })).rejects.toMatchObject(expected);
  });

  test('ends the pause after a failure', async () => {
    await using service = await ImitatedS3.start();
    const { signal, end } = ending();
    const clock: Clock = { now: Date.now, sleep: (ms) => (end(), systemClock.sleep(ms, signal)) };
    service.server.faults.add({ effect: { kind: 'lose-answer' } });
    await expect((await service.open({}, { clock })).get('a', { signal })).rejects.toMatchObject(
      unlessStopped({
        message: expect.stringContaining(`${service.server.endpoint}: the connection failed (ECONNRESET)`),
      }),
    );
  });

  test('ends the attempt after a failure', async () => {
    await using service = await ImitatedS3.start();
    const { signal, end } = ending();
    const clock = hurriedClock();
    service.server.faults.add({ effect: { kind: 'refuse', status: 503, code: 'SlowDown' } });
    service.server.faults.add({ effect: { kind: 'hold', until: NEVER } });
    const reading = (await service.open({}, { clock })).get('a', { signal });
    await eventually(() => clock.now() > 0);
    end();
    await expect(reading).rejects.toMatchObject(unlessStopped({ code: 'STORE_BUSY' }));
  });

  test('ends a download that has begun', async () => {
    await using service = await ImitatedS3.start();
    const [store, { signal, end }] = [await service.open(), ending()];
    await store.put('a', Buffer.alloc(500_000));
    const chunks = store.stream('a', { signal })[Symbol.asyncIterator]();
    await chunks.next();
    end();
    await expect(chunks.next()).rejects.toMatchObject(unlessStopped(silence(service.server.endpoint)));
  });

  test('ends the wait for a folder that hangs', async () => {
    await using dir = tempDir();
    const { signal, end } = ending();
    const store = new LocalStore(dir.path, { limit: () => (end(), unlessAborted(NEVER, signal)) });
    await expect(store.get('a', { signal })).rejects.toMatchObject(unlessStopped(silence(dir.path)));
    await expect(Array.fromAsync(store.list('', { signal }))).rejects.toMatchObject(unlessStopped(silence(dir.path)));
  });
});
