import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';

export interface RequestCounter extends Disposable {
  endpoint: string;
  /** Returns the number of requests since the last call, by their kind. With `part`, only those whose address contains it. */
  take(part?: string): Map<string, number>;
}

/** Starts a proxy that counts the requests to an S3 server. It keeps the Host header, which is part of the signature. */
export async function startRequestCounter(target: string): Promise<RequestCounter> {
  const seen: { kind: string; address: string }[] = [];
  const server = createServer({ keepAliveTimeout: 0 }, (incoming, outgoing) => {
    const { method = '', url = '', headers } = incoming;
    const kind = new URL(url, target).searchParams.has('prefix') ? 'LIST' : method;
    seen.push({ kind, address: decodeURIComponent(url) });
    const forwarded = request(target, { method, path: url, headers }, (answer) => {
      answer.pipe(outgoing.writeHead(answer.statusCode!, answer.headers));
    });
    incoming.pipe(forwarded.on('error', () => outgoing.destroy()));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    take(part = '') {
      const taken = seen.splice(0).filter(({ address }) => address.includes(part));
      return new Map([...Map.groupBy(taken, ({ kind }) => kind)].map(([kind, all]) => [kind, all.length]));
    },
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}
