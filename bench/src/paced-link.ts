import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

export interface LinkLimits {
  roundTripMs: number;
  /** The rate of each connection, in each direction. */
  bytesPerSecond: number;
}

/** The maximum number of bytes in flight in one direction. Beyond this limit, the sender is paused. */
const WINDOW_BYTES = 1024 * 1024;
/** Timers are set at most this often, so that the link uses little of the CPU that the measured programs need. */
const TICK_MS = 10;

/**
 * Starts a TCP proxy that adds latency and a bandwidth limit to a local server. A new connection takes an extra round trip, for the
 * handshake.
 */
export async function startPacedLink(target: string, limits: LinkLimits): Promise<{ endpoint: string } & Disposable> {
  const { hostname, port } = new URL(target);
  const server = createServer({ noDelay: true }, (client) => {
    const upstream = connect({ host: hostname, port: Number(port), noDelay: true });
    relay(client, upstream, limits);
    relay(upstream, client, limits);
    client.on('close', () => upstream.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { endpoint, [Symbol.dispose]: () => void server.close() };
}

function relay(from: Socket, to: Socket, { roundTripMs, bytesPerSecond }: LinkLimits): void {
  let sentUntilMs = performance.now() + roundTripMs;
  let bytesOnTheWay = 0;
  let delivered: Promise<unknown> = Promise.resolve();
  const deliver = async (chunk: Buffer, dueMs: number): Promise<boolean> => {
    const waitMs = dueMs - performance.now();
    if (waitMs > 0) await sleep(Math.max(waitMs, TICK_MS));
    return to.write(chunk, () => {
      if ((bytesOnTheWay -= chunk.length) < WINDOW_BYTES) from.resume();
    });
  };
  from.on('data', (chunk: Buffer) => {
    sentUntilMs = Math.max(sentUntilMs, performance.now()) + (1_000 * chunk.length) / bytesPerSecond;
    const dueMs = sentUntilMs + roundTripMs / 2;
    delivered = delivered.then(() => deliver(chunk, dueMs));
    if ((bytesOnTheWay += chunk.length) >= WINDOW_BYTES) from.pause();
  });
  from.on('end', () => void delivered.then(() => to.end()));
  from.on('error', () => to.destroy());
}
