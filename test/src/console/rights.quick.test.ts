import { setTimeout as sleep } from 'node:timers/promises';
import { LiveCluster } from '@etcd-ops/actions/live';
import { snapshotDownloads } from '@etcd-ops/actions/restore';
import { LocalStore, openMoment, readInventory } from '@etcd-ops/core';
import {
  accessConfigSchema,
  createGateway,
  FileUsers,
  hashPassword,
  LocalReads,
  RepositorySource,
  type Gateway,
  type Grant,
} from '@etcd-ops/gateway';
import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { beforeSuite, Keys } from '../fixture/index.ts';
import { CLUSTER, putFull } from '../restore/recorded-history.ts';

const MARKS = { plain: 'MarkedPlain0', secret: 'MarkedSecret' };
type Mark = keyof typeof MARKS;
const [NONE, PLAIN, BOTH]: [Mark[], Mark[], Mark[]] = [[], ['plain'], ['plain', 'secret']];

const ELSEWHERE: Grant = { role: 'admin', clusters: { env: 'prod', team: 'other' } };
/** Who may read which values. The cluster has the labels env=prod and team=shop. */
const USERS: Readonly<Record<string, [grants: Grant[], mayRead: Mark[]]>> = {
  stranger: [[ELSEWHERE], NONE],
  viewer: [[{ role: 'viewer', secrets: true }, ELSEWHERE], NONE],
  reader: [[{ role: 'reader', secrets: false }], PLAIN],
  operator: [[{ role: 'operator' }, ELSEWHERE], PLAIN],
  keeper: [[{ role: 'operator', secrets: true, clusters: { team: 'shop' } }], BOTH],
  admin: [[{ role: 'admin' }], BOTH],
};

const object = (kind: string, text: string): string =>
  JSON.stringify({ apiVersion: 'v1', kind, metadata: { name: 'db', namespace: 'shop', uid: kind }, data: { text } });
const secret = (age: string): string => object('Secret', `${MARKS.secret}${age}`);
/** The values at the first and at the second moment. A Secret is told by its key or by its value, and a key may have been one. */
const VALUES: Readonly<Record<string, [string, string]>> = {
  '/registry/configmaps/shop/db': [
    object('ConfigMap', `${MARKS.plain}old0`),
    object('ConfigMap', `${MARKS.plain}new0`),
  ],
  '/registry/secrets/shop/db': [secret('old0'), secret('new0')],
  'app/plain': [`${MARKS.plain} old`, `${MARKS.plain} new`],
  'app/secrets/token': [`${MARKS.secret} old`, `${MARKS.secret} new`],
  'copy/always': [secret('old0'), secret('new0')],
  'copy/before': [secret('old0'), 'other'],
  'copy/later': ['other', secret('new0')],
};
const KEYS = Object.keys(VALUES);
const [FIRST, SECOND] = [2, 3];

/** The query of a GET, or else the body. */
type Input = Record<string, unknown>;
const eachKey = (...inputs: Input[]): Input[] => KEYS.flatMap((key) => inputs.map((input) => ({ key, ...input })));
const since = `${SECOND}@1`;
const SEARCHES = Object.values(MARKS).map((text) => ({ text, secrets: true }));
const SELECTIONS = [{ prefix: 'app/' }, { prefix: 'copy/' }, { namespace: 'shop' }].map((select) => ({ select }));
const UNSEALED = [{ ...SELECTIONS[0], plan: 'unsealed'.repeat(8) }];

/**
 * What each route below a cluster shows to an admin, and its requests. `every-route.test.ts` of the gateway has the other routes, and those
 * of a fleet, which read no keys.
 */
