import { lastDone, type Bus } from '@etcd-ops/bus';
import { openStore, systemClock } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { CaptureMemory } from '../capture/capture-memory.ts';
import { catchUpByFull } from './catch-up-full.ts';

type Arguments = Parameters<typeof catchUpByFull>;

test.for([
  [{ code: 'SPOOL_FULL' }, 'the repeated full'],
  [{ code: 'STORE_FAILED', facts: { reserveBytes: 1 } }, 'the repeated full'],
  [{ code: 'STORE_FAILED' }, 'its own full'],
] as const)('after the failure %j, a catch-up ends with %s', async ([failure, expected]) => {
  await using dir = tempDir();
  const ends: object[] = [];
  const publish = async (_: string, task: string): Promise<object> => {
    const { id } = JSON.parse(task) as { id: string };
    ends.push(
      { taskId: id, finishedAt: '1', summary: { failure: { ...failure, message: 'its own full' } } },
      { taskId: 'next', finishedAt: '2', summary: { failure: { message: 'the repeated full' } } },
    );
    return {};
  };
  const bus = { js: { publish } } as unknown as Bus;
  const documents = Object.getPrototypeOf(lastDone(bus)) as { get: () => Promise<unknown> };
  using _ = vi.spyOn(documents, 'get').mockImplementation(async () => ({ value: ends.shift() }));
  const tools = {
    context: { bus, openStore, clock: systemClock },
    spec: { name: 'prod', store: { provider: 'Local', bucket: dir.path }, timeouts: { snapshotMs: 60_000 } },
    telemetry: { cluster: 'prod', logger: { info: () => undefined } },
    settings: { fullRequestDelayMs: 1, catchUpGraceMs: 0, catchUpPollMs: 1 },
    memory: new CaptureMemory(),
    signal: new AbortController().signal,
  } as unknown as Arguments[1];
  const point = { timeline: 1, revision: 5 } as Arguments[0];
  await expect(catchUpByFull(point, tools, async () => undefined)).rejects.toThrow(expected);
});
