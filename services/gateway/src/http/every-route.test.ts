import type { Right, Role } from '@etcd-ops/http-api';
import { tempDir, type TempDir } from '@etcd-ops/test-kit';
import type { Reads } from '@etcd-ops/actions/browse';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { accessConfigSchema } from '../access/access-config.ts';
import { FileUsers } from '../access/file-users.ts';
import type { Grant } from '../access/grants.ts';
import { hashPassword } from '../access/password-hash.ts';
import { createGateway, type Gateway } from './gateway.ts';
import type { FleetConnection } from './fleet-routes.ts';

const PASSWORD = 'correct horse battery';
/** Written out here, so that a change of the roles is seen. */
const ALLOWED: Readonly<Record<Role, readonly Right[]>> = {
  viewer: ['see'],
  reader: ['see', 'read'],
  operator: ['see', 'read', 'operate', 'write'],
  admin: ['see', 'read', 'read-secrets', 'operate', 'write', 'admin'],
};
/**
 * What each request of the OpenAPI document needs, decided here a second time. A new route fails this test until its right is added: `see` shows
 * no value of a key, and only `operate`, `write` and `admin` may change something.
 */
const DECIDED: Readonly<Record<string, Right | 'nothing'>> = {
  'GET /session': 'nothing',
  'POST /session': 'nothing',
  'DELETE /session': 'nothing',
  'GET /clusters': 'see',
  'GET /fleet': 'see',
  'GET /tasks': 'see',
  'GET /audit': 'admin',
  'GET /searches/{id}': 'read',
  'POST /searches/{id}': 'read',
  'GET /clusters/{cluster}/state': 'see',
  'GET /clusters/{cluster}/verdict': 'see',
  'GET /clusters/{cluster}/settings': 'see',
  'GET /clusters/{cluster}/timeline': 'see',
  'GET /clusters/{cluster}/activity': 'see',
  'GET /clusters/{cluster}/tasks/{task}': 'see',
  'POST /clusters/{cluster}/tasks': 'operate',
  'POST /clusters/{cluster}/backups': 'operate',
  'POST /clusters/{cluster}/pins': 'operate',
  'DELETE /clusters/{cluster}/pins/{pin}': 'operate',
  'POST /clusters/{cluster}/restore-plan': 'operate',
  'POST /clusters/{cluster}/restores': 'operate',
  'POST /clusters/{cluster}/host-restore-plan': 'operate',
  'POST /clusters/{cluster}/host-restores': 'operate',
  'GET /clusters/{cluster}/moments': 'see',
  'GET /clusters/{cluster}/moments/{moment}': 'see',
  'GET /clusters/{cluster}/moments/{moment}/tree': 'see',
  'GET /clusters/{cluster}/moments/{moment}/keys': 'see',
  'GET /clusters/{cluster}/moments/{moment}/usage': 'see',
  'GET /clusters/{cluster}/moments/{moment}/value': 'read',
  'POST /clusters/{cluster}/moments/{moment}/value-keys': 'read',
  'GET /clusters/{cluster}/moments/{moment}/snapshot-plan': 'see',
  'GET /clusters/{cluster}/moments/{moment}/snapshot': 'read-secrets',
  'GET /clusters/{cluster}/moments/{moment}/snapshot/file': 'read-secrets',
  'POST /clusters/{cluster}/moments/{moment}/plan': 'see',
  'POST /clusters/{cluster}/moments/{moment}/return': 'write',
  'POST /clusters/{cluster}/moments/{moment}/rollback-plan': 'see',
  'POST /clusters/{cluster}/moments/{moment}/rollback': 'write',
  'GET /clusters/{cluster}/history': 'read',
  'GET /clusters/{cluster}/deleted': 'see',
  'GET /clusters/{cluster}/live': 'see',
  'GET /clusters/{cluster}/live/tree': 'see',
  'GET /clusters/{cluster}/live/keys': 'see',
  'GET /clusters/{cluster}/live/usage': 'see',
  'GET /clusters/{cluster}/live/members': 'see',
  'GET /clusters/{cluster}/live/prefix': 'see',
  'GET /clusters/{cluster}/live/value': 'read',
  'POST /clusters/{cluster}/live/value-keys': 'read',
  'GET /clusters/{cluster}/live/secret-value': 'read-secrets',
  'GET /clusters/{cluster}/live/history': 'read',
  'GET /clusters/{cluster}/live/timeline': 'see',
  'GET /clusters/{cluster}/live/watch': 'read',
  'GET /clusters/{cluster}/live/leases': 'see',
  'POST /clusters/{cluster}/live/leases': 'write',
  'POST /clusters/{cluster}/live/writes': 'write',
  'POST /clusters/{cluster}/live/prefix-deletions': 'write',
  'GET /clusters/{cluster}/live/users': 'admin',
  'POST /clusters/{cluster}/live/users': 'admin',
};
const API = '/api/v1';
const SECRET = '/registry/secrets/shop/db';
/** Its value is a Secret, which its name does not show. */
const COPY_OF_SECRET = 'backup/db';

