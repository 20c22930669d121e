import { owners, type Bus } from '@etcd-ops/bus';
import { createLogger } from '@etcd-ops/service-kit';
import { eventually, tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { createFinalDelta } from './final-delta.ts';
import { UnflushedMark } from './unflushed-mark.ts';

test.for([true, false])('the mark of a running daemon stays only if its last flush fails: %s', async (fails) => {
  await using dir = tempDir();
  const info = async () => {
    if (fails) throw new Error('no answer');
    return { config: {}, state: { messages: 0 } };
  };
  const bus = { jsm: async () => ({ streams: { info } }) } as unknown as Bus;
  using _owner = vi
    .spyOn(Object.getPrototypeOf(owners(bus)) as ReturnType<typeof owners>, 'get')
    .mockResolvedValue(undefined);
  const logger = createLogger({ level: 'silent', name: 'test' });
  const stop = new AbortController();
  const running = createFinalDelta({ bus, clusters: () => ['prod'], logger, stateDir: dir.path }).run(stop.signal);
  const isMarked = (): boolean => new UnflushedMark(dir.path, 'prod').read() !== undefined;
  await eventually(isMarked);
  stop.abort();
  await running;
  expect(isMarked()).toBe(fails);
});