const ROUTES: Readonly<Record<string, [shows: Mark[], inputs?: Input[]]>> = {
  'GET /timeline': [NONE],
  'GET /activity': [NONE, [{ from: '2026-01-01T00:00:00Z', to: '2036-01-01T00:00:00Z' }]],
  'GET /deleted': [NONE],
  'GET /history': [BOTH, eachKey({}, { secrets: 'hide' })],
  'GET /moments': [NONE],
  'GET /moments/:moment': [NONE],
  'GET /moments/:moment/tree': [NONE, [{ since }, { by: 'object' }]],
  'GET /moments/:moment/keys': [NONE, [{ text: '/' }]],
  'GET /moments/:moment/usage': [NONE],
  'GET /moments/:moment/value': [BOTH, eachKey({}, { since }, { since, secrets: 'hide' })],
  'POST /moments/:moment/value-keys': [BOTH, SEARCHES],
  'GET /moments/:moment/snapshot-plan': [NONE],
  'GET /moments/:moment/snapshot': [NONE],
  'GET /moments/:moment/snapshot/file': [BOTH],
  'POST /moments/:moment/plan': [NONE, SELECTIONS.map((one) => ({ ...one, overwrite: true }))],
  'POST /moments/:moment/return': [NONE, UNSEALED],
  'POST /moments/:moment/rollback-plan': [PLAIN, SELECTIONS],
  'POST /moments/:moment/rollback': [NONE, UNSEALED],
  'GET /live': [NONE],
  'GET /live/tree': [NONE],
  'GET /live/keys': [NONE, [{ text: '/' }]],
  'GET /live/usage': [NONE],
  'GET /live/members': [NONE],
  'GET /live/timeline': [NONE],
  'GET /live/prefix': [NONE, [{ prefix: 'app/' }]],
  'GET /live/value': [PLAIN, eachKey({}, { revision: FIRST })],
  'GET /live/secret-value': [BOTH, eachKey({})],
  'POST /live/value-keys': [BOTH, SEARCHES],
  'GET /live/history': [PLAIN, eachKey({})],
  'GET /live/watch': [PLAIN],
  'GET /live/leases': [NONE],
  'POST /live/leases': [NONE, [{ action: 'grant', ttl: 60 }]],
  'GET /live/users': [NONE],
  'POST /live/users': [NONE, [{ action: 'add-role', role: 'new' }]],
  'POST /live/writes': [BOTH, ['app/plain', 'app/secrets/token', 'copy/later'].map((key) => ({ key }))],
  'POST /live/prefix-deletions': [BOTH, ['app/p', 'app/', 'copy/'].map((prefix) => ({ prefix, revision: 1e6 }))],
};
/** The same etcd, for which the console has no credential that writes. */
const READ_ONLY = 'read-only';
const BELOW_CLUSTER = '/api/v1/clusters/:cluster';

