import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { callApi, clusterKey, clusterSpecs, failureOf, listAnswerSchema, type Refusal } from '@etcd-ops/bus';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { eventually, missingServers, skipFor, startEtcd } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createRestorerService } from '../service.ts';
import { restorerSettings } from '../settings.ts';
import { RestorerFixture } from '../testing/restorer-fixture.ts';
import { queue } from '../accept-request.ts';
import { taskOfRequest } from '../restore-request.ts';

type Reply = Record<string, unknown> & { error?: Refusal };

const SECRET = 'hunter2';
const ALL = { allMembers: true, wait: true };
const NEW_FOLDER = { dataDir: expect.stringMatching(/root\/restore-\w+$/) as string, wait: true };
const PAGED = ['get', 'history', 'diff', 'usage', 'deleted', 'undelete', 'rollback'];
const SHORT = { cluster: undefined, short: true };

/** The subject and the body of a mistake, and those of its correction. Objects get the right cluster, unless they name one. */
const MISTAKES: [string, string | object, string, object][] = [
  ['restore', {}, 'restore', ALL],
  ['restore', 'test', 'restore', ALL],
  ['restore', '{cluster:test,allMembers:true,revision:2}', 'restore', { ...ALL, revision: '2' }],
  ['restore', { cluster: 'tset', revison: 2, 'all-members': 'yes' }, 'restore', { ...ALL, revision: 2 }],
  ['restore', { dataDir: '/var/lib/etcd', allMembers: true, id: 'mine' }, 'restore', ALL],
  [
    'restore',
    { dataDir: 'ROOT/taken', id: randomUUID(), wait: true },
    'restore',
    { ...ALL, dataDir: expect.any(String) },
  ],
  ['restore', { dataDir: 'relative', name: 'default' }, 'restore', { ...NEW_FOLDER, name: 'default' }],
  ['restore', { snapshotFile: true }, 'restore', { ...NEW_FOLDER, snapshotFile: true }],
  ['restore', { bumpRevision: 10 }, 'restore', { ...ALL, bumpRevision: 10, markCompacted: true }],
  ['restore', { ...ALL, dryRun: true }, 'plan', ALL],
  ['restore', { ...ALL, noSafeBump: true }, 'plan', ALL],
  ['restore', { ...ALL, replace: true, revision: 2 }, 'plan', { ...ALL, revision: 2 }],
  ['restore', { ...ALL, target: '3.3' }, 'plan', ALL],
  ['restore', { ...ALL, bump: true, bumpRevision: 10, revision: 2 }, 'plan', { revision: 2 }],
  ['restore', { passwordHashes: { root: SECRET }, password: SECRET, tokn: SECRET }, 'plan', {}],
  ['restore', { clientUrls: `https://root:${SECRET}@m1.invalid`, key: `-----BEGIN ${SECRET}` }, 'plan', {}],
  ['restore', { ...ALL, time: 'teatime' }, 'list', {}],
  ['restore', { ...ALL, revision: 9_999 }, 'list', {}],
  ['restore', { revision: 9_999 }, 'list', {}],
  ['restore', { ...ALL, revision: 2, rev: 3 }, 'list', {}],
  ['restore', { ...ALL, revision: 2, time: 'now' }, 'list', {}],
  ['restore', { ...ALL, destination: 'nowhere' }, 'list', {}],
  ['restore', { cluster: 'shop' }, 'status', SHORT],
  ['restore', { cluster: 'edge-1x' }, 'status', SHORT],
  ['restore', '', 'status', SHORT],
  ['restore', '[1]', 'status', SHORT],
  ['restore', `{"cluster":"test","revision":2,"password":"${SECRET}`, 'status', SHORT],
  ['plan', "{'cluster':'test','leases':'Keep',}", 'plan', { leases: 'keep' }],
  ['list', '{"name":"test"}', 'list', {}],
  ['settings', 'cluster=TEST', 'settings', {}],
  ['status', '{“brief”:true}', 'status', SHORT],
  ['snapshot', { kind: 'ful' }, 'snapshot', { kind: 'full' }],
  ['verify', { revision: '2', depth: 'quik' }, 'verify', { revision: 2, depth: 'quick' }],
  ['verify', { revision: 2, all: true }, 'list', {}],
  ['job', '{"id":"test"}', 'job', {}],
  ['cancel', {}, 'job', {}],
  ['pin', { revision: 2 }, 'pin', { revision: 2, reason: 'Pinned by hand' }],
  ['pin', { reason: 'audit', time: '14:00' }, 'list', {}],
  ['pin', { cluster: 'tset', release: 'audit', reason: 'over' }, 'list', {}],
  ['get', { key: "it's {{a}} \\ $HOME", rev: '2' }, 'get', { key: "it's {{a}} \\ $HOME", revision: 2 }],
  ['diff', { from: '2', below: 'a', values: true }, 'diff', { from: '2' }],
  ['get', { below: 'a' }, 'get', { keysOnly: true, limit: 20 }],
  ['history', { kye: 'a' }, 'history', { key: 'a' }],
  ['diff', { from: 2 }, 'diff', { from: '2' }],
  ['diff', {}, 'list', {}],
  ['usage', { depth: '1' }, 'usage', { depth: 1 }],
  ['deleted', { since: '2026-01-01 08:00 +08:00' }, 'deleted', { since: '2026-01-01T00:00:00.000Z' }],
  ['undelete', {}, 'deleted', {}],
  [
    'undelete',
    { key: 'a', revision: 3, allowOtherCluster: true, write: '0'.repeat(64) },
    'undelete',
    { keys: ['a'], revision: 3, allowOtherCluster: true },
  ],
  [
    'rollback',
    { prefix: 'a', revision: 3, allowOtherCluster: true, write: true },
    'rollback',
    { prefix: 'a', revision: 3, allowOtherCluster: true },
  ],
];

