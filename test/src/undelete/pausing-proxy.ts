import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';

export interface PausingProxy extends Disposable {
  readonly url: string;
  isPaused(): boolean;
  /** Forwards the data that was held back, and all later data. */
  release(): void;
}

/**
 * A proxy in front of an etcd without TLS that holds all requests, beginning with the first bytes that match `mark`. A writer behind it
 * stays in the middle of its work, however late the test acts.
 */
export async function pausingProxy(endpoint: string, mark: RegExp): Promise<PausingProxy> {
  const { hostname: host, port } = new URL(endpoint);
  const sockets: Socket[] = [];
  const queued: (readonly [Socket, Buffer])[] = [];
  let isReleased = false;
  const server = createServer((client) => {
    const target = connect({ host, port: Number(port) });
    const end = (): void => [client, target].forEach((socket) => socket.destroy());
    for (const socket of [client, target]) sockets.push(socket.setNoDelay(true).on('error', end).on('close', end));
    target.pipe(client);
    client.on('data', (bytes: Buffer) => {
      if (!isReleased && (queued.length > 0 || mark.test(bytes.toString('latin1')))) queued.push([target, bytes]);
      else target.write(bytes);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    isPaused: () => queued.length > 0,
    release() {
      isReleased = true;
      for (const [target, bytes] of queued.splice(0)) target.write(bytes);
    },
    [Symbol.dispose]() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
