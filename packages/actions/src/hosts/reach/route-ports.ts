import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { makeScratch } from '@etcd-ops/core';
import { addRoute } from '@etcd-ops/etcd-client';
import { SOCKET_FOLDER } from './connect-host.ts';
import { dialPort, probePort, type Port } from './dial-from-host.ts';

/**
 * Tunnels this process's etcd connections through the members' hosts. Each URL gets a local Unix socket, and connections to that socket are
 * relayed to the URL from the host. The relay authenticates with the host's client certificate, so the sockets are kept in a private
 * directory.
 */
export async function routePorts(ports: ReadonlyMap<string, Port>): Promise<AsyncDisposable> {
  await using opened = new AsyncDisposableStack();
  const { path } = opened.use(await makeScratch(SOCKET_FOLDER));
  const clients = new Set<Socket>();
  opened.defer(() => clients.forEach((client) => client.destroy()));
  for (const [index, [url, port]] of [...ports].entries()) {
    const socketPath = `${path}/${index}`;
    const server = createServer((client) => {
      clients.add(client.on('error', () => undefined).once('close', () => clients.delete(client)));
      client.once('data', (first: Buffer) => void relay(client.pause(), first, port));
    });
    await once(server.listen(socketPath), 'listening');
    opened.defer(() => void server.close());
    opened.use(addRoute(url, { socketPath, probe: () => probePort(port) }));
  }
  return opened.move();
}

async function relay(client: Socket, first: Buffer, port: Port): Promise<void> {
  // Detect HTTP/2, whose connections begin with "PRI". For HTTP/2, the TLS handshake must announce the protocol by ALPN.
  const server = await dialPort(port, first.toString('latin1', 0, 3) === 'PRI' ? 'h2' : 'http/1.1');
  if (server !== undefined) {
    server.write(first);
    // Errors are ignored here, because the etcd client reports a broken connection itself.
    await Promise.race([pipeline(client, server), pipeline(server, client)]).catch(() => undefined);
  }
  server?.destroy();
  client.destroy();
}
