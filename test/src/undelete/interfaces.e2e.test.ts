import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { summarizePlan } from '@etcd-ops/actions/browse';
import { type RollbackResult } from '@etcd-ops/actions/rollback';
import { type UndeleteResult } from '@etcd-ops/actions/undelete';
import { LocalStore, readInventory, readRetentionRecords } from '@etcd-ops/core';
import { undescribedPaths } from '@etcd-ops/docs';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import type { RollbackSummary, TreePage, UndeleteLine, UndeleteSummary } from '@etcd-ops/http-api';
import {
  eventually,
  missingServers,
  skipFor,
  startEtcd,
  startNats,
  tempDir,
  type TempDir,
  type TestEtcd,
} from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startUi, type RunningUi } from '../console/start-ui.ts';
import { CHINESE, connectTasks, expectFailure, runCli, startCli, type CliResult } from '../fixture/index.ts';
import { startService } from '../fleet/run-services.ts';
import { undoArguments } from '../rollback/run-rollback.ts';

const PATIENCE = { timeoutMs: 180_000 };
const reason = missingServers();

const SHOP = '/kubernetes.io/namespaces/shop';
const SETTINGS = '/kubernetes.io/configmaps/shop/settings';
const ROUTE = '/openshift.io/routes/shop/web';
const ORPHAN = '/kubernetes.io/configmaps/ops/orphan';

function objectOf(key: string, kind: string, metadata: object = {}): [string, string] {
  const apiVersion = kind === 'Route' ? 'route.openshift.io/v1' : 'v1';
  return [key, JSON.stringify({ apiVersion, kind, metadata: { name: key.split('/').at(-1), uid: key, ...metadata } })];
}

