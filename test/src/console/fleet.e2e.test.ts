import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import type { ClusterDetails, Fleet, FleetTasks, Timeline } from '@etcd-ops/http-api';
import {
  skipFor,
  eventually,
  missingServers,
  QUIET_SCHEDULE,
  startEtcd,
  tempDir,
  type TempDir,
} from '@etcd-ops/test-kit';
import type { Browser, BrowserContextOptions, Locator, Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { beforeSuite, Keys, startCli } from '../fixture/index.ts';
import { arrowTo, checkPage, pressByKeyboard, tabTo, imageForManual } from './check-pages.ts';
import { missingBrowser, openBrowser } from './open-browser.ts';
import { startUi, type RunningUi } from './start-ui.ts';

const reason = missingServers() ?? missingBrowser();
const WAIT = { timeoutMs: 120_000 };
const tab = (page: Page, name: string): Locator => page.getByRole('navigation').getByRole('link', { name });

describe('the console beside a daemon', skipFor(reason), () => {
  let scratch: TempDir;
  let etcd: Awaited<ReturnType<typeof startEtcd>>;
  /** An etcd that closes every connection. */
  const broken = createServer((socket) => socket.destroy());
  let browser: Browser;

  let ui: RunningUi;

  beforeSuite(async (owned) => {
    scratch = owned.use(tempDir());
    etcd = owned.use(await startEtcd());
    owned.use(broken);
    await new Promise<void>((resolve) => broken.listen(0, '127.0.0.1', resolve));
    for (const key of ['a', 'b', 'c']) await etcd.etcdctl('put', key, 'value');
    mkdirSync(scratch.file('restored'));
    const clusters = [
      { name: 'shop', endpoints: [etcd.endpoint], labels: { env: 'prod' } },
      {
        name: 'gone',
        endpoints: [`http://127.0.0.1:${(broken.address() as AddressInfo).port}`],
        labels: { env: 'lab' },
      },
    ];
    const store = { provider: 'Local', bucket: scratch.file('backups') };
    const config = scratch.file('clusters.yaml');
    writeFileSync(
      config,
      JSON.stringify({
        defaults: { store, snapshots: { schedule: QUIET_SCHEDULE }, proof: { schedule: QUIET_SCHEDULE } },
        clusters,
      }),
    );
    const daemon = owned.use(startCli(['up', '--config', config, '--restore-root', scratch.file('restored')]));
    await daemon.printed('A full snapshot was stored');
    ui = owned.use(await startUi('--bucket', store.bucket));
    browser = owned.use(await openBrowser());
  });

  const open = async (options: BrowserContextOptions = {}): Promise<Page> => await ui.open(browser, '', options);

  test('leads by keyboard from the worst cluster to a backup, a pin and a restore', async () => {
    const page = await open({ viewport: { width: 1440, height: 900 } });
    await page.getByRole('heading', { name: '1 of 2 clusters needs attention' }).waitFor(WAIT_PAGE);
    expect(await page.getByRole('row').nth(2).textContent()).toContain('gone');
    await checkPage(page, 'fleet');
    await page.keyboard.press('/');
    await page.keyboard.type('env=prod');
    await pressByKeyboard(page, page.getByRole('link', { name: 'shop', exact: true }));

    await page.getByRole('cell', { name: 'Responding' }).waitFor(WAIT_PAGE);
    await page.goBack();
    await page.getByRole('link', { name: 'shop', exact: true }).waitFor();
    expect(await page.getByRole('searchbox').inputValue()).toBe('env=prod');
    await page.goForward();
    await page.getByRole('cell', { name: 'Responding' }).waitFor(WAIT_PAGE);
    await checkPage(page, 'cluster');
    await tabTo(page, page.getByLabel('Point in time').getByRole('textbox'));
    await page.keyboard.type('3');
    await page.keyboard.press('Enter');
    await pressByKeyboard(page, page.getByRole('link', { name: 'Pin…' }));
    await pressByKeyboard(page, page.getByRole('button', { name: 'Back up now', disabled: false }));
    await page.getByText('Backed up', { exact: true }).waitFor(WAIT_PAGE);
    await tabTo(page, page.getByLabel('Reason for the pin'));
    await page.keyboard.type('before <b>the upgrade</b>');
    await page.keyboard.press('Enter');
    await page.getByText('before <b>the upgrade</b>').first().waitFor(WAIT_PAGE);
    await checkPage(page, 'backups');

    await pressByKeyboard(page, page.getByRole('link', { name: 'Restore', exact: true }));
    await page.getByText('revision 3').first().waitFor(WAIT_PAGE);
    await page.getByText(/^The cluster is still running/).waitFor(WAIT_PAGE);
    await checkPage(page, 'restore');
    expect(await page.locator('.command').textContent()).toContain('--revision 3');
    // New hosts may have other names and addresses than the lost ones.
    await tabTo(page, page.getByLabel('Members (etcd --initial-cluster)'));
    await page.keyboard.press('ControlOrMeta+A');
    await page.keyboard.type('m1');
    await page.getByText('Write each member as name=').waitFor();
    expect(await page.getByRole('button', { name: /^Restore/ }).isDisabled()).toBe(true);
    await page.keyboard.type('=http://10.0.0.1:2380,m2=http://10.0.0.2:2380');
    await pressByKeyboard(page, page.getByRole('button', { name: 'Restore 2 members', disabled: false }));
    await page.getByText('The directories are complete.').waitFor(WAIT_PAGE);
    for (const member of ['m1', 'm2']) {
      expect(existsSync(scratch.file(`restored/shop/${member}/member/snap/db`))).toBe(true);
    }

    // The answers and the restore outlast a reload; other answers have their own button.
    const command = await page.locator('.command').textContent();
    expect(command).toMatch(/--initial-cluster-token restored-/);
    await page.reload();
    await page.getByText('The directories are complete.').waitFor(WAIT_PAGE);
    expect(await page.locator('.command').textContent()).toBe(command);
    await tabTo(page, page.getByRole('radio', { name: /^The whole cluster/ }));
    await arrowTo(page, page.getByRole('radio', { name: /^A snapshot file/ }));
    // Until its plan is there, the button does nothing.
    await pressByKeyboard(page, page.getByRole('button', { name: 'Write the snapshot file', disabled: false }));
    await page.getByText('The file is complete.').waitFor(WAIT_PAGE);
    await checkPage(page, 'restored-file');
    const folder = readdirSync(scratch.file('restored/shop')).find((name) => name.startsWith('snapshot-'))!;
    const written = readFileSync(scratch.file(`restored/shop/${folder}/snapshot.db`));
    await page.getByText(createHash('sha256').update(written).digest('hex')).waitFor();
    // Another page does not know the id of a running restore.
    await pressByKeyboard(page, page.getByRole('button', { name: 'Plan another restore' }));
    await page.route(/\/shop\/state\?/, async (route) => {
      const answer = await route.fetch();
      const state = (await answer.json()) as { tasks: object[] };
      const task = { kind: 'restore', state: 'running', at: new Date().toISOString() };
      await route.fulfill({ response: answer, json: { ...state, tasks: [task, ...state.tasks] } });
    });
    await page.reload();
    await page.getByText(/^A restore of this cluster is running/).waitFor(WAIT_PAGE);
    // The page keeps asking: an answer under way when the test ends would be an unhandled error.
    await page.unrouteAll({ behavior: 'ignoreErrors' });
  });

  test('states the retention, takes a backup under a name, and offers that name for a restore', async () => {
    const page = await open({ viewport: { width: 1440, height: 900 } });
    await page.getByRole('link', { name: 'shop', exact: true }).click(WAIT_PAGE);
    await tab(page, 'Backups').click();
    await page.getByText(/^Retention keeps .*full snapshots/).waitFor(WAIT_PAGE);
    const backUp = async (name: string, answer: string): Promise<void> => {
      await page.getByLabel('Name of the backup').fill(name);
      await page.getByRole('button', { name: 'Back up now' }).click();
      await page.getByText(answer).waitFor(WAIT_PAGE);
    };
    await backUp('two words', 'A name begins with a letter');
    await backUp('pre-upgrade', 'Backed up and pinned as pre-upgrade');
    await page.getByRole('region', { name: 'Pins and retention' }).getByText('pre-upgrade').waitFor(WAIT_PAGE);
    await backUp('pre-upgrade', 'A pin named pre-upgrade already exists');

    const row = page.getByRole('row', { name: /pre-upgrade/ }).first();
    await row.getByRole('link', { name: 'See the keys' }).click();
    await page.getByRole('treeitem', { name: /^c/ }).waitFor();
    expect(page.url()).toContain('at=4%401');
    await page.goBack();
    await row.getByRole('link', { name: 'Restore…' }).click();
    await page.getByRole('radio', { name: /^pre-upgrade/, checked: true }).waitFor();
    await page.goBack();
    await row.waitFor();

    await page.getByRole('link', { name: 'Restore', exact: true }).first().click();
    await page.getByRole('radio', { name: /^pre-upgrade/ }).click(WAIT_PAGE);
    await page.getByRole('radio', { name: /^pre-upgrade/, checked: true }).waitFor(WAIT_PAGE);
    // The directory of m1 may hold an earlier restore.
    await page.getByLabel('Members (etcd --initial-cluster)').fill('named=http://10.0.0.3:2380');
    await page.locator('.command', { hasText: '--revision 4' }).waitFor(WAIT_PAGE);
    expect(page.url()).toContain('at=4%401');
    await page.close();
  });

  test('with --allow-writes, brings keys back with their leases into the cluster that the daemon backs up', async () => {
    const lease = /lease (\w+) granted/.exec(await etcd.etcdctl('lease', 'grant', '7000'))![1]!;
    await etcd.etcdctl('put', 'jobs/leased', 'runs', '--lease', lease);
    const { header } = JSON.parse(await etcd.etcdctl('put', 'jobs/plain', 'waits', '-w', 'json')) as {
      header: { revision: number };
    };
    await using writing = await startUi(
      '--bucket',
      scratch.file('backups'),
      '--cluster-name',
      'shop',
      '--allow-writes',
    );
    await writing.ask('clusters/shop/tasks', { kind: 'full' });
    // A delta may have the revision sooner, but only the full snapshot is sure to have the TTL of the lease.
    await eventually(async () => {
      const { fulls } = await writing.ask<Timeline>('clusters/shop/timeline');
      return fulls.some(({ revision }) => revision >= header.revision);
    }, WAIT);
    await etcd.etcdctl('lease', 'revoke', lease);
    await etcd.etcdctl('del', 'jobs/plain');
    const query = new URLSearchParams({ cluster: 'shop', at: `${header.revision}@1`, select: '{"prefix":"jobs/"}' });
    const page = await writing.open(browser, `#/undelete?${query.toString()}`);
    await pressByKeyboard(page, page.getByRole('button', { name: 'Undelete 2 keys', disabled: false }));
    await page.getByText('2 keys are back').waitFor(WAIT_PAGE);
    expect(await etcd.etcdctl('get', '--prefix', 'jobs/', '--print-value-only')).toBe('runs\nwaits\n');
    expect(await writing.ask('clusters/shop/live/leases')).toMatchObject({ leases: [{ granted: 7000 }] });
    // The flags are for one cluster.
    const change = { changes: [{ key: 'a', expect: 0 }] };
    expect(await writing.ask('clusters/gone/live/writes', change)).toMatchObject({ code: 'WRITES_OFF' });
    const plan = await writing.ask<{ command: string[] }>(`clusters/shop/moments/${header.revision}@1/plan`, {
      select: { prefix: 'jobs/' },
    });
    expect(plan).toMatchObject({ equal: 2 });
    expect(plan.command[plan.command.indexOf('--endpoints') + 1]).toBe(etcd.endpoint);

    await etcd.etcdctl('put', 'jobs/plain', 'broken');
    await etcd.etcdctl('put', 'jobs/new', 'waits');
    // A rollback waits until the backups have the present.
    await writing.ask('clusters/shop/tasks', { kind: 'delta' });
    await pressByKeyboard(page, page.getByRole('link', { name: 'Roll back instead' }));
    await page.getByText('- broken').waitFor(WAIT_PAGE);
    await checkPage(page, 'rollback');
    await page.getByLabel('Type shop to change 2 keys').fill('shop');
    await page.getByRole('button', { name: 'Roll back 2 keys' }).click();
    await page.getByText('2 keys rolled back').waitFor(WAIT_PAGE);
    expect(await etcd.etcdctl('get', '--prefix', 'jobs/', '--print-value-only')).toBe('runs\nwaits\n');
    await writing.ask('clusters/shop/tasks', { kind: 'delta' });
    await page.getByRole('link', { name: 'Undo this rollback' }).click();
    await page.getByText('+ broken').waitFor(WAIT_PAGE);
    await page.getByLabel('Type shop to change 2 keys').fill('shop');
    await page.getByRole('button', { name: 'Roll back 2 keys' }).click();
    await page.getByText('2 keys rolled back').waitFor(WAIT_PAGE);
    expect(await etcd.etcdctl('get', '--prefix', 'jobs/', '--print-value-only')).toContain('waits\nbroken\n');
    await page.close();
  });

  test('the list has the alarm of a deletion, with its keys and its plan, until it is acknowledged', async () => {
    const keys = Array.from({ length: 24 }, (_, index) => `/config/flag-${index}`);
    await new Keys(etcd).putAll(keys.map((key) => [key, 'on']));
    await etcd.etcdctl('del', '--prefix', '/config/');
    await ui.ask('clusters/shop/tasks', { kind: 'delta' });
    const deletionOf = async (): Promise<object | undefined> =>
      (await ui.ask<Fleet>('fleet')).clusters.find(({ name }) => name === 'shop')!.deletion;
    await eventually(async () => (await deletionOf()) !== undefined, WAIT);
    const page = await open({ viewport: { width: 1440, height: 900 } });
    await page.getByRole('row', { name: /Keys deleted.*24 of 24 keys below \/config\// }).waitFor(WAIT_PAGE);
    await checkPage(page, 'fleet-alarm');
    await imageForManual(page, 'fleet', 420);
    await page.getByRole('link', { name: 'See what was there: shop' }).click();
    await page.getByRole('treeitem', { name: /^flag-0.*gone now/ }).waitFor(WAIT_PAGE);
    await page.goBack();
    await page.getByRole('link', { name: 'Undelete…: shop' }).click();
    await page.getByRole('heading', { name: 'Undelete 24 keys below /config/' }).waitFor(WAIT_PAGE);

    await tab(page, 'Overview').click();
    const intended = page.getByRole('button', { name: 'Acknowledge…' });
    const dialog = page.getByRole('dialog', { name: 'Acknowledge this deletion?' });
    const confirm = dialog.getByRole('button', { name: 'Acknowledge and release' });
    const pins = async (): Promise<Timeline['pins']> => (await ui.ask<Timeline>('clusters/shop/timeline')).pins;
    const pin = await eventually(async () => (await pins()).find(({ alarm }) => alarm !== undefined) ?? false, WAIT);
    const others = (await pins()).map(({ id }) => id).filter((id) => id !== pin.id);
    await page.getByRole('button', { name: 'Before the deletion of 24 keys below /config/' }).waitFor(WAIT_PAGE);

    // A viewer gets only the command.
    const session = await ui.ask<object>('session');
    await page.route(/\/session\?/, (route) => route.fulfill({ json: { ...session, rights: ['see'] } }));
    await page.reload();
    await intended.click();
    await dialog.getByText(/^You cannot release the pin/).waitFor();
    expect(await confirm.count()).toBe(0);
    expect(await dialog.locator('code').textContent()).toContain(`etcd-ops unpin ${pin.id} --cluster-name shop --`);
    await page.unrouteAll();
    await page.reload();

    await pressByKeyboard(page, intended);
    await dialog.getByText(`releases the pin that protects revision ${pin.revision},`).waitFor();
    await checkPage(page, 'acknowledge', { inOneTheme: true });
    await dialog.getByRole('button', { name: 'Cancel' }).click();
    expect(await pins()).toHaveLength(others.length + 1);
    await intended.click();
    await confirm.click();
    await eventually(async () => (await deletionOf()) === undefined, WAIT);
    await page.getByRole('heading', { level: 1, name: /^All is well/ }).waitFor();
    expect(await page.getByRole('region', { name: 'Checks' }).getByText('OK', { exact: true }).count()).toBe(4);
    expect((await pins()).map(({ id }) => id)).toEqual(others);
    expect((await ui.ask<{ actions: object[] }>('audit')).actions).toContainEqual(
      expect.objectContaining({ about: { pin: pin.id }, outcome: 'ok' }),
    );
  });

  test('a warning takes one line until it is opened, and then stays open', async () => {
    const state = await ui.ask<ClusterDetails>('clusters/shop/state');
    const page = await open({ viewport: { width: 390, height: 800 } });
    let ids = ['second', 'third'];
    await page.route(/\/shop\/state\?/, async (route) => {
      const problems = ids.map((id) => ({
        id,
        severity: 'warning',
        message: `The ${id} of ${ids.length} warnings is longer than a phone is wide.`,
        advice: `Advice ${id}`,
        command: ['etcd-ops', 'status'],
        manual: '',
      }));
      await route.fulfill({ json: { ...state, verdict: 'warning', cluster: { ...state.cluster, problems } } });
    });
    await page.getByRole('link', { name: 'shop', exact: true }).click();
    await page.getByRole('heading', { level: 1, name: 'This cluster has 2 warnings' }).waitFor();
    expect((await page.getByRole('list', { name: 'Problems' }).boundingBox())!.height).toBeLessThan(100);
    await page.getByRole('button', { name: /The second/ }).click();
    ids = ['first', ...ids];
    await page.reload();
    await page.getByText('The second of 3').waitFor();
    expect(await page.getByText(/^Advice/).allTextContents()).toEqual(['Advice second']);
  });

  test('an old answer is shown neither as now nor as safe', async () => {
    const page = await ui.open(browser, '#/members?cluster=shop');
    const answers = page.getByRole('cell', { name: 'Responding' });
    const now = page.getByRole('button', { name: 'Now', exact: true });
    await answers.waitFor();
    await now.waitFor();
    // Requests hang from here on. The clock keeps jumping, so that an answer that was under way ages, too.
    await page.route(/\/api\//, () => undefined);
    await page.evaluate('{ const { now } = Date, from = now(); Date.now = () => from + (now() - from) * 1000; }');
    await page.getByRole('button', { name: /^As of/ }).waitFor();
    await page.getByRole('heading', { level: 1, name: /^No response; last seen/ }).waitFor();
    expect([await now.count(), await answers.count()]).toEqual([0, 0]);

    await tab(page, 'Overview').click();
    await page.getByRole('heading', { level: 1, name: /^Checking this cluster|^It is not known/ }).waitFor();
    await tab(page, 'Members').click();
    await page.getByText('Waiting for the server').waitFor();
    expect(await answers.count()).toBe(0);
  });

  test('the filter for unknown states lists the clusters that are not known to be healthy', async () => {
    const fleet = await ui.ask<Fleet>('fleet');
    const outcomes = { current: 'good', restorable: 'good', etcd: 'good', intact: 'good' };
    const well = { name: 'well', labels: {}, problems: [], state: 'fine', verdict: 'good', outcomes };
    const unknown = { ...well, verdict: 'unknown', isUnconfirmed: true };
    const clusters = [
      { ...unknown, name: 'backups-unchecked', outcomes: { ...outcomes, restorable: 'unknown' } },
      { ...unknown, name: 'etcd-unchecked', outcomes: { ...outcomes, etcd: 'unknown' } },
      well,
    ];
    const page = await open({ viewport: { width: 390, height: 800 } });
    await page.route(/\/v1\/fleet\?/, (route) => route.fulfill({ json: { asOf: fleet.asOf, clusters } }));
    await page.getByRole('heading', { name: 'The state of 2 of 3 clusters is not known' }).waitFor(WAIT_PAGE);
    const filter = (name: RegExp): Locator => page.getByRole('group', { name: 'State' }).getByRole('button', { name });
    const listed = async (): Promise<string[]> => await page.locator('.board-row .c-name a').allTextContents();

    await filter(/^No problems/).click();
    await expect.poll(listed).toEqual(['well']);
    await filter(/^Unknown 2$/).click();
    await expect.poll(listed).toEqual(['backups-unchecked', 'etcd-unchecked']);
    await filter(/^All/).click();
    await expect.poll(() => page.locator('.board-group').allTextContents()).toEqual(['Unknown 2', 'No problems 1']);
    await checkPage(page, 'phone-fleet-unknown');
    await page.getByRole('searchbox').fill('healthy');
    await expect.poll(listed).toEqual(['well']);
    await page.getByRole('searchbox').fill('unknown');
    await expect.poll(listed).toEqual(['backups-unchecked', 'etcd-unchecked']);

    await page.getByRole('searchbox').fill('');
    await page.route(/\/v1\/fleet\?/, (route) => route.abort());
    await filter(/^Unknown 3$/).waitFor(WAIT_PAGE);
    await filter(/^No problems 0$/).waitFor();
  });

  test('the counts of members include those whose state is unknown', async () => {
    const answer = await ui.ask<object>('clusters/shop/live/members');
    const page = await open();
    await page.route(/\/shop\/live\/members\?/, (route) =>
      route.fulfill({ json: { ...answer, unasked: ['m2', 'm3'] } }),
    );
    await page.getByRole('link', { name: 'shop', exact: true }).click();
    await page.getByRole('cell', { name: 'Responding' }).waitFor(WAIT_PAGE);
    const count = '1 of 3 members responded, 2 not checked';
    await page.getByText(count).waitFor();
    await tab(page, 'Members').click();
    await page.getByRole('heading', { level: 1, name: count }).waitFor();
  });

  test('the counts of tasks include a test restore that found a mismatch as failed', async () => {
    const at = new Date().toISOString();
    const tasks = ['failed', 'open'].map((unproven) => ({
      cluster: unproven,
      kind: 'verify',
      state: 'done',
      at,
      unproven,
    }));
    const page = await open();
    await page.route(/\/v1\/tasks\?/, (route) => route.fulfill({ json: { asOf: at, tasks, more: 0 } }));
    await tab(page, 'Tasks').click();
    await page.getByRole('heading', { level: 1, name: 'No tasks running, 1 failed' }).waitFor();
  });

  test('the capped lists of tasks and of affected clusters offer the rest', async () => {
    const fleet = await ui.ask<Fleet>('fleet');
    const gone = fleet.clusters.find(({ name }) => name === 'gone')!;
    const texts = { message: 'The store is down.', advice: 'Check it:', command: ['etcd-ops', 'check'], manual: '' };
    const problems = [{ ...texts, id: 'not-stored', severity: 'critical', group: { key: 'store', isOneCause: true } }];
    const clusters = Array.from({ length: 15 }, (_, index) => ({ ...gone, name: `c${index}`, problems }));
    const page = await open({ viewport: { width: 390, height: 800 } });
    await page.route(/\/v1\/fleet\?/, (route) => route.fulfill({ json: { ...fleet, problems: [], clusters } }));
    await page.getByRole('button', { name: 'Show 3 more' }).click();
    await expect.poll(() => page.locator('.affected a').count()).toBe(15);

    await eventually(async () => (await ui.ask<FleetTasks>('tasks?limit=1')).more > 0, WAIT);
    await page.route(/\/v1\/tasks\?limit=300$/, (route) =>
      route.continue({ url: route.request().url().replace(/300$/, '1') }),
    );
    await tab(page, 'Tasks').click();
    const rest = page.getByText(/more tasks? (?:is|are) not shown/);
    await rest.waitFor();
    expect(await page.getByRole('listitem').count()).toBe(1);
    await checkPage(page, 'phone-more-tasks', { inOneTheme: true });
    await page.getByRole('button', { name: 'Show more' }).click();
    await rest.waitFor({ state: 'detached' });
    expect(await page.getByRole('listitem').count()).toBeGreaterThan(1);
  });

  test('speaks Chinese, is dark, and fits a phone', async () => {
    const phone = {
      colorScheme: 'dark',
      hasTouch: true,
      isMobile: true,
      viewport: { width: 390, height: 800 },
    } as const;
    const page = await open({ locale: 'zh-CN', ...phone });
    await page.getByText('未在捕获').waitFor(WAIT_PAGE);
    await checkPage(page, 'phone-fleet');
    await page.getByRole('link', { name: 'shop', exact: true }).tap();
    await page.getByRole('cell', { name: '有响应' }).waitFor(WAIT_PAGE);
    await checkPage(page, 'phone-cluster');
  });

  test('keeps what it showed when the server is gone, and says since when', async () => {
    const page = await open();
    await page.getByRole('row', { name: /shop/ }).waitFor(WAIT_PAGE);
    await page.context().setOffline(true);
    await page.getByText(/^No response since/).waitFor(WAIT_PAGE);
    expect(await page.getByRole('row', { name: /shop/ }).count()).toBe(1);
    await checkPage(page, 'fleet-stale');
  });
});

const WAIT_PAGE = { timeout: 60_000 };
