import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { connectBus, type Bus } from '../connection.ts';
import { readConnectionFile } from './start-private-server.ts';

/** The relay shares its event loop with the caller, which may be a daemon that is starting its services. */
const CONNECT_TIMEOUT_MS = 60_000;

/**
 * Connects to the private server of a state directory, and stays with it when the daemon restarts. Each start has another port and token,
 * and the client library reconnects only to the addresses that it began with. So it gets the address of a relay in this process. The relay
 * adds no right: the server still asks for its token.
 * @throws EtcdOpsError BUS_UNREACHABLE when no daemon runs there now.
 */
export async function connectToDaemon(stateDir: string, name: string): Promise<Bus> {
  let token = '';
  const relay = async (client: Socket): Promise<void> => {
    client.on('error', () => client.destroy());
    const file = await readConnectionFile(stateDir);
    if (file === undefined || client.destroyed) return void client.destroy();
    // The client sends it after the greeting of this server.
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
    void bus.nc.closed().then(() => listener.close());
    return bus;
  } catch (error) {
    listener.close();
    throw error;
  }
}
