import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { DeletedList, Notification } from '@etcd-ops/bus';
import { undescribedPaths } from '@etcd-ops/docs';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import { eventually, missingServers, skipFor, startEtcd, startNats, tempDir, type TempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { checkPage } from '../console/check-pages.ts';
import { missingBrowser, openBrowser } from '../console/open-browser.ts';
import { startUi } from '../console/start-ui.ts';
import { AGE_KEY, beforeSuite, Keys, runCli, startDaemon, type CliResult, type Daemon } from '../fixture/index.ts';

const PATIENCE = { timeoutMs: 180_000 };
const VALUE = 'a-value-that-no-alarm-has';

const CONFIG = Array.from({ length: 100 }, (_, index) => `/config/setting-${index}`);

describe('an accident in an encrypted repository', skipFor(missingServers()), () => {
  const received: Notification['happenings'] = [];
  let scratch: TempDir;
  let keys: EtcdKeys;
  let daemon: Daemon;
  let hook: string;
  let etcdFlags: string[];
  let repository: string[];
  let local: string[];
  let remote: string[];

  const run = (...args: string[]): Promise<CliResult> =>
    runCli(args, { ...PATIENCE, env: { XDG_CACHE_HOME: scratch.file('cache') } });

  async function succeed(...args: string[]): Promise<string> {
    const { exitCode, stdout, stderr } = await run(...args);
    expect(exitCode, stderr).toBe(0);
    return stdout;
  }

  const deleted = async (...args: string[]): Promise<DeletedList> =>
    JSON.parse(await succeed('deleted', ...args, '-o', 'json')) as DeletedList;

  async function write(names: readonly string[], value?: string, lease = 0n): Promise<void> {
    const bytes = value === undefined ? undefined : Buffer.from(value);
    await keys.write(
      [],
      names.map((name) => ({ key: Buffer.from(name), value: bytes, lease })),
    );
  }

  beforeSuite(async (opened) => {
    scratch = opened.use(tempDir());
    const [etcd, nats] = [opened.use(await startEtcd()), opened.use(await startNats())];
    keys = opened.use(new EtcdKeys({ endpoints: etcd.endpoints }));
    const server = createServer((request, response) => {
      void json(request).then((body) => {
        received.push(...((body as Partial<Notification>).happenings ?? []));
        return response.end('{"errcode":310000}');
      });
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    opened.defer(() => server.close().closeAllConnections());
    hook = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
    // These keys exist before the first delta, so only the live cluster shows that some of them have a lease.
    const lease = await keys.grantLease(3_600);
    await write(CONFIG, VALUE);
    await write(
      CONFIG.map((key) => key.replace('config', 'services')),
      VALUE,
      lease,
    );
    writeFileSync(scratch.file('key.txt'), AGE_KEY.identity);
    etcdFlags = ['--endpoints', etcd.endpoint];
    repository = ['--bucket', scratch.file('store'), '--cluster-name', 'prod'];
    local = [...repository, '--identity-file', scratch.file('key.txt')];
    remote = ['--nats', nats.url, '--cluster-name', 'prod'];
    const settings = ['--encryption-recipients', AGE_KEY.recipient, '--nats', nats.url];
    const notify = ['--notify-url', hook, '--notify-on', 'deletion'];
    daemon = opened.use(await startDaemon([...etcdFlags, ...local, ...settings, ...notify], { url: nats.url }));
    await keys.revokeLease(lease);
    await write(CONFIG);
    await daemon.tasks.store(await new Keys(etcd).revision());
    await eventually(() => assert(received.length > 0, daemon.errors()), PATIENCE);
  });

  test('raises one alarm, with a pin and without a value', async () => {
    const deletion = { what: 'keys', name: '/config/', keys: 100, keysBefore: 100, pin: expect.any(String) as string };
    expect(received).toMatchObject([{ what: 'deletion', cluster: 'prod', deletion }]);
    expect(JSON.stringify(received)).not.toContain(VALUE);
    const command = received[0]!.deletion!.command.join(' ');
    expect(received[0]!.text).toContain(command);
    const [status, plain, asked] = await Promise.all([
      run('status', ...repository, ...remote.slice(0, 2)),
      run('check', '--no-etcd', ...local),
      run('check', '--no-etcd', ...local, '--deletions'),
    ]);
    expect(status).toMatchObject({ exitCode: 8, stdout: expect.stringContaining(command) });
    expect(plain.stdout).not.toContain('raised an alarm');
    expect(asked.stdout).toMatch(/FAIL +deletions +the deletion .* raised an alarm/);
    const folder = scratch.file('store/prod');
    for (const file of readdirSync(folder, { recursive: true, withFileTypes: true }).filter((one) => one.isFile())) {
      expect(readFileSync(join(file.parentPath, file.name)).includes('/config/'), file.name).toBe(false);
    }
    const summaries = readdirSync(join(folder, 't00000001/deleted'));
    expect(new Set(summaries.map((name) => name.slice(name.indexOf('.summary'))))).toEqual(new Set(['.summary.age']));
  });

  test('is listed by the command and over NATS, also from a copy without its full', async () => {
    const [own, others, locked] = await Promise.all([
      deleted(...local),
      deleted(...remote),
      run('deleted', ...repository, '--state-dir', scratch.file('none')),
    ]);
    expect(own.deletions).toMatchObject([
      { id: received[0]!.deletion!.id, name: '/config/', keys: 100, state: 'deleted' },
    ]);
    expect(others).toEqual(own);
    expect(undescribedPaths('deleted', own)).toEqual([]);
    expect(locked.exitCode, locked.stderr).toBe(13);
    mkdirSync(scratch.file('copy'));
    await succeed('copy', ...repository, '--to-bucket', scratch.file('copy'));
    rmSync(scratch.file('copy/prod/t00000001/full'), { recursive: true });
    const copied = await deleted('--bucket', scratch.file('copy'), ...local.slice(2), '--routine');
    expect(copied.deletions).toMatchObject([
      { name: '/config/', isRestorable: false },
      { name: '/services/', isRoutine: true },
    ]);
  });

  test('leads from the alarm in the console to its plan', async (context) => {
    if (missingBrowser() !== undefined) context.skip(missingBrowser());
    await using ui = await startUi(...remote, ...etcdFlags, '--allow-writes');
    await using browser = await openBrowser();
    const page = await ui.open(browser, '#/timeline?cluster=prod', { locale: 'en-GB' });
    await page.getByRole('heading', { level: 1, name: /100 keys below \/config\/\.$/ }).waitFor();
    await checkPage(page, 'deletion-alarm', { inOneTheme: true });
    await page.getByRole('link', { name: 'Deleted', exact: true }).click();
    await page.getByRole('cell', { name: 'No', exact: true }).waitFor();
    await checkPage(page, 'deleted', { inOneTheme: true });
    await page.getByRole('link', { name: /^Undelete 100 keys/ }).click();
    await page.getByRole('button', { name: 'Undelete 100 keys', disabled: false }).waitFor();
    expect(await page.locator('main').textContent()).toContain(received[0]!.deletion!.id);
    await page.close();
    const viewport = { width: 390, height: 800 };
    const narrow = await ui.open(browser, '#/deleted?cluster=prod', { locale: 'zh-CN', viewport });
    await narrow.getByText('/config/ 下的 100 个 key').waitFor();
    await checkPage(narrow, 'deleted-narrow', { inOneTheme: true });
    await narrow.close();
  }, 600_000);

  test('is undone by its id, and by no other', async () => {
    const { id, pin } = received[0]!.deletion!;
    await succeed('unpin', pin!, ...repository);
    expect(await succeed('status', '--verbose', ...repository, ...remote.slice(0, 2))).toMatch(
      /^prod: (all|the backups).*the state before the deletion is NOT pinned/s,
    );
    const mistyped = id.replace(/.$/, (digit) => (digit === '0' ? '1' : '0'));
    expect((await run('undelete', '--deletion', mistyped, ...local, ...etcdFlags, '--yes')).exitCode).toBe(2);
    await succeed('undelete', '--deletion', id, ...local, ...etcdFlags, '--yes');
    const found = await keys.read(CONFIG.map((key) => Buffer.from(key)));
    expect(found.map(({ value }) => value.toString())).toEqual(CONFIG.map(() => VALUE));
    await daemon.tasks.store((await keys.readTogether([])).revision);
    expect((await deleted(...remote)).deletions).toMatchObject([
      { state: 'back', comparison: { outcome: 'restored' } },
    ]);
    expect(await succeed('status', '--verbose', ...remote)).toContain('the keys exist again');
  });

  test('is no longer offered or red in the console once its keys are back', skipFor(missingBrowser()), async () => {
    await using ui = await startUi(...remote);
    await using browser = await openBrowser();
    const page = await ui.open(browser, '#/timeline?cluster=prod');
    await page
      .locator('.bursts li')
      .filter({ has: page.locator('strong.back') })
      .getByText('Restored')
      .waitFor();
    await checkPage(page, 'deletion-back', { inOneTheme: true });
    await page.getByRole('link', { name: 'Deleted', exact: true }).click();
    await page.getByRole('cell', { name: 'Yes', exact: true }).waitFor();
    expect(await page.getByRole('link', { name: /^Undelete/ }).count()).toBe(0);
  });

  test('`notify test` fails when a robot refuses with status 200', async () => {
    const { exitCode, stderr } = await run('notify', 'test', '--notify-url', hook, '--notify-format', 'dingtalk');
    expect([exitCode, stderr]).toEqual([
      12,
      expect.stringContaining('DingTalk rejected the message with the code 310000'),
    ]);
  });
});
