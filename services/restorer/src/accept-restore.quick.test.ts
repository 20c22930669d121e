import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import {
  awaitJob,
  callApi,
  jobAnswerSchema,
  planAnswerSchema,
  readSummary,
  restoreAnswerSchema,
  restoreRequestSchema,
  clusterKey,
  owners,
} from '@etcd-ops/bus';
import { computeMembership, EtcdOpsError, inspectDataDir, parseInitialCluster, orError } from '@etcd-ops/core';
import { ManualClock, rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { eventually, missingServers, skipFor, useRealTimeouts } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { acceptRestore, awaitEnd } from './accept-restore.ts';
import { preflightRestore } from './preflight-restore.ts';
import { readJob } from './read-job.ts';
import { sweepOnce } from './sweep-restores.ts';
import { RestorerFixture } from './testing/restorer-fixture.ts';

const NAMES = ['m1', 'm2', 'm3'];
const PEERS = NAMES.map((name) => `${name}=http://${name}.invalid:2380`).join(',');

describe('a request for a cluster of three', skipFor(missingServers()), () => {
  let fixture: RestorerFixture;
  let context: ServiceContext;
  const at = (path: string): string => join(fixture.root, path);
  const send = (fields: object) =>
    callApi(fixture.bus, 'restore', { cluster: 'test', ...fields }, { answer: restoreAnswerSchema, timeoutMs: 60_000 });
  const plan = (fields: object) =>
    callApi(fixture.bus, 'plan', { cluster: 'test', ...fields }, { answer: planAnswerSchema });
  const requestOf = (fields: object) => restoreRequestSchema.parse({ cluster: 'test', ...fields });
  /** Builds a restorer whose clock is frozen, so that no plan times out. */
  const hostOf = (parts: Partial<ServiceContext> = {}, restorePool = 'any') => ({
    context: { ...context, clock: new ManualClock(Date.now()), ...parts },
    settings: { restoreRoots: [fixture.root], restorePool },
    identitiesAtHand: async () => undefined,
    memory: { of: () => undefined },
  });
  /** Its short pauses pass, so that it sees the verdict of the worker, however long that takes. */
  const patientHost = () => {
    const still = new ManualClock(Date.now());
    const sleep = (ms: number, signal?: AbortSignal) => (ms < 2_000 ? context.clock : still).sleep(ms, signal);
    return hostOf({ clock: { now: () => still.now(), sleep } });
  };
  const accept = (fields: object, host = hostOf()) =>
    acceptRestore(requestOf(fields), host, new AbortController().signal);

  beforeAll(async () => {
    fixture = await RestorerFixture.open(undefined, 'test', { restoreExpiryHours: 72 });
    context = await fixture.createContext('restorer');
    const repository = new TestRepository(fixture.spec.store.bucket);
    writeModelStore(fixture.dir.file('full'), rowsOfHistory([[{ key: 'a' }], [{ key: 'b' }]]));
    await repository.addFull(fixture.dir.file('full'));
    const members = NAMES.map((name, index) => ({
      id: String(index + 1),
      name,
      peerUrls: [`http://${name}.invalid:2380`],
      clientUrls: [`http://${name}.invalid:12379`],
    }));
    await repository.addWriter({ host: 'elsewhere', endpoints: ['http://m1.invalid:12379'], members });
    mkdirSync(at('taken/m2/member'), { recursive: true });
  });
  afterAll(() => fixture[Symbol.asyncDispose]());

  test('allMembers restores the recorded members as one new cluster, with start files, also twice at once', async () => {
    const old = computeMembership(parseInitialCluster(PEERS), 'etcd-cluster').clusterId;
    for (const { state, summary } of await Promise.all([1, 2].map(() => send({ allMembers: true, wait: true })))) {
      expect({ state, ...summary }).toMatchObject({
        state: 'done',
        // No watcher runs, so the state of the cluster is unknown.
        warnings: [expect.stringMatching(/^It is unknown whether the cluster test/)],
        next: expect.stringMatching(
          /^It is unknown whether .* Next: run the command in the field "steps" .* the data of revision 3,/,
        ),
        steps: [
          expect.stringContaining('recover cluster --cluster-name test --revision 3 --timeline 1 --ssh m1.invalid,'),
        ],
      });
      const { expiresAt, dataDirs, clusterId, bumped } = readSummary('restore', summary);
      expect((Date.parse(expiresAt!) - Date.now()) / 3_600_000).toBeCloseTo(72, 0);
      expect(clusterId).not.toBe(old.toString(16));
      const folder = dirname(dataDirs![0]!);
      expect(readdirSync(folder)).toEqual([...NAMES, 'start']);
      for (const name of NAMES) {
        const settings = readFileSync(join(folder, 'start', name, 'etcd.env'), 'utf8');
        expect(settings).toContain(`http://${name}.invalid:12379`);
        expect(await inspectDataDir({ dataDir: join(folder, name) })).toMatchObject({
          facts: { clusterId: BigInt(`0x${clusterId}`), revision: bumped!.revision },
        });
      }
    }
  });

  test('a released request keeps its layout, and its plan, reply and result give advice that works', async ({
    signal,
  }) => {
    const dataDir = at('released');
    const planned = await plan({ dataDir });
    const { id, warnings, follow } = await accept({ dataDir });
    expect(follow).toBe(`nats req etcdops.job '{"id":"${id}"}'`);
    expect(warnings).toEqual([expect.stringContaining('than the cluster had (m1, m2, m3)')]);
    expect(planned.warnings).toEqual(warnings);
    expect(await awaitJob(fixture.bus, id, { signal })).toMatchObject({ dataDirs: [dataDir], warnings });
    expect(readdirSync(dataDir)).toEqual(['member']);
    const advised = JSON.parse(`{${warnings![0]!.split('give: ')[1]}}`) as object;
    expect(await plan({ dataDir, ...advised })).toMatchObject({ initialCluster: PEERS, warnings: [] });
  });

  test('one member gets the requests for the others, which give the same cluster, and no relative time', async () => {
    const fields = { name: 'm1', initialCluster: PEERS, dataDir: at('each/m1'), leases: 'drop' };
    const relative = { cluster: 'test', ...fields, time: '1s' };
    expect(
      await acceptRestore(restoreRequestSchema.parse(relative), patientHost(), new AbortController().signal, relative),
    ).toMatchObject({
      state: 'failed',
      error: { code: 'USAGE', remedy: expect.stringContaining('nats req etcdops.restore') },
    });
    const first = readSummary('restore', (await send({ ...fields, wait: true })).summary);
    expect(first).toMatchObject({ bumped: { revision: 1e10 }, otherMembers: [{ name: 'm2' }, { name: 'm3' }] });
    const printed = JSON.parse(first.otherMembers![0]!.command.split("'")[1]!) as object;
    expect((await send({ ...printed, wait: true })).summary).toMatchObject({
      clusterId: first.clusterId,
      dataDirs: [at('each/m2')],
    });
  });

  test.for<[string, () => object]>([
    ['TARGET_OCCUPIED', () => ({ dataDir: at('taken/m2') })],
    ['TARGET_OCCUPIED', () => ({ walDir: at('taken/m2') })],
    ['TARGET_OCCUPIED', () => ({ allMembers: true, dataDir: at('taken/{name}') })],
    ['TARGET_OCCUPIED', () => ({ allMembers: true, startFiles: at('taken') })],
    ['REVISION_NOT_RESTORABLE', () => ({ revision: 9_999 })],
    ['REVISION_NOT_RESTORABLE', () => ({ allMembers: true, beforeDelete: 'a' })],
  ])('the first reply has its id and the failure %s, and so has the job (%#)', async ([code, fields], { signal }) => {
    const reply = await accept({ dataDir: at('refused/x'), ...fields() }, patientHost());
    expect(reply).toMatchObject({
      state: 'failed',
      error: { code, remedy: expect.not.stringMatching(/--(?:time|start|bump)/) },
    });
    await expect(awaitJob(fixture.bus, reply.id, { signal })).rejects.toMatchObject({ code });
    expect([existsSync(at('refused')), readdirSync(at('taken'))]).toEqual([false, ['m2']]);
  });

  test('repetitions of a request with an id get the first job and its host, and another request is refused', async () => {
    const request = { id: randomUUID(), allMembers: true, dataDir: at('once/{name}'), wait: true };
    const [first, simultaneous] = await Promise.all([send(request), send(request)]);
    const result = { id: request.id, state: 'done', host: hostname(), summary: first.summary };
    const job = await callApi(fixture.bus, 'job', { id: request.id }, { answer: jobAnswerSchema });
    for (const reply of [first, simultaneous, await send({ ...request, wait: false }), job]) {
      expect(reply).toMatchObject(result);
    }
    await expect(send({ ...request, revision: 2 })).rejects.toMatchObject({ code: 'USAGE' });
  });

  describe('after an earlier restore, etcdops.job', () => {
    const newest = () => callApi(fixture.bus, 'job', { cluster: 'test' }, { answer: jobAnswerSchema });
    const byId = (id: string) => callApi(fixture.bus, 'job', { id }, { answer: jobAnswerSchema });
    const broken = new EtcdOpsError('STORE_FAILED', { message: 'The bucket is unreachable' });
    let earlierId: string;
    /** Sends a request whose store does not answer until the test lets it. */
    const startPaused = async (fields: object) => {
      const [opened, store] = [Promise.withResolvers<void>(), Promise.withResolvers<typeof fixture.store>()];
      const openStore = () => (opened.resolve(), store.promise);
      const host = hostOf({ openStore });
      const reply = orError(() => accept({ allMembers: true, ...fields }, host));
      await opened.promise;
      return { reply, store, host };
    };
    beforeEach(async () => {
      ({ id: earlierId } = await send({ allMembers: true, wait: true }));
      await eventually(async () => (await newest()).id === earlierId);
    });

    test('finds a request that is being planned, and follows it under the same id', async ({ signal }) => {
      const { reply, store } = await startPaused({});
      const planning = await newest();
      expect(planning).toMatchObject({ state: 'waiting', waitingFor: { reason: 'plan' } });
      store.resolve(fixture.store);
      expect(await reply).toMatchObject({ id: planning.id });
      expect(await awaitJob(fixture.bus, planning.id, { signal })).toMatchObject({ revision: 3 });
    });

    test('gives the reason of a refusal, and the id can be used again', async () => {
      const id = randomUUID();
      const { reply, store } = await startPaused({ id });
      store.reject(broken);
      expect(await reply).toBe(broken);
      expect(await newest()).toMatchObject({ id, state: 'failed', failure: { code: 'STORE_FAILED' } });
      expect(await send({ id, allMembers: true, revision: 2, wait: true })).toMatchObject({ id, state: 'done' });
    });

    test.for<[string, () => object]>([
      ['not valid', () => ({ allMembers: 'yes' })],
      ['not valid', () => ({ id: earlierId, allMember: true })],
      ['Set the field dataDir to the directory', () => ({})],
      ['Specify only one of revision', () => ({ id: randomUUID(), allMembers: true, revision: 2, snapshot: 'a' })],
      ['belongs to another request', () => ({ id: earlierId, allMembers: true, revision: 2 })],
    ])('finds a request that is refused with "%s" (%#)', async ([message, fields]) => {
      await expect(send(fields())).rejects.toThrow(message);
      expect(await newest()).toMatchObject({ state: 'failed', failure: { message: expect.stringContaining(message) } });
      expect(await byId(earlierId)).toMatchObject({ state: 'done' });
    });

    test('shows the job of a restorer that stalls before its plan as failed, and that job never runs', async () => {
      const id = randomUUID();
      const { reply, store, host } = await startPaused({ id });
      const laterMs = Date.now() + 3_600_000;
      host.context.clock.now = () => laterMs;
      const failed = { state: 'failed', failure: { message: expect.stringContaining('nothing was restored') } };
      expect(await readJob(id, host.context, host.memory)).toMatchObject(failed);
      store.resolve(fixture.store);
      expect(await reply).toMatchObject({ code: 'BUS_FAILED' });
      expect(await byId(id)).toMatchObject(failed);
    });

    test('keeps the result of an id when another restorer fails to plan the same request', async () => {
      const id = randomUUID();
      const { reply, store } = await startPaused({ id });
      expect(await send({ id, allMembers: true, wait: true })).toMatchObject({ state: 'done' });
      store.reject(broken);
      await reply;
      expect(await newest()).toMatchObject({ id, state: 'done' });
    });

    test('begins with a warning while the cluster is running, also for a restore that ended before', async () => {
      const since = new Date().toISOString();
      const owner = { version: 1, watcher: 'one', since, capture: { at: since, watching: true } } as const;
      await owners(context.bus).put(clusterKey('test'), owner);
      const running = expect.stringMatching(/^The cluster test is running\. .* after revision 3\./);
      const summary = { next: running, warnings: [running] };
      expect(await newest()).toMatchObject({ summary });
      expect(await send({ allMembers: true, wait: true })).toMatchObject({ warnings: [running], summary });
      await owners(context.bus).delete(clusterKey('test'));
    });
  });

  test('only the worker judges its disk, and takes its own root for a default directory', async ({ signal }) => {
    const { task, warnings } = await preflightRestore(requestOf({ dataDir: at('taken/m2') }), hostOf(), signal);
    expect([task.refusal, warnings]).toEqual([undefined, [expect.stringContaining(hostname())]]);
    const elsewhere = { ...hostOf(), settings: { restoreRoots: ['/elsewhere'], restorePool: 'other' } };
    const { id } = await accept({ allMembers: true }, elsewhere);
    const { dataDirs } = readSummary('restore', await awaitJob(fixture.bus, id, { signal }));
    expect(dataDirs).toEqual(NAMES.map((name) => at(`test-${id.slice(0, 8)}/${name}`)));
  });

  test('the partial restores of ended jobs are removed, and no others', async ({ signal }) => {
    const requests = {
      ended: (await send({ allMembers: true, wait: true })).id,
      forgotten: randomUUID(),
      waiting: (await accept({ dataDir: at('later'), pool: 'idle' }, hostOf({}, 'idle'))).id,
      command: undefined,
    };
    const root = fixture.dir.file('killed');
    for (const [name, request] of Object.entries(requests)) {
      const work = join(root, name, '.etcd-ops.part');
      mkdirSync(join(work, `content-${randomUUID()}`), { recursive: true });
      writeFileSync(join(work, 'etcd-ops-restore.json'), JSON.stringify({ request }));
    }
    expect(await sweepOnce(context, [root], signal)).toBe(true);
    expect(readdirSync(root).filter((name) => readdirSync(join(root, name)).length > 0)).toEqual([
      'command',
      'waiting',
    ]);
  });

  test('of two simultaneous requests for one folder, a reply names the other job', async () => {
    const requestRestore = (path: string) => accept({ dataDir: at(path), pool: 'idle' }, hostOf({}, 'idle'));
    const [first, second, apart] = await Promise.all([
      requestRestore('same'),
      requestRestore('same'),
      requestRestore('apart'),
    ]);
    expect(String(first.warnings).includes(second.id) || String(second.warnings).includes(first.id)).toBe(true);
    expect(String(apart.warnings)).not.toContain('also restores');
  });

  test('only a request with wait waits for the first full snapshot', async () => {
    const empty = new TestRepository(fixture.dir.file('empty')).store;
    const emptyOnce = () => {
      const stores = [empty];
      return hostOf({ clock: context.clock, openStore: async () => stores.pop() ?? fixture.store });
    };
    expect(await accept({ allMembers: true }, emptyOnce())).toMatchObject({ error: { code: 'NO_BACKUP' } });
    expect(await accept({ allMembers: true, wait: true }, emptyOnce())).toMatchObject({ state: 'done' });
  });

  test('a request and its plan are refused before anything is queued or read', async () => {
    const [inside, outside] = [at('data'), `${fixture.root}-beside`];
    for (const [fields, code] of [
      [{ dataDir: outside }, 'TARGET_REFUSED'],
      [{ dataDirs: [{ member: 'default', dataDir: inside, walDir: outside }] }, 'TARGET_REFUSED'],
      [{ allMembers: true, startFiles: outside }, 'TARGET_REFUSED'],
      [{ allMembers: true, dataDir: 'relative' }, 'TARGET_REFUSED'],
      [{ dataDir: inside, startFiles: inside }, 'USAGE'],
      [{ dataDir: inside, cluster: 'prod' }, 'USAGE'],
    ] as const) {
      await expect(send(fields)).rejects.toMatchObject({ code });
      await expect(plan(fields)).rejects.toMatchObject({ code });
    }
    await expect(plan({ dataDir: at('taken') })).rejects.toMatchObject({ code: 'TARGET_OCCUPIED' });
    // The client has already received a timeout error by then.
    await expect(acceptRestore(requestOf({ dataDir: inside }), hostOf(), AbortSignal.abort())).rejects.toThrow(
      /abort|cancel/i,
    );
  });

  test('a store that hangs or fails, or the trouble of another host, leaves the decision to the worker', async ({
    signal,
  }) => {
    useRealTimeouts();
    const request = requestOf({ dataDir: at('open') });
    const failing = (code: 'STORE_FAILED' | 'NO_BACKUP') => ({
      openStore: () => Promise.reject(new EtcdOpsError(code, { message: code })),
    });
    const clock = new ManualClock(Date.now());
    const hosts = [
      hostOf({ clock, openStore: () => new Promise(() => {}) }),
      hostOf(failing('STORE_FAILED')),
      hostOf(failing('NO_BACKUP'), 'm1'),
    ];
    const checks = Promise.all(hosts.map((host) => preflightRestore(request, host, signal)));
    await eventually(() => clock.sleeping > 0);
    await clock.advance(2_000);
    for (const { task, warnings } of await checks) {
      expect([task.refusal, warnings]).toEqual([undefined, [expect.stringContaining('could not be fully checked')]]);
    }
    // A restorer that knows only earlier task versions would ignore the refusal, and run a restore whose reply has said that it failed.
    const refused = await preflightRestore(request, hostOf(failing('NO_BACKUP')), signal);
    expect(refused.task).toMatchObject({ version: 8, refusal: { code: 'NO_BACKUP' } });
    await expect(accept({ allMembers: true }, hosts[1])).rejects.toMatchObject({ code: 'STORE_FAILED' });
  });
});

test.for(['its limit', 'the end of the service'])(
  'a wait outlasts failed reads, and gives the last state at %s',
  async (end) => {
    const [clock, stop] = [new ManualClock(), new AbortController()];
    const read = async () => {
      if (clock.now() < 1_000) throw new EtcdOpsError('BUS_FAILED', { message: 'no leader' });
      return { state: 'running' as const };
    };
    const waiting = awaitEnd(read, { clock, untilMs: 10_000, signal: stop.signal });
    await clock.advance(5_000);
    if (end === 'its limit') await clock.advance(7_000);
    else stop.abort();
    expect(await waiting).toEqual({ state: 'running' });
  },
);
