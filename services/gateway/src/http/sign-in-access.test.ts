import { stat } from 'node:fs/promises';
import type { Problem, SessionFacts } from '@etcd-ops/http-api';
import { freePorts, tempDir } from '@etcd-ops/test-kit';
import type { Reads } from '@etcd-ops/actions/browse';
import { expect, test, onTestFinished, vi } from 'vitest';
import { accessConfigSchema, type AccessConfig } from '../access/access-config.ts';
import { FileUsers } from '../access/file-users.ts';
import { hashPassword } from '../access/password-hash.ts';
import type { AuditLine } from './audit.ts';
import { createGateway } from './gateway.ts';

const NO_READS = new Proxy({} as Reads, { get: () => async () => undefined });
const PASSWORD = 'correct horse battery';

/** A server with the user ada, a reader. */
async function serve(config: Partial<AccessConfig> = {}) {
  const scratch = tempDir();
  const users = new FileUsers(scratch.file('users.json'));
  const password = await hashPassword(PASSWORD, { ln: 4, r: 8, p: 1 });
  await users.save('ada', { password, passwordChangedAt: new Date(0).toISOString(), grants: [{ role: 'reader' }] });
  const audit: AuditLine[] = [];
  const gateway = await createGateway({
    reads: NO_READS,
    version: '0.0.0',
    onFault: () => undefined,
    signIn: { config: { ...accessConfigSchema.parse({}), ...config }, users },
    audit: (line) => audit.push(line),
    describeFailure: (_language, { message, remedy }) => ({ message, why: message, remedy }),
  });
  const ask = async (method: 'GET' | 'POST' | 'DELETE', headers: Record<string, string> = {}, payload?: object) =>
    await gateway.app.inject({
      method,
      url: '/api/v1/session',
      headers,
      ...(payload === undefined ? {} : { payload }),
    });
  const signIn = async (headers: Record<string, string> = {}, user = 'ada', secret = PASSWORD) =>
    await ask('POST', headers, { user, password: secret });
  return {
    gateway,
    users,
    scratch,
    audit,
    ask,
    signIn,
    [Symbol.asyncDispose]: async () => {
      await gateway[Symbol.asyncDispose]();
      await scratch.remove();
    },
  };
}

const cookieOf = (answer: { headers: Record<string, unknown> }): string =>
  String(answer.headers['set-cookie']).split(';')[0]!;

test("only a signed-in user gets the deployment's command prefix", async () => {
  const commandPrefix = 'docker compose run --rm cli';
  vi.stubEnv('ETCD_OPS_COMMAND_PREFIX', commandPrefix);
  onTestFinished(() => void vi.unstubAllEnvs());
  await using server = await serve();
  expect((await server.ask('GET')).json<SessionFacts>()).not.toHaveProperty('commandPrefix');
  expect((await server.signIn()).json<SessionFacts>()).toMatchObject({ commandPrefix });
});

test('signs in and out, with nothing secret in the audit', async () => {
  await using server = await serve();
  const { ask, signIn, audit, users, scratch } = server;
  expect((await stat(scratch.file('users.json'))).mode & 0o777).toBe(0o600);
  expect((await ask('GET')).json<SessionFacts>()).toEqual({ isSignedIn: false, rights: [], ways: ['password'] });
  const answer = await signIn();
  expect(answer.json<SessionFacts>()).toMatchObject({ isSignedIn: true, user: 'ada', rights: ['see', 'read'] });
  expect(answer.headers['set-cookie']).toMatch(/; Path=\/; HttpOnly; SameSite=Strict$/);
  const cookie = cookieOf(answer);
  expect((await ask('GET', { cookie })).json()).toMatchObject({ user: 'ada' });
  expect((await ask('GET', { cookie: cookie.replace(/.$/, 'x') })).json()).toMatchObject({ isSignedIn: false });
  await ask('DELETE', { cookie });
  expect((await ask('GET', { cookie })).json()).toMatchObject({ isSignedIn: false });

  const second = cookieOf(await signIn());
  // The session may have begun in this very millisecond.
  const passwordChangedAt = new Date(Date.now() + 1).toISOString();
  await users.save('ada', { ...(await users.find('ada'))!, passwordChangedAt });
  expect((await ask('GET', { cookie: second })).json(), 'after a new password').toMatchObject({ isSignedIn: false });

  await signIn({}, PASSWORD, 'ada');
  expect(audit.map(({ action, user, outcome }) => [action, user, outcome])).toEqual([
    ['POST /api/v1/session', 'ada', 'ok'],
    ['DELETE /api/v1/session', 'ada', 'ok'],
    ['POST /api/v1/session', 'ada', 'ok'],
    ['POST /api/v1/session', undefined, 'SIGN_IN_REFUSED'],
  ]);
  expect(JSON.stringify(audit)).not.toContain(PASSWORD);
});