const NO_ANSWER = { maxPayloadBytes: 1e6, nc: { request: () => Promise.reject(new Error('no answer')) } };
const AT = '2026-01-01T00:00:00.000Z';
const WAITING = { state: 'waiting', waitingFor: { reason: 'slot', message: 'busy', since: AT } };
const TASK = { id: 'a-task', cluster: 'prod', kind: 'full', ...WAITING, acceptedAt: AT, attempts: 1 };
const LINE = {
  cluster: 'prod',
  last: {},
  schedules: { timezone: 'UTC', full: '0 * * * *', deltaPeriodMs: 10_000, gcPeriodMs: 60_000 },
  failures: [{ of: 'full', at: AT, code: 'STORE_FAILED', message: 'failed' }],
};
const answerWithTask = async () => ({ string: () => JSON.stringify(TASK) });
/** A fleet with one cluster, whose only answer is a task. */
const FLEET = {
  // Reaches running clusters, so that only the permissions of the user can block a request.
  writer: NO_ANSWER,
  lines: { read: async () => ({ atMs: 0, clusters: [LINE] }) },
  flags: [],
  bus: {
    nc: { request: answerWithTask, subscribe: () => ({ closed: Promise.resolve(), unsubscribe: () => undefined }) },
  },
} as unknown as FleetConnection;

let scratch: TempDir;
let gateway: Gateway;
const cookies = new Map<string, string>();

/** Most reads return nothing, so a status other than 401 and 403 means that the request was admitted. */
const ANSWERS: Readonly<Record<string, unknown>> = {
  clusters: [{ name: 'prod', source: 'file', place: 'prod.db' }],
  value: { value: { kind: 'Secret' } },
  history: { isSecret: true },
};
const reads = new Proxy({} as Reads, { get: (_target, name) => async () => ANSWERS[String(name)] });

beforeAll(async () => {
  scratch = tempDir();
  const users = new FileUsers(scratch.file('users.json'));
  const password = await hashPassword(PASSWORD, { ln: 4, r: 8, p: 1 });
  const add = async (name: string, grant: Grant): Promise<void> =>
    await users.save(name, { password, passwordChangedAt: '2026-01-01T00:00:00Z', grants: [grant] });
  for (const role of ['viewer', 'reader', 'operator', 'admin'] as const) await add(role, { role });
  await add('staging', { role: 'admin', clusters: { env: 'staging' } });
  await add('keeper', { role: 'reader', secrets: true });
  gateway = await createGateway({
    reads,
    version: '0.0.0',
    onFault: () => undefined,
    fleet: FLEET,
    signIn: { config: accessConfigSchema.parse({}), users, labelsOf: (cluster) => ({ env: cluster }) },
    describeFailure: (_language, { message, remedy }) => ({ message, why: message, remedy }),
  });
  for (const user of (await users.list()).keys()) {
    const payload = { user, password: PASSWORD };
    const { headers } = await gateway.app.inject({ method: 'POST', url: '/api/v1/session', payload });
    cookies.set(user, String(headers['set-cookie']).split(';')[0]!);
  }
});
afterAll(async () => {
  await gateway?.[Symbol.asyncDispose]();
  await scratch?.remove();
});

interface Asked {
  method: string;
  /** As in the OpenAPI document, without the prefix of the API. */
  path: string;
}

async function ask(
  user: string | undefined,
  { method, path }: Asked,
  options: { cluster?: string; site?: string } = {},
) {
  const { cluster = 'prod', site = 'same-origin' } = options;
  return await gateway.app.inject({
    method: method as 'GET',
    url: `${API}${path.replace('{cluster}', cluster).replace('{moment}', '5@1')}`,
    headers: { 'sec-fetch-site': site, ...(user === undefined ? {} : { cookie: cookies.get(user)! }) },
  });
}

