import { setTimeout as sleep } from 'node:timers/promises';
import type { Grant } from '@etcd-ops/gateway';
import { eventually, missingServers, skipFor } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { beforeSuite } from '../fixture/index.ts';
import { CLUSTER } from '../restore/recorded-history.ts';
import { HIDDEN, READ_ONLY, startTwoConsoles, WAYS, type TwoConsoles, type Way } from './two-consoles.ts';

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
  tenant: [[{ role: 'admin', clusters: { team: 'shop' } }], BOTH],
  admin: [[{ role: 'admin' }], BOTH],
};

const object = (kind: string, text: string): string =>
  JSON.stringify({ apiVersion: 'v1', kind, metadata: { name: 'db', namespace: 'shop', uid: kind }, data: { text } });
const secret = (age: string): string => object('Secret', `${MARKS.secret}${age}`);
/**
 * The values at two points in time. Each mark ends with the value's age and the index of its key. A Secret is recognised by its key or its
 * value, and a key may have contained a Secret earlier.
 */
const VALUES: Readonly<Record<string, [string, string]>> = {
  '/registry/configmaps/shop/db': [
    object('ConfigMap', `${MARKS.plain}old0`),
    object('ConfigMap', `${MARKS.plain}new0`),
  ],
  '/registry/secrets/shop/db': [secret('old1'), secret('new1')],
  'app/plain': [`${MARKS.plain}old2`, `${MARKS.plain}new2`],
  'app/secrets/token': [`${MARKS.secret}old3`, `${MARKS.secret}new3`],
  'copy/always': [secret('old4'), secret('new4')],
  'copy/before': [secret('old5'), 'other'],
  'copy/later': ['other', secret('new6')],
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

/** What each route below a cluster shows to an admin, and its requests. */
const ROUTES: Readonly<Record<string, [shows: Mark[], inputs?: Input[]]>> = {
  'GET /timeline': [NONE],
  'GET /verdict': [NONE],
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
const MEMBERS = [{ name: 'm1', peerUrl: 'http://127.0.0.1:1', dataDir: '/nowhere/m1' }];
/** The remaining routes, with the request for each. They are those of a fleet and those outside a cluster, and read no keys. */
const OTHER_ROUTES: Readonly<Record<string, Input>> = {
  'GET /openapi.json': {},
  'GET /session': {},
  'POST /session': { user: 'tenant', password: 'password' },
  'DELETE /session': {},
  'GET /clusters': {},
  'GET /fleet': {},
  'GET /tasks': {},
  'GET /audit': {},
  'GET /searches/:id': {},
  'POST /searches/:id': { text: 'mine' },
  'GET /clusters/:cluster/state': {},
  'GET /clusters/:cluster/settings': {},
  'POST /clusters/:cluster/tasks': { kind: 'full' },
  'GET /clusters/:cluster/tasks/:task': {},
  'POST /clusters/:cluster/restore-plan': { isWatched: false, members: MEMBERS },
  'POST /clusters/:cluster/restores': { isWatched: false, members: MEMBERS },
  // These requests are refused, because they would wait for services that this fleet does not have.
  'POST /clusters/:cluster/backups': {},
  'POST /clusters/:cluster/pins': {},
  'DELETE /clusters/:cluster/pins/:pin': {},
  'POST /clusters/:cluster/host-restore-plan': {},
  'POST /clusters/:cluster/host-restores': {},
};
/** The gateway itself decides who is admitted, so three users show what the way through restorers adds. */
const USERS_BY_WAY: Readonly<Record<Way, string[]>> = {
  directly: Object.keys(USERS).filter((user) => user !== 'tenant'),
  'through restorers': ['viewer', 'operator', 'admin'],
};
/** Restorers write snapshot files into their own directories, and are not asked again for what has no values. */
const OF_RESTORERS = Object.keys(ROUTES).filter((route) => ROUTES[route]![0] !== NONE && !route.includes('/snapshot'));
const CASES = WAYS.flatMap((way) =>
  (way === 'directly' ? Object.keys(ROUTES) : OF_RESTORERS).map((route) => ({ way, route })),
);
const isPlan = ({ route }: { route: string }): boolean => /\/(?:rollback-)?plan$/.test(route);
const API = '/api/v1';
const BELOW_CLUSTER = `${API}/clusters/:cluster`;

type AskOptions = Partial<{ way: Way; cluster: string; moment: number; base: string; task: string }>;

describe('a marked value and a hidden cluster reach only those who may see them', skipFor(missingServers()), () => {
  let consoles: TwoConsoles;
  const valuesAt = (age: 0 | 1): [string, string][] => KEYS.map((key) => [key, VALUES[key]![age]]);

  beforeSuite(async (owned) => {
    const users = Object.entries(USERS).map(([name, [grants]]) => ({ name, grants }));
    consoles = await startTwoConsoles(owned, { users, revisions: [valuesAt(0), valuesAt(1)] });
    while (!(await ask('admin', 'GET /moments/:moment/snapshot', {})).text.includes('"ready"')) await sleep(20);
  });

  async function ask(
    user: string,
    route: string,
    given: Input,
    { way = 'directly', cluster = CLUSTER, moment = FIRST, base = BELOW_CLUSTER, task = 'none' }: AskOptions = {},
  ): Promise<{ status: number; text: string }> {
    const { gateway, cookies } = consoles[way];
    const [method, path] = route.split(' ') as ['GET' | 'POST', string];
    // What these two delete comes back in their answers, for the undo.
    const revision = /writes|deletions/.test(path) ? await consoles.keys.putAll(valuesAt(1)) : 0;
    const input = path === '/live/writes' ? { changes: [{ ...given, expect: revision }] } : given;
    const answer = await gateway.app.inject({
      method,
      url: `${base}${path}`
        .replace(':cluster', cluster)
        .replace(':moment', `${moment}@1`)
        .replace(':task', task)
        .replace(':id', 'a'.repeat(16)),
      headers: { cookie: cookies.get(user)!, 'sec-fetch-site': 'same-origin', 'last-event-id': '1' },
      payloadAsStream: true,
      ...(method === 'GET' ? { query: input as Record<string, string> } : { payload: input }),
    });
    let text = '';
    for await (const chunk of answer.stream()) {
      text += String(chunk);
      if (path === '/live/watch' && text.includes(`"revision":${SECOND},"key":"${KEYS.at(-1)}"`)) break;
    }
    answer.raw.res.destroy();
    // A search that finds a key has confirmed a part of its value.
    if (path.endsWith('/value-keys') && text.includes('"keys":["')) text += String(given['text']);
    return { status: answer.statusCode, text };
  }

  test.for(WAYS)('every route has its row, and declares values if it shows any: %s', (way) => {
    const routes = consoles[way].gateway.rights.filter(({ method }) => method !== 'HEAD');
    const rows = routes.map(({ method, url, values }) => {
      const nameBelow = (base: string): string => `${method} ${url.slice(base.length).replace(/\/$/, '')}`;
      const shows = ROUTES[nameBelow(BELOW_CLUSTER)]?.[0] ?? (nameBelow(API) in OTHER_ROUTES ? NONE : undefined);
      expect(shows, `${method} ${url}`).toBeDefined();
      expect(values === 'none', `${method} ${url}`).toBe(shows === NONE);
      return url.startsWith(BELOW_CLUSTER) ? nameBelow(BELOW_CLUSTER) : nameBelow(API);
    });
    expect(rows).toEqual(expect.arrayContaining(Object.keys(ROUTES)));
  });

  /** Expects an audit entry with the key and the revision of each value in a response. */
  async function expectAudited(user: string, text: string, { way, route }: { way: Way; route: string }): Promise<void> {
    const action = route.replace(' ', ` ${BELOW_CLUSTER}`);
    const tags = formsOf(text).flatMap((form) => [...form.matchAll(/Marked(?:Plain0|Secret)(old|new)(\d)/g)]);
    await eventually(() => {
      const lines = consoles[way].audit.filter((line) => line.user === user && line.action === action);
      expect(marksIn(JSON.stringify(lines))).toEqual([]);
      if (lines.some(({ sawAll }) => sawAll)) return;
      const seen = lines.flatMap((line) => line.seen ?? []);
      // The new value is written again for each route that deletes it.
      const ages = seen.flatMap(({ key, revisions }) =>
        revisions.map((one) => `${key} ${one === FIRST ? 'old' : 'new'}`),
      );
      for (const [, age, index] of tags) expect(ages, `${user} ${route}`).toContain(`${KEYS[Number(index)]} ${age}`);
    });
  }

  /** Returns the marks in one answer, which the user must be allowed to read. */
  async function marksFor(user: string, input: Input, { way, route }: { way: Way; route: string }): Promise<Mark[]> {
    const { status, text } = await ask(user, route, input, { way });
    const what = `${user} ${JSON.stringify(input)}: ${text.slice(0, 500)}`;
    const marks = marksIn(text);
    const allowed = USERS[user]![1].filter((mark) => mark !== 'secret' || input['secrets'] !== 'hide');
    expect(allowed, what).toEqual(expect.arrayContaining(marks));
    if (user === 'stranger') expect(status, what).toBe(403);
    if (user === 'admin') expect(status, what).toBe(UNSEALED.some((one) => one === input) ? 409 : 200);
    await expectAudited(user, text, { way, route });
    return marks;
  }

  async function expectShown(asked: { way: Way; route: string }): Promise<void> {
    const [shows, inputs = [{}]] = ROUTES[asked.route]!;
    const expectOf = async (user: string): Promise<void> => {
      const seen = await inTurnOrAtOnce(inputs, isPlan(asked), (input) => marksFor(user, input, asked));
      if (USERS[user]![1] === BOTH) expect([...new Set(seen.flat())].sort(), user).toEqual(shows);
    };
    await inTurnOrAtOnce(USERS_BY_WAY[asked.way], isPlan(asked), expectOf);
  }

  // A plan observes its keys for a second, so all plans are made at the same time.
  test.concurrent.for(CASES.filter(isPlan))('$route $way', expectShown);

  test.concurrent.for(['plan', 'rollback-plan'])('a %s confirms no guess of a label to a viewer', async (path) => {
    const input = { select: { namespace: 'shop', selector: '!a' } };
    const statusOf = async (user: string) => (await ask(user, `POST /moments/:moment/${path}`, input)).status;
    expect([await statusOf('viewer'), await statusOf('reader')]).toEqual([403, 200]);
  });

  test.concurrent.for([
    { lastChange: true, moment: SECOND, isChanged: true },
    { lastChange: false, moment: SECOND, isChanged: false },
    { lastChange: false, moment: FIRST, isChanged: true },
  ])('only without lastChange does a rollback go to the moment of its address: %j', async (row) => {
    const input = { select: { key: 'app/plain' }, lastChange: row.lastChange };
    const asked = { way: 'through restorers', moment: row.moment } as const;
    const { status, text } = await ask('operator', 'POST /moments/:moment/rollback-plan', input, asked);
    expect([status, text.includes(VALUES['app/plain']![0])], text).toEqual([200, row.isChanged]);
  });

  test.for(CASES.filter((one) => !isPlan(one)))('$route $way', expectShown);

  test('without a credential for writing, not even an admin changes the cluster', async () => {
    const writing = consoles.directly.gateway.rights.filter(
      ({ method, needs }) => method === 'POST' && ['write', 'admin'].includes(needs),
    );
    expect(writing).toHaveLength(6);
    for (const route of writing.map(({ url }) => `POST ${url.slice(BELOW_CLUSTER.length)}`)) {
      expect((await ask('admin', route, ROUTES[route]![1]![0]!, { cluster: READ_ONLY })).text, route).toContain(
        'WRITES_OFF',
      );
    }
  });

  test('the audit trail has no value, and nothing of this cluster for the admins of another', async () => {
    await ask('admin', 'POST /live/value-keys', SEARCHES[1]!);
    await ask('admin', 'POST /live/writes', { key: 'app/put', put: { text: MARKS.plain } });
    await ask('admin', 'POST /live/writes', { key: 'app/deleted' });
    const added = await ask('admin', 'POST /live/users', { action: 'add-user', user: 'ada', password: MARKS.secret });
    expect(added.status, added.text).toBe(200);
    const { gateway, cookies } = consoles.directly;
    const trailOf = async (user: string) =>
      (await gateway.app.inject({ url: '/api/v1/audit', headers: { cookie: cookies.get(user)! } })).body;
    expect(await trailOf('admin')).toContain('"puts":["app/put"],"deletes":[]');
    expect(await trailOf('admin')).toContain('"puts":[],"deletes":["app/deleted"]');
    expect(marksIn(await trailOf('admin'))).toEqual([]);
    expect(await trailOf('viewer')).not.toContain('app/put');
  });

  test('no route of a fleet names a cluster that the user may not see', async () => {
    const way = 'through restorers';
    const started = await ask('admin', 'POST /tasks', { kind: 'full' }, { way, cluster: HIDDEN });
    const options = { way, task: (JSON.parse(started.text) as { id: string }).id } as const;
    const { 'DELETE /session': signOut, ...others } = OTHER_ROUTES;
    const namingFor = async (user: string, routes: [string, Input][], base: string): Promise<string[]> => {
      const answers = await Promise.all(routes.map(([route, input]) => ask(user, route, input, { ...options, base })));
      for (const { status, text } of answers) {
        expect(status, text).not.toBeOneOf([401, 403]);
        expect(text).not.toContain('"code":"FAULT"');
      }
      if (base === API) expect(marksIn(JSON.stringify(answers))).toEqual([]);
      return routes.filter((_, index) => answers[index]!.text.includes(HIDDEN)).map(([route]) => route);
    };
    for (const [route, [, inputs]] of Object.entries(ROUTES)) {
      expect(await namingFor('tenant', [[route, inputs?.[0] ?? {}]], BELOW_CLUSTER)).toEqual([]);
    }
    expect(await namingFor('tenant', Object.entries(others), API)).toEqual([]);
    expect((await ask('tenant', 'GET /state', {}, options)).text).toContain('The clusters file was not applied');
    expect(await namingFor('admin', Object.entries(others), API)).toEqual(
      expect.arrayContaining(['GET /clusters', 'GET /fleet', 'GET /audit', 'GET /clusters/:cluster/state']),
    );
    expect(await namingFor('tenant', [['DELETE /session', signOut!]], API)).toEqual([]);
  });
});

async function inTurnOrAtOnce<Item, Result>(
  items: readonly Item[],
  isAtOnce: boolean,
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  if (isAtOnce) return await Promise.all(items.map(work));
  const results: Result[] = [];
  for (const item of items) results.push(await work(item));
  return results;
}

/** Returns a text, and what its words mean as hexadecimal digits or base64. */
function formsOf(text: string): string[] {
  const words = text.match(/[\w+/]{16,}/g) ?? [];
  return [text, ...words.flatMap((word) => [String(Buffer.from(word, 'hex')), String(Buffer.from(word, 'base64'))])];
}

function marksIn(text: string): Mark[] {
  const forms = formsOf(text);
  return BOTH.filter((mark) => forms.some((form) => form.includes(MARKS[mark])));
}