/** The command, NATS and HTTP must give the same plans. The cluster has the two registry prefixes of OpenShift. */
describe('undelete through the command, NATS and HTTP', skipFor(reason), () => {
  const opened = new AsyncDisposableStack();
  let scratch: TempDir;
  let etcd: TestEtcd;
  let keys: EtcdKeys;
  let repository: string[];
  let sources: Record<'command' | 'nats', string[]>;
  let consoles: RunningUi[];
  /** The revision before the accidents. */
  let whole: number;

  async function write(...pairs: readonly (readonly [key: string, value?: string])[]): Promise<number> {
    const writes = pairs.map(([key, value]) => ({
      key: Buffer.from(key),
      value: value === undefined ? value : Buffer.from(value),
      lease: 0n,
    }));
    return (await keys.write([], writes)).revision;
  }

  async function succeed(args: readonly string[], env: Record<string, string> = {}): Promise<string> {
    const { exitCode, stdout, stderr } = await run(args, env);
    expect(exitCode, stderr).toBe(0);
    return stdout;
  }

  function run(args: readonly string[], env: Record<string, string> = {}): Promise<CliResult> {
    return runCli(args, { ...PATIENCE, env: { XDG_CACHE_HOME: scratch.file('cache'), ...env } });
  }

  async function backUp(): Promise<void> {
    await succeed(['snapshot', '--once', '--endpoints', etcd.endpoint, ...repository]);
  }

  beforeAll(async () => {
    scratch = opened.use(tempDir());
    etcd = opened.use(await startEtcd());
    keys = opened.use(new EtcdKeys({ endpoints: etcd.endpoints }));
    const gone = { apiVersion: 'v1', kind: 'ConfigMap', name: 'gone', uid: 'gone' };
    whole = await write(
      ...['default', 'ops', 'shop'].map((name) => objectOf(`/kubernetes.io/namespaces/${name}`, 'Namespace')),
      objectOf('/kubernetes.io/configmaps/default/kept', 'ConfigMap'),
      objectOf('/openshift.io/routes/default/kept', 'Route'),
      objectOf(SETTINGS, 'ConfigMap', { labels: { app: 'web' } }),
      objectOf(ROUTE, 'Route'),
      objectOf(ORPHAN, 'ConfigMap', { ownerReferences: [gone] }),
      ...['a', 'b', 'edited', 'heartbeat'].map((name) => [`/app/${name}`, 'old'] as const),
    );
    await write(objectOf(SHOP, 'Namespace', { deletionTimestamp: '2026-11-20T06:00:00Z' }));
    for (const key of [SETTINGS, ROUTE, SHOP, ORPHAN]) await write([key]);
    await write(['/app/a'], ['/app/b'], ['/app/edited', 'new']);
    repository = ['--bucket', scratch.file('store'), '--cluster-name', 'prod'];
    await backUp();

    const nats = opened.use(await startNats());
    const cluster = {
      name: 'prod',
      endpoints: etcd.endpoints,
      store: { provider: 'Local', bucket: scratch.file('store') },
    };
    writeFileSync(scratch.file('clusters.yaml'), JSON.stringify({ clusters: [cluster] }));
    await succeed(['apply', '--config', scratch.file('clusters.yaml'), '--nats', nats.url]);
    mkdirSync(scratch.file('writers/prod'), { recursive: true });
    writeFileSync(scratch.file('writers/prod/endpoints'), etcd.endpoint);
    opened.use(
      startService('restorer', {
        ETCD_OPS_NATS_URL: nats.url,
        ETCD_OPS_STATE_DIR: scratch.file('state'),
        ETCD_OPS_SPOOL_DIR: scratch.file('spool'),
        ETCD_OPS_UNDELETE_AUTH_DIR: scratch.file('writers'),
      }),
    );
    sources = {
      command: [...repository, '--endpoints', etcd.endpoint],
      nats: ['--nats', nats.url, '--cluster-name', 'prod'],
    };
    await using tasks = await connectTasks(nats);
    await tasks.untilStatus(() => true);
    // The console reads the backups itself or through restorers, and writes itself or through restorers.
    const variants = [
      [...sources.command, '--cache-dir', scratch.file('cache')],
      ['--nats', nats.url],
      [...sources.nats, '--endpoints', etcd.endpoint],
    ];
    consoles = await Promise.all(variants.map(async (flags) => opened.use(await startUi(...flags, '--allow-writes'))));
  });
  afterAll(() => opened.disposeAsync());

  async function plansOf(args: readonly string[]): Promise<UndeleteResult> {
    const [local, remote] = await Promise.all(
      [sources.command, sources.nats].map(
        async (source) =>
          JSON.parse(await succeed(['undelete', ...args, ...source, '--plan', '-o', 'json'])) as UndeleteResult,
      ),
    );
    expect(remote).toEqual(local);
    expect(undescribedPaths('undelete', local)).toEqual([]);
    return local!;
  }

  test.each([
    { args: ['-n', 'shop'], body: { select: { namespace: 'shop' } }, written: [SHOP, SETTINGS, ROUTE] },
    { args: ['-n', 'ops', '--orphans'], body: { select: { namespace: 'ops' }, orphans: true }, written: [ORPHAN] },
    {
      args: ['-n', 'shop', '-l', 'app=web', '--accept', 'address', '--lease-unknown-ttl', '9s'],
      body: { select: { namespace: ['shop'], selector: 'app=web' }, accept: ['address'], leaseUnknownTtlSeconds: 9 },
      written: [SHOP, SETTINGS],
    },
    { args: ['--prefix', '/app/'], body: { select: { prefix: '/app/' } }, written: ['/app/a', '/app/b'] },
    { args: ['/app/b', '/app/a'], body: { select: { keys: ['/app/b', '/app/a'] } }, written: ['/app/a', '/app/b'] },
  ])('equal plans for $args', async ({ args, body, written }) => {
    const plan = await plansOf(args);
    expect(plan.returns.map(({ key }) => key)).toEqual(written);
    for (const ui of consoles) {
      const summary = await ui.ask<UndeleteSummary>(`clusters/prod/moments/${plan.revision}@1/plan`, body);
      expect(summary).toMatchObject(summarizePlan(plan));
    }
  });

  test('the command that the console prints gives its plan', async () => {
    const { command, ...summary } = await consoles[0]!.ask<UndeleteSummary>(`clusters/prod/moments/${whole}@1/plan`, {
      select: { namespace: 'shop' },
    });
    const plan = JSON.parse(await succeed([...command.slice(1), '--plan', '-o', 'json'])) as UndeleteResult;
    expect(summary).toMatchObject({ ...summarizePlan(plan), returns: 3 });
  });

  test('the console lists the namespaces below both prefixes', async () => {
    const { items } = await consoles[0]!.ask<TreePage>(`clusters/prod/moments/${whole}@1/tree?by=object`);
    expect(items).toContainEqual(expect.objectContaining({ name: 'shop', keys: 2, select: { namespace: 'shop' } }));
  });

  test('history compares the first change since a time with the value before it', async () => {
    await write(['/late', 'first line\ngood']);
    await backUp();
    const since = new Date().toISOString();
    await write(['/late', 'first line\nbad']);
    await backUp();
    for (const source of [repository, sources.nats]) {
      expect(await succeed(['history', '/late', '--diff', '--since', since, ...source])).toMatch(
        / {2}first line\n +- good\n +\+ bad\n/,
      );
    }
  });

  test('restore, get and the console go back to the same revision, before the namespace was Terminating', async () => {
    const restore = async (name: string, ...args: string[]): Promise<unknown> =>
      JSON.parse(await succeed(['restore', ...repository, '--data-dir', scratch.file(name), ...args, '-o', 'json']));
    expect(await restore('namespace', '--before-delete-namespace', 'shop')).toMatchObject({
      revision: whole,
      beforeDelete: { namespace: 'shop', keysBefore: 3, keysAfter: 0 },
    });
    for (const flags of [['--plan'], []]) {
      expect(await restore('late', '--revision', String(whole + 1), ...flags)).toMatchObject({
        warnings: expect.arrayContaining([expect.stringContaining('shop is Terminating')]),
      });
    }
    const moment = await consoles[0]!.ask('clusters/prod/moments?beforeDelete=/kubernetes.io/configmaps/shop/');
    expect(moment).toMatchObject({ revision: whole });
    for (const source of [repository, sources.nats]) {
      const object = ['-n', 'shop', '--kind', 'cm', '--object-name', 'settings', '--registry-prefix', '/kubernetes.io'];
      expect(await succeed(['get', ...object, '--before-delete', '--keys-only', ...source])).toContain(SETTINGS);
      expect(
        await succeed([
          'get',
          '-A',
          '-l',
          'app=web',
          '--registry-prefix',
          '/kubernetes.io',
          '--before-delete',
          '--keys-only',
          ...source,
        ]),
      ).toContain(SETTINGS);
    }
  });

  test('the plan begins with its moment and the reason, in English and Chinese', async () => {
    const plan = ['undelete', '-n', 'shop', '--plan', ...sources.command];
    expect(await succeed(plan)).toMatch(
      /^State to restore: revision \d+, at \d{4}-.* ago\).*, just before the deletion of namespaces\/shop removed \d+ keys/,
    );
    expect(await succeed(plan, CHINESE)).toMatch(/^恢复到 .*删除 namespaces\/shop 时移除了/);
  });

  test('the exit code says when something that was asked for is not back', async () => {
    const incomplete = { code: 'UNDELETE_INCOMPLETE', exitCode: 8 };
    expectFailure(await run(['undelete', '-n', 'ops', '--yes', ...sources.nats]), { ...incomplete, says: /orphan/ });
    expectFailure(await run(['undelete', '/app/a', '/app/never', '--yes', ...sources.command]), {
      ...incomplete,
      says: /never/,
    });
    expect(await keys.read([Buffer.from('/app/a')])).toHaveLength(1);
  });

  test('an object that is deleted again at once is reported', async () => {
    const stop = new AbortController();
    const controller = (async () => {
      for (; !stop.signal.aborted; await delay(20)) await write([SETTINGS]);
    })();
    const { exitCode, stdout } = await run([
      'undelete',
      '-n',
      'shop',
      '--revision',
      String(whole),
      '--yes',
      '-o',
      'json',
      ...sources.nats,
    ]);
    stop.abort();
    await controller;
    expect([exitCode, JSON.parse(stdout)]).toMatchObject([
      8,
      { written: 3, verified: 2, vanished: [{ key: SETTINGS, reason: 'deleted' }] },
    ]);
  });

  test('a heartbeat is skipped and reported, and does not outdate the plan of the console', async () => {
    const path = `clusters/prod/moments/${whole}@1`;
    const body = { select: { prefix: '/app/' }, overwrite: true };
    for (const ui of consoles.slice(0, 2)) {
      await write(['/app/edited', 'new'], ['/app/heartbeat', 'beat']);
      const { plan } = await ui.ask<UndeleteSummary>(`${path}/plan`, body);
      for (const beat of ['1', '2', '3']) await write(['/app/heartbeat', beat]);
      const lines = (await (await ui.send(`${path}/return`, { ...body, plan })).text()).trim().split('\n');
      expect(JSON.parse(lines.at(-1)!) as UndeleteLine).toMatchObject({
        state: 'done',
        changedMeanwhile: ['/app/heartbeat'],
      });
      const found = await keys.read(['/app/edited', '/app/heartbeat'].map((key) => Buffer.from(key)));
      expect(found.map(({ value }) => String(value))).toEqual(['old', '3']);
    }
  });

  test('a deletion after the newest backup is the newest one, with the value that no backup has', async () => {
    // Without deltas, the command does not wait for a daemon.
    const source = ['--bucket', scratch.file('once'), '--endpoints', etcd.endpoint];
    await succeed(['snapshot', '--once', ...source]);
    await write(['/app/b', 'rotated']);
    await write(['/app/b']);
    await succeed(['undelete', '/app/b', '--yes', ...source]);
    expect(await etcd.etcdctl('get', '--print-value-only', '/app/b')).toBe('rotated\n');
    await etcd.etcdctl('compact', String(await write(['/app/edited'])));
    expectFailure(await run(['undelete', '/app/edited', '--yes', ...source]), {
      code: 'NEWEST_NOT_RESTORABLE',
      exitCode: 5,
      remedy: /--revision/,
    });
  });

  test('an object that goes while the command waits for its namespace comes back from that deletion', async () => {
    const [namespace, key] = ['/kubernetes.io/namespaces/late', '/kubernetes.io/configmaps/late/settings'];
    await write(objectOf(namespace, 'Namespace'), objectOf(key, 'ConfigMap', { labels: { version: 'old' } }));
    await write([key]);
    await write(objectOf(key, 'ConfigMap', { labels: { version: 'new' } }));
    await write(objectOf(namespace, 'Namespace', { deletionTimestamp: '2026-11-20T06:00:00Z' }));
    await backUp();
    await using command = startCli([
      'undelete',
      key,
      '--yes',
      '--cache-dir',
      scratch.file('cache'),
      ...sources.command,
    ]);
    await eventually(() => command.errors().includes('waiting until late'), PATIENCE);
    await write([key]);
    await write([namespace]);
    expect(await command.result).toMatchObject({ exitCode: 0 });
    expect(await etcd.etcdctl('get', '--print-value-only', key)).toContain('"new"');
  });

  test('a TTL that no backup has is called a guess, and fails the command unless the user names it', async () => {
    const lease = /^lease (\w+)/.exec(await etcd.etcdctl('lease', 'grant', '900'))![1]!;
    await etcd.etcdctl('put', '/locks/one', 'v', '--lease', lease);
    await etcd.etcdctl('lease', 'revoke', lease);
    await backUp();
    const undelete = ['undelete', '/locks/one', '--yes'];
    expect(summarizePlan(await plansOf(['/locks/one']))).toMatchObject({ guessedTtl: { keys: 1, seconds: 60 } });
    const { exitCode, stdout } = await run([...undelete, ...sources.command]);
    expect([exitCode, stdout]).toEqual([8, expect.stringContaining('so 60 s is assumed')]);
    await write(['/locks/one']);
    await succeed([...undelete, '--lease-unknown-ttl', '900s', ...sources.command]);
    // Its lease has the guessed TTL of the one before, and its end would add a revision during a later test.
    await write(['/locks/one']);
  });

  test('another cluster is written to only with a confirmation of its own', async () => {
    await using other = await startEtcd();
    const undelete = ['undelete', '/app/a', '--yes', ...repository, '--endpoints', other.endpoint];
    expectFailure(await run(undelete), { code: 'ETCD_WRONG_CLUSTER', exitCode: 8, remedy: /--allow-other-cluster/ });
    expect(await other.etcdctl('get', '/app/a')).toBe('');
    await succeed([...undelete, '--allow-other-cluster']);
    expect(await other.etcdctl('get', '--print-value-only', '/app/a')).toBe('old\n');
  });

  const valuesOf = async (prefix: string, from = keys): Promise<Record<string, string>> => {
    const values: Record<string, string> = {};
    for await (const page of from.scan(Buffer.from(prefix))) {
      for (const { key, value } of page) values[String(key)] = String(value);
    }
    return values;
  };

  test('one tenant is restored beside itself, and into an etcd of its own', async () => {
    const revision = await write(['/solo/a', 'old'], ['/solo/b', 'old'], ['/solo-2/a', 'secret of another tenant']);
    await write(['/solo/a', 'new'], ['/solo/b']);
    await backUp();
    const moment = ['--revision', String(revision)];
    const copy = ['undelete', '--prefix', '/solo/', ...moment, '--yes', '--to-prefix'];
    await succeed([...copy, '/old/solo/', ...sources.nats]);
    expect(await valuesOf('/old/')).toEqual({ '/old/solo/a': 'old', '/old/solo/b': 'old' });
    expect(await valuesOf('/solo/')).toEqual({ '/solo/a': 'new' });
    const amongObjects = await run([...copy, '/kubernetes.io/configmaps/ops/', ...sources.command]);
    expectFailure(amongObjects, { code: 'USAGE', exitCode: 2, says: /among the objects of the API server/ });

    const { timelines } = await readInventory(new LocalStore(scratch.file('store')), 'prod');
    const path = `clusters/prod/moments/${revision}@${timelines.at(-1)!.timeline}`;
    for (const [index, ui] of consoles.entries()) {
      const body = { select: { prefix: '/solo/' }, toPrefix: `/old/${index}/` };
      const { plan } = await ui.ask<UndeleteSummary>(`${path}/plan`, body);
      await (await ui.send(`${path}/return`, { ...body, plan })).text();
      expect(Object.values(await valuesOf(body.toPrefix))).toEqual(['old', 'old']);
      // A target that is not there never means etcd.
      expect((await ui.send(`${path}/plan`, { select: body.select, kubeTarget: 'staging' })).ok).toBe(false);
    }

    const dataDir = scratch.file('solo');
    await succeed(['restore', ...repository, ...moment, '--only-prefix', '/solo/', '--data-dir', dataDir]);
    expect(readFileSync(`${dataDir}/member/snap/db`).includes('another tenant')).toBe(false);
    await using alone = await startEtcd({ dataDir, name: 'default' });
    using restored = new EtcdKeys({ endpoints: alone.endpoints });
    expect(await valuesOf('', restored)).toEqual({ '/solo/a': 'old', '/solo/b': 'old' });
    expect((await restored.readTogether([])).revision).toBeGreaterThan(1e10);
  });

  describe('rollback', () => {
    test('works in a console that writes itself or through restorers, and only for the plan that it showed', async () => {
      const revision = await write(['/page/a', 'old']);
      const body = { select: { prefix: '/page/' } };
      for (const ui of consoles.slice(0, 2)) {
        await write(['/page/a', 'new'], ['/page/b', 'new']);
        await backUp();
        const { timelines } = await readInventory(new LocalStore(scratch.file('store')), 'prod');
        const path = `clusters/prod/moments/${revision}@${timelines.at(-1)!.timeline}`;
        const planned = () => ui.ask<RollbackSummary>(`${path}/rollback-plan`, body);
        const lastLine = async (plan: string): Promise<unknown> =>
          JSON.parse((await (await ui.send(`${path}/rollback`, { ...body, plan })).text()).trim().split('\n').at(-1)!);
        const outdated = await planned();
        expect(outdated).toMatchObject({
          changes: [
            { name: '/page/b', action: 'delete' },
            { name: '/page/a', diff: ['- new', '+ old'] },
          ],
        });
        await write(['/page/c', 'not in the plan']);
        expect(await lastLine(outdated.plan)).toMatchObject({ state: 'failed' });
        expect(await valuesOf('/page/')).toEqual({ '/page/a': 'new', '/page/b': 'new', '/page/c': 'not in the plan' });
        await write(['/page/c']);
        expect(await lastLine((await planned()).plan)).toMatchObject({ state: 'done', missing: 0, undo: {} });
        expect(await valuesOf('/page/')).toEqual({ '/page/a': 'old' });

        await write(['/page/last', 'first']);
        const before = await write(['/page/last', 'second']);
        await write(['/page/last', 'third']);
        await backUp();
        const last = { select: { key: '/page/last' }, lastChange: true };
        const undoing = await ui.ask<RollbackSummary>(`${path}/rollback-plan`, last);
        expect(undoing).toMatchObject({
          revision: before,
          command: expect.arrayContaining(['--last-change']) as string[],
        });
        await (await ui.send(`${path}/rollback`, { ...last, plan: undoing.plan })).text();
        expect(await valuesOf('/page/last')).toEqual({ '/page/last': 'second' });
        await write(['/page/last']);
      }
    });

    test('plans the same by command and over NATS, refuses a present without a backup, and is undone', async () => {
      const revision = await write(
        ['/tenant/a', '{"size":1}'],
        ['/tenant/gone', 'old'],
        ['/tenant/secrets/db', 'old password'],
      );
      const then = await valuesOf('/tenant/');
      await backUp();
      await write(
        ['/tenant/a', '{"size":2}'],
        ['/tenant/gone'],
        ['/tenant/new', 'new'],
        ['/tenant/secrets/db', 'new password'],
      );
      const now = await valuesOf('/tenant/');
      const args = ['rollback', '--prefix', '/tenant/', '--revision', String(revision), '-o', 'json'];
      const [local, remote] = await Promise.all(
        [sources.command, sources.nats].map((source) => succeed([...args, ...source, '--plan'])),
      );
      expect(JSON.parse(remote!)).toEqual(JSON.parse(local!));
      expect((JSON.parse(local!) as RollbackResult).changes).toEqual([
        {
          key: '/tenant/a',
          action: 'revert',
          diff: ['  {', '-   "size": 2', '+   "size": 1', '  }'],
          diffRevisions: [expect.any(Number), expect.any(Number)],
        },
        { key: '/tenant/gone', action: 'create' },
        { key: '/tenant/new', action: 'delete' },
        { key: '/tenant/secrets/db', action: 'revert' },
      ]);

      const refused = await run([...args, ...sources.nats, '--yes', '--wait', '0s', '-o', 'table']);
      expectFailure(refused, { code: 'ROLLBACK_INCOMPLETE', exitCode: 8, says: /could not be undone/ });
      expect(await valuesOf('/tenant/')).toEqual(now);

      await backUp();
      const result = JSON.parse(await succeed([...args, ...sources.nats, '--yes'])) as RollbackResult;
      expect(undescribedPaths('rollback', result)).toEqual([]);
      expect(await valuesOf('/tenant/')).toEqual(then);
      const { pins } = await readRetentionRecords(new LocalStore(scratch.file('store')), 'prod');
      expect(pins.filter(({ record }) => record.revision >= revision)).toMatchObject([
        { record: { id: result.undo!.pin, revision: revision + 1 } },
      ]);
      await succeed(['rollback', ...undoArguments(result), '--yes', '--no-pin']);
      expect(await valuesOf('/tenant/')).toEqual(now);
    });
  });
});
