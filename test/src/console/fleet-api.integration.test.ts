import { gunzipSync } from 'node:zlib';
import {
  clusterKey,
  clusterSpecs,
  clusterSpecSchema,
  connectBus,
  ensureTopology,
  lastDone,
  lastDoneKey,
  owners,
  positionKey,
  positions,
  type Bus,
} from '@etcd-ops/bus';
import { createGateway, FleetLines, RemoteReads, type Gateway } from '@etcd-ops/gateway';
import type {
  UndeleteSummary,
  Cluster,
  Fleet,
  Opening,
  Problem,
  SearchPage,
  SessionFacts,
  Timeline,
  TreePage,
  Value,
} from '@etcd-ops/http-api';
import { createRestorerService, restorerSettings } from '@etcd-ops/restorer';
import { createLogger, createMetrics, createServiceContext } from '@etcd-ops/service-kit';
import { skipFor, eventually, missingServers, startNats, tempDir, type TempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { consoleGateway } from './console-gateway.ts';
import { shopRepository, type ShopRepository } from './shop-repository.ts';

const reason = missingServers();
const HOST = { host: '127.0.0.1:1' };
const CLUSTERS = 1_000;
const FLAGS = ['--nats', 'nats://10.0.0.5:4222'];

describe('the HTTP API over a fleet', skipFor(reason), () => {
  let scratch: TempDir;
  let shop: ShopRepository;
  let local: Gateway;
  let remote: Gateway;
  const opened = new AsyncDisposableStack();

  beforeAll(async () => {
    scratch = tempDir();
    const nats = opened.use(await startNats());
    const connect = async (name: string): Promise<Bus> =>
      opened.adopt(await connectBus({ url: nats.url, name }), (bus) => bus.close());
    const [bus, reader] = await Promise.all([connect('restorer'), connect('gateway')]);
    await ensureTopology(bus);
    shop = await shopRepository(scratch);
    const recordOwners = await recordFleet(bus, shop);
    const stop = new AbortController();
    const context = await createServiceContext({
      bus,
      logger: createLogger({ level: 'silent', name: 'test' }),
      metrics: createMetrics('test'),
      stateDir: scratch.file('state'),
      spoolDir: scratch.file('spool'),
    });
    const running = createRestorerService(context, restorerSettings.parse({})).run(stop.signal);
    opened.defer(async () => {
      stop.abort();
      await running;
      await context[Symbol.asyncDispose]();
    });
    local = opened.use(await consoleGateway(shop, { scratch }));
    const lines = new FleetLines(reader);
    remote = opened.use(
      await createGateway({
        reads: new RemoteReads({ bus: reader, lines, location: 'nats', flags: FLAGS }),
        fleet: { bus: reader, lines, flags: FLAGS },
        version: '0.0.0',
        describeFailure: (language, { message, remedy }) => ({
          message: `${language}: ${message}`,
          why: message,
          remedy,
        }),
        onFault: () => undefined,
      }),
    );
    // The keys of owners expire within seconds, so they are written last.
    const isRecorded = async (): Promise<boolean> => {
      await recordOwners();
      return (await lines.read()).clusters.filter(({ watcher }) => watcher !== undefined).length === CLUSTERS;
    };
    await eventually(isRecorded, { timeoutMs: 120_000 });
  });
  afterAll(async () => {
    await opened.disposeAsync();
    await scratch?.remove();
  });

  async function ask<Answer>(gateway: Gateway, path: string, body?: object): Promise<Answer> {
    const { headers } = await gateway.app.inject({ url: gateway.newLink(), headers: HOST });
    const cookie = String(headers['set-cookie']).split(';')[0]!;
    const request = body === undefined ? { method: 'GET' as const } : { method: 'POST' as const, payload: body };
    return (
      await gateway.app.inject({ ...request, url: `/api/v1/${path}`, headers: { ...HOST, cookie } })
    ).json<Answer>();
  }

  test('lists a thousand clusters, the worst first, with the cause in the language of the reader', async () => {
    expect(await ask<SessionFacts>(remote, 'session')).toMatchObject({ isSignedIn: true, hasFleet: true });
    const { clusters } = await ask<Fleet>(remote, 'fleet');
    expect(clusters).toHaveLength(CLUSTERS);
    expect(clusters.slice(0, 3).map(({ name, state }) => [name, state])).toEqual([
      ['c0007', 'no-quorum'],
      ['c0005', 'not-captured'],
      ['c0001', 'fine'],
    ]);
    expect(clusters[1]?.failure).toMatchObject({ code: 'ETCD_AUTH', title: 'en: The certificate ended' });
    expect(clusters[2]).toMatchObject({ labels: { env: 'prod' }, databaseBytes: 1_000, quotaBytes: 9_000, behind: 0 });
    expect((await ask<{ clusters: Cluster[] }>(remote, 'clusters')).clusters).toHaveLength(CLUSTERS);
  });

  test('reads backups through a restorer exactly as from the repository', async () => {
    const { asOf: _, retention, ...timeline } = await ask<Timeline>(remote, 'clusters/prod/timeline');
    // Only the fleet knows it, because this repository has no recorded settings.
    expect(retention?.en).toContain('240 full snapshots');
    expect(await ask<Timeline>(local, 'clusters/prod/timeline')).toMatchObject(timeline);
    const at = `clusters/prod/moments/${shop.before}@1`;
    await eventually(async () => expect(await ask<Opening>(remote, at)).toMatchObject({ state: 'open' }));
    const since = `since=${shop.newest}@1`;
    for (const path of [
      `${at}/tree?by=object&${since}`,
      `${at}/value?key=config/limits&${since}`,
      `${at}/keys?text=web`,
      `${at}/usage?by=kind`,
    ]) {
      expect(await ask<TreePage | Value>(remote, path)).toEqual(await ask(local, path));
    }
    const search = { text: 'welcome' };
    const found = await ask<SearchPage>(remote, `${at}/value-keys`, search);
    expect(found).toEqual(await ask(local, `${at}/value-keys`, search));
    const { headers } = await remote.app.inject({ url: remote.newLink(), headers: HOST });
    const cookie = String(headers['set-cookie']).split(';')[0]!;
    const packed = await remote.app.inject({
      url: `/api/v1/${at}/tree?${since}`,
      headers: { ...HOST, cookie, 'accept-encoding': 'gzip' },
    });
    expect(packed.headers).toMatchObject({ 'content-encoding': 'gzip', 'cache-control': 'no-store' });
    expect(JSON.parse(gunzipSync(packed.rawPayload).toString())).toEqual(await ask(local, `${at}/tree?${since}`));
    const plan = await ask<UndeleteSummary>(remote, `${at}/plan`, {
      select: { namespace: 'shop' },
      now: `${shop.newest}@1`,
    });
    expect(plan).toMatchObject({ returns: 25 });
    expect(plan.command.slice(-4)).toEqual(['--timeline', '1', ...FLAGS]);
    expect(await ask<Problem>(remote, 'clusters/nowhere/timeline')).toMatchObject({ status: 400, code: 'USAGE' });
  });
});

/** Records a fleet on the bus as its services do: `prod` with a real repository, and others that only have their states. */
async function recordFleet(bus: Bus, { bucket }: ShopRepository): Promise<() => Promise<void>> {
  const ownerWrites: (() => Promise<unknown>)[] = [];
  const now = new Date().toISOString();
  const member = (name: string, answers = true) =>
    answers ? { name, version: '3.5.21', databaseBytes: 1_000 } : { name };
  const names = [
    'prod',
    ...Array.from({ length: CLUSTERS - 1 }, (_, index) => `c${String(index + 1).padStart(4, '0')}`),
  ];
  const record = async (name: string): Promise<void> => {
    const failure = { code: 'ETCD_AUTH', message: 'The certificate ended', at: now };
    const isCaptured = name !== 'c0005';
    const members = [member('a'), member('b', name !== 'c0007'), member('c', name !== 'c0007')];
    const capture = {
      at: now,
      watching: isCaptured,
      timeline: 1,
      revision: 9,
      headRevision: 9,
      lagMs: 0,
      ...(isCaptured ? {} : { failure }),
      etcd: { at: now, members, alarms: [], quotaBytes: 9_000 },
    };
    const position = { timeline: 1, revision: 9, digest: null, sequence: 1, updatedAt: now };
    const done = { taskId: 't', finishedAt: now, ok: true, summary: { bytes: 5 } };
    const spec = { name, endpoints: ['10.0.0.1:2379'], store: { provider: 'Local', bucket }, labels: { env: 'prod' } };
    ownerWrites.push(() => owners(bus).put(clusterKey(name), { version: 1, watcher: 'w1', since: now, capture }));
    await Promise.all([
      clusterSpecs(bus).put(clusterKey(name), clusterSpecSchema.parse({ version: 1, ...spec })),
      positions(bus).put(positionKey(name), { version: 1, ...position }),
      lastDone(bus).put(lastDoneKey('full', name), { version: 1, ...done }),
    ]);
  };
  for (let first = 0; first < names.length; first += 50) await Promise.all(names.slice(first, first + 50).map(record));
  return async () => {
    for (let first = 0; first < ownerWrites.length; first += 50) {
      await Promise.all(ownerWrites.slice(first, first + 50).map((write) => write()));
    }
  };
}
