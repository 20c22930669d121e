import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { eventually, useRealTimeouts } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { EtcdMember } from '../etcd-member.ts';

test('a closed client leaves no connection to a server that never answers the TLS handshake', async () => {
  useRealTimeouts();
  const open = new Set<Socket>();
  const server = createServer((socket) => {
    open.add(socket.resume());
    socket.on('error', () => {}).on('close', () => open.delete(socket));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const endpoint = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const member = new EtcdMember(endpoint, { endpoints: [endpoint] });
  try {
    const asking = member.status({ timeoutMs: 500 });
    await Promise.all([once(server, 'connection'), expect(asking).rejects.toThrow(endpoint)]);
    member[Symbol.dispose]();
    await eventually(() => open.size === 0);
  } finally {
    for (const socket of open) socket.destroy();
    server.close();
  }
});
