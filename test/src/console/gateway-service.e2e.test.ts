import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { AUDIT_STREAM, callApi, connectBus, fleetAnswerSchema, inboxPrefix, type Bus } from '@etcd-ops/bus';
import { BusUsers, hashPassword } from '@etcd-ops/gateway';
import type { UndeleteSummary, Fleet, LiveState, RestorePlan } from '@etcd-ops/http-api';
import {
  skipFor,
  eventually,
  freePorts,
  missingBinary,
  missingServers,
  startEtcd,
  startNats,
  tempDir,
  type TempDir,
} from '@etcd-ops/test-kit';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { beforeSuite, Keys, Repository, runCli } from '../fixture/index.ts';
import { findNatsCli } from '../fleet/nats-cli.ts';
import { startService, type ServiceProcess } from '../fleet/run-services.ts';
import { pausingProxy, type PausingProxy } from '../undelete/pausing-proxy.ts';
import { checkPage, newPage, pressByKeyboard, typeByKeyboard } from './check-pages.ts';
import { offeredRepair, runCopied } from './offered-commands.ts';
import { missingBrowser, openBrowser } from './open-browser.ts';
import { startUi } from './start-ui.ts';

const reason = missingServers() ?? missingBrowser();
const WAIT = { timeoutMs: 60_000 };
const PASSWORD = 'correct horse battery';
const KEYS = 6_400;

const LIMITS = '{"requests":100}';

async function succeed(...args: string[]): Promise<void> {
  const { exitCode, stderr } = await runCli(args);
  if (exitCode !== 0) throw new Error(stderr);
}

