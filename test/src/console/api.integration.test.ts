import { createHash } from 'node:crypto';
import { writeFile, cp } from 'node:fs/promises';
import { snapshotDownloads } from '@etcd-ops/actions/restore';
import { LocalStore, openFileMoment, readInventory, createPin } from '@etcd-ops/core';
import { RepositorySource } from '@etcd-ops/gateway';
import type {
  Activity,
  UndeleteSummary,
  History,
  Moment,
  Opening,
  Problem,
  SearchPage,
  SnapshotPlan,
  SnapshotState,
  Timeline,
  TreeItem,
  TreePage,
  Usage,
  Value,
} from '@etcd-ops/http-api';
import { skipFor, eventually, missingServers, tempDir, type TempDir } from '@etcd-ops/test-kit';
import { describe, expect, test, vi } from 'vitest';
import { beforeSuite } from '../fixture/index.ts';
import { putDeltas } from '../restore/recorded-history.ts';
import { consoleGateway, snapshotSource } from './console-gateway.ts';
import { MARKUP, RIGHT_TO_LEFT, shopRepository, type ShopRepository } from './shop-repository.ts';

const reason = missingServers();
const HOST = { host: '127.0.0.1:1' };

describe('the HTTP API over a repository', skipFor(reason), () => {
  let scratch: TempDir;
  let shop: ShopRepository;
  let gateway: Awaited<ReturnType<typeof consoleGateway>>;
  let cookie = '';

  beforeSuite(async (owned) => {
    scratch = owned.use(tempDir());
    shop = await shopRepository(scratch);
    gateway = owned.use(await consoleGateway(shop, { scratch }));
    const { headers } = await gateway.app.inject({ url: gateway.newLink(), headers: HOST });
    cookie = String(headers['set-cookie']).split(';')[0]!;
  });

  async function ask<Answer>(path: string, query: Record<string, string> = {}, body?: object): Promise<Answer> {
    const url = `/api/v1/clusters/${path}?${new URLSearchParams(query).toString()}`;
    const request = body === undefined ? { method: 'GET' as const } : { method: 'POST' as const, payload: body };
    const answer = await gateway.app.inject({ ...request, url, headers: { ...HOST, cookie } });
    expect(answer.headers['cache-control']).toBe('no-store');
    return answer.json<Answer>();
  }
  /** Returns the time this many seconds after the full snapshot. */
  const timeAt = (seconds: number): string => new Date(shop.fullMs + seconds * 1_000).toISOString();
  const at = (revision: number): string => `prod/moments/${revision}@1`;
  const named = (items: readonly TreeItem[], name: string): TreeItem | undefined =>
    items.find((item) => item.name === name);

  test('answers only a browser of this machine that opened a link, once', async () => {
    const link = gateway.newLink();
    const status = async (url: string, headers: Record<string, string>): Promise<number> =>
      (await gateway.app.inject({ url, headers })).statusCode;
    expect(await status('/api/v1/clusters', HOST)).toBe(401);
    expect(await status('/', HOST)).toBe(401);
    expect(await status('/api/v1/clusters', { ...HOST, cookie })).toBe(200);
    expect(await status('/api/v1/clusters', { host: 'rebound.example', cookie })).toBe(403);
    expect(await status('/api/v1/clusters', { ...HOST, cookie, 'sec-fetch-site': 'same-site' })).toBe(403);
    const opened = await gateway.app.inject({ url: link, headers: HOST });
    expect(opened.statusCode).toBe(303);
    expect(opened.headers['set-cookie']).toMatch(/HttpOnly; SameSite=Strict$/);
    expect(opened.headers['content-security-policy']).toContain("script-src 'self'");
    const again = await gateway.app.inject({ url: link, headers: { ...HOST, 'accept-language': 'zh-CN,en;q=0.5' } });
    expect(again.json<Problem>()).toMatchObject({ status: 401, code: 'LINK_NEEDED', title: '此浏览器尚无访问权限' });
    expect(again.headers['content-type']).toContain('application/problem+json');
    const page = await gateway.app.inject({ url: '/', headers: { ...HOST, accept: 'text/html,*/*' } });
    expect([page.statusCode, page.body]).toEqual([
      401,
      expect.stringContaining('<h1>This browser has no access yet</h1>'),
    ]);
  });

  test('describes itself as OpenAPI 3.1', async () => {
    const answer = await gateway.app.inject({ url: '/api/v1/openapi.json', headers: { ...HOST, cookie } });
    const document = answer.json<{ openapi: string; paths: Record<string, object> }>();
    expect(document.openapi).toBe('3.1.0');
    expect(Object.keys(document.paths)).toContain('/api/v1/clusters/{cluster}/moments/{moment}/tree');
  });

  test('tells the restorable span, and the deletion of a namespace', async () => {
    const timeline = await ask<Timeline>('prod/timeline');
    expect(timeline.newest).toMatchObject({ revision: shop.newest, time: timeAt(50 * 60) });
    expect(timeline.fulls).toHaveLength(1);
    expect(timeline.gaps).toEqual([]);
    const span = { from: timeAt(-300), to: timeAt(3_300), steps: '120' };
    const { writes, deletes, bursts, isEstimated } = await ask<Activity>('prod/activity', span);
    const sum = (counts: number[]): number => counts.reduce((total, count) => total + count, 0);
    expect([sum(writes), sum(deletes), isEstimated]).toEqual([84, 25, false]);
    expect(bursts).toMatchObject([
      { deletes: 25, namespace: 'shop', under: '/registry/', before: { timeline: 1, revision: shop.before } },
    ]);
  });

  test('counts once what a merged delta and its parts both have, and lists a pin with the time of its moment', async () => {
    await cp(shop.bucket, scratch.file('merged'), { recursive: true });
    const store = new LocalStore(scratch.file('merged'));
    const list = async () => await readInventory(store, shop.cluster);
    const after = (await list()).timelines[0]!.fulls[0]!.revision;
    await putDeltas(store, shop.snapshot, { after, revisionsEach: 1_000, timeOf: shop.timeOf });
    const target = { kind: 'revision', revision: shop.before } as const;
    await createPin(store, { cluster: shop.cluster, reason: 'kept', nowMs: Date.now(), target });
    const source = new RepositorySource({
      name: shop.cluster,
      store,
      readInventory: list,
      identities: undefined,
      isTranslated: false,
      flags: [],
    });
    const span = { from: timeAt(-300), to: timeAt(3_300) };
    expect(await source.activity({ ...span, steps: 120 })).toEqual(
      await ask<Activity>('prod/activity', { ...span, steps: '120' }),
    );
    const reads = [vi.spyOn(store, 'get'), vi.spyOn(store, 'stream')];
    await source.activity({ ...span, to: timeAt(3_315), steps: 120 });
    expect(
      reads.flatMap(({ mock }) => mock.calls.map(([key]) => key)).filter((key) => key.includes('/delta/')),
    ).toEqual([]);
    expect((await source.timeline()).pins).toMatchObject([{ time: new Date(shop.timeOf(shop.before)).toISOString() }]);
  });

  test('finds a moment by time, revision or deletion, and says where there is none', async () => {
    const byTime = await ask<Moment>('prod/moments', { time: timeAt(38 * 60 + 40) });
    expect(byTime).toMatchObject({ revision: shop.before, id: `${shop.before}@1` });
    const beforeDelete = '/registry/deployments/shop/';
    expect((await ask<Moment>('prod/moments', { beforeDelete })).revision).toBeGreaterThanOrEqual(shop.before);
    const problem = await ask<Problem>('prod/moments', { revision: '999999' });
    expect(problem).toMatchObject({ status: 409, code: 'REVISION_NOT_RESTORABLE' });
    expect(await ask<Problem>('nowhere/timeline')).toMatchObject({ status: 404, code: 'NO_BACKUP' });
    expect(await ask<Problem>('prod/moments', { revision: 'x' })).toMatchObject({ status: 400, code: 'USAGE' });
  });

  test('shows the tree of a moment with what became of it since', async () => {
    const since = `${shop.newest}@1`;
    await eventually(async () => expect(await ask<Opening>(at(shop.before))).toMatchObject({ state: 'open' }));
    const { items } = await ask<TreePage>(`${at(shop.before)}/tree`, { by: 'object', since });
    expect(items.map(({ name }) => name)).toEqual(['default', 'pay', 'shop', '']);
    expect(named(items, 'shop')).toMatchObject({ keys: 24, gone: 24, changed: 0, select: { namespace: 'shop' } });
    expect(named(items, 'pay')).toMatchObject({ keys: 24, gone: 0 });
    const kinds = await ask<TreePage>(`${at(shop.before)}/tree`, { by: 'object', since, node: items[2]!.node! });
    expect(kinds.items.map(({ name }) => name)).toEqual(['configmaps', 'deployments', 'secrets', 'services']);
    const node = named(kinds.items, 'deployments')!.node!;
    const page = await ask<TreePage>(`${at(shop.before)}/tree`, { by: 'object', since, node, limit: '4' });
    const rest = await ask<TreePage>(`${at(shop.before)}/tree`, { by: 'object', since, node, after: page.next! });
    expect([...page.items, ...rest.items].map(({ name }) => name)).toEqual(
      [1, 2, 3, 4, 5, 6].map((one) => `web-${one}`),
    );
    expect(page.items[0]).toMatchObject({ key: '/registry/deployments/shop/web-1', keys: 1, gone: 1 });
    const raw = await ask<TreePage>(`${at(shop.before)}/tree`, { since });
    expect(raw.items.map(({ name }) => name)).toEqual([...[String.raw`\x00\xff\x2f`, '/registry/', MARKUP, 'config/']]);
    expect(named(raw.items, 'config/')).toMatchObject({ changed: 6 });
    const dashes = await ask<TreePage>(`${at(shop.before)}/tree`, { separator: '-' });
    expect(named(dashes.items, 'config/counter-')).toMatchObject({ keys: 5 });
  });

  test('tells what takes the space by kind, namespace and prefix, and what grew since an earlier moment', async () => {
    const usage = async (moment: number, query: Record<string, string>): Promise<Usage> =>
      await ask<Usage>(`${at(moment)}/usage`, query);
    const amounts = ({ parts }: Usage): string[] => parts.map(({ name, keys }) => `${name} ${keys}`).toSorted();
    const kinds = await usage(shop.before, { by: 'kind' });
    expect(amounts(kinds)).toEqual([
      ...['configmaps 18', 'deployments 18', 'namespaces 3', 'secrets 18', 'services 18', '… 10'],
    ]);
    expect(kinds.total).toMatchObject({ keys: 85, bytes: kinds.parts.reduce((sum, { bytes }) => sum + bytes, 0) });
    const { node } = kinds.parts.find(({ name }) => name === 'deployments')!;
    const inKind = await usage(shop.before, { by: 'kind', node: node! });
    expect(inKind.path).toEqual([{ name: 'deployments', node }]);
    expect(amounts(inKind)).toEqual(['default 6', 'pay 6', 'shop 6']);
    const objects = await usage(shop.before, { by: 'kind', node: inKind.parts[0]!.node!, limit: '4' });
    expect([objects.parts.length, objects.more, objects.parts[0]?.key]).toEqual([
      ...[4, 2, expect.stringMatching(/^\/registry\/deployments\//) as string],
    ]);
    // Folders with only one folder are skipped.
    const folder = Buffer.from('/registry/services/').toString('base64url');
    const raw = await usage(shop.before, { node: folder });
    expect(raw.path.map(({ name }) => name)).toEqual(['/registry/', 'services/', 'specs/']);
    expect(amounts(raw)).toEqual(['default/ 6', 'pay/ 6', 'shop/ 6']);

    const since = await usage(shop.newest, { by: 'namespace', since: `${shop.before}@1` });
    expect(since.total).toMatchObject({ keys: 60, keysBefore: 85 });
    expect(since.parts[0]).toMatchObject({ name: 'shop', keys: 0, keysBefore: 24, bytes: 0 });
    expect(await ask<Problem>(`${at(shop.before)}/usage`, { by: 'kind', node: '{' })).toMatchObject({ status: 400 });
  });

  test('finds keys by a part of their name', async () => {
    const { keys } = await ask<SearchPage>(`${at(shop.before)}/keys`, { text: 'SHOP/web-1' });
    expect(keys).toEqual(
      ['configmaps', 'deployments', 'secrets', 'services/specs'].map((kind) => `/registry/${kind}/shop/web-1`),
    );
    const inValues = await ask<SearchPage>(`${at(shop.before)}/value-keys`, {}, { text: 'welcome' });
    expect(inValues.keys).toEqual(['config/motd']);
  });

  test('shows a value in its forms, and which fields changed', async () => {
    const key = 'config/limits';
    const { value, changes } = await ask<Value>(`${at(shop.before)}/value`, { key, since: `${shop.newest}@1` });
    expect(value).toMatchObject({ stored: 'json', text: expect.stringContaining('欢迎光临') as string });
    expect(value?.yaml).toBe('requests: 250\nnote: 欢迎光临\nbig: 12345678901234567890\n');
    expect(changes).toEqual([{ path: 'requests', before: '250', after: '300' }]);
    const hidden = await ask<Value>(`${at(shop.before)}/value`, {
      key: Buffer.from(RIGHT_TO_LEFT)
        .toString('hex')
        .replaceAll(/../g, String.raw`\x$&`),
    });
    expect(hidden.value?.text).toBe('abc');
    const binary = await ask<Value>(`${at(shop.before)}/value`, { key: String.raw`\x00\xff\x2f\x80` });
    expect(binary.value).toMatchObject({ stored: 'binary', hex: '00ff2f80', bytes: 4 });
  });

  test('tells the history of a key, also of one that is gone', async () => {
    const { versions } = await ask<History>('prod/history', { key: '/registry/deployments/shop/web-1' });
    expect(versions.map(({ action }) => action)).toEqual(['deleted', 'changed', 'created']);
    expect(versions[1]?.changes).toEqual(
      expect.arrayContaining([
        { path: 'spec.replicas', before: '4', after: '6' },
        { path: 'spec.template.spec.containers.app.env.DB_POOL', before: '40', after: '60' },
      ]),
    );
  });

  test('knows the last change of a repository and of a file, by which a running cluster is recognised', async () => {
    const store = new LocalStore(shop.bucket);
    const repository = new RepositorySource({
      snapshotWriter: snapshotDownloads,
      name: shop.cluster,
      store,
      identities: undefined,
      isTranslated: false,
      flags: [],
      readInventory: async () => await readInventory(store, shop.cluster),
    });
    const cache = { directory: scratch.file('cache'), bytesMax: 1e9, ageMsMax: 3_600_000 };
    for (const source of [repository, await snapshotSource(shop.snapshot, cache)]) {
      const changes: [key: string, revision: number | undefined][] = [];
      for await (const { key, put } of source.changesAt((await source.timeline()).newest!)) {
        changes.push([String(key), put?.modRevision]);
      }
      expect(changes).toEqual([['config/limits', shop.newest]]);
    }
  });

  test('plans what comes back, with the command that writes it', async () => {
    const now = `${shop.newest}@1`;
    const plan = await ask<UndeleteSummary>(`${at(shop.before)}/plan`, {}, { select: { namespace: 'shop' }, now });
    expect(plan).toMatchObject({ returns: 25, overwritten: 0, equal: 0, leftOut: [] });
    expect(plan.groups.map(({ name, returns }) => [name, returns])).toEqual([
      ...[
        ['namespaces', 1],
        ['configmaps', 6],
        ['secrets', 6],
        ['deployments', 6],
        ['services', 6],
      ],
    ]);
    expect(plan.command.join(' ')).toBe(
      `etcd-ops undelete --namespace shop --bucket ${shop.bucket} --cluster-name prod --revision ${shop.before} --timeline 1`,
    );
    const select = { key: 'config/limits' };
    const changed = await ask<UndeleteSummary>(`${at(shop.before)}/plan`, {}, { select, now, overwrite: true });
    expect(changed).toMatchObject({ returns: 0, overwritten: 1 });
  });

  test('gives a moment as a snapshot file, after it told its size', async () => {
    const watched = 'false';
    const missing = await ask<Problem>(`${at(shop.before)}/snapshot/file`, { watched });
    expect(missing).toMatchObject({ status: 404, code: 'SNAPSHOT_GONE' });
    const plan = await ask<SnapshotPlan>(`${at(shop.before)}/snapshot-plan`, { watched });
    expect(plan.databaseBytes).toBeGreaterThan(20_000);
    expect(plan.command.slice(-3)).toEqual(['--no-bump', '--to-file', `prod-${shop.before}.db`]);
    const file = await eventually(async () => {
      const found = await ask<SnapshotState>(`${at(shop.before)}/snapshot`, { watched });
      return found.state === 'ready' && found;
    });
    const url = `/api/v1/clusters/${at(shop.before)}/snapshot/file?watched=${watched}`;
    const { headers, rawPayload } = await gateway.app.inject({ url, headers: { ...HOST, cookie } });
    expect(headers['content-disposition']).toBe(`attachment; filename="prod-${shop.before}.db"`);
    expect([rawPayload.length, createHash('sha256').update(rawPayload).digest('hex')]).toEqual([
      file.bytes,
      file.sha256,
    ]);
    // The format of etcdctl: the file ends with the hash of its database.
    expect(createHash('sha256').update(rawPayload.subarray(0, -32)).digest()).toEqual(rawPayload.subarray(-32));
    const path = scratch.file('downloaded.db');
    await writeFile(path, rawPayload);
    await using restored = await openFileMoment(path, {
      cache: { directory: scratch.file('other'), bytesMax: 0, ageMsMax: 1 },
    });
    expect(restored.facts.revision).toBe(shop.before);
    expect(String((await restored.get(Buffer.from('config/limits')))?.value)).toContain('"requests": 250');
  });

  test('reads a snapshot file in the same way', async () => {
    const { newest } = await ask<Timeline>('second.db/timeline');
    expect(newest).toEqual({ timeline: 0, revision: shop.newest });
    const { items } = await ask<TreePage>(`second.db/moments/${shop.before}@0/tree`, {
      since: `${shop.newest}@0`,
      by: 'object',
    });
    expect(named(items, 'shop')).toMatchObject({ keys: 24, gone: 24 });
    const request = { select: { prefix: '-x' }, now: `${shop.newest}@0` };
    const { command } = await ask<UndeleteSummary>(`second.db/moments/${shop.before}@0/plan`, {}, request);
    expect(command.slice(1)).toEqual([
      ...[
        'undelete',
        '--prefix',
        String.raw`\x2d\x78`,
        '--from-file',
        shop.snapshot,
        '--revision',
        String(shop.before),
      ],
    ]);
    expect(gateway.faults).toEqual([]);
  });
});
