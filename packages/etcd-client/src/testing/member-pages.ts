import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

/** Serves the metrics and the command line of a member on this host. A test changes `open` and `flags` at any time. */
export async function serveMemberPages() {
  const state = { open: { Snapshot: 0, Defragment: 0 }, flags: [] as string[], hasMetrics: true };
  const server = createServer(({ url }, response) => {
    if (url === '/debug/vars') return void response.end(`"cmdline": ${JSON.stringify(['etcd', ...state.flags])}`);
    const counters = Object.entries(state.open).flatMap(([method, count]) => [
      `grpc_server_handled_total{grpc_code="OK",grpc_method="${method}",grpc_type="unary"} 20`,
      `grpc_server_handled_total{grpc_code="Canceled",grpc_method="${method}",grpc_type="unary"} 3`,
      `grpc_server_started_total{grpc_method="${method}",grpc_type="unary"} ${23 + count}`,
    ]);
    response.end(state.hasMetrics ? ['etcd_server_id{server_id="1"} 1', ...counters].join('\n') : '');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return Object.assign(state, { endpoint, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() });
}