describe('the service gateway', skipFor(reason), () => {
  let keys: Keys;
  /** The point in time before the deletion. */
  let whole: string;
  let scratch: TempDir;
  let nats: Awaited<ReturnType<typeof startNats>>;
  let etcd: Awaited<ReturnType<typeof startEtcd>>;
  let proxy: PausingProxy;
  let ops: Bus;
  let browser: Browser;
  let environment: Record<string, string>;

  beforeSuite(async (opened) => {
    scratch = opened.use(tempDir());
    etcd = opened.use(await startEtcd());
    keys = new Keys(etcd);
    await keys.put('config/limits', LIMITS);
    whole = `${await keys.putAll(Array.from({ length: KEYS }, (_, index) => [`shop/${index}`, `value of shop/${index}`]))}@1`;
    await keys.deletePrefix('shop/');
    await keys.put('config/limits', 'broken');
    await new Repository(scratch.file('store')).backUp(etcd);

    const dir = scratch.file('nats');
    await succeed('nats-config', '--dir', dir, '--auth', 'password');
    const secretFile = (role: string): string => `${dir}/users/${role}/password`;
    const as = (role: string) => ({ user: role, pass: readFileSync(secretFile(role), 'utf8').trim() });
    nats = opened.use(
      await startNats({ config: readFileSync(`${dir}/accounts.conf`, 'utf8'), access: as('operator') }),
    );
    const store = { provider: 'Local', bucket: scratch.file('store') };
    const endpoints = [`127.0.0.1:${(await freePorts(1))[0]}`];
    const clusters = ['prod', 'other'].map((name) => ({ name, endpoints, store }));
    writeFileSync(scratch.file('clusters.yaml'), JSON.stringify({ clusters }));
    await succeed(
      ...['apply', '--console', '--config', scratch.file('clusters.yaml'), '--nats', nats.url],
      ...['--nats-user', 'operator', '--nats-password-file', secretFile('operator')],
      ...['--nats-ops-user', 'operator-ops', '--nats-ops-password-file', secretFile('operator-ops')],
    );
    const role = 'operator-ops';
    ops = await connectBus({ url: nats.url, name: role, inboxPrefix: inboxPrefix(role), ...as(role) });
    opened.defer(async () => await ops.close());
    const password = await hashPassword(PASSWORD, { ln: 4, r: 8, p: 1 });
    const since = new Date(0).toISOString();
    await new BusUsers(ops).save('ada', { password, passwordChangedAt: since, grants: [{ role: 'operator' }] });

    writeFileSync(scratch.file('console.yaml'), `listen: 127.0.0.1:0\nsessionKeyFile: ${scratch.file('key')}\n`);
    writeFileSync(scratch.file('key'), 'the same for every replica of it');
    environment = {
      ETCD_OPS_NATS_URL: nats.url,
      ETCD_OPS_STATE_DIR: scratch.file('state'),
      ETCD_OPS_SPOOL_DIR: scratch.file('spool'),
      ETCD_OPS_GATEWAY_ACCESS_FILE: scratch.file('console.yaml'),
      ETCD_OPS_NATS_USER: 'gateway',
      ETCD_OPS_NATS_PASSWORD_FILE: secretFile('gateway'),
    };
    // Only the restorer has the address and the credential of the running cluster.
    mkdirSync(scratch.file('writers/prod'), { recursive: true });
    mkdirSync(scratch.file('restored'));
    proxy = opened.use(await pausingProxy(etcd.endpoint, /value of shop\/3\d{3}/));
    writeFileSync(scratch.file('writers/prod/endpoints'), proxy.url);
    opened.use(
      startService('restorer', {
        ...environment,
        ETCD_OPS_UNDELETE_AUTH_DIR: scratch.file('writers'),
        ETCD_OPS_RESTORE_ROOTS: scratch.file('restored'),
        ETCD_OPS_NATS_USER: 'restorer',
        ETCD_OPS_NATS_PASSWORD_FILE: secretFile('restorer'),
        ETCD_OPS_NATS_OPS_USER: 'restorer-ops',
        ETCD_OPS_NATS_OPS_PASSWORD_FILE: secretFile('restorer-ops'),
      }),
    );
    browser = opened.use(await openBrowser());
    await eventually(
      async () => (await callApi(ops, 'fleet', {}, { answer: fleetAnswerSchema })).clusters.length === 2,
      WAIT,
    );
  });

  interface Console {
    service: ServiceProcess;
    address: string;
    cookie: string;
  }

  /** Starts a replica, and signs in there. */
  async function startConsole(more: Record<string, string> = {}): Promise<Console & AsyncDisposable> {
    const service = startService('gateway', { ...environment, ...more });
    const address = await eventually(
      () => /"address":"(http:[^"]+)"[^\n]*"The console is served"/.exec(service.errors())?.[1] ?? false,
      WAIT,
    );
    const answer = await fetch(`${address}/api/v1/session`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ user: 'ada', password: PASSWORD }),
    });
    expect(await answer.json()).toMatchObject({ isSignedIn: true, user: 'ada' });
    const cookie = answer.headers.get('set-cookie')!.split(';')[0]!;
    return { service, address, cookie, [Symbol.asyncDispose]: async () => await service[Symbol.asyncDispose]() };
  }

  async function send({ address, cookie }: Console, path: string, body?: object): Promise<Response> {
    const headers = { cookie, ...(body === undefined ? {} : { 'content-type': 'application/json' }) };
    const request = body === undefined ? { headers } : { method: 'POST', headers, body: JSON.stringify(body) };
    return await fetch(`${address}/api/v1/${path}`, request);
  }

  async function ask<Answer>(at: Console, path: string, body?: object): Promise<Answer> {
    return (await (await send(at, path, body)).json()) as Answer;
  }

  /** Opens the plan for `config/`. */
  async function openPlan(at: Console, options: BrowserContextOptions): Promise<Page> {
    const page = await newPage(browser, options);
    const [name = '', value = ''] = at.cookie.split('=');
    await page.context().addCookies([{ name, value, url: at.address }]);
    const select = JSON.stringify({ prefix: 'config/' });
    const query = new URLSearchParams({ cluster: 'prod', at: whole, select });
    await page.goto(`${at.address}/#/undelete?${query.toString()}`);
    return page;
  }

  test('admits users who sign in, and without a user for running clusters says how to allow it', async () => {
    await using console = await startConsole();
    expect((await fetch(`http://${await console.service.httpAddress()}/readyz`)).status).toBe(200);
    expect((await fetch(`${console.address}/api/v1/fleet`)).status).toBe(401);
    expect((await ask<Fleet>(console, 'fleet')).clusters).toMatchObject([{}, {}]);
    const state = await ask<LiveState>(console, 'clusters/prod/live');
    expect(state).toMatchObject({ state: 'none', hindrance: { code: 'WRITER_MISSING' } });
    const refused = await send(console, 'clusters/prod/live/writes', { changes: [{ key: 'a', expect: 0 }] });
    expect(refused.status).toBe(404);

    const phone = { colorScheme: 'dark', viewport: { width: 390, height: 800 } } as const;
    const page = await openPlan(console, { locale: 'zh-CN', ...phone });
    await page.getByText('此控制台只能访问该集群的备份').waitFor();
    expect(await page.locator('.command').textContent()).toContain('etcd-ops undelete');
    await checkPage(page, 'fleet-return-command');
    expect((await console.service.stop()).exitCode, console.service.errors()).toBe(0);
    expect(console.service.errors()).not.toContain(PASSWORD);
  });

  test('brings keys back and changes running clusters through the restorers, and finishes what a killed one began', async () => {
    const writer = {
      ETCD_OPS_GATEWAY_WRITER_USER: 'gateway-writer',
      ETCD_OPS_GATEWAY_WRITER_PASSWORD_FILE: scratch.file('nats/users/gateway-writer/password'),
    };
    await using console = await startConsole(writer);
    const page = await openPlan(console, { viewport: { width: 1440, height: 900 } });
    await pressByKeyboard(page, page.getByLabel(/^Overwrite the 1/), 'Space');
    await typeByKeyboard(page, page.getByLabel('Type prod to overwrite 1 key'), 'prod');
    await checkPage(page, 'fleet-return');
    await page.keyboard.press('Enter');
    await page.getByText('1 key is back').waitFor();
    expect(await etcd.etcdctl('get', '--print-value-only', 'config/limits')).toBe(`${LIMITS}\n`);
    const { streams } = await ops.jsm();
    await eventually(async () => {
      const line = await streams.getMessage(AUDIT_STREAM, { last_by_subj: 'etcdops.audit.prod' });
      expect(line.json()).toMatchObject({ user: 'ada', role: 'operator', about: { prefix: 'config/', written: 1 } });
    });

    // The keys of now, and what happens to them.
    await pressByKeyboard(page, page.getByRole('link', { name: 'See them now' }));
    await page.getByRole('region', { name: 'The running cluster' }).waitFor();
    await pressByKeyboard(page, page.getByRole('link', { name: 'Watch' }));
    await page.getByText(/^Nothing has changed since revision/).waitFor();
    const live = 'clusters/prod/live';
    const created = await ask<object>(console, `${live}/writes`, {
      changes: [{ key: 'new', expect: 0, put: { text: 'here' } }],
    });
    expect(created).toMatchObject({ outcome: 'done', undo: [{ key: 'new' }] });
    await page.getByRole('cell', { name: 'Created' }).waitFor();
    expect(await ask<object>(console, `${live}/value?key=new`)).toMatchObject({ value: { text: 'here' } });
    const { id } = await ask<{ id: string }>(console, `${live}/leases`, { action: 'grant', ttl: 600 });
    expect(await ask<object>(console, `${live}/leases`)).toMatchObject({ leases: [{ id }] });
    expect(await ask<object>(console, `${live}/members`)).toMatchObject({ members: [{ answers: true }] });
    expect((await send(console, `${live}/users`)).status).toBe(403);
    const other = await ask<LiveState>(console, 'clusters/other/live');
    expect(other).toMatchObject({ state: 'none', hindrance: { code: 'NO_CREDENTIAL' } });

    const path = `clusters/prod/moments/${whole}`;
    const choice = { select: { prefix: 'shop/' }, overwrite: false };
    const planAt = async (at: Console): Promise<UndeleteSummary> => await ask(at, `${path}/plan`, choice);
    const { returns, plan } = await planAt(console);
    expect(returns).toBe(KEYS);
    const cut = send(console, `${path}/return`, { ...choice, plan }).then(async (answer) => await answer.text());
    await eventually(async () => proxy.isPaused() && (await keys.get('shop/0')) !== undefined);
    const killed = console.service[Symbol.asyncDispose]();
    await expect(cut).rejects.toBeInstanceOf(TypeError);
    await killed;
    proxy.release();
    await using next = await startConsole(writer);
    await eventually(async () => {
      const rest = await planAt(next);
      // The restorer may still be writing; then this plan is refused.
      if (rest.returns > 0) await (await send(next, `${path}/return`, { ...choice, plan: rest.plan })).text();
      return rest.equal === KEYS;
    }, WAIT);
    expect(nats.log()).not.toContain('Violation');
  });

  test('`ui --nats --allow-writes` writes through the restorers, or says that its NATS user may not', async () => {
    const start = async (user: string): ReturnType<typeof startUi> =>
      await startUi(
        ...['--nats', nats.url, '--allow-writes', '--nats-user', user],
        ...['--nats-password-file', scratch.file(`nats/users/${user}/password`)],
      );
    await using allowed = await start('operator-ops');
    const change = { key: 'from-ui', expect: 0, put: { text: 'here' } };
    expect(await allowed.ask('clusters/prod/live/writes', { changes: [change] })).toMatchObject({ outcome: 'done' });
    expect(await etcd.etcdctl('get', '--print-value-only', 'from-ui')).toBe('here\n');
    // The restorer words the advice, and the console knows how a command reaches the fleet.
    const [peerPort] = await freePorts(1);
    await etcd.etcdctl('member', 'add', 'm2', '--learner', `--peer-urls=http://127.0.0.1:${peerPort}`);
    expect(await offeredRepair(allowed.ask, 'prod')).toContain(
      `--cluster-name prod --nats ${nats.url} --nats-user operator-ops`,
    );
    await using refused = await start('gateway');
    await eventually(() => refused.errors().includes('this NATS user has no permission to request writes'));
    expect(await refused.ask('clusters/prod/live')).toMatchObject({ state: 'none' });
  });

  test('the offered `nats req` restores, with the user and the password of the console', async (context) => {
    const program = findNatsCli();
    if (program === undefined) return context.skip(missingBinary('nats', '0'));
    await using ui = await startUi(
      ...['--nats', nats.url, '--nats-user', 'gateway'],
      ...['--nats-password-file', scratch.file('nats/users/gateway/password')],
    );
    const dataDir = scratch.file("restored/ada's copy");
    const requestBody = { isWatched: false, members: [{ name: 'm1', peerUrl: etcd.peerUrls[0], dataDir }] };
    const { command } = await ui.ask<RestorePlan>('clusters/prod/restore-plan', requestBody);
    expect(JSON.parse(await runCopied(command, scratch, { program }))).toHaveProperty('id');
    await eventually(() => existsSync(`${dataDir}/member/snap/db`), WAIT);
  });
});
