import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { eventually, useRealTimeouts } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { connectBus } from './connection.ts';

useRealTimeouts();

/**
 * An attempt that succeeds late would create a second connection of the same client. Answers that arrive on a different connection than
 * their requests are refused.
 */
test('a connection attempt that takes too long is aborted', async () => {
  const open = new Set<Socket>();
  const silent = createServer((socket) => {
    open.add(socket);
    socket.resume().on('close', () => open.delete(socket));
  });
  await using _ = {
    [Symbol.asyncDispose]: async () => {
      for (const socket of open) socket.destroy();
      await silent[Symbol.asyncDispose]();
    },
  };
  await once(silent.listen(0, '127.0.0.1'), 'listening');
  const url = `nats://127.0.0.1:${(silent.address() as AddressInfo).port}`;
  const accepted = once(silent, 'connection');
  const connected = connectBus({ url, name: 'test', connectTimeoutMs: 200 });
  await expect(connected).rejects.toMatchObject({ code: 'BUS_UNREACHABLE' });
  await accepted;
  await eventually(() => open.size === 0);
});
