import type { Right } from '@etcd-ops/http-api';
import fastify, { type FastifyInstance } from 'fastify';
import { expect, test } from 'vitest';
import { ANONYMOUS } from '../access/session.ts';
import { checkRight, requireDeclarations } from './route-access.ts';

function appFor(rights: readonly Right[]): FastifyInstance {
  const app = fastify();
  requireDeclarations(app);
  app.addHook('onRequest', async (request) => {
    const can = (right: Right, cluster = 'prod'): boolean => cluster === 'prod' && rights.includes(right);
    request.session = { ...ANONYMOUS, can };
    checkRight(request);
  });
  return app;
}

test('refuses to start with a route of the API that has no declaration', async () => {
  const app = appFor([]);
  expect(() => app.get('/api/v1/open', async () => 'everything')).toThrow('GET /api/v1/open must declare');
  const inPlugin = app.register(async (plugin) => void plugin.put('/late', async () => 'everything'), {
    prefix: '/api/v1',
  });
  await expect(inPlugin).rejects.toThrow('PUT /api/v1/late must declare');
});

test('refuses to start with a route that returns values of a cluster for which no permission is checked', () => {
  const config = { needs: 'read', values: 'all', clusters: 'permitted' } as const;
  expect(() => appFor([]).get('/api/v1/export', { config }, async () => 'all')).toThrow('must name that cluster');
});

test('answers only sessions with the right of the route, for the cluster of the path', async () => {
  const app = appFor(['see', 'read']);
  app.get(
    '/api/v1/clusters/:cluster/value',
    { config: { needs: 'read', values: 'none', clusters: 'own' } },
    async () => 'value',
  );
  app.put(
    '/api/v1/clusters/:cluster/value',
    { config: { needs: 'write', values: 'none', clusters: 'own' } },
    async () => 'written',
  );
  const status = async (method: 'GET' | 'HEAD' | 'PUT', cluster: string): Promise<number> =>
    (await app.inject({ method, url: `/api/v1/clusters/${cluster}/value` })).statusCode;
  expect(await status('GET', 'prod')).toBe(200);
  expect(await status('GET', 'other')).not.toBe(200);
  expect(await status('HEAD', 'other')).not.toBe(200);
  expect(await status('PUT', 'prod')).not.toBe(200);
});
