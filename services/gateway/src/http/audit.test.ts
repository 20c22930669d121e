import fastify from 'fastify';
import { expect, test } from 'vitest';
import { ANONYMOUS } from '../access/session.ts';
import { recordActions, type AuditLine } from './audit.ts';
import { valuesInSearch } from './seen-values.ts';

test('records what was changed, with long names cut', async () => {
  const lines: AuditLine[] = [];
  await using app = fastify();
  app.addHook('onRequest', async (request) => void (request.session = ANONYMOUS));
  recordActions(app, (line) => void lines.push(line));
  app.post('/clusters/:cluster', { config: { needs: 'write', values: 'none', clusters: 'none' } }, async (request) => {
    request.auditFacts = { puts: ['config/limits', 'x'.repeat(600)], revision: 7 };
    return {};
  });
  await app.inject({ method: 'POST', url: '/clusters/prod?prefix=config/' });
  const puts = ['config/limits', `${'x'.repeat(500)}... (600 characters)`];
  expect(lines).toMatchObject([{ cluster: 'prod', outcome: 'ok', about: { prefix: 'config/', puts, revision: 7 } }]);
});

test('records how work ended that went on after its answer had begun', async () => {
  const lines: AuditLine[] = [];
  await using app = fastify();
  app.addHook('onRequest', async (request) => void (request.session = ANONYMOUS));
  recordActions(app, (line) => void lines.push(line));
  const ended = Promise.withResolvers<void>();
  app.post('/clusters/:cluster', { config: { needs: 'write', values: 'none', clusters: 'none' } }, async (request) => {
    request.auditFacts = { prefix: 'config/', result: 'begun' };
    void ended.promise.then(() => request.recordEnd('ETCD_UNREACHABLE', { result: 'failed' }));
    return {};
  });
  await app.inject({ method: 'POST', url: '/clusters/prod' });
  ended.resolve();
  await ended.promise;
  expect(lines).toMatchObject([
    { cluster: 'prod', outcome: 'ok', about: { prefix: 'config/', result: 'begun' } },
    { cluster: 'prod', outcome: 'ETCD_UNREACHABLE', about: { prefix: 'config/', result: 'failed' } },
  ]);
});

test('a polled value is recorded once for each revision, and a search each time', async () => {
  const lines: AuditLine[] = [];
  await using app = fastify();
  app.addHook('onRequest', async (request) => void (request.session = ANONYMOUS));
  recordActions(app, (line) => void lines.push(line));
  let revision = 0;
  app.route({
    method: ['GET', 'POST'],
    url: '/clusters/:cluster',
    config: { needs: 'see', values: valuesInSearch, clusters: 'own', isAudited: false },
    handler: async () => (revision === 0 ? { keys: [], isUnchanged: true } : { keys: ['a'], modRevisions: [revision] }),
  });
  for (revision of [5, 5, 0, 6, 5]) await app.inject({ url: '/clusters/prod?cluster=other' });
  for (revision of [7, 7]) await app.inject({ method: 'POST', url: '/clusters/prod' });
  expect(lines).toMatchObject([5, 6, 7, 7].map((one) => ({ cluster: 'prod', seen: [{ key: 'a', revisions: [one] }] })));
});
