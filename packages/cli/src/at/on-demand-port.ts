import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';

export interface OnDemandPort extends AsyncDisposable {
  readonly port: number;
}

/**
 * Listens on 127.0.0.1, and forwards each connection to the port that `start` returns. The bytes are forwarded unchanged, so TLS terminates
 * at the upstream server. The connection is closed if `start` fails.
 */
export async function listenOnDemand(start: () => Promise<number>): Promise<OnDemandPort> {
  const sockets = new Set<Socket>();
  const server = createServer({ noDelay: true }, (client) => {
    sockets.add(client);
    client.on('error', () => client.destroy()).once('close', () => sockets.delete(client));
    const join = (port: number): void => {
      if (client.destroyed) return;
      const upstream = connect({ host: '127.0.0.1', port, noDelay: true }).on('error', () => client.destroy());
      client.once('close', () => upstream.destroy());
      client.pipe(upstream).pipe(client);
    };
    start().then(join, () => client.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    [Symbol.asyncDispose]: async () => {
      const closed = once(server.close(), 'close');
      for (const socket of sockets) socket.destroy();
      await closed;
    },
  };
}
