import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { randomInt } from 'node:crypto';

/**
 * The start of the port range. The range lies below the operating systems' ephemeral ports, so an outgoing connection cannot take a
 * server's port while the server starts or restarts. It lies above 10080, because `fetch` and browsers block some ports up to that number
 * (Fetch standard, "Port blocking").
 */
export const FIRST_PORT = 10_081;
export const LAST_PORT = 15_999;

/** The next port to try. The first port is random, so that different processes try different ports. */
let nextPort = randomInt(FIRST_PORT, LAST_PORT + 1);

/** Returns `count` different free ports. They stay reserved until this process exits, so no other caller of this function gets them. */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  for (let tries = 0; ports.length < count; tries++) {
    if (tries > LAST_PORT - FIRST_PORT) {
      throw new Error(`Could not find ${count} free ports from ${FIRST_PORT} to ${LAST_PORT}`);
    }
    const port = nextPort;
    nextPort = port === LAST_PORT ? FIRST_PORT : port + 1;
    if ((await reserve(port)) && (await isFree(port))) ports.push(port);
  }
  return ports;
}

/**
 * Reserves a TCP port across processes by binding the UDP port with the same number, which no server uses. The operating system grants the
 * UDP port to only one process, and releases it when that process exits.
 *
 * The reservation is needed because a server may take seconds to start listening. Another process could take the port in the meantime, and
 * clients would then reach the wrong server.
 */
async function reserve(port: number): Promise<boolean> {
  const socket = createSocket('udp4').unref();
  socket.bind(port, '127.0.0.1');
  try {
    await once(socket, 'listening');
    return true;
  } catch (error) {
    socket.close();
    return rethrowUnlessInUse(error);
  }
}

async function isFree(port: number): Promise<boolean> {
  const server = createServer().listen(port, '127.0.0.1');
  try {
    await once(server, 'listening');
  } catch (error) {
    return rethrowUnlessInUse(error);
  }
  server.close();
  await once(server, 'close');
  return true;
}

function rethrowUnlessInUse(error: unknown): false {
  if ((error as NodeJS.ErrnoException).code === 'EADDRINUSE') return false;
  throw error;
}