describe('replies to a person', skipFor(missingServers()), () => {
  let fixture: RestorerFixture;
  const owned = new AsyncDisposableStack();
  const ask = async (endpoint: string, body: string | object): Promise<Reply> => {
    const text = typeof body === 'string' ? body : JSON.stringify({ cluster: 'test', ...body });
    return (
      await fixture.bus.nc.request(`etcdops.${endpoint}`, text.replace('ROOT', fixture.root), { timeout: 100_000 })
    ).json();
  };
  /** Runs a command as it stands on the screen, inside of the reply's JSON. */
  const paste = (command: string): Promise<Reply> => {
    const script = `nats() { printf '%s\\n' "$@"; }; ${JSON.stringify(command).slice(1, -1)}`;
    const [subject, body] = execFileSync('sh', ['-c', script], { encoding: 'utf8' }).trim().split('\n').slice(-2);
    return ask(subject!.replace('etcdops.', ''), body!);
  };

  beforeAll(async () => {
    const etcd = owned.use(await startEtcd());
    fixture = owned.use(await RestorerFixture.openWithoutRestorer(etcd.endpoints, 'test'));
    for (let index = 10; index < 32; index++) {
      await clusterSpecs(fixture.bus).put(clusterKey(`edge-${index}`), { ...fixture.spec, name: `edge-${index}` });
    }
    const repository = new TestRepository(fixture.spec.store.bucket);
    writeModelStore(fixture.dir.file('full'), rowsOfHistory([[{ key: 'a' }], [{ key: 'b' }]]));
    await repository.addFull(fixture.dir.file('full'));
    const members = ['1', '2'].map((id) => ({
      id,
      name: `m${id}`,
      peerUrls: [`http://m${id}.invalid:2380`],
      clientUrls: [`http://m${id}.invalid:12379`],
    }));
    await repository.addWriter({ host: 'elsewhere', endpoints: etcd.endpoints, members });
    for (const folder of ['root/taken/member', 'auth/test']) mkdirSync(fixture.dir.file(folder), { recursive: true });
    writeFileSync(fixture.dir.file('auth/test/endpoints'), etcd.endpoint);
    const settings = restorerSettings.parse({
      restoreRoots: [fixture.root],
      undeleteAuthDir: fixture.dir.file('auth'),
    });
    owned.use(await fixture.run(createRestorerService(await fixture.createContext('restorer'), settings)));
    await eventually(() => ask('settings', {}));
    await ask('restore', ALL);
  });
  afterAll(() => owned.disposeAsync());

  test.each(MISTAKES)('%s %j is corrected into %s, which works as printed', async (endpoint, body, meant, fields) => {
    const refused = await ask(endpoint, body);
    expect(JSON.stringify(refused)).not.toMatch(new RegExp(`${SECRET}|MESSAGES|micro info`));
    const { subject, request, command = '' } = refused.error?.correction ?? {};
    const expected = { cluster: 'test', ...fields, ...(PAGED.includes(meant) && { wait: true }) };
    expect([subject, request], JSON.stringify(refused)).toEqual([`etcdops.${meant}`, expected]);
    expect(JSON.parse(command.split("'")[1]!)).toEqual(request);
    expect(command).not.toContain('{{');
    const reply = await paste(command);
    expect(reply.error).toBeUndefined();
    expect(reply).toMatchObject(meant === 'restore' ? { state: 'done' } : {});
  });

  test('a correction names each change, and keeps the instant of a relative time', async () => {
    const beforeMs = Date.now();
    const { note, request } = (await ask('restore', { cluster: 'tset', when: 'now' })).error!.correction!;
    expect(note).toMatch(/when was renamed to time.*assumes that you mean the cluster test.*allMembers.*etcdops\.job/);
    expect(Date.parse(String(request['time']))).toBeGreaterThanOrEqual(beforeMs);
    expect((await ask('restore', { revison: 9_999 })).error?.correction?.note).toContain('9999 cannot be restored');
    const { message, remedy } = (await ask('restore', { allMembers: true, dataDir: '/var/lib/etcd' })).error!;
    expect([message, remedy]).toEqual([
      expect.stringContaining('"/var/lib/etcd" is'),
      expect.stringContaining(fixture.root),
    ]);
  });

  test('a mistyped cluster gets the first names, but not in what the console and the operator pass on', async () => {
    const { clusters, moreClusters, message, remedy } = (await ask('list', { cluster: 'tset' })).error!;
    expect([clusters!.slice(0, 2), clusters!.length, moreClusters]).toEqual([['test', 'edge-10'], 20, 3]);
    const relayed = await callApi(fixture.bus, 'list', { cluster: 'tset' }, { answer: listAnswerSchema }).catch(
      failureOf,
    );
    expect(JSON.stringify([message, remedy, relayed])).not.toMatch(/test|edge/);
  });

  test('sentences have the zone of the typed time, also in the later job, and fields have UTC', async () => {
    const reply = await ask('restore', { ...ALL, time: '2001-01-02 01:00 +05:30' });
    expect(reply['time']).toBe('2001-01-01T19:30:00.000Z');
    const message = expect.stringContaining('2001-01-02T01:00:00+05:30') as string;
    expect(reply.error).toMatchObject({ message, remedy: expect.not.stringMatching(/\dZ/) });
    await eventually(async () => {
      expect(await paste(String(reply['follow']))).toMatchObject({
        failure: { message, facts: { time: reply['time'] } },
      });
    });
  });

  test('the status begins with a verdict, and its short form has pages', async () => {
    const [whole, short] = await Promise.all([
      ask('status', '{}'),
      ask('status', '{"short":true,"limit":2,"after":"edge-10"}'),
    ]);
    expect(Object.keys(whole)).toEqual(['verdict', 'hint', 'services', 'clusters']);
    expect(short).toEqual({
      verdict: expect.objectContaining({ state: 'warning' }),
      lines: [expect.stringMatching(/^edge-11: /), expect.stringMatching(/^edge-12: /)],
      hint: expect.stringContaining('etcdops.job'),
      next: 'edge-12',
    });
  });

  test('a restore is found by its cluster, ended or not, and a repetition names it', async ({ signal }) => {
    const first = await ask('restore', ALL);
    await ask('verify', { depth: 'quick' });
    expect(await ask('job', {})).toMatchObject({ id: first['id'], state: 'done', summary: first['summary'] });
    expect(await ask('job', { kind: 'verify' })).toMatchObject({ kind: 'verify' });
    expect((await ask('job', { cluster: 'edge-10' })).error?.code).toBe('STORE_NOT_FOUND');
    expect((await ask('job', { cluster: 'edge-10', id: first['id'] })).error?.code).toBe('USAGE');

    const waiting = taskOfRequest({ cluster: 'test', dataDir: '/data', pool: 'idle' }, randomUUID(), Date.now());
    await queue(waiting, { bus: fixture.bus, ops: fixture.bus, signal });
    await eventually(async () =>
      expect((await ask('plan', {}))['earlier']).toMatch(new RegExp(`has not finished yet.*${waiting.id}`)),
    );
    const { id } = await ask('restore', ALL);
    const others = expect.arrayContaining([expect.objectContaining({ id, state: 'done' })]) as unknown;
    expect(await ask('job', {})).toMatchObject({ id: waiting.id, state: 'waiting', others });
  });
});
