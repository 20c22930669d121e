import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { eventually, useRealTimeouts } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { EtcdMember } from '../etcd-member.ts';

// An open socket keeps the process alive. @grpc/grpc-js closes this one only with its patch (patches/).
test.for(['http', 'https'])('closing a member ends a connection over %s that was never answered', async (scheme) => {
  useRealTimeouts();
  const sockets: Socket[] = [];
  await using server = createServer((socket) => sockets.push(socket.resume())).listen(0, '127.0.0.1');
  using owned = new DisposableStack();
  owned.defer(() => sockets.forEach((socket) => socket.destroy()));
  await once(server, 'listening');
  const endpoint = `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const tls = scheme === 'https' && { tls: { insecureSkipVerify: true } };
  {
    using member = new EtcdMember(endpoint, { endpoints: [endpoint], connectTimeoutMs: 200, ...tls });
    await expect(member.status({ timeoutMs: 200 })).rejects.toMatchObject({ code: 'ETCD_UNREACHABLE' });
  }
  await eventually(() => sockets.length > 0 && sockets.every(({ closed }) => closed));
});