describe('a marked value reaches only those who may read it', skipFor(missingServers()), () => {
  let gateway: Gateway;
  let keys: Keys;
  const cookies = new Map<string, string>();
  const write = (age: 0 | 1): Promise<number> => keys.putAll(KEYS.map((key) => [key, VALUES[key]![age]]));

  beforeSuite(async (owned) => {
    const [scratch, etcd] = [owned.use(tempDir()), owned.use(await startEtcd())];
    keys = new Keys(etcd);
    for (const age of [0, 1] as const) await write(age);
    await etcd.etcdctl('snapshot', 'save', scratch.file('full'));
    const store = new LocalStore(scratch.file('backups'));
    await putFull(store, scratch.file('full'), { etcdVersion: etcd.version });
    const repository = { store, inventory: await readInventory(store, CLUSTER), identities: undefined };
    const cache = { directory: scratch.file('cache'), bytesMax: 1e9, ageMsMax: 3_600_000 };
    const source = new RepositorySource({
      ...repository,
      snapshotWriter: snapshotDownloads,
      name: CLUSTER,
      isTranslated: false,
      flags: [],
      readInventory: async () => repository.inventory,
    });
    const moment = owned.use(
      await openMoment({ ...repository, cache, restoreTo: { kind: 'revision', revision: FIRST } }),
    );
    const access = { endpoints: etcd.endpoints };
    const backups = {
      open: () => ({ open: async () => moment, repository: async () => ({ ...repository, isImitated: true }) }),
      flags: () => [],
    };
    const live = new Map([
      [CLUSTER, await LiveCluster.open({ read: access, write: access }, [], backups)],
      [READ_ONLY, await LiveCluster.open({ read: access }, [], backups)],
    ]);
    const users = new FileUsers(scratch.file('users.json'));
    const password = await hashPassword('password', { ln: 4, r: 8, p: 1 });
    for (const [name, [grants]] of Object.entries(USERS)) {
      await users.save(name, { password, passwordChangedAt: '2026-01-01T00:00:00Z', grants });
    }
    gateway = owned.use(
      await createGateway({
        reads: new LocalReads([source], cache),
        live,
        version: '0.0.0',
        signIn: { config: accessConfigSchema.parse({}), users, labelsOf: () => ({ env: 'prod', team: 'shop' }) },
        describeFailure: (_language, { message, remedy }) => ({ message, why: message, remedy }),
        onFault: console.error,
      }),
    );
    for (const user of Object.keys(USERS)) {
      const { headers } = await gateway.app.inject({
        method: 'POST',
        url: '/api/v1/session',
        payload: { user, password: 'password' },
      });
      cookies.set(user, String(headers['set-cookie']).split(';')[0]!);
    }
    while (!(await ask('admin', 'GET /moments/:moment/snapshot', {})).text.includes('"ready"')) await sleep(20);
  });

  async function ask(
    user: string,
    route: string,
    given: Input,
    cluster = CLUSTER,
  ): Promise<{ status: number; text: string }> {
    const [method, path] = route.split(' ') as ['GET' | 'POST', string];
    // What these two delete comes back in their answers, for the undo.
    const revision = /writes|deletions/.test(path) ? await write(1) : 0;
    const input = path === '/live/writes' ? { changes: [{ ...given, expect: revision }] } : given;
    const answer = await gateway.app.inject({
      method,
      url: `${BELOW_CLUSTER}${path}`.replace(':cluster', cluster).replace(':moment', `${FIRST}@1`),
      headers: { cookie: cookies.get(user)!, 'sec-fetch-site': 'same-origin', 'last-event-id': '1' },
      payloadAsStream: true,
      ...(method === 'GET' ? { query: input as Record<string, string> } : { payload: input }),
    });
    let text = '';
    for await (const chunk of answer.stream()) {
      text += String(chunk);
      if (path === '/live/watch' && text.includes(`"revision":${SECOND},"key":"${KEYS.at(-1)}"`)) break;
    }
    // A search that finds a key has confirmed a part of its value.
    if (path.endsWith('/value-keys') && text.includes('"keys":["')) text += String(given['text']);
    return { status: answer.statusCode, text };
  }

  test('every route has its row', () => {
    const routes = gateway.rights.filter(({ method, url }) => method !== 'HEAD' && url.startsWith(BELOW_CLUSTER));
    const names = routes.map(({ method, url }) => `${method} ${url.slice(BELOW_CLUSTER.length).replace(/\/$/, '')}`);
    expect(new Set(names)).toEqual(new Set(Object.keys(ROUTES)));
  });

  test.for(Object.keys(ROUTES))('%s', async (route) => {
    const [shows, inputs = [{}]] = ROUTES[route]!;
    const expectOf = async (user: string): Promise<void> => {
      const [, mayRead] = USERS[user]!;
      const seen = new Set<Mark>();
      for (const input of inputs) {
        const { status, text } = await ask(user, route, input);
        const what = `${user} ${JSON.stringify(input)}: ${text.slice(0, 500)}`;
        const marks = marksIn(text);
        const allowed = mayRead.filter((mark) => mark !== 'secret' || input['secrets'] !== 'hide');
        expect(allowed, what).toEqual(expect.arrayContaining(marks));
        if (user === 'admin' || user === 'stranger') {
          expect(status, what).toBe(user === 'stranger' ? 403 : inputs === UNSEALED ? 409 : 200);
        }
        for (const mark of marks) seen.add(mark);
      }
      if (mayRead === BOTH) expect([...seen].sort(), user).toEqual(shows);
    };
    // A plan observes its keys for a second.
    if (route.endsWith('plan')) await Promise.all(Object.keys(USERS).map(expectOf));
    else for (const user of Object.keys(USERS)) await expectOf(user);
  });

  test('without a credential for writing, not even an admin changes the cluster', async () => {
    const writing = gateway.rights.filter(
      ({ method, needs }) => method === 'POST' && ['write', 'admin'].includes(needs),
    );
    expect(writing).toHaveLength(6);
    for (const route of writing.map(({ url }) => `POST ${url.slice(BELOW_CLUSTER.length)}`)) {
      expect((await ask('admin', route, ROUTES[route]![1]![0]!, READ_ONLY)).text, route).toContain('WRITES_OFF');
    }
  });

  test('the audit trail has no value, and nothing of this cluster for the admins of another', async () => {
    await ask('admin', 'POST /live/value-keys', SEARCHES[1]!);
    await ask('admin', 'POST /live/writes', { key: 'app/put', put: { text: MARKS.plain } });
    await ask('admin', 'POST /live/writes', { key: 'app/deleted' });
    const trailOf = async (user: string) =>
      (await gateway.app.inject({ url: '/api/v1/audit', headers: { cookie: cookies.get(user)! } })).body;
    expect(await trailOf('admin')).toContain('"puts":["app/put"],"deletes":[]');
    expect(await trailOf('admin')).toContain('"puts":[],"deletes":["app/deleted"]');
    expect(marksIn(await trailOf('admin'))).toEqual([]);
    expect(await trailOf('viewer')).not.toContain('app/put');
  });

  test.for(['plan', 'rollback-plan'])('a %s confirms no guess of a label to a viewer', async (path) => {
    const input = { select: { namespace: 'shop', selector: '!a' } };
    const statusOf = async (user: string) => (await ask(user, `POST /moments/:moment/${path}`, input)).status;
    expect([await statusOf('viewer'), await statusOf('reader')]).toEqual([403, 200]);
  });
});

function marksIn(text: string): Mark[] {
  const decoded = (text.match(/[\w+/]{16,}/g) ?? []).flatMap((word) => [
    Buffer.from(word, 'hex'),
    Buffer.from(word, 'base64'),
  ]);
  return BOTH.filter((mark) => [text, ...decoded].some((form) => form.includes(MARKS[mark])));
}