test('a user who is removed is signed out', async () => {
  await using server = await serve();
  const cookie = cookieOf(await server.signIn());
  await server.users.remove('ada');
  expect((await server.ask('GET', { cookie })).json()).toMatchObject({ isSignedIn: false });
});

test('an unknown user gets the same answer as a wrong password, no sooner', async () => {
  await using server = await serve();
  const wrong = await server.signIn({}, 'ada', 'wrong');
  const startedMs = performance.now();
  const unknown = await server.signIn({}, 'bob', 'wrong');
  // The hash of a known user of this test is cheap; that for unknown ones costs what real ones do.
  expect(performance.now() - startedMs).toBeGreaterThan(20);
  expect([unknown.statusCode, unknown.json<Problem>()]).toEqual([401, wrong.json<Problem>()]);
  expect(Object.keys(unknown.headers).toSorted()).toEqual(Object.keys(wrong.headers).toSorted());
});

test('limits attempts by user, from whatever address they come', async () => {
  await using server = await serve({ proxies: ['127.0.0.1'] });
  const attempt = async (count: number, user = 'ada') =>
    await server.signIn({ 'x-forwarded-for': `10.0.0.${count}` }, user, 'wrong');
  for (let count = 0; count < 20; count += 1) expect((await attempt(count)).statusCode).toBe(401);
  const refused = await attempt(20);
  expect([refused.statusCode, refused.json<Problem>().code]).toEqual([429, 'TOO_MANY_SIGN_INS']);
  expect(Number(refused.headers['retry-after'])).toBeGreaterThan(0);
  expect((await attempt(21, 'eve')).statusCode).toBe(401);
});

test('refuses requests that pages of other sites send, and passwords without TLS', async () => {
  await using server = await serve({ proxies: ['127.0.0.1'] });
  const { signIn, ask } = server;
  const code = async (headers: Record<string, string>): Promise<string | undefined> =>
    (await signIn(headers)).json<Partial<Problem>>().code;
  expect(await code({ 'sec-fetch-site': 'cross-site' })).toBe('CROSS_SITE');
  expect(await code({ 'sec-fetch-site': 'same-site' })).toBe('CROSS_SITE');
  expect(await code({ origin: 'http://other.example', host: 'localhost:8080' })).toBe('CROSS_SITE');
  expect(await code({ origin: 'http://localhost:8080', host: 'localhost:8080' })).toBeUndefined();
  expect((await ask('POST', { 'content-type': 'text/plain' }, { user: 'ada' })).statusCode).toBe(415);
  expect(await code({ host: 'console.example' })).toBe('TLS_NEEDED');
  const behindProxy = await signIn({ host: 'console.example', 'x-forwarded-proto': 'https' });
  expect(behindProxy.headers['set-cookie']).toMatch(/^__Host-etcd-ops=.*; Path=\/; HttpOnly; Secure; SameSite=Strict$/);
  const signedOut = await ask('DELETE', {
    host: 'console.example',
    'x-forwarded-proto': 'https',
    cookie: cookieOf(behindProxy),
  });
  // Browsers ignore it without Secure, because of the prefix of the name.
  expect(signedOut.headers['set-cookie']).toMatch(/^__Host-etcd-ops=; .*Path=\/; .*Secure/);
  await using direct = await serve();
  const forged = await direct.signIn({ host: 'console.example', 'x-forwarded-proto': 'https' });
  expect(forged.json<Problem>().code, 'a header of a sender that is no named proxy').toBe('TLS_NEEDED');
});

test('the audit says why a provider could not be asked', async () => {
  const [port] = await freePorts(1);
  const { oidc } = accessConfigSchema.parse({
    url: 'http://localhost:8080',
    oidc: { issuer: `http://127.0.0.1:${port}`, clientId: 'x', grants: [] },
  });
  await using server = await serve({ url: 'http://localhost:8080', ...(oidc === undefined ? {} : { oidc }) });
  const answer = await server.gateway.app.inject({ url: '/sign-in/oidc', headers: { accept: 'text/html' } });
  expect([answer.statusCode, answer.body]).toEqual([502, expect.stringContaining('<a href="/">')]);
  expect(server.audit).toMatchObject([
    { outcome: 'PROVIDER_FAILED', about: { reason: expect.stringContaining('ECONNREFUSED') as string } },
  ]);
});

test('asking whether a session has ended does not keep it alive', async () => {
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  await using server = await serve({ idle: 60_000 });
  const headers = { cookie: cookieOf(await server.signIn()) };
  const check = async () => await server.gateway.app.inject({ url: '/api/v1/session?renew=false', headers });
  vi.advanceTimersByTime(40_000);
  expect((await check()).json()).toMatchObject({ isSignedIn: true, idleSeconds: 60 });
  expect((await check()).headers['set-cookie']).toBeUndefined();
  expect((await server.ask('GET', headers)).headers['set-cookie']).toBeDefined();
  vi.advanceTimersByTime(40_000);
  expect((await check()).json()).toMatchObject({ isSignedIn: false });
});
