import { once } from 'node:events';
import { request } from 'node:http';
import fastify from 'fastify';
import { expect, onTestFinished, test } from 'vitest';
import { ANONYMOUS } from '../access/session.ts';
import { recordActions, type AuditLine } from './audit.ts';

test('an action is recorded with an address, even if the client has closed the connection', async () => {
  const app = fastify();
  onTestFinished(async () => await app.close());
  const recorded = Promise.withResolvers<AuditLine>();
  recordActions(app, recorded.resolve);
  const received = Promise.withResolvers<void>();
  app.post('/', { config: { needs: 'admin', values: 'none', clusters: 'none' } }, async (asked) => {
    Object.assign(asked, { session: ANONYMOUS });
    received.resolve();
    await once(asked.socket, 'close');
    throw new Error('The action has failed');
  });
  const client = request(await app.listen({ host: '127.0.0.1', port: 0 }), { method: 'POST' });
  client.on('error', () => undefined).end();
  await received.promise;
  client.destroy();
  expect(await recorded.promise).toMatchObject({ action: 'POST /', address: 'unknown' });
});
