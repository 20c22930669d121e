import type { Reads } from '@etcd-ops/actions/browse';
import type { History, ShownValue, Value } from '@etcd-ops/actions/browse/schemas';
import type { Right } from '@etcd-ops/http-api';
import fastify from 'fastify';
import { serializerCompiler, validatorCompiler } from 'fastify-type-provider-zod';
import { describe, expect, test } from 'vitest';
import { ANONYMOUS } from '../access/session.ts';
import type { HttpProblem } from './refusal.ts';
import { routes } from './routes.ts';

const CONTENT = 'c0ffee';
const changes = [{ path: 'data.password', after: CONTENT }];
const shown = (kind: string): ShownValue => ({
  modRevision: 5,
  createRevision: 2,
  version: 2,
  bytes: 6,
  stored: 'json',
  kind,
  text: CONTENT,
  json: CONTENT,
  yaml: CONTENT,
  hex: CONTENT,
  isCut: false,
});

interface Key {
  key: string;
  /** The kinds of its object now, and at the point in time with which it is compared. */
  kinds: [string, string];
}

/** Returns the body of the answer, or the code of the refusal. */
async function ask(path: string, { key, kinds }: Key, query: object, rights: readonly Right[]): Promise<string> {
  const value: Value = { value: shown(kinds[0]), since: shown(kinds[1]), changes };
  const history: History = {
    versions: [{ revision: 5, timeline: 1, isTimeClose: true, action: 'changed', bytes: 6, changes }],
    older: 0,
    ...(kinds.includes('Secret') && { isSecret: true }),
  };
  const reads: Partial<Reads> = { value: async () => value, history: async () => history };
  await using app = fastify();
  app.setValidatorCompiler(validatorCompiler);
  app.setSerializerCompiler(serializerCompiler);
  app.setErrorHandler(async (error: HttpProblem) => error.code);
  app.addHook('onRequest', async (request) => {
    request.session = { ...ANONYMOUS, can: (right, cluster) => cluster === 'prod' && rights.includes(right) };
  });
  await app.register(routes(reads as Reads));
  return (await app.inject({ url: `/clusters/prod/${path}`, query: { key, ...query } })).body;
}

describe.for(['history', 'moments/5@1/value'])('%s', (path) => {
  test.for<Key>([
    { key: '/registry/secrets/shop/db', kinds: ['Unreadable', 'Unreadable'] },
    { key: '/copies/is-a-secret', kinds: ['Secret', 'ConfigMap'] },
    { key: '/copies/was-a-secret', kinds: ['ConfigMap', 'Secret'] },
  ])('shows the content of $key only with the right to Secrets, and only if it is wanted', async (key) => {
    expect(await ask(path, key, {}, ['read'])).toBe('SECRET_HIDDEN');
    expect(await ask(path, key, {}, ['read', 'read-secrets'])).toContain(CONTENT);
    for (const rights of [['read'], ['read', 'read-secrets']] as const) {
      const hidden = await ask(path, key, { secrets: 'hide' }, rights);
      expect(hidden).toMatch(/"bytes":6.*"(isSecret|isHidden)":true/);
      expect(hidden).not.toContain(CONTENT);
    }
  });

  test('shows the content of any other key', async () => {
    const key: Key = { key: '/registry/configmaps/shop/secrets', kinds: ['ConfigMap', 'ConfigMap'] };
    for (const query of [{}, { secrets: 'hide' }]) expect(await ask(path, key, query, ['read'])).toContain(CONTENT);
  });
});
