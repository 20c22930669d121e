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

test('a server that closes the connection after its greeting fails the attempt without a timeout', async () => {
  await using dying = createServer((socket) => {
    socket.write('INFO {"server_id":"test","version":"2.10.27","proto":1,"max_payload":1048576}\r\n');
    socket.once('data', () => socket.destroy());
  });
  await once(dying.listen(0, '127.0.0.1'), 'listening');
  const url = `nats://127.0.0.1:${(dying.address() as AddressInfo).port}`;
  await expect(connectBus({ url, name: 'test', connectTimeoutMs: 20_000 })).rejects.toThrow('CONNECTION_REFUSED');
});
