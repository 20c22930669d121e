import { once } from 'node:events';
import type { Http2Server, ServerHttp2Stream } from 'node:http2';
import type { AddressInfo, Server } from 'node:net';
import { eventually } from '@etcd-ops/test-kit';

export const GRPC = { ':status': 200, 'content-type': 'application/grpc' };

/** @returns the port. */
export async function listen(server: Http2Server | Server, host = '127.0.0.1'): Promise<number> {
  server.listen(0, host);
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

export async function close(server: Http2Server | Server): Promise<void> {
  await new Promise((resolve) => server.close(resolve));
}

export function respond(
  stream: ServerHttp2Stream,
  trailers: Record<string, string>,
  body: Buffer | string = 'body',
): void {
  stream.respond(GRPC, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers(trailers));
  stream.end(body);
}

/** Sends the piece repeatedly, and counts the bytes that were accepted. */
export function flood(stream: ServerHttp2Stream, piece: Buffer, taken: { bytes: number }): void {
  stream.respond(GRPC);
  const write = (): void => {
    stream.write(piece, (error) => {
      if (error !== null && error !== undefined) return;
      taken.bytes += piece.length;
      write();
    });
  };
  write();
}

/** Waits until no more bytes move: the flow-control window is full, and so are the server's own buffers. */
export async function whenBlocked(takenBytes: () => number): Promise<void> {
  let before = -1;
  await eventually(
    () => {
      const taken = takenBytes();
      const isStill = taken === before;
      before = taken;
      return isStill;
    },
    { intervalMs: 300 },
  );
}
