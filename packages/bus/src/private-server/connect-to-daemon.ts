import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { connectBus, type Bus } from '../connection.ts';
import { readConnectionFile } from './start-private-server.ts';

/**
 * The timeout for connecting to the daemon's nats-server. The connection goes through a TCP relay in this process. The timeout is long,
 * because this process may be a daemon that is too busy starting its services to run the relay promptly.
 */
const CONNECT_TIMEOUT_MS = 60_000;

/**
 * Connects to the nats-server that a daemon runs in its state directory, and reconnects when the daemon restarts. Each start has a new port
 * and token, but the NATS client reconnects only to its initial addresses. So the client connects to a TCP relay in this process, and the
 * relay looks up the current port. The relay gives other local users no access, because the server still requires its token.
 * @param mayBeAbsent If no daemon is active, the bus is returned disconnected, and connects when one becomes active.
 * @throws EtcdOpsError BUS_UNREACHABLE when no daemon runs there now.
 */
export async function connectToDaemon(stateDir: string, name: string, { mayBeAbsent = false } = {}): Promise<Bus> {
  let token = '';
  let greeted: Socket | undefined;
  let mayGreet = mayBeAbsent;
  const relay = async (client: Socket): Promise<void> => {
    client.on('error', () => client.destroy());
    const file = await readConnectionFile(stateDir);
    if (file === undefined && mayGreet) return greet((greeted = client));
    if (file === undefined || client.destroyed) return void client.destroy();
    // The NATS client sends the token only after the server's greeting, so it will use the updated token.
    token = file.token;
    const { hostname, port } = new URL(file.url);
    const server = connect({ host: hostname, port: Number(port), noDelay: true });
    server.on('error', () => server.destroy()).on('close', () => client.destroy());
    client.on('close', () => server.destroy());
    client.pipe(server).pipe(client);
  };
  const listener = createServer({ noDelay: true }, (client) => void relay(client)).unref();
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  try {
    const url = `nats://127.0.0.1:${(listener.address() as AddressInfo).port}`;
    const bus = await connectBus({ url, name, currentToken: () => token, connectTimeoutMs: CONNECT_TIMEOUT_MS });
    mayGreet = false;
    if (greeted !== undefined) await disconnect(bus, greeted);
    void bus.nc.closed().then(() => listener.close());
    return bus;
  } catch (error) {
    listener.close();
    throw error;
  }
}

/**
 * Answers a client's handshake in place of a server (docs.nats.io/reference/reference-protocols/nats-protocol). The NATS client provides a
 * connection object, and begins to reconnect, only after one successful handshake.
 */
function greet(client: Socket): void {
  client.write('INFO {"version":"2.9.0","proto":1,"headers":true,"max_payload":1048576}\r\n');
  createInterface({ input: client })
    .on('error', () => client.destroy())
    .on('line', (line) => line === 'PING' && client.write('PONG\r\n'));
}

async function disconnect(bus: Bus, socket: Socket): Promise<void> {
  const noticed = Promise.withResolvers<unknown>();
  const unsubscribe = bus.onStatus(noticed.resolve);
  socket.destroy();
  await noticed.promise;
  unsubscribe();
}