test('every request of the OpenAPI document has a decided right, and is answered only for the roles that have it', async () => {
  const { paths = {} } = gateway.app.swagger() as { paths?: Record<string, object> };
  const described = Object.entries(paths).flatMap(([path, operations]) =>
    Object.keys(operations).map((method) => `${method.toUpperCase()} ${path.slice(API.length).replace(/\/$/, '')}`),
  );
  expect(described.toSorted()).toEqual(Object.keys(DECIDED).toSorted());
  for (const [name, needs] of Object.entries(DECIDED)) {
    const [method = '', path = ''] = name.split(' ');
    const route = { method, path };
    const foreign = await ask('admin', route, { site: 'cross-site' });
    expect(foreign.json(), `${name} from a page of another site`).toMatchObject({ code: 'CROSS_SITE' });
    if (needs === 'nothing') continue;
    const anonymous = await ask(undefined, route);
    expect(anonymous.statusCode, `${name} without a session`).toBe(401);
    expect(anonymous.headers['cache-control']).toBe('no-store');
    expect(anonymous.headers['etag']).toBeUndefined();
    for (const role of ['viewer', 'reader', 'operator', 'admin'] as const) {
      const { statusCode, body } = await ask(role, route);
      if (statusCode === 403) expect(body, name).toContain(needs === 'read' ? 'VALUES_HIDDEN' : 'NOT_ALLOWED');
      const expected = ALLOWED[role].includes(needs) ? expect.not.toBeOneOf([401, 403]) : 403;
      expect(statusCode, `${name} as ${role}`).toEqual(expected);
    }
    if (!path.includes('{cluster}')) continue;
    const hidden = { status: 403, code: 'CLUSTER_HIDDEN' };
    expect((await ask('staging', route)).json(), `${name} of another cluster`).toMatchObject(hidden);
    expect((await ask('staging', route, { cluster: 'staging' })).statusCode, name).not.toBeOneOf([401, 403]);
  }
});

test('no page may frame the console, add scripts to it or read its type otherwise', async () => {
  const { headers } = await ask('admin', { method: 'GET', path: '/clusters' });
  const policy = String(headers['content-security-policy']).split(';');
  expect(policy).toEqual(expect.arrayContaining(["default-src 'none'", "script-src 'self'", "frame-ancestors 'none'"]));
  expect(policy.join(' ')).not.toContain('unsafe');
  expect(headers).toMatchObject({ 'x-content-type-options': 'nosniff', 'referrer-policy': 'no-referrer' });
});

test.for(['/clusters', '/fleet', '/tasks'])('%s names only the clusters of the user', async (path) => {
  const namesProd = async (user: string) => (await ask(user, { method: 'GET', path })).body.includes('"prod"');
  expect([await namesProd('admin'), await namesProd('staging'), await namesProd('admin')]).toEqual([true, false, true]);
});

test('a task is not shown at the address of another cluster', async () => {
  const route = { method: 'GET', path: `/clusters/{cluster}/tasks/${TASK.id}` };
  expect((await ask('admin', route)).json()).toMatchObject(WAITING);
  expect((await ask('staging', route, { cluster: 'staging' })).json()).toEqual({ state: 'unknown' });
});

test('the text of a search is kept only for its user', async () => {
  const path = `/searches/${'a'.repeat(16)}`;
  await gateway.app.inject({
    method: 'POST',
    url: API + path,
    headers: { cookie: cookies.get('reader')! },
    payload: { text: 'mine' },
  });
  const textFor = async (user: string): Promise<unknown> => (await ask(user, { method: 'GET', path })).json();
  expect([await textFor('reader'), await textFor('admin')]).toEqual([{ text: 'mine' }, { text: '' }]);
});

test('values of Secrets need a right of their own, however the key is written or named', async () => {
  const bytes = [...Buffer.from(SECRET)].map((byte) => String.raw`\x${byte.toString(16).padStart(2, '0')}`).join('');
  for (const key of [SECRET, bytes, COPY_OF_SECRET]) {
    for (const path of ['/clusters/{cluster}/history', '/clusters/{cluster}/moments/{moment}/value']) {
      const route = { method: 'GET', path: `${path}?key=${encodeURIComponent(key)}` };
      const hidden = { code: 'SECRET_HIDDEN', needs: 'read-secrets' };
      expect((await ask('operator', route)).json(), path).toMatchObject(hidden);
      expect((await ask('keeper', route)).statusCode, path).not.toBe(403);
      expect((await ask('admin', route)).statusCode, path).not.toBe(403);
    }
  }
});
