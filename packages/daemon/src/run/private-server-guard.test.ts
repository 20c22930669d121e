import { appendFile, mkdir, rm, writeFile } from 'node:fs/promises';
import { systemClock } from '@etcd-ops/service-kit';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { createPrivateServerGuard } from './private-server-guard.ts';

const clock = { ...systemClock, sleep: (_: number, signal?: AbortSignal) => systemClock.sleep(5, signal) };

async function scene(takesWrites = () => Promise.resolve(true)) {
  const dir = tempDir();
  await writeFile(dir.file('nats.json'), '{}');
  const { promise: exited, resolve: end } = Promise.withResolvers<void>();
  const stop = new AbortController();
  const onLost = vi.fn<() => void>();
  const guard = createPrivateServerGuard({ server: { exited }, stateDir: dir.path, clock, onLost, takesWrites });
  const running = guard.run(stop.signal);
  return { dir, end, stop, running, onLost, [Symbol.asyncDispose]: () => dir.remove() };
}

test('ends without a failure when the daemon stops', async () => {
  await using it = await scene();
  it.stop.abort();
  await it.running;
  expect(it.onLost).not.toHaveBeenCalled();
});

test('ends the services with a reason when the server exits or the state directory is removed', async () => {
  await using one = await scene();
  one.end();
  await expect(one.running).rejects.toMatchObject({ code: 'BUS_FAILED', message: expect.stringContaining('exited') });
  expect(one.onLost).toHaveBeenCalledOnce();
  await using other = await scene();
  // Set up before the removal, because the guard checks again at once here.
  const failed = expect(other.running).rejects.toMatchObject({
    code: 'DISK_FAILED',
    message: expect.stringContaining(`${other.dir.path} was removed`),
  });
  await rm(other.dir.path, { recursive: true });
  await failed;
});

test('ends the services when three recent writes have failed, and not for fewer', async () => {
  const answers = [false, false, ...Array<boolean>(8).fill(true), false, false, true, false];
  await using it = await scene(() => Promise.resolve(answers.shift()!));
  await expect(it.running).rejects.toThrow('rejects writes');
  expect(answers).toEqual([]);
  expect(it.onLost).toHaveBeenCalledOnce();
});

test('ends the services when one stream keeps failing, which only the log of the server shows', async () => {
  await using it = await scene(async (): Promise<boolean> => {
    await mkdir(it.dir.file('nats'), { recursive: true });
    await appendFile(it.dir.file('nats/nats.log'), '[ERR] JetStream failed to store a msg: no space left on device\n');
    return true;
  });
  await expect(it.running).rejects.toThrow('rejects writes');
});
