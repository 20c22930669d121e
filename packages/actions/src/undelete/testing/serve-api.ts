import { once } from 'node:events';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { isKubernetesError } from '@etcd-ops/kubernetes/api';
import { objectIn, parseJson } from '@etcd-ops/kubernetes/objects';
import { onTestFinished } from 'vitest';
import type { MemoryApi } from './memory-api.ts';

/** Serves the API over HTTP until the test ends, and returns its address. */
export async function serveApi(api: MemoryApi): Promise<string> {
  const answer = (method: string, url: string, body: Buffer): [status: number, content: object] => {
    try {
      return [200, api.answer(method, url, body.length === 0 ? {} : objectIn(parseJson(body)))];
    } catch (error) {
      return [isKubernetesError(error) ? error.status : 500, { message: String(error) }];
    }
  };
  const server = createServer((request, response) => {
    void buffer(request).then((body) => {
      const [status, content] = answer(request.method!, request.url!, body);
      return response.writeHead(status).end(JSON.stringify(content));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const address = server.address();
  return `http://127.0.0.1:${typeof address === 'object' ? address?.port : ''}`;
}
