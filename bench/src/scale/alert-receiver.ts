import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { notificationSchema } from '@etcd-ops/bus';

export interface AlertReceiver extends AsyncDisposable {
  url: string;
  /** Returns the alerts that have begun to fire since the last call. */
  take: () => { id: string; text: string }[];
}

/** Starts the webhook of a fleet. */
export async function startAlertReceiver(): Promise<AlertReceiver> {
  const bodies: unknown[] = [];
  const server = createServer((request, response) => {
    json(request).then(
      (body) => {
        bodies.push(body);
        response.end();
      },
      () => response.destroy(),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    take: () =>
      bodies
        .splice(0)
        .flatMap((body) => notificationSchema.parse(body).happenings)
        .filter(({ problem }) => problem?.state !== 'ended')
        .map(({ problem, what, text }) => ({ id: problem?.id ?? what, text })),
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}
